/**
 * The tables of a key space.
 *
 *   mvcc.state       (one row)                → see `state.ts`
 *   mvcc.history     main u64, sub u32        → a block of changes, see `history-block.ts`; the key is the revision of the
 *                                               first change that was ever in it
 *   mvcc.keys        key                      → the location of its last change, see `key-row.ts`; deleted keys remain until
 *                                               they are compacted
 *   mvcc.leases      id u64                   → time to live and remaining time in seconds, u64 each
 *   mvcc.lease-keys  id u64 ‖ key             → (empty)
 *
 * Numbers in keys are big-endian. The content depends only on the requests and their order.
 */
import type { Table, TableReader } from "@lattice/storage";

export const STATE_TABLE = "mvcc.state";
export const HISTORY_TABLE = "mvcc.history";
export const KEYS_TABLE = "mvcc.keys";
export const LEASES_TABLE = "mvcc.leases";
export const LEASE_KEYS_TABLE = "mvcc.lease-keys";

export const MVCC_TABLES: readonly string[] = [
  STATE_TABLE,
  HISTORY_TABLE,
  KEYS_TABLE,
  LEASES_TABLE,
  LEASE_KEYS_TABLE,
];

/** These only repeat what the history says. */
export const MVCC_INDEX_TABLES: readonly string[] = [KEYS_TABLE, LEASE_KEYS_TABLE];

/** The tables of a storage, view or transaction. */
export type Tables = (name: string) => TableReader;
export type WritableTables = (name: string) => Table;
