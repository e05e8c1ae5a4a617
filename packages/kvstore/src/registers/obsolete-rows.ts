/**
 * The rows of registers that a snapshot leaves out. Core; no I/O. See registers.ts for the invariants.
 *
 * A covered write is never applied again and never taken back, so the counting can restart at the snapshot.
 *
 *  - A grave of a covered write serves only `takeBackWrite`, and each later write adds the count that it needs itself. Any
 *    other grave is from an author that named a write it had not seen. That write then becomes a head, as it should.
 *  - A removal that is a key's only head hides nothing: what it replaced is covered, and a value that it had not seen wins
 *    anyway. Without it, such a late value is not a conflict. A write that names it leaves a grave.
 *
 * Dormant writes stay, because a late write can wake them.
 */
import { HASH_BYTES, ID_BYTES } from "@lattice/model";
import type { StateReader, StateRow } from "@lattice/store";
import { rowLoserCount, rowValue } from "./head.ts";
import { registerTables } from "./register-tables.ts";

/** Returns the hook `isObsolete` for the registers `name`. `mayForget` chooses the keys whose removal may go. */
export function obsoleteRegisterRows(
  name: string,
  mayForget: (key: Uint8Array) => boolean = () => true,
): (row: StateRow, read: StateReader) => boolean {
  const [rows, , removed, graves] = registerTables(name);
  return ({ table, key, value }, read) => {
    if (table === graves) return key.length === HASH_BYTES + ID_BYTES;
    const stored = table === rows ? value : table === removed ? read.table(name).get(key) : undefined;
    return (
      stored !== undefined && rowValue(stored) === undefined && rowLoserCount(stored) === 0 && mayForget(key)
    );
  };
}
