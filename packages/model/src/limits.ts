/** Limits of the protocol (weaver.md §2, §3, §6), in bytes unless the name says otherwise. */

export const OPS_BYTES_MAX = 1 << 20;
/**
 * An operation or a JSON value with more levels has no effect on any node. New writes have a far lower limit. This one is
 * above the 4,400 levels that releases without a limit could store on the main thread of Node, so that those still count.
 */
export const APPLIED_DEPTH_MAX = 5000;
export const CONDITION_COUNT_MAX = 64;
/** Intentions that are further ahead of the local clock are held until their time comes. */
export const FUTURE_MS_MAX = 5 * 60 * 1000;
export const BATCH_COUNT_MAX = 1024;
export const BATCH_BYTES_MAX = 1 << 20;
export const FRAME_BYTES_MAX = 4 << 20;
/** Largest frame of an export file. A batch has at most 2 MiB of intentions. */
export const EXPORT_FRAME_BYTES_MAX = 4 << 20;
