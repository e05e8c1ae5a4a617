/** Reads entries from a CSV file, as people and spreadsheets save it. */
import { counted, LatticeError } from "@lattice/model";
import type { CommandArguments } from "../../commands/command.ts";
import { UsageError } from "../../errors.ts";
import { findKeyName, findName, toRow, type Mapping, type Row } from "../entry-fields.ts";
import type { RowSource } from "../row-source.ts";
import type { TextFile } from "../text-file.ts";
import { findCommaColumns, namesQuantity, withDecimalPoint } from "./decimal-commas.ts";
import { unguardFormulas } from "./formulas.ts";
import { findLayout, type Layout, type LayoutChoice } from "./layout.ts";
import { csvRecords, extentOf, type CsvRecord } from "./records.ts";

const BACKSLASHES =
  'a backslash escapes a quote (\\"), which CSV does not allow: write the quote twice ("") instead';
const KEPT_QUOTES =
  'a cell keeps all its quotes, because text follows the closing one; write quotes inside a cell twice ("")';

export async function readCsv(
  file: TextFile,
  args: CommandArguments,
  format: "csv" | "tsv",
): Promise<RowSource> {
  const decimal = args.value("decimal");
  if (decimal !== undefined && decimal !== "comma" && decimal !== "keep")
    throw new UsageError(`--decimal: "${decimal}" is not one of: comma, keep`);
  const table = new CsvTable(file, await findLayout(await sampleOf(file), choiceOf(args, format)), args);
  if (decimal !== "keep") await table.findDecimalCommas({ isDeclared: decimal === "comma" });
  return table;
}

async function sampleOf(file: TextFile): Promise<string> {
  for await (const part of file.parts("reading")) if (part.trim() !== "") return part;
  throw new LatticeError("invalid-argument", "the file is empty");
}

function choiceOf(args: CommandArguments, format: "csv" | "tsv"): LayoutChoice {
  const delimiter = args.value("delimiter")?.replace(/^(tab|\\t)$/i, "\t");
  if (delimiter !== undefined && !/^[^"\r\n]$/u.test(delimiter))
    throw new UsageError('--delimiter needs one character other than a quote, or "tab"');
  const header = args.value("header");
  if (header !== undefined && !/^\d+$/.test(header))
    throw new UsageError("--header needs a line number, or 0 if the file has no header");
  return {
    format,
    delimiter,
    headerLine: header === undefined ? undefined : Number(header),
    key: args.value("key"),
  };
}

class CsvTable implements RowSource {
  readonly notes: string[] = [];
  readonly guessedKey: string | undefined;
  readonly #file: TextFile;
  readonly #layout: Layout;
  readonly #mapping: Mapping;
  /** People leave out the base64 cells when they add rows to an export. */
  readonly #cellCountMin: number;
  readonly #commaColumns = new Set<number>();

  constructor(file: TextFile, layout: Layout, args: CommandArguments) {
    const { names, header, hasTitle } = layout;
    this.#file = file;
    this.#layout = layout;
    const named = columnOf(names, args.value("key")) ?? findKeyName(names);
    const key = named ?? names[0]!;
    const value = columnOf(names, args.value("value")) ?? onlyOtherColumn(names, key);
    this.#mapping = { key, value, prefix: args.value("prefix") ?? "" };
    this.#cellCountMin = Math.max(2, 1 + names.findLastIndex((name) => !name.endsWith("_base64")));
    this.guessedKey = named === undefined ? key : undefined;
    if (hasTitle)
      this.notes.push(`the column names are in line ${header!.line}; the lines above are skipped`);
    if (named === undefined && header !== undefined)
      this.notes.push(`the keys come from the column "${key}"; --key chooses another`);
  }

  async findDecimalCommas({ isDeclared }: { isDeclared: boolean }): Promise<void> {
    const { names, delimiter } = this.#layout;
    const { key, value } = this.#mapping;
    const columns = [...names.keys()].filter((at) => names[at] !== key && names[at] === (value ?? names[at]));
    if (isDeclared) for (const at of columns) this.#commaColumns.add(at);
    // An export must come back byte for byte.
    if (isDeclared || names.includes("value_base64")) return;
    const found = await findCommaColumns(this.#records("reading"), columns);
    for (const { index, example, line, isCertain, mayBeLists } of found) {
      const holdsNumbers = !mayBeLists || namesQuantity(names[index]!);
      // Spreadsheets that write decimal commas separate cells by something else.
      const converts = isCertain && holdsNumbers && delimiter !== ",";
      if (converts) this.#commaColumns.add(index);
      this.notes.push(
        converts
          ? `numbers like "${example}" in column "${names[index]}", line ${line}, get a decimal point; --decimal keep leaves them as written`
          : `column "${names[index]}" stays as written, because "${example}" in line ${line} is ambiguous; --decimal comma reads it as ${withDecimalPoint(example)}`,
      );
    }
  }

  async *rows(activity: string): AsyncGenerator<Row[]> {
    for await (const records of this.#records(activity)) yield records.map((record) => this.#rowOf(record));
  }

  async *#records(activity: string): AsyncGenerator<CsvRecord[]> {
    const { delimiter, trim, firstLine } = this.#layout;
    for await (const records of csvRecords(this.#file.parts(activity), { delimiter, trim }))
      yield records.filter(({ line }) => line >= firstLine);
  }

  #rowOf(record: CsvRecord): Row {
    const { line, cells, strayQuotes } = record;
    if (strayQuotes === "after-backslash") return { line, problem: BACKSLASHES };
    const problem = this.#file.problemOf(cells.join("")) ?? this.#misfitOf(record);
    if (problem !== undefined) return { line, problem };
    const fields = this.#layout.names.map((name, at) => {
      const cell = cells[at] ?? "";
      return [name, this.#commaColumns.has(at) ? withDecimalPoint(cell) : cell] as const;
    });
    const row = toRow(line, unguardFormulas(Object.fromEntries(fields)), this.#mapping);
    return strayQuotes === undefined || "problem" in row ? row : { ...row, doubt: row.doubt ?? KEPT_QUOTES };
  }

  #misfitOf(record: CsvRecord): string | undefined {
    const { names, header } = this.#layout;
    const { cells } = record;
    if (cells.length < this.#cellCountMin)
      return `${counted(cells.length, "cell")} instead of ${names.length}`;
    if (extentOf(record) > names.length)
      return `${extentOf(record)} cells instead of ${names.length}; put quotes around cells that contain the delimiter`;
    const isHeader = header !== undefined && names.every((name, at) => cells[at]?.trim() === name);
    return isHeader ? "the column names appear again" : undefined;
  }
}

/** Finds a column by its name or number. */
function columnOf(names: readonly string[], wanted: string | undefined): string | undefined {
  if (wanted === undefined) return undefined;
  const name = findName(names, wanted) ?? names[Number(wanted) - 1];
  if (name !== undefined) return name;
  throw new LatticeError("invalid-argument", `no column "${wanted}"; the columns are: ${names.join(", ")}`);
}

function onlyOtherColumn(names: readonly string[], key: string): string | undefined {
  const others = new Set(names.map((name) => name.replace(/^(key|value)_base64$/, "$1")));
  others.delete(key);
  return others.size === 1 ? [...others][0] : undefined;
}
