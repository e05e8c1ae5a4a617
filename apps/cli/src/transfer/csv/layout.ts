/** Finds the delimiter and the header of a CSV file from its first rows. It refuses to guess without evidence. */
import { LatticeError } from "@lattice/model";
import { findKeyName, findName } from "../entry-fields.ts";
import { csvRecords, extentOf, type CsvRecord, type Dialect } from "./records.ts";

const DELIMITERS = ["\t", ";", ",", "|"];
const SAMPLE_COUNT = 200;
const TITLE_COUNT_MAX = 30;
/** Numbers, amounts, dates and times. */
const FIGURE = /^[^\p{L}\d]*\d[^\p{L}]*$/u;

/** The choices of the user. */
export interface LayoutChoice {
  readonly format: "csv" | "tsv";
  readonly delimiter: string | undefined;
  readonly headerLine: number | undefined;
  readonly key: string | undefined;
  /** A table needs names for its fields, so a first line of words is its header. It may have only one column. */
  readonly isTable: boolean;
}

export interface Layout extends Dialect {
  /** The names of the columns. A column without a name is named by its number. */
  readonly names: readonly string[];
  /** Rows before this line are not data. */
  readonly firstLine: number;
  readonly header: CsvRecord | undefined;
  readonly hasTitle: boolean;
}

/** The sample as it reads with one delimiter. */
interface Reading {
  readonly delimiter: string;
  readonly records: readonly CsvRecord[];
  readonly header: CsvRecord;
  /** The rows that have as many cells as the header. */
  readonly fitCount: number;
}

export async function findLayout(sample: string, choice: LayoutChoice): Promise<Layout> {
  const declared = /^"?sep=(.)"?[,;\t]*[\r\n]/i.exec(sample)?.[1];
  const known = choice.delimiter ?? declared ?? (choice.format === "tsv" ? "\t" : undefined);
  const readings: Reading[] = [];
  for (const delimiter of known === undefined ? DELIMITERS : [known]) {
    const records = await sampleRecords(sample, delimiter);
    const reading = readingOf(records.slice(declared === undefined ? 0 : 1), delimiter, choice);
    if (reading !== undefined) readings.push(reading);
  }
  const single = choice.isTable ? await singleColumn(sample, readings, known ?? ",") : undefined;
  if (single !== undefined) return single;
  const best = bestReading(readings, choice);
  const { delimiter, records, header } = best;
  const trim = isPadded(header);
  if (choice.headerLine === 0) {
    const names = Array.from({ length: Math.max(2, ...records.map(extentOf)) }, (_, at) => String(at + 1));
    return { delimiter, trim, names, firstLine: records[0]!.line, header: undefined, hasTitle: false };
  }
  if (choice.headerLine === undefined) assertClearHeader(best, choice);
  return {
    delimiter,
    trim,
    names: namesOf(header),
    firstLine: header.line + 1,
    header,
    hasTitle: header !== records[0],
  };
}

/** Returns a layout if no delimiter splits most of the lines. */
async function singleColumn(
  sample: string,
  readings: readonly Reading[],
  delimiter: string,
): Promise<Layout | undefined> {
  const isSplit = ({ records, header, fitCount }: Reading): boolean =>
    header === records[0] ||
    (fitCount > 1 && 2 * fitCount >= records.filter(({ line }) => line >= header.line).length);
  const [header] = readings.some(isSplit) ? [] : await sampleRecords(sample, delimiter);
  if (header?.cells.length !== 1) return undefined;
  return {
    delimiter,
    trim: false,
    names: labelsOf(header),
    firstLine: header.line + 1,
    header,
    hasTitle: false,
  };
}

async function sampleRecords(sample: string, delimiter: string): Promise<CsvRecord[]> {
  const records: CsvRecord[] = [];
  try {
    for await (const some of csvRecords([sample], { delimiter, trim: false }))
      records.push(...some.slice(0, SAMPLE_COUNT));
  } catch {
    // The sample may end within quotes, or the delimiter is wrong. Real errors show when all of the file is read.
  }
  return records;
}

function readingOf(
  records: readonly CsvRecord[],
  delimiter: string,
  choice: LayoutChoice,
): Reading | undefined {
  const table = records.filter(({ cells }) => cells.length > 1);
  const { headerLine } = choice;
  const header =
    headerLine === undefined
      ? findHeader(table, choice)
      : table.find(({ line }) => headerLine === 0 || line === headerLine);
  if (header === undefined) return undefined;
  const below = table.filter(({ line }) => line > header.line);
  const fitCount = 1 + below.filter(({ cells }) => cells.length === header.cells.length).length;
  return { delimiter, records, header, fitCount };
}

function bestReading(readings: readonly Reading[], choice: LayoutChoice): Reading {
  const plausible = readings.filter(({ header }) => !readings.some((other) => isWithinCell(header, other)));
  const [best, second] = plausible.toSorted((a, b) => rankOf(b, choice) - rankOf(a, choice));
  if (best === undefined) throw noTable(choice);
  if (second === undefined || rankOf(second, choice) < rankOf(best, choice)) return best;
  const names = [best, second].map(({ delimiter }) => (delimiter === "\t" ? "tab" : `"${delimiter}"`));
  throw new LatticeError("invalid-argument", `the delimiter may be ${names.join(" or ")}: add --delimiter`);
}

/** A cell of several lines may contain a table of its own. */
function isWithinCell({ line }: CsvRecord, { records, header }: Reading): boolean {
  return records.some((row) => header.line < row.line && row.line <= line && line < row.lastLine);
}

function rankOf({ records, header, fitCount }: Reading, choice: LayoutChoice): number {
  if (choice.headerLine === 0 || !namesKey(header, choice)) return fitCount;
  // Every export starts like this, and nothing in its values may outweigh that.
  return header === records[0] && hasLabel(header, "value") ? Infinity : SAMPLE_COUNT + fitCount;
}

/** Throws if the header, or a row above it, may be data. */
function assertClearHeader({ records, header }: Reading, choice: LayoutChoice): void {
  const { line } = header;
  const above = records.filter((record) => record.line < line);
  const below = records.filter((record) => record.line > line && record.cells.length > 1);
  const rival = above.find((record) => extentOf(record) >= extentOf(header));
  const startsTable = isAfterGap(header, above.at(-1)) && hasLabel(header, choice.key ?? "value");
  if (rival !== undefined && !startsTable)
    throw new LatticeError(
      "invalid-argument",
      `the column names may be in line ${rival.line} or ${line}: add --header with the line, or --header 0 if all lines are data`,
    );
  const isNamed = choice.isTable
    ? !labelsOf(header).some((label) => FIGURE.test(label))
    : looksLikeHeader(header, below);
  if (!namesKey(header, choice) && !isNamed)
    throw new LatticeError(
      "invalid-argument",
      `line ${line} may be column names or data: add --header ${line} for names, or --header 0 for data`,
    );
}

/** Rows above the header are narrower than the table, or an empty line follows them. */
function findHeader(table: readonly CsvRecord[], choice: LayoutChoice): CsvRecord | undefined {
  const extents = table.map(extentOf).toSorted((a, b) => a - b);
  const width = Math.max(2, extents[extents.length >>> 1] ?? 0);
  const top = table.slice(0, TITLE_COUNT_MAX);
  const firstWide = top.find((record) => extentOf(record) >= width);
  const named = top.filter((record, at) => {
    if (extentOf(record) < 2 || !namesKey(record, choice)) return false;
    if (firstWide === undefined || record.line <= firstWide.line) return true;
    // Below a header such as `setting,value`, "id" and "key" are ordinary keys.
    if (hasLabel(firstWide, "value")) return false;
    return isAfterGap(record, top[at - 1]) || hasLabel(record, "value");
  });
  return named.find((record) => extentOf(record) >= width) ?? named[0] ?? firstWide;
}

function isAfterGap({ line }: CsvRecord, previous: CsvRecord | undefined): boolean {
  return previous !== undefined && previous.lastLine < line - 1;
}

function hasLabel(record: CsvRecord, label: string): boolean {
  return findName(labelsOf(record), label) !== undefined;
}

function namesKey(record: CsvRecord, { key }: LayoutChoice): boolean {
  const labels = labelsOf(record);
  if (key !== undefined && !FIGURE.test(key) && findName(labels, key) !== undefined) return true;
  // `id,7` is a setting, but `id,2025,2026` is a header.
  return (
    findKeyName(labels) !== undefined && (extentOf(record) > 2 || !labels.some((label) => FIGURE.test(label)))
  );
}

/** A header has only words, and one of them is "value" or is above a column of figures. */
function looksLikeHeader(header: CsvRecord, below: readonly CsvRecord[]): boolean {
  const labels = labelsOf(header);
  if (labels.some((label) => FIGURE.test(label))) return false;
  const hasFigures = (label: string, at: number): boolean => {
    const filled = below.map(({ cells }) => cells[at] ?? "").filter((cell) => cell.trim() !== "");
    return label !== "" && filled.length > 0 && filled.every((cell) => FIGURE.test(cell));
  };
  return hasLabel(header, "value") || labels.some(hasFigures);
}

function isPadded(record: CsvRecord): boolean {
  return record.cells.slice(1, Math.max(2, extentOf(record))).every((cell) => cell.startsWith(" "));
}

function labelsOf({ cells }: CsvRecord): string[] {
  return cells.map((cell) =>
    cell
      .trim()
      .replace(/^"(.*)"$/, "$1")
      .replace(/\s+/g, " "),
  );
}

function namesOf(header: CsvRecord): string[] {
  const names = labelsOf(header)
    .slice(0, Math.max(2, extentOf(header)))
    .map((label, at) => label || String(at + 1));
  const seen = new Set<string>();
  const twice = names.find((name) => seen.has(name) || !seen.add(name));
  if (twice === undefined) return names;
  throw new LatticeError(
    "invalid-argument",
    `line ${header.line}: two columns are named "${twice}": rename one`,
  );
}

function noTable({ headerLine }: LayoutChoice): LatticeError {
  const place = headerLine ? ` in line ${headerLine}` : "";
  return new LatticeError(
    "invalid-argument",
    `found no columns for keys and values${place}: check the file, or add --delimiter`,
  );
}
