import type { Json } from "../../fields/json.ts";
import type { Fields, Problem } from "../entry-fields.ts";

/** A line of a file, read as a row. */
export interface RowLine {
  readonly line: number;
  readonly id: string | undefined;
  /** An empty cell is undefined. */
  readonly fields: Fields;
  /** The fields as the file spells them, whichever flags read it. */
  readonly written: Fields;
  readonly doubt?: string | undefined;
  /** Each becomes one note for all the lines that have it. */
  readonly remarks?: readonly string[];
}

export interface RowLines {
  readonly notes: readonly string[];
  /** The name of the ids. */
  readonly key: string;
  /** The fields of a CSV file, in its order. */
  readonly columns?: readonly string[];
  /** The columns that a CSV file has besides all the fields of the table. */
  readonly added: readonly string[];
  readonly isExport: boolean;
  /** The columns whose kind neither the file nor a flag states. */
  readonly guessed: readonly string[];
  lines(activity: string): AsyncIterable<readonly (RowLine | Problem)[]>;
}

/** A row of the table, as an export has it. */
export type HeldRow = Readonly<Record<string, Json>>;

/** A field may be called `constructor`. */
export function fieldOf<Value>(
  row: Readonly<Record<string, Value>> | undefined,
  name: string,
): Value | undefined {
  return row !== undefined && Object.hasOwn(row, name) ? row[name] : undefined;
}

export function isField(name: string): boolean {
  return name !== "id" && !name.startsWith("$");
}
