/**
 * Finds the delimiter and the header of a CSV file from its first records. The delimiter gives the longest run of
 * equally wide records, and the header is the first record that wide. A wrong guess would store wrong data, so each
 * doubt is refused with the option that decides.
 */
import { refusal } from "../../refusal.ts";
import {
  chooseHeader,
  hasOnlyWords,
  isHeaderOfExport,
  namesKey,
  namesOf,
  TITLE_COUNT_MAX,
  twoHeaders,
  type CsvOptions,
} from "./header.ts";
import type { CsvRecord, Dialect } from "./records.ts";
import { SAMPLE_COUNT, samplesOf, type Sample } from "./samples.ts";

export interface Layout extends Dialect {
  readonly names: readonly string[];
  readonly header: CsvRecord | undefined;
  /** Records before this line are not data. */
  readonly firstLine: number;
  readonly hasTitle: boolean;
}

/** A table that a sample may hold. */
interface Table extends Sample {
  /** The first record as wide as the table. */
  readonly first: CsvRecord;
  /** For each record from `first` on, whether it has that width. */
  readonly fits: readonly boolean[];
}

/** A number that the comma as a delimiter would split, such as `-8,78` or `1.200,50 €`. */
const SPLIT_NUMBER = /^[^\d,]{0,4}\d[\d.'\s]*,\d+[^\d,]{0,4}$/;

export function findLayout(text: string, options: CsvOptions): Layout {
  const samples = samplesOf(text, options);
  const tables = samples.flatMap((sample) => tablesOf(sample, options));
  const { delimiter, records, first } = singleColumn(samples, tables, options) ?? bestTable(tables, options);
  if (options.header === 0) {
    const names = Array.from({ length: first.width }, (_, at) => String(at + 1));
    return {
      delimiter,
      isPadded: isPadded(first),
      names,
      header: undefined,
      firstLine: records[0]!.line,
      hasTitle: false,
    };
  }
  const isCertain = options.header !== undefined || isHeaderOfExport(first);
  const header = isCertain ? first : chooseHeader(first, records, options);
  const names = namesOf(header, options);
  const hasTitle = header !== records[0];
  return { delimiter, isPadded: isPadded(header), names, header, firstLine: header.line + 1, hasTitle };
}

/** Returns one table for each width of at least two, with the one that most records fit in front. */
function tablesOf(sample: Sample, { header }: CsvOptions): Table[] {
  const { records } = sample;
  const tableOf = (first: CsvRecord): Table => {
    const rest = header === 0 ? records : records.slice(records.indexOf(first));
    return { ...sample, first, fits: rest.map((record) => hasWidth(record, first.width)) };
  };
  const top = header === 0 ? records : records.slice(0, TITLE_COUNT_MAX);
  const wide = top.filter(({ line, width }) => width > 1 && (!header || line === header));
  const exported = wide.find(isHeaderOfExport);
  const firsts = exported
    ? [exported]
    : wide.filter((each) => each === wide.find(({ width }) => width === each.width));
  return firsts.map(tableOf).toSorted((a, b) => fitCount(b) - fitCount(a) || b.first.width - a.first.width);
}

/** Some programs end only the header, or only the other rows, with a further delimiter. */
function hasWidth(record: CsvRecord, width: number): boolean {
  return record.width <= width && width <= record.cells.length;
}

function fitCount(table: Table): number {
  return table.fits.filter(Boolean).length;
}

function longestRun(table: Table): number {
  let run = 0;
  return Math.max(...table.fits.map((isFit) => (run = isFit ? run + 1 : 0)));
}

/** A file with one column shows no delimiter. It gets the usual comma, unless its numbers need that for themselves. */
function singleColumn(
  samples: readonly Sample[],
  tables: readonly Table[],
  options: CsvOptions,
): Omit<Table, "fits"> | undefined {
  const sampleOf = (wanted: string): Sample =>
    samples.find(({ delimiter }) => delimiter === wanted) ?? samples[0]!;
  const hasNumbers = tables.length > 0 && tables.every(splitsNumbers) && samples.length > 1;
  if (options.shape === "keys" || (!hasNumbers && tables.some(splitsLines))) return undefined;
  const sample = sampleOf(hasNumbers ? ";" : ",");
  const first = sample.records.find(({ line }) => !options.header || line === options.header);
  return first?.width === 1 ? { ...sample, first } : undefined;
}

function splitsNumbers({ delimiter, records, first }: Table): boolean {
  const isNumber = ({ cells }: CsvRecord): boolean =>
    cells.length === 1 || SPLIT_NUMBER.test(cells.join(","));
  return delimiter === "," && first !== records[0] && records.every(isNumber);
}

/** A later record alone is not enough, because it may be one value that contains the delimiter. */
function splitsLines(table: Table): boolean {
  const { first, records, fits } = table;
  return (
    first === records[0] ||
    isHeaderOfExport(first) ||
    (fitCount(table) > 1 && 2 * fitCount(table) >= fits.length)
  );
}

function bestTable(all: readonly Table[], options: CsvOptions): Table {
  const tables = all.filter(({ first }) => !all.some((other) => isWithinCell(first, other)));
  const leaders = tables.filter(
    (table) => table === tables.find(({ delimiter }) => delimiter === table.delimiter),
  );
  const likely = leaders.filter(
    (table) => !leaders.some((other) => missesHeader(table, other) && !missesHeader(other, table)),
  );
  const [best, second] = likely.toSorted((a, b) => rankOf(b, options) - rankOf(a, options));
  if (best === undefined) throw noTable(options);
  if (second !== undefined && rankOf(second, options) === rankOf(best, options))
    throw tie(best, second, options);
  const rival = tables.find((table) => table !== best && isRival(table, best, options));
  if (rival !== undefined) throw tie(best, rival, options);
  return best;
}

/** A quoted cell of several lines may contain a table of its own, whose header is not that of the file. */
function isWithinCell({ line }: CsvRecord, { records, first }: Table): boolean {
  return records.some((row) => first.line < row.line && row.line <= line && line < row.lastLine);
}

/** Decimal commas split the rows of a table as evenly as its delimiter, and its totals too, but not its header. */
function missesHeader(table: Table, other: Table): boolean {
  const { first } = other;
  if (first.width < table.first.width || !hasOnlyWords(first)) return false;
  const isSplit = table.records.some((each) => each.line === first.line && hasWidth(each, table.first.width));
  return !isSplit && fitCount(other) > 1 && 2 * fitCount(other) > fitCount(table);
}

/** A header that names the key, or the columns of an export, outranks any run. */
function rankOf(table: Table, options: CsvOptions): number {
  if (options.header === 0) return longestRun(table);
  const signCount = Number(namesKey(table.first, options)) + Number(isHeaderOfExport(table.first));
  return SAMPLE_COUNT * signCount + longestRun(table);
}

/**
 * Titles may be longer than a short table, so a wider table without a flaw is a doubt. So is one that just as many
 * records fit, unless they are all above the best one.
 */
function isRival(table: Table, best: Table, options: CsvOptions): boolean {
  if (options.header !== undefined || !hasOnlyWords(table.first)) return false;
  if (isHeaderOfExport(best.first) || (namesKey(best.first, options) && !namesKey(table.first, options)))
    return false;
  if (table.records === best.records && fitCount(table) === fitCount(best) && table.fits.at(-1)) return true;
  return table.first.width > best.first.width && table.fits.length > 1 && !table.fits.includes(false);
}

function tie(a: Table, b: Table, options: CsvOptions): Error {
  if (a.delimiter === b.delimiter)
    return a.first.line < b.first.line
      ? twoHeaders(a.first, b.first, options)
      : twoHeaders(b.first, a.first, options);
  const names = [a, b].map(({ delimiter }) => (delimiter === "\t" ? "tab" : `"${delimiter}"`));
  return refusal(`the delimiter may be ${names.join(" or ")}: add ${options.nameOption("delimiter")}`);
}

function noTable({ header, shape, nameOption }: CsvOptions): Error {
  const columns = shape === "keys" ? "columns for keys and values" : "columns";
  const place = header ? ` in line ${header}` : "";
  return refusal(`found no ${columns}${place}: check the file, or add ${nameOption("delimiter")}`);
}

/** Whether the record has a space after each delimiter, as in `id, name`. Then spaces around cells are not data. */
function isPadded({ cells, width }: CsvRecord): boolean {
  return width > 1 && cells.slice(1, width).every((cell) => cell.startsWith(" "));
}
