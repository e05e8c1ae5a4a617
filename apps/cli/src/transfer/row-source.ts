import type { Row } from "./entry-fields.ts";

/** The rows of a JSON Lines or CSV file. */
export interface RowSource {
  /** Guesses and changes, one line each. */
  readonly notes: readonly string[];
  /** The column that became the key only because it is the first one. */
  readonly guessedKey?: string | undefined;
  /** Reads the file from its start, and yields the rows of each part. */
  rows(activity: string): AsyncIterable<readonly Row[]>;
}
