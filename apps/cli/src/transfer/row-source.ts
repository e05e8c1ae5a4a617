/**
 * What the readers of JSON Lines and CSV give to an import. The import reads the rows several times: it
 * checks all of them before it writes the first one, and never keeps them all in memory.
 */
import type { Row } from "./entry-fields.ts";

/** The rows of a JSON Lines or CSV file. Each is either an entry to write, or the problem of an invalid line. */
export interface RowSource {
  /** What the reader has guessed or changed, such as the column of the keys. The user sees each as one line. */
  readonly notes: readonly string[];
  /**
   * The name of the key column, if a repeated key is an error and not just a warning. That is so if the
   * column was only guessed, or holds the ids of a table's rows.
   */
  readonly uniqueKey?: string | undefined;
  /** Whether the file is a CSV export of keys, which a spreadsheet may have saved. */
  readonly isSheetExport?: boolean;
  /**
   * Reads the file from its start, and yields the rows of each part. `activity` names the pass in the
   * progress line.
   */
  rows(activity: string): AsyncIterable<readonly Row[]>;
}
