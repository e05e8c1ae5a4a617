/** Limits of core:logstore, in bytes unless the name says otherwise. */

export const CONTENT_BYTES_MAX = 512 << 10;

/** Entries per page if the request gives no limit. */
export const PAGE_COUNT_DEFAULT = 1000;
export const PAGE_COUNT_MAX = 10_000;
/** A page ends after the entry that reaches this, so that replies stay below gRPC's 4 MiB. */
export const PAGE_BYTES_MAX = 3 << 20;
/** Limited, because the start of a tail is found by walking back from the end. */
export const TAIL_COUNT_MAX = 100_000;

/** A follower that resumes from a position of release 0.6 gets a gap if it has missed more writes than this. */
export const MISSED_COUNT_MAX = 65_536;
