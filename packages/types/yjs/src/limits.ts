export const NAME_BYTES_MAX = 256;
/** A larger update takes several writes, or several events of a stream. */
export const PART_BYTES_MAX = 512 << 10;
/** No presence holds more. */
export const AWARENESS_BYTES_MAX = 8 << 10;
export const GROUP_BYTES = 16;
export const KEPT_GROUPS_MAX = 1024;
export const PAGE_COUNT = 1000;

/**
 * A snapshot is due after this many updates, if together they are also as large as the last snapshot. So snapshots at
 * most double the log.
 */
export const SNAPSHOT_AFTER_COUNT = 256;
/** The size of a write in the log without its update. */
export const ENVELOPE_BYTES = 200;

/** Yjs walks nested types and values by recursion. */
export const DEPTH_MAX = 256;
/** Sums of clocks must stay exact. */
export const CLOCK_MAX = 2 ** 48;
/** Each update that breaks Yjs costs a new parse of the document. After this many, their author's updates are skipped. */
export const BREAKS_PER_AUTHOR_MAX = 8;

/** Parsed documents that one store keeps in memory. */
export const OPEN_DOCUMENTS_MAX = 256;
/** Updates that a parsed document keeps for streams. A slower stream gets a new baseline. */
export const RECENT_COUNT_MAX = 128;

export const MERGE_MS_DEFAULT = 50;
export const RETRY_MS_MIN = 100;
export const RETRY_MS_MAX = 5_000;
