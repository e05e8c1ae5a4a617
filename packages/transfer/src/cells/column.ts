/** One column of a CSV file, with what the store and the marks know about its cells. */
import type { Fault } from "../options.ts";
import type { Json } from "../row.ts";

export interface Column {
  readonly name: string;
  readonly cells: readonly Cell[];
  /** The kinds of values that the store has in this field, such as "number". Empty for a new column. */
  readonly kinds: readonly string[];
  /** Some of the values that the store has in this field. */
  readonly sample: readonly Json[];
  /** Whether the store takes only text here, as for keys and their values. */
  readonly isText?: boolean;
  /** The delimiter of the file. Semicolons are a sign of decimal commas. */
  readonly delimiter?: string | undefined;
}

export interface Cell {
  readonly line: number;
  readonly text: string;
  /** The value that the line's row has in the store now. */
  readonly stored?: Json | undefined;
  /** Only in a line of an export: the entry of this field in `$kinds`, or null if it has none. */
  readonly hint?: Json;
  /** Only in a line with a mark: whether the export has shown this value here. */
  readonly wasShown?: ((value: Json | undefined) => boolean) | undefined;
}

/** The reading of a cell that has a fault, or that the user has left out. */
export const LEFT_OUT: unique symbol = Symbol("left out");

export interface ReadColumn {
  /** One for each cell. Undefined stands for no value. An untouched cell has the value that its export has shown. */
  readonly values: readonly (Json | undefined | typeof LEFT_OUT)[];
  readonly faults: readonly Fault[];
  readonly notes: readonly string[];
}

/** Why a cell cannot be read. */
export class Unreadable {
  /** Continues a sentence whose subject is the cell. */
  readonly reason: string;

  constructor(reason: string) {
    this.reason = reason;
  }
}
