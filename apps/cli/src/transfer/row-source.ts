import type { Row } from "./entry-fields.ts";

/** The rows of a JSON Lines or CSV file. */
export interface RowSource {
  /** Guesses and changes, one line each. */
  readonly notes: readonly string[];
  /** The column of the keys, if they must not repeat: it was only guessed, or it has the ids of rows. */
  readonly uniqueKey?: string | undefined;
  /** Reads the file from its start, and yields the rows of each part. */
  rows(activity: string): AsyncIterable<readonly Row[]>;
}
