/** Sizes and limits of the log, in bytes. */

/** The unit that a disk writes atomically. Part of the format. */
export const SECTOR_BYTES = 512;
/** About 20,000 entries of 256 bytes. Filling it with zeros takes about 20 ms, in the background. */
export const SEGMENT_BYTES_DEFAULT = 16 << 20;
/** Far above what a leader leaves uncommitted. A large write gets a larger segment. */
export const WRITE_BYTES_MAX = 256 << 20;
/**
 * Pending writes share a frame up to about this size. Larger frames gain nothing, and waste space at the end
 * of a segment.
 */
export const GROUP_BYTES_MAX = 1 << 20;
