/** Finds the delimiter and the header of a CSV file from its first rows. It refuses to guess without evidence. */
import { LatticeError } from "@lattice/model";
import { findKeyName, findName } from "../entry-fields.ts";
import { csvRecords, extentOf, type CsvRecord, type Dialect } from "./records.ts";

/** In the order of preference. Commas come late, because they also occur in text and numbers. */
const DELIMITERS = ["\t", ";", ",", "|"];
const SAMPLE_COUNT = 200;
const TITLE_COUNT_MAX = 30;
/** Numbers, amounts, dates and times. */
const FIGURE = /^[^\p{L}\d]*\d[^\p{L}]*$/u;

/** What the user has chosen. */
export interface LayoutChoice {
  readonly delimiter: string | undefined;
  readonly headerLine: number | undefined;
  readonly key: string | undefined;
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
  readonly header: CsvRecord | undefined;
  /** 2 if the header names the key, 1 if it looks like a header, 0 if it may be data. */
  readonly certainty: number;
  /** The rows that have as many cells as the header. */
  readonly fitCount: number;
}

export async function findLayout(sample: string, choice: LayoutChoice): Promise<Layout> {
  const declared = /^"?sep=(.)"?[,;\t]*[\r\n]/i.exec(sample)?.[1];
  const known = choice.delimiter ?? declared;
  const readings: Reading[] = [];
  for (const delimiter of known === undefined ? DELIMITERS : [known]) {
    const records = await sampleRecords(sample, delimiter);
    readings.push(readingOf(records.slice(declared === undefined ? 0 : 1), delimiter, choice));
  }
  const rank = ({ certainty, fitCount }: Reading): number =>
    (certainty === 2 ? SAMPLE_COUNT : certainty) + fitCount;
  const { delimiter, records, header, certainty } = readings.toSorted((a, b) => rank(b) - rank(a))[0]!;
  if (header === undefined) throw noTable(choice);
  const trim = isPadded(header);
  if (choice.headerLine === 0) {
    const names = Array.from({ length: Math.max(2, ...records.map(extentOf)) }, (_, at) => String(at + 1));
    return { delimiter, trim, names, firstLine: records[0]!.line, header: undefined, hasTitle: false };
  }
  if (certainty === 0 && choice.headerLine === undefined)
    throw new LatticeError(
      "invalid-argument",
      `line ${header.line} may be column names or data: add --header ${header.line} for names, or --header 0 for data`,
    );
  return {
    delimiter,
    trim,
    names: namesOf(header),
    firstLine: header.line + 1,
    header,
    hasTitle: header !== records[0],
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

function readingOf(records: readonly CsvRecord[], delimiter: string, choice: LayoutChoice): Reading {
  const table = records.filter(({ cells }) => cells.length > 1);
  const { headerLine } = choice;
  const header =
    headerLine === undefined
      ? findHeader(table, choice)
      : table.find(({ line }) => headerLine === 0 || line === headerLine);
  if (header === undefined) return { delimiter, records, header, certainty: 0, fitCount: 0 };
  const below = table.filter(({ line }) => line > header.line);
  const fitCount = 1 + below.filter(({ cells }) => cells.length === header.cells.length).length;
  const certainty = namesKey(header, choice) ? 2 : Number(looksLikeHeader(header, below));
  return { delimiter, records, header, certainty, fitCount };
}

/** Rows above the header are narrower than the table, or an empty line follows them. */
function findHeader(table: readonly CsvRecord[], choice: LayoutChoice): CsvRecord | undefined {
  const extents = table.map(extentOf).toSorted((a, b) => a - b);
  const width = Math.max(2, extents[extents.length >>> 1] ?? 0);
  const top = table.slice(0, TITLE_COUNT_MAX);
  const firstWide = top.find((record) => extentOf(record) >= width);
  const named = top.filter((record, at) => {
    if (extentOf(record) < 2 || !namesKey(record, choice)) return false;
    const isAfterGap = at > 0 && top[at - 1]!.line < record.line - 1;
    return (
      record.line <= (firstWide?.line ?? Infinity) ||
      isAfterGap ||
      findName(labelsOf(record), "value") !== undefined
    );
  });
  return named.find((record) => extentOf(record) >= width) ?? named[0] ?? firstWide;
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
  return findName(labels, "value") !== undefined || labels.some(hasFigures);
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
  const twice = names.find((name, at) => names.indexOf(name) !== at);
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
