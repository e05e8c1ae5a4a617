/**
 * The lines of an imported file as rows of a table, in the same form for JSON Lines and CSV. read-rows.ts
 * compares them with the rows that the table already has.
 */
import type { Json } from "../../fields/json.ts";
import type { Fields, Problem } from "../entry-fields.ts";

/** A line of a file, read as a row. */
export interface RowLine {
  readonly line: number;
  /** Undefined if the line states none. The import then finds or makes one. */
  readonly id: string | undefined;
  /** The values that were read, without the id. An empty cell is undefined. */
  readonly fields: Fields;
  /** The fields as the file spells them, whichever flags read it. */
  readonly written: Fields;
  /** Why the row may not be what the file's author meant. Only the first line with each caveat gets a note. */
  readonly caveat?: string | undefined;
  /** How cells were treated. Each distinct remark becomes one note, which counts the lines that have it. */
  readonly remarks?: readonly string[];
  readonly base?: Base | undefined;
}

/** What an export showed in a line; see merge/base.ts. */
export interface Base {
  /** A hash of the store's id and the table's name. */
  readonly origin: string;
  /** The marks of a few rows of the export; see merge/row-marks.ts. */
  readonly marks: readonly string[];
  /** The sum of the marks of all its rows. */
  readonly sum: string;
  readonly id: string;
  readonly values: StoredRow;
  /** The hashes of the values that are too long for `values`. A field that is in neither had no value. */
  readonly hashes: Readonly<Record<string, string>>;
}

export interface RowLines {
  /** What the reader has guessed about the whole file. */
  readonly notes: readonly string[];
  /** The name of the column or field that has the ids. */
  readonly key: string;
  /** The fields of a CSV file, in its order. */
  readonly columns?: readonly string[];
  /**
   * The new columns of a CSV file that also has all the fields of the table. Empty for any other file. They are ignored
   * when a line without an id is matched with a row, so a file can be imported again with a further column.
   */
  readonly added: readonly string[];
  /** Whether the file is a CSV export of Lattice. */
  readonly isExport: boolean;
  /** Exports have the column `$base` from release 0.6 on. */
  readonly hasBaseColumn: boolean;
  /**
   * The columns whose kind neither the file nor a flag states. In these, a text does not replace the table's equal
   * number.
   */
  readonly guessed: readonly string[];
  /** Reads the file from its start. `activity` names the pass in the progress line. */
  lines(activity: string): AsyncIterable<readonly (RowLine | Problem)[]>;
}

/** A row of the table, as an export has it. */
export type StoredRow = Readonly<Record<string, Json>>;

/** Ignores inherited properties, because a field may be called `constructor`. */
export function fieldOf<Value>(
  row: Readonly<Record<string, Value>> | undefined,
  name: string,
): Value | undefined {
  return row !== undefined && Object.hasOwn(row, name) ? row[name] : undefined;
}

/** Whether a name is that of a user's field. The id, and names such as `$created`, describe the row itself. */
export function isField(name: string): boolean {
  return name !== "id" && !name.startsWith("$");
}
