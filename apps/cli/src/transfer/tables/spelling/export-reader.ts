/**
 * Reads the cells of a table's CSV export, which somebody may have edited and saved in a spreadsheet. A cell
 * is one of:
 *
 *   unchanged    it still gives the table's value
 *   respelled    the spreadsheet has changed it by itself, such as `007` to `7`; the table's value stays
 *   edited       a person has typed it; it gets the kind of its column, so `1902` among texts is text
 *
 * `open` first reads all exported lines, to learn the kinds of the columns and the order of day and month. An
 * exported line has a `$created` cell, and a line that a person has added does not. `kind` is always a
 * field's entry in `$kinds`.
 */
import type { CommandArguments } from "../../../commands/command.ts";
import type { Json } from "../../../fields/json.ts";
import type { CsvFile, CsvLine } from "../../csv/csv-file.ts";
import { amountOf } from "../amounts.ts";
import { booleanOf, nameOfCell, valueOfTypedCell } from "../cells.ts";
import { holdsOnlyText, isTextKind, type Columns } from "../column-types.ts";
import { kindsOfCell, valueOfExported } from "../export-cells.ts";
import { isRespelling } from "./respelling.ts";
import { fieldOf, type StoredRow } from "../row-lines.ts";

interface Target extends Columns {
  /** Returns the values that the export showed in a line. Without `$base`, the table's row of that id stands in. */
  readonly storedRowOf: (line: CsvLine) => StoredRow | undefined;
}

export interface Reading {
  readonly value: Json | undefined;
  /** A note for the user, shown once for all lines that have it. */
  readonly remark?: string;
}

export class ExportReader {
  readonly #target: Target;
  /** The kinds that the exported lines have in each column. They count only for a column that the table lacks. */
  readonly #kinds: ReadonlyMap<string, Set<string>>;
  /** The value of `--decimal`. */
  readonly #decimal: string | undefined;
  /** Only a spreadsheet with decimal commas saves an export with semicolons. */
  readonly #hasSemicolons: boolean;
  /**
   * Each date that matches the table only with the day first adds 1. Each that needs the month first subtracts 1. The
   * file counts as day first if the sum is positive.
   */
  #dayFirstLead = 0;

  private constructor(file: CsvFile, args: CommandArguments, target: Target) {
    this.#target = target;
    this.#kinds = new Map(target.names.map((name) => [name, new Set()]));
    this.#decimal = args.value("decimal");
    this.#hasSemicolons = file.layout.delimiter === ";";
  }

  static async open(file: CsvFile, args: CommandArguments, target: Target): Promise<ExportReader> {
    const mayHoldNumbers = (name: string): boolean =>
      target.names.includes(name) && !holdsOnlyText(target.kindsOf(name));
    // For an export, this guesses nothing. It only applies `--decimal` and `--missing` to these columns.
    await file.findDecimalCommas(mayHoldNumbers, { isExport: true });

    const reader = new ExportReader(file, args, target);
    for await (const lines of file.lines("reading"))
      for (const line of lines) if ("cells" in line && wasExported(line)) reader.#survey(line);
    return reader;
  }

  read(
    line: CsvLine,
    name: string,
    { stored, kind }: { stored?: StoredRow | undefined; kind?: Json | undefined },
  ): Reading {
    const cell = line.written[name]!;
    const before = fieldOf(stored, nameOfCell(name));
    if (before !== undefined && valueOfExported(cell, kind) === before) return { value: before };

    // `isRespelling` may also accept a cell that equals the table's text, for which the remark would be false.
    if (cell !== before && isRespelling(cell, before, this.#dayFirstLead > 0)) {
      // `--text` would turn a number into a text, so it is offered only for a text.
      const remedy = typeof before === "string" ? "; --text NAME takes a column as written" : "";
      const remark = `column "${name}" only spells the table's value as a spreadsheet does, so that value stays${remedy}`;
      return { value: before, remark };
    }

    const value = this.#exported(line, name, kind);
    // An exported line that the table lacks is being copied into it, and keeps its values exactly. A cell with an entry
    // in `$kinds` takes its kind from that entry. Only the remaining cells get the kind of their column.
    const isCopy = stored === undefined && wasExported(line);
    return { value: isCopy || kind !== undefined ? value : this.#fitted(value, { name, cell }) };
  }

  #survey(line: CsvLine): void {
    const stored = this.#target.storedRowOf(line);
    const kinds = kindsOfCell(line.cells["$kinds"]);
    for (const [name, found] of this.#kinds) {
      const cell = line.written[name]!;
      const field = nameOfCell(name);
      const value = this.#exported(line, name, fieldOf(kinds, field));
      const before = fieldOf(stored, field);
      if (value !== undefined && value !== null) found.add(typeof value);
      if (value === before) continue;
      // A respelling that fits both orders, or is not a date, adds and subtracts 1.
      if (isRespelling(cell, before, true)) this.#dayFirstLead++;
      if (isRespelling(cell, before, false)) this.#dayFirstLead--;
    }
  }

  /** Reads a cell as an export has written it, except that a spreadsheet may have given it a decimal comma. */
  #exported({ cells, written }: CsvLine, name: string, kind: Json | undefined): Json | undefined {
    // A cell with an entry in `$kinds` is read as written, so that `--decimal` and `--missing` cannot change a text.
    if (kind !== undefined) return valueOfExported(written[name]!, kind);
    const cell = cells[name]!;
    // With `--decimal`, `cells` already has the numbers as the user wants them read.
    const hasComma = this.#hasSemicolons && this.#decimal === undefined && /^-?\d+,\d+$/.test(cell);
    return (hasComma ? amountOf(cell)?.comma : undefined) ?? valueOfExported(cell, undefined);
  }

  /** A cell that somebody has typed or formatted gets the kind of its column. */
  #fitted(value: Json | undefined, { name, cell }: { name: string; cell: string }): Json | undefined {
    const stored = this.#target.kindsOf(name);
    const kinds = stored.length > 0 ? stored : [...this.#kinds.get(name)!];
    if (typeof value === "number" || typeof value === "boolean") return holdsOnlyText(kinds) ? cell : value;

    // The value differs from the cell if that was empty, or JSON such as `"a"`, `null` or `[1]`, which states its kind.
    const isPlainText = value === cell;
    const mayBeText = kinds.length === 0 || kinds.some(isTextKind);
    if (!isPlainText || mayBeText) return value;

    // The column has no text, so the cell probably spells a value in another way, such as `WAHR` or `$5`.
    const spelled = kinds.includes("boolean") ? booleanOf(cell) : this.#numberOf(cell);
    return spelled ?? valueOfTypedCell(cell);
  }

  /**
   * Reads an amount. Returns undefined with `--decimal keep`, or if its value depends on a decimal sign that is not
   * known.
   */
  #numberOf(cell: string): number | undefined {
    const sign = this.#decimal ?? (this.#hasSemicolons ? "comma" : undefined);
    const { point, comma } = amountOf(cell) ?? {};
    if (sign === "keep") return undefined;
    // The decimal sign matters only if the cell has two different readings.
    if (point === undefined || comma === undefined || point === comma) return point ?? comma;
    if (sign === undefined) return undefined;
    return sign === "point" ? point : comma;
  }
}

function wasExported({ cells }: CsvLine): boolean {
  return cells["$created"] !== "";
}
