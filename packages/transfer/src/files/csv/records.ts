/** Splits CSV into records. A record is one row of cells, and spans several lines if a quoted cell has line breaks. */
import { CsvError, parse } from "#csv-parse";
import { refusal } from "../../refusal.ts";
import { COLUMN_COUNT_MAX, ROW_LENGTH_MAX } from "../limits.ts";

export interface Dialect {
  readonly delimiter: string;
  /** Whether spaces around cells are only padding. */
  readonly isPadded: boolean;
}

export interface CsvRecord {
  readonly line: number;
  readonly lastLine: number;
  readonly cells: readonly string[];
  /** The number of cells up to the last filled one. Spreadsheets pad all rows with empty cells. */
  readonly width: number;
  /** Set if a quoted cell goes on after its closing quote, as in `"a" b` or `"a \"b\""`. */
  readonly strayQuotes: "plain" | "after-backslash" | undefined;
}

const LINE_BREAKS = /\r\n?|\n/g;
const OPEN_QUOTE =
  'a quote (") is not closed: close it, and write quotes inside a cell twice, not with a backslash';
const TOO_LONG = `the row is longer than 4 MiB, or ${OPEN_QUOTE}`;
const TOO_WIDE = `the row has more than ${COLUMN_COUNT_MAX} cells: check the delimiter, or remove columns`;

/**
 * Passes each record that is not empty to `take`. Throws if it is unclear where a record ends.
 *
 * The parser builds an error for each record of another width than the first, even if it is told to accept them. So it
 * gets the delimiter as a further end of records, and returns cell after cell, each with its text as written.
 */
export function readRecords(
  text: string,
  { delimiter, isPadded }: Dialect,
  take: (record: CsvRecord) => void,
): void {
  const builder = new RecordBuilder(isPadded, take);
  // Of the characters that end a cell, `raw` has only the first byte.
  const takeCell = ({ record, raw }: { record: [string]; raw: string }): void => {
    builder.add(record[0], raw.slice(0, -1));
    if (raw.endsWith("\n") || raw.endsWith("\r")) builder.end();
  };
  try {
    parse(`${text}\n`, {
      record_delimiter: [delimiter, "\r\n", "\n", "\r"],
      ignore_last_delimiters: 1,
      delimiter,
      ltrim: isPadded,
      // People write quotes that CSV does not allow, as in `5" disk`.
      relax_quotes: true,
      max_record_size: 3 * ROW_LENGTH_MAX,
      raw: true,
      // With `raw`, the parser passes objects instead of arrays, which its types do not say.
      on_record: takeCell as never,
    });
  } catch (error) {
    if (!(error instanceof CsvError)) throw error;
    throw refusal(error.code === "CSV_MAX_RECORD_SIZE" ? TOO_LONG : OPEN_QUOTE, builder.line);
  }
}

class RecordBuilder {
  /** The first line of the unfinished record. */
  line = 1;
  #lastLine = 1;
  #cells: string[] = [];
  #width = 0;
  #length = 0;
  /** Whether a quoted cell of the record ends in a backslash. */
  #endsInBackslash = false;
  #strayQuotes: CsvRecord["strayQuotes"];
  readonly #isPadded: boolean;
  readonly #take: (record: CsvRecord) => void;

  constructor(isPadded: boolean, take: (record: CsvRecord) => void) {
    this.#isPadded = isPadded;
    this.#take = take;
  }

  add(parsed: string, raw: string): void {
    // Of a wide space that the parser has skipped, `raw` has only the first byte.
    const written = this.#isPadded ? raw.replace(/^[\s\ufffd]+/, "") : raw;
    const isQuoted = written.startsWith('"');
    const plain = this.#isPadded ? parsed.trimEnd() : parsed;
    const cell = isQuoted ? this.#quoted(parsed, written) : plain;
    this.#cells.push(cell);
    // Spaces are content only in quotes.
    if ((isQuoted ? cell : cell.trim()) !== "") this.#width = this.#cells.length;
    // The parser takes `\"` before a delimiter for the end of a cell. Then the real closing quote ends a later cell.
    if (this.#endsInBackslash && !isQuoted && cell.includes('"')) this.#strayQuotes = "after-backslash";
    this.#endsInBackslash ||= isQuoted && cell.endsWith("\\");
    this.#length += raw.length + 1;
    if (this.#length > ROW_LENGTH_MAX) throw refusal(TOO_LONG, this.line);
    if (this.#cells.length > COLUMN_COUNT_MAX) throw refusal(TOO_WIDE, this.line);
  }

  end(): void {
    if (this.#width > 0)
      this.#take({
        line: this.line,
        lastLine: this.#lastLine,
        cells: this.#cells,
        width: this.#width,
        strayQuotes: this.#strayQuotes,
      });
    this.line = ++this.#lastLine;
    this.#cells = [];
    this.#width = this.#length = 0;
    this.#endsInBackslash = false;
    this.#strayQuotes = undefined;
  }

  #quoted(parsed: string, written: string): string {
    const breakCount = written.match(LINE_BREAKS)?.length ?? 0;
    this.#lastLine += breakCount;
    // The parser leaves the opening quote in a cell that goes on after its closing one.
    if (!parsed.startsWith('"')) return parsed;
    // Some banks put tabs after a closing quote.
    const inner = written.trimEnd().slice(1, -1);
    if (written.trimEnd().endsWith('"') && !inner.replaceAll('""', "").includes('"'))
      return inner.replaceAll('""', '"');
    // A stray quote is harmless within a line. Across lines, it would swallow rows.
    if (breakCount > 0) throw refusal(OPEN_QUOTE, this.line);
    if (written.includes('\\"')) this.#strayQuotes = "after-backslash";
    this.#strayQuotes ??= "plain";
    return written;
  }
}
