/** Limits of the port, and tuning of its LMDB implementation. All in bytes, unless the name says otherwise. */

/** Keys of a store have up to 4 KiB, and tables add a prefix. */
export const KEY_BYTES_MAX = 4_200;
/** The body of an intention (1 MiB of ops, see `OPS_BYTES_MAX` of the model) plus stored metadata. */
export const VALUE_BYTES_MAX = 2 << 20;

/** Written rows stay in memory up to this size before a merge, which then takes about 10 ms. */
export const OVERLAY_BYTES_MAX = 1 << 20;

/** A storage that merges no more than this does not need the other thread. */
export const IN_PLACE_BYTES_MAX = 768 << 10;
/**
 * For merges of up to that size, a process starts the thread only after it has merged this multiple of it. Starting costs
 * about 100 ms and 15 MB, and merging so much in place takes as long, in pieces of about 5 ms.
 */
export const THREAD_START_FACTOR = 20;
/** The thread ends after this time without work. Starting it again then costs less than one percent of a processor. */
export const IDLE_THREAD_MS = 15_000;

/** Enough for 2,048 small flushes, which take one page each. Replaying them takes about 30 ms. */
export const JOURNAL_BYTES_MAX = 8 << 20;
/** If the journal grows to this multiple of its maximum, merges keep failing, and flushes fail too. */
export const JOURNAL_GROWTH_MAX = 8;
/** The size of a journal with a few small flushes. */
export const JOURNAL_BYTES_MIN = 16 << 10;
/** The journal grows in steps of up to this size, so that most flushes do not change the file's metadata. */
export const JOURNAL_STEP_BYTES = 256 << 10;
/** Larger flushes are merged at once, because writing so much data twice costs more than a merge. */
export const FRAME_BYTES_MAX = 256 << 10;

/**
 * LMDB's limit with 4 KiB pages is 1,978. The rest is for the hash and the mark of a continued key (see
 * `LmdbTable`). This is part of the file format.
 */
export const KEY_PART_BYTES = 1_900;

/** Views that can be open at the same time. LMDB's lock file has room for 126 readers. */
export const VIEW_COUNT_MAX = 8;

/** A file is mapped with this much address space beyond its size. If it outgrows its map, LMDB adds one of twice the size. */
export const SPARE_MAP_BYTES = 256 << 20;
/** Of the files that may be closed while they are idle, this many stay open. A store has two. */
export const OPEN_FILES_COUNT_MAX = 256;
/** With more of these files, the process trades a little speed for memory; see `mapLargeBlocks`. */
export const FEW_FILES_COUNT_MAX = 16;
/** A larger overlay is merged before its idle file is closed. */
export const IDLE_OVERLAY_BYTES_MAX = 32 << 10;
/**
 * After this many bytes of checkpoints, the file is mapped again to free the memory of its pages. That takes
 * a few milliseconds, and the system still caches the pages.
 */
export const MAP_RENEWAL_BYTES = 24 << 20;

/** Verifying a larger file at each opening would delay that. */
export const VERIFIED_BYTES_MAX = 2 << 20;
