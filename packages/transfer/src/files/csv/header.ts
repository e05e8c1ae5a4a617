/** Judges whether a record has the names of the columns. A label is a cell of a possible header. */
import type { ImportOptions } from "../../options.ts";
import { refusal } from "../../refusal.ts";
import type { Target } from "../../targets/target.ts";
import { indexOfName, nameOfCell } from "../names.ts";
import type { CsvRecord } from "./records.ts";

export type CsvOptions = ImportOptions & { readonly shape: Target["shape"] };

/** The last columns of an export, which people leave out when they add rows by hand. */
export const EXPORT_COLUMN = /^((key|value)_base64|\$(created|kinds|base))$/i;
/** The header is among this many first records. */
export const TITLE_COUNT_MAX = 30;
/** Numbers, amounts, dates and times. */
export const FIGURE = /^[^\p{L}\d]*\d[^\p{L}]*(E[-+]\d+)?$/iu;

/**
 * Returns the header among `records`, in which `first` is the first one as wide as the table. That may be a title too,
 * or data. Throws if it is unclear.
 */
export function chooseHeader(
  first: CsvRecord,
  records: readonly CsvRecord[],
  options: CsvOptions,
): CsvRecord {
  const below = records.filter(({ line }) => line > first.line);
  const later = laterHeader(first, below, options);
  if (later !== undefined) {
    const isNamed = hasLabel(later, options.key ?? "value") && isAfterGap(later, records);
    if (isNamed) return later;
    throw twoHeaders(first, later, options);
  }
  if (namesKey(first, options) || looksLikeHeader(first, below, options)) return first;

  // The real header may be narrower than its rows.
  const narrow = records.findLast((each) => each.line < first.line && each.width > 1 && hasOnlyWords(each));
  if (narrow !== undefined) throw twoHeaders(narrow, first, options);
  const [names, data] = [first.line, 0].map((line) => options.nameOption("header", line));
  throw refusal(
    `line ${first.line} may be column names or data: add ${names} for names, or ${data} for data`,
  );
}

/** Finds a sign that `first` is a title: a record just as wide that names the key, or has words above figures. */
function laterHeader(
  first: CsvRecord,
  below: readonly CsvRecord[],
  options: CsvOptions,
): CsvRecord | undefined {
  // Below a header such as `setting,value`, "id" and "key" are ordinary keys.
  if (namesKey(first, options) || hasLabel(first, "value")) return undefined;
  return below.slice(0, TITLE_COUNT_MAX).find((record, at) => {
    const labels = new Set(labelsOf(record).filter((label) => label !== ""));
    if (labels.size !== first.width || !hasOnlyWords(record)) return false;
    const isApart = isAfterGap(record, [first, ...below]);
    if (namesKey(record, options) && (isApart || hasLabel(record, "value"))) return true;
    const places = placesOfFigures(record, below.slice(at + 1));
    if (isApart && first.width > 1) return places.length > 0;
    // A row of data may have words such as "Pending": in one column, or between rows of figures.
    const above = below[at - 1] ?? first;
    if (places.every((place) => FIGURE.test(above.cells[place] ?? ""))) return false;
    return places.length > 1 || !hasOnlyWords(first);
  });
}

/** A table needs names, so words are enough. Keys and logs often come without a header, as in `apple,red`. */
function looksLikeHeader(record: CsvRecord, below: readonly CsvRecord[], options: CsvOptions): boolean {
  if (!hasOnlyWords(record)) return false;
  const isNamed = hasLabel(record, "value") || hasLabel(record, options.value ?? "value");
  return options.shape === "table" || isNamed || placesOfFigures(record, below).length > 0;
}

/** Returns the places of the labels below which all filled cells are figures. */
function placesOfFigures(record: CsvRecord, below: readonly CsvRecord[]): number[] {
  return labelsOf(record).flatMap((label, at) => {
    const filled = below.map(({ cells }) => cells[at] ?? "").filter((cell) => cell.trim() !== "");
    return label !== "" && filled.length > 0 && filled.every((cell) => FIGURE.test(cell)) ? at : [];
  });
}

export function twoHeaders(upper: CsvRecord, lower: CsvRecord, { nameOption }: CsvOptions): Error {
  const [first, second, none] = [upper.line, lower.line, 0].map((line) => nameOption("header", line));
  return refusal(
    `the column names may be in line ${upper.line} or ${lower.line}: add ${first} or ${second}, or ${none} if all lines are data`,
  );
}

/** Whether one of the labels names the column with the ids or keys. */
export function namesKey(record: CsvRecord, { key }: CsvOptions): boolean {
  // The option may also give the number of a column, so a cell `2` is not evidence.
  if (key !== undefined && !FIGURE.test(key) && hasLabel(record, key)) return true;
  // `id,7` is a setting, but `id,2025,2026` is a header.
  return (hasLabel(record, "id") || hasLabel(record, "key")) && (record.width > 2 || hasOnlyWords(record));
}

export function isHeaderOfExport(record: CsvRecord): boolean {
  return labelsOf(record).some((label) => EXPORT_COLUMN.test(label));
}

export function hasOnlyWords(record: CsvRecord): boolean {
  return !labelsOf(record).some((label) => FIGURE.test(label));
}

function hasLabel(record: CsvRecord, label: string): boolean {
  return indexOfName(labelsOf(record), label) >= 0;
}

function isAfterGap({ line }: CsvRecord, records: readonly CsvRecord[]): boolean {
  return !records.some(({ lastLine }) => lastLine === line - 1);
}

/** A header is read before its padding is known, so the second cell of `id, "name"` still has its space and quotes. */
function labelsOf({ cells, width }: CsvRecord): string[] {
  return cells.slice(0, width).map((cell) =>
    cell
      .trim()
      .replace(/^"(.*)"$/, "$1")
      .replace(/\s+/g, " "),
  );
}

/** A column without a label is named by its number. Throws if a name repeats. */
export function namesOf(header: CsvRecord, options: CsvOptions): string[] {
  const names = labelsOf(header).map((label, at) => (label === "" ? String(at + 1) : nameOfCell(label)));
  const seen = new Set<string>();
  const repeated = names.find((name) => seen.size === seen.add(name).size);
  if (repeated === undefined) return names;
  throw refusal(
    `two columns are named ${JSON.stringify(repeated)}: rename one in the file${orNumbered(header, options)}`,
    header.line,
  );
}

/** The end of an error about a header, which says how to import the file without it. */
export function orNumbered({ line }: CsvRecord, { nameOption }: CsvOptions): string {
  const numbered = `${nameOption("header", 0)} ${nameOption("skipLine", line)}`;
  return line === 1 ? `, or number all columns with ${numbered}` : "";
}
