/**
 * The *version* of a row is a text that changes whenever the row does. `Dump` gives it to an import, which hands it back
 * to `Load` and `Delete`. They leave a row that has another version by then. It is never stored. Core; no I/O.
 */
import { HEAD_COUNT_MAX, readHeads } from "@lattice/kvstore/internal";
import { sha256, toHex, utf8 } from "@lattice/model";
import type { StateReader } from "@lattice/store";
import { readCells } from "../state/cells.ts";
import { cellKey, cellName } from "../state/keys.ts";
import type { StoredRow } from "../state/stored-row.ts";
import { lastTextWrites } from "../text/document-name.ts";

/** The version of a row that is deleted, or was never written. */
export const NO_VERSION = "none";
const VERSION_BYTES = 12;

export function versionOf(read: StateReader, row: StoredRow): string {
  if (!row.exists) return NO_VERSION;
  // A write that arrives by sync may be hidden behind the shown value, and then only adds a version to a conflict.
  const fields = Array.from(row.fields, ([name, { content, register }]) => [
    name,
    content,
    register.conflicted ? headIdsOf(read, row, name) : [],
  ]);
  const textWrites = lastTextWrites(read, row).map((id) => toHex(id));
  const hash = sha256(utf8(JSON.stringify([fields, [...row.sets], textWrites])));
  return toHex(hash.subarray(0, VERSION_BYTES));
}

function headIdsOf(read: StateReader, row: StoredRow, field: string): string[] {
  const heads = readHeads(readCells(read), cellKey(row, cellName({ field })), HEAD_COUNT_MAX);
  return heads.map(({ id }) => toHex(id));
}
