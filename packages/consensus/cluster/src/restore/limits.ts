/** Limits of saving and restoring snapshots. */

/** Bytes of etcd's database that a member measures before other work gets a turn: a millisecond or two. */
export const MEASURED_BYTES_PER_STEP = 256 << 10;
/** Bytes of a snapshot file that are read at once. */
export const READ_BYTES = 512 << 10;
/** Bytes of etcd's database that are restored in one transaction. */
export const RESTORED_BYTES_PER_STEP = 1 << 20;
/** The same for its history. Keys come in any order there, and each transaction writes all the pages that they touch. */
export const REPLAYED_BYTES_PER_STEP = 16 << 20;
/** Keeps the number of tiny rows in a step bounded. */
export const ITEM_OVERHEAD_BYTES = 64;
/** Users that a warning names. */
export const NAMED_USERS_MAX = 10;
/** Bytes of a key that an error shows. */
export const SHOWN_KEY_BYTES_MAX = 80;
/** Leaves room for 2^52 writes below the largest exact number. */
export const BUMPED_REVISION_MAX = 2 ** 52;
