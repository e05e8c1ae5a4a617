/** Splits CSV text into records and numbers their lines. */
import { Parser, type Options } from "csv-parse";
import { parse } from "csv-parse/sync";
import { LatticeError } from "@lattice/model";
import { RECORD_LENGTH_MAX } from "../text-file.ts";

export interface Dialect {
  readonly delimiter: string;
  /** Whether spaces around cells are only padding. */
  readonly trim: boolean;
}

export interface CsvRecord {
  /** The number of its first line. */
  readonly line: number;
  readonly lastLine: number;
  readonly cells: readonly string[];
  /** Set if a quoted cell goes on after its closing quote, as in `"a" b` or `"a \"b\""`. */
  readonly strayQuotes?: "plain" | "after-backslash" | undefined;
}

/** Four times as many as a spreadsheet has. More would not fit into a value, together with their names. */
const CELL_COUNT_MAX = 1 << 16;
const LINE_BREAKS = /\r\n|\n|\r/g;
const OPEN_QUOTE =
  'a quote (") is not closed: close it, and write quotes inside a cell twice, not with a backslash';
const TOO_LONG = `the row is longer than 4 MiB, or ${OPEN_QUOTE}`;
const TOO_WIDE = `the row has more than ${CELL_COUNT_MAX} cells: check the delimiter, or remove columns`;

/** Yields the records of each part, without empty ones. Throws if it is unclear where a record ends. */
export async function* csvRecords(
  parts: AsyncIterable<string> | Iterable<string>,
  dialect: Dialect,
): AsyncGenerator<CsvRecord[]> {
  const strict: Options = {
    ...dialect,
    record_delimiter: ["\r\n", "\n", "\r"],
    relax_column_count: true,
    // All further cells become one, so that they take no more memory than their text.
    ignore_last_delimiters: CELL_COUNT_MAX + 1,
  };
  const records: CsvRecord[] = [];
  let line = 1;
  /** The parser counts neither delimiters nor padding, so the length of a row is counted here, in whole parts. */
  let openLength = 0;
  const invalid = (problem: string, cause?: unknown): LatticeError =>
    new LatticeError("invalid-argument", `line ${line}: ${problem}`, { cause });
  const take = ({ record: cells, raw }: { record: string[]; raw: string }): void => {
    openLength = 0;
    if (cells.length > CELL_COUNT_MAX) throw invalid(TOO_WIDE);
    const breakCount = cells.reduce((sum, cell) => sum + (cell.match(LINE_BREAKS)?.length ?? 0), 0);
    const isQuoted = cells.some((cell) => cell.startsWith('"'));
    // A stray quote is harmless within a line, as in `5" disk`. Across lines, it would swallow rows.
    if (breakCount > 0 && isQuoted) parse(raw, strict);
    const mayBeEscaped = raw.includes('\\"') && (isQuoted || cells.some((cell) => cell.endsWith("\\")));
    const isStray = (isQuoted || mayBeEscaped) && !parses(raw, strict);
    const strayQuotes = isStray ? (mayBeEscaped ? "after-backslash" : "plain") : undefined;
    if (cells.some((cell) => cell.trim() !== "") || /"\s+"/.test(raw))
      records.push({ line, lastLine: line + breakCount, cells, strayQuotes });
    line += 1 + breakCount;
  };
  const parser = new Parser({ ...strict, relax_quotes: true, raw: true, on_record: take as never });
  // The callbacks below get the same error.
  parser.on("error", () => {}).resume();
  let error: unknown;
  for await (const part of parts) {
    openLength += part.length;
    error = await new Promise((resolve) => parser.write(part, resolve));
    if (!error && openLength > RECORD_LENGTH_MAX) error = invalid(TOO_LONG);
    if (error) break;
    yield records.splice(0);
  }
  error ??= await new Promise((resolve) => parser.end(resolve as () => void));
  yield records;
  if (error) throw error instanceof LatticeError ? error : invalid(OPEN_QUOTE, error);
}

function parses(text: string, options: Options): boolean {
  try {
    parse(text, options);
    return true;
  } catch {
    // This is only a trial. The real pass reports the error with its line.
    return false;
  }
}

/** The number of cells up to the last one that is not empty. */
export function extentOf({ cells }: CsvRecord): number {
  return cells.findLastIndex((cell) => cell.trim() !== "") + 1;
}
