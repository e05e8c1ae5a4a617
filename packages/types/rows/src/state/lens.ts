/**
 * Lets a method see the rows of a circle's table with their sealed values opened. The folder `circles` gives the method
 * a reader with a *lens* for each such table, and `StoredRow` looks through it. So the method needs no code for circles.
 * Core; no I/O.
 */
import type { Head, Register } from "@lattice/kvstore/internal";
import type { StateReader } from "@lattice/store";
import type { RowWrite } from "../gen/lattice/rows/v1/rows.ts";
import type { RowName } from "./keys.ts";

export interface RowReader extends StateReader {
  /** Undefined for an ordinary table. */
  readonly lensOf?: (table: string) => Lens | undefined;
  /** The same state without lenses. */
  readonly stored?: StateReader;
}

export interface Lens {
  /** Undefined if the shown value does not open, which hides the row. */
  openRegister(row: RowName, field: string, register: Register): Register | undefined;
  /** Leaves out the heads that do not open. `cell` is the name of any cell. */
  openHeads(row: RowName, cell: string, heads: readonly Head[]): readonly Head[];
  /** Undefined if the write does not open, or its row is hidden. */
  openWrite(write: RowWrite, author: Uint8Array): RowWrite | undefined;
  /** Whether a row is hidden although its values open. */
  hides(row: WrittenRow): boolean;
  /** The device that a row shows as its author. */
  authorOf(row: WrittenRow): Uint8Array;
  /** Whether a stored value is sealed although its field is plain now, or the reverse. Even an equal value replaces it. */
  needsRewrite(row: RowName, field: string): boolean;
}

export interface WrittenRow extends RowName {
  readonly origin: Head;
  readonly generation: number;
  readonly isCropped: boolean;
  readonly fields: ReadonlyMap<string, { readonly register: Register }>;
  readonly sets: ReadonlyMap<string, unknown>;
}

/** Scans and indexes use this. They are shared and saved, so they must never hold an opened value. */
export function withoutLenses(read: RowReader): StateReader {
  return read.stored ?? read;
}
