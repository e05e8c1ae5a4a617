/** The table, keys or log that an import writes and an export reads. */
import type { Wording } from "@lattice/model/errors";
import type { Fault } from "../options.ts";
import type { Fields, Row, Schema } from "../row.ts";

export interface Target {
  readonly shape: "table" | "keys" | "log";
  /** The id of the store that has the data. */
  readonly store: string;
  /** The name of the table. Empty for keys and logs. */
  readonly name: string;
  /** In a table whose name ends with `@author`, what the ids of this person's rows start with. Otherwise empty. */
  readonly ownPrefix: string;
  /** What the last reading of all rows has left out. */
  readonly losses: Losses;
  /**
   * Yields the existing rows among `ids`, or all rows, page by page. An id also finds the row that has `ownPrefix` before
   * it. A table that does not exist has no rows. `versions: false` spares the store some work.
   */
  rows(ids?: readonly string[], options?: { versions: boolean }): AsyncIterable<readonly Row[]>;
  /** Yields the rows that have one of the values in a field. Only a table has this method. */
  rowsWith?(field: string, values: readonly (string | number)[]): AsyncIterable<readonly Row[]>;
  /** Throws if the table does not exist. */
  assertExists?(): Promise<void>;
  /** The fields come in the order of an export. */
  columns(): Promise<Schema>;
  /** Takes the fields of a CSV file that has been imported. If it has all, later exports have them in that order. */
  rememberColumns?(names: readonly string[]): Promise<void>;
  /** The keys for marks. The first is for new exports. */
  markKeys(): Promise<readonly Uint8Array[]>;
  /** Whether other devices can write to the store, and this node is connected to no member and no keeper. */
  isCutOff(): Promise<boolean>;
  /** Asks the store whether it would take the changes. Throws if it refuses them all, or a deletion. */
  check(changes: readonly Change[], options: CheckOptions): Promise<Checked>;
  /** Writes in batches, and yields after each. It leaves a row that no longer has the version in `before`. */
  write(changes: readonly Change[]): AsyncIterable<Written>;
}

export interface Losses {
  /** The files that the rows leave out. A key with a file is left out whole. */
  readonly fileCount: number;
  /** The fields or keys of which the rows have only one version. */
  readonly conflictCount: number;
  /** The rich texts, which the rows have without their formatting. */
  readonly textCount: number;
}

export interface Change {
  readonly kind: "add" | "change" | "delete";
  readonly id: string;
  /** Undefined for a deletion. */
  readonly line?: number | undefined;
  /** The row as the import has read it. Undefined for a new one. */
  readonly before?: Row | undefined;
  readonly set: Fields;
  readonly unset: readonly string[];
  readonly created?: Row["created"];
  readonly kinds?: Row["kinds"];
}

export interface CheckOptions {
  readonly allowsNew: boolean;
  /** The words for the advice in the store's refusals. */
  readonly wording?: Wording;
}

export interface Checked extends Revivals {
  /** The lines whose changes the store refuses. These changes must not go to `write`. */
  readonly faults: readonly Fault[];
}

export interface Revivals {
  /** The number of deleted rows that the changes would bring back. */
  readonly revivedCount: number;
  /** Their ids. It has at least the first 20. */
  readonly revived: readonly string[];
  /** The fields that those rows had, and would lack. */
  readonly lostFields: readonly string[];
}

export const NO_REVIVALS: Revivals = { revivedCount: 0, revived: [], lostFields: [] };

export interface Written {
  readonly done: readonly Change[];
  /** The changes that are left out, because somebody has changed their rows meanwhile. */
  readonly overtaken: readonly Change[];
}
