/** Reads the cells of an export, which somebody may have edited in a spreadsheet. */
import type { CommandArguments } from "../../commands/command.ts";
import type { Json } from "../../fields/json.ts";
import type { CsvFile, CsvLine } from "../csv/csv-file.ts";
import { amountOf } from "./amounts.ts";
import { booleanOf, nameOfCell, valueOfTypedCell } from "./cells.ts";
import { holdsOnlyText, isTextKind, type Columns } from "./column-types.ts";
import { kindsOfCell, valueOfExported } from "./export-cells.ts";
import { isRespelling } from "./respelling.ts";
import { fieldOf, type HeldRow } from "./row-lines.ts";

interface Target extends Columns {
  /** The row of the table with the id of a line. */
  readonly heldOf: (line: CsvLine) => HeldRow | undefined;
}

export interface Reading {
  readonly value: Json | undefined;
  readonly remark?: string;
}

export class ExportReader {
  readonly #target: Target;
  /** The kinds that the exported lines have in each column. */
  readonly #kinds: ReadonlyMap<string, Set<string>>;
  readonly #decimal: string | undefined;
  /** Only a spreadsheet with decimal commas saves an export with semicolons. */
  readonly #hasSemicolons: boolean;
  /** The dates that are unchanged if the day comes first, less those that are if the month does. */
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
    await file.findDecimalCommas(mayHoldNumbers, { isExport: true });
    const reader = new ExportReader(file, args, target);
    for await (const lines of file.lines("reading"))
      for (const line of lines) if ("cells" in line && line.cells["$created"] !== "") reader.#survey(line);
    return reader;
  }

  read(
    line: CsvLine,
    name: string,
    { held, kind }: { held?: HeldRow | undefined; kind?: Json | undefined },
  ): Reading {
    const cell = line.written[name]!;
    const before = fieldOf(held, nameOfCell(name));
    if (before !== undefined && valueOfExported(cell, kind) === before) return { value: before };
    if (cell !== before && isRespelling(cell, before, this.#dayFirstLead > 0)) {
      const remedy = typeof before === "string" ? "; --text NAME takes a column as written" : "";
      const remark = `column "${name}" only spells the table's value as a spreadsheet does, so that value stays${remedy}`;
      return { value: before, remark };
    }
    const value = this.#exported(line, name, kind);
    const isCopy = held === undefined && line.cells["$created"] !== "";
    return { value: isCopy || kind !== undefined ? value : this.#fitted(value, { name, cell }) };
  }

  #survey(line: CsvLine): void {
    const held = this.#target.heldOf(line);
    const kinds = kindsOfCell(line.cells["$kinds"]);
    for (const [name, found] of this.#kinds) {
      const cell = line.written[name]!;
      const field = nameOfCell(name);
      const value = this.#exported(line, name, fieldOf(kinds, field));
      const before = fieldOf(held, field);
      if (value !== undefined && value !== null) found.add(typeof value);
      if (value !== before)
        this.#dayFirstLead +=
          Number(isRespelling(cell, before, true)) - Number(isRespelling(cell, before, false));
    }
  }

  #exported({ cells, written }: CsvLine, name: string, kind: Json | undefined): Json | undefined {
    if (kind !== undefined) return valueOfExported(written[name]!, kind);
    const cell = cells[name]!;
    const hasComma = this.#hasSemicolons && this.#decimal === undefined && /^-?\d+,\d+$/.test(cell);
    return (hasComma ? amountOf(cell)?.comma : undefined) ?? valueOfExported(cell, undefined);
  }

  /** A cell that somebody has typed or formatted gets the kind of its column. */
  #fitted(value: Json | undefined, { name, cell }: { name: string; cell: string }): Json | undefined {
    const held = this.#target.kindsOf(name);
    const kinds = held.length > 0 ? held : [...this.#kinds.get(name)!];
    if (typeof value === "number" || typeof value === "boolean") return holdsOnlyText(kinds) ? cell : value;
    if (value !== cell || kinds.length === 0 || kinds.some(isTextKind)) return value;
    return (kinds.includes("boolean") ? booleanOf(cell) : this.#numberOf(cell)) ?? valueOfTypedCell(cell);
  }

  #numberOf(cell: string): number | undefined {
    const sign = this.#decimal ?? (this.#hasSemicolons ? "comma" : undefined);
    const { point, comma } = amountOf(cell) ?? {};
    if (sign === "keep") return undefined;
    if (point === undefined || comma === undefined || point === comma) return point ?? comma;
    return sign === undefined ? undefined : sign === "point" ? point : comma;
  }
}
