/** Limits of the key space, in bytes unless stated otherwise. */

/** With the prefix of its table, a key must fit the storage. etcd has no such limit. */
export const KEY_BYTES_MAX = 4_096;
/** For key and value. It allows a request of 1.5 MiB, and must fit a row of the storage. */
export const CHANGE_BYTES_MAX = (2 << 20) - 4_096;
/**
 * The size of a block of the history, which fits a 4 KiB page of LMDB.
 * Measured: doubling it makes writes 10% cheaper and reads of single values 33% more expensive; halving it
 * makes both more expensive.
 */
export const BLOCK_BYTES = 4_080;
/** LMDB gives a large row whole pages, of which the first has a header. */
export const PAGE_BYTES = 4_096;
export const PAGE_HEADER_BYTES = 24;
/** A packed block takes more changes while more than this part of its pages is empty, up to a size. */
export const BLOCK_WASTE_MAX = 1 / 8;
export const PACKED_BLOCK_BYTES_MAX = 64 << 10;
/** A block stores revisions relative to its first, in 32 bits. Restored histories can have larger gaps. */
export const BLOCK_REVISIONS_MAX = 0xffff_ffff;

/** For revisions and versions from outside. It leaves them room to grow and remain safe integers. */
export const REVISION_MAX = 3 * 2 ** 51;

/** Like in etcd. */
export const LEASE_TTL_MAX_S = 9_000_000_000n;

/** A step of a long read takes one or two milliseconds. */
export const KEYS_PER_STEP = 500;
/** Many reads may start in the same turn of the event loop. */
export const KEYS_IN_FIRST_STEP = 100;
/** Keys whose number `KeyCounts` remembers together. A count reads up to this many at each end of its range. */
export const KEYS_PER_SECTION = 500;
/** For all sections: enough for about 7 million keys. Beyond it, they are forgotten. */
export const SECTIONS_BYTES_MAX = 4 << 20;
/** Old revisions for which a section remembers its count. */
export const OLD_COUNTS_MAX = 8;
/** Values read in one step. */
export const BYTES_PER_STEP = 256 << 10;
/**
 * Compacted values kept in memory for each long range. Beyond that, the rest of the range cannot be read any
 * more.
 */
export const KEPT_BYTES_MAX = 64 << 20;
/** The key-values of a range are in parts of up to this size. From 128 KiB on, each would need a memory map. */
export const PART_BYTES_MAX = 120 << 10;
/** Blocks hashed in one step. */
export const BLOCKS_PER_STEP = 100;
/** Keys that a transaction or a batch of writes handles in one step, which takes a few milliseconds. */
export const KEYS_PER_PAUSE = 1_000;
/** Copying this many bytes takes about as long as handling a key. */
export const BYTES_PER_KEY = 1_024;
/** The rows that a forecast keeps in memory. */
export const FORECAST_BYTES_MAX = 32 << 20;
/** There is no forecast after a request with more deletes, because it would check each of them for each key. */
export const FORECAST_DELETES_MAX = 128;

/** Long reads copy blocks up to this size into one buffer, instead of new memory for each. */
export const REUSED_BLOCK_BYTES = 256 << 10;

/** For a piece of a dump. */
export const PIECE_BYTES_MAX = 256 << 10;
