/** Reads the lines of a CSV file as named cells, as people and spreadsheets save it. */
import { counted, LatticeError } from "@lattice/model";
import type { CommandArguments } from "../../commands/command.ts";
import { UsageError } from "../../errors.ts";
import { findName, type Problem } from "../entry-fields.ts";
import type { TextFile } from "../text-file.ts";
import { findCommaColumns, namesQuantity, withDecimalPoint, withoutThousands } from "./decimal-commas.ts";
import { findLayout, type Layout, type LayoutChoice } from "./layout.ts";
import { csvRecords, extentOf, type CsvRecord } from "./records.ts";

const BACKSLASHES =
  'a backslash escapes a quote (\\"), which CSV does not allow: write the quote twice ("") instead';
const KEPT_QUOTES =
  'a cell keeps all its quotes, because text follows the closing one; write quotes inside a cell twice ("")';

export interface CsvLine {
  readonly line: number;
  readonly cells: Readonly<Record<string, string>>;
  /** The same, before `--missing` and decimal signs change them. */
  readonly written: Readonly<Record<string, string>>;
  readonly doubt: string | undefined;
}

type Purpose = Pick<LayoutChoice, "format" | "isTable">;

interface Choices {
  readonly decimal: string | undefined;
  /** Lines that are not data. */
  readonly skipped: ReadonlySet<number>;
  /** Cells that count as empty. */
  readonly missing: ReadonlySet<string>;
}

const DECIMALS = ["comma", "point", "keep"];

export class CsvFile {
  readonly notes: string[] = [];
  readonly layout: Layout;
  readonly #file: TextFile;
  readonly #choices: Choices;
  /** The columns whose commas or points have a note. */
  readonly ambiguous = new Set<string>();
  /** People leave out the last cells, which only an import needs, when they add rows to an export. */
  readonly #cellCountMin: number;
  /** The columns that may hold numbers. In the others, `--missing` would empty ids and texts. */
  #open: ReadonlySet<number> = new Set();
  /** By column: what turns its numbers into those of JSON. */
  readonly #converters = new Map<number, (cell: string) => string>();

  private constructor(file: TextFile, layout: Layout, choices: Choices) {
    const { names, header, hasTitle } = layout;
    this.#file = file;
    this.layout = layout;
    this.#choices = choices;
    const neededCount = 1 + names.findLastIndex((name) => !/_base64$|^\$(created|kinds)$/.test(name));
    this.#cellCountMin = Math.max(Math.min(2, names.length), neededCount);
    if (hasTitle)
      this.notes.push(`the column names are in line ${header!.line}; the lines above are skipped`);
  }

  static async open(file: TextFile, args: CommandArguments, purpose: Purpose): Promise<CsvFile> {
    const decimal = args.value("decimal");
    if (decimal !== undefined && !DECIMALS.includes(decimal))
      throw new UsageError(`--decimal: "${decimal}" is not one of: ${DECIMALS.join(", ")}`);
    const skipped = args.values("skip-line");
    if (skipped.some((line) => !/^\d+$/.test(line))) throw new UsageError("--skip-line needs a line number");
    const choices = {
      decimal,
      skipped: new Set(skipped.map(Number)),
      missing: new Set(args.values("missing")),
    };
    return new CsvFile(file, await findLayout(await sampleOf(file), choiceOf(args, purpose)), choices);
  }

  /** Finds a column by its name or number. */
  column(wanted: string | undefined): string | undefined {
    if (wanted === undefined) return undefined;
    const { names } = this.layout;
    const name = findName(names, wanted) ?? names[Number(wanted) - 1];
    if (name !== undefined) return name;
    throw new LatticeError("invalid-argument", `no column "${wanted}"; the columns are: ${names.join(", ")}`);
  }

  /** An export must come back as it was, so it gets decimal points only on request. */
  async findDecimalCommas(
    mayHoldNumbers: (name: string) => boolean,
    { isExport, isTable = false }: { isExport: boolean; isTable?: boolean },
  ): Promise<void> {
    const { names, delimiter } = this.layout;
    const columns = [...names.keys()].filter((at) => mayHoldNumbers(names[at]!));
    const { decimal } = this.#choices;
    this.#open = new Set(columns);
    if (decimal === "comma" || decimal === "point")
      for (const at of columns)
        this.#converters.set(at, decimal === "comma" ? withDecimalPoint : withoutThousands);
    if (decimal !== undefined || isExport) return;
    const found = await findCommaColumns(this.#records("reading"), columns);
    // Only a table turns cells into numbers.
    const doubtsPoints =
      isTable && (delimiter === ";" || (delimiter !== "," && found.some(({ hasCommas }) => hasCommas)));
    for (const { index, example, line, hasCommas, isCertain, mayBeLists } of found) {
      if (!hasCommas && !doubtsPoints) continue;
      const holdsNumbers = !mayBeLists || namesQuantity(names[index]!);
      // Spreadsheets that write decimal commas separate cells by something else.
      const converts = isCertain && holdsNumbers && delimiter !== ",";
      if (converts) this.#converters.set(index, withDecimalPoint);
      else this.ambiguous.add(names[index]!);
      const grouped = withoutThousands(example);
      const orPoint =
        !hasCommas || (example.includes(",") && grouped !== example)
          ? `, and --decimal point as ${grouped}`
          : "";
      this.notes.push(
        converts
          ? `numbers like "${example}" in column "${names[index]}", line ${line}, get a decimal point; --decimal keep leaves them as written`
          : `column "${names[index]}" stays as written, because "${example}" in line ${line} is ambiguous; --decimal comma reads it as ${withDecimalPoint(example)}${orPoint}`,
      );
    }
  }

  async *lines(activity: string): AsyncGenerator<(CsvLine | Problem)[]> {
    for await (const records of this.#records(activity)) yield records.map((record) => this.#lineOf(record));
  }

  async *#records(activity: string): AsyncGenerator<CsvRecord[]> {
    const { delimiter, trim, firstLine } = this.layout;
    for await (const records of csvRecords(this.#file.parts(activity), { delimiter, trim }))
      yield records.filter(({ line }) => line >= firstLine && !this.#choices.skipped.has(line));
  }

  #lineOf(record: CsvRecord): CsvLine | Problem {
    const { line, cells, strayQuotes } = record;
    if (strayQuotes === "after-backslash") return { line, problem: BACKSLASHES };
    const problem = this.#file.problemOf(cells.join("")) ?? this.#columnProblemOf(record);
    if (problem !== undefined) return { line, problem };
    const fields = this.layout.names.map((name, at) => {
      const cell =
        this.#open.has(at) && this.#choices.missing.has(cells[at]?.trim() ?? "") ? "" : (cells[at] ?? "");
      return [name, this.#converters.get(at)?.(cell) ?? cell] as const;
    });
    const converted = Object.fromEntries(fields);
    const written = fields.every(([, cell], at) => cell === (cells[at] ?? ""))
      ? converted
      : Object.fromEntries(fields.map(([name], at) => [name, cells[at] ?? ""]));
    return { line, cells: converted, written, doubt: strayQuotes && KEPT_QUOTES };
  }

  #columnProblemOf(record: CsvRecord): string | undefined {
    const { names, header } = this.layout;
    const { cells } = record;
    if (cells.length < this.#cellCountMin)
      return `${counted(cells.length, "cell")} instead of ${names.length}`;
    if (extentOf(record) > names.length)
      return `${extentOf(record)} cells instead of ${names.length}; put quotes around cells that contain the delimiter`;
    const isHeader = header !== undefined && names.every((name, at) => cells[at]?.trim() === name);
    return isHeader ? "the column names appear again" : undefined;
  }
}

async function sampleOf(file: TextFile): Promise<string> {
  for await (const part of file.parts("reading")) if (part.trim() !== "") return part;
  throw new LatticeError("invalid-argument", "the file is empty");
}

function choiceOf(args: CommandArguments, purpose: Purpose): LayoutChoice {
  const delimiter = args.value("delimiter")?.replace(/^(tab|\\t)$/i, "\t");
  if (delimiter !== undefined && !/^[^"\r\n]$/u.test(delimiter))
    throw new UsageError('--delimiter needs one character other than a quote, or "tab"');
  const header = args.value("header");
  if (header !== undefined && !/^\d+$/.test(header))
    throw new UsageError("--header needs a line number, or 0 if the file has no header");
  return {
    ...purpose,
    delimiter,
    headerLine: header === undefined ? undefined : Number(header),
    key: args.value("key"),
  };
}
