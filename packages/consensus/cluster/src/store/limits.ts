/** Limits of typed stores. Those that affect the replicated state must be the same on all members. */

import { KEY_BYTES_MAX } from "@lattice/storage";

export const STORE_NAME_BYTES_MAX = 64;
export const STORE_COUNT_MAX = 1_000;
export const TABLE_NAME_BYTES_MAX = 64;
/**
 * Maximum key length of a row. The key in storage also contains the store's number, the table name and a zero
 * byte.
 */
export const ROW_KEY_BYTES_MAX = KEY_BYTES_MAX - 4 - TABLE_NAME_BYTES_MAX - 1;
/** Recent ops that a store keeps, for resumed streams and for its history. */
export const OPS_KEPT_MAX = 10_000;
/** The same as for an intention on the mesh. */
export const PAYLOAD_BYTES_MAX = 1 << 20;
/** Changes buffered for a slow consumer. Beyond this, they are replaced by a gap. */
export const CHANGES_PENDING_MAX = 1_024;
/** How often a command runs if other ops overtake it, which happens only when the leader changes. */
export const RUNS_MAX = 20;
/** Pending ops of one store. */
export const PENDING_OPS_MAX = 4_096;
/** Decoded ops that streams share while they resume, counted by their encoded size. */
export const SHARED_OP_BYTES_MAX = 16 << 20;
