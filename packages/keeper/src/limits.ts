/** Limits and intervals of a keeper (keepers.md). */

const HOUR_MS = 3_600_000;
export const DAY_MS: number = 24 * HOUR_MS;

/** A team closes after this time without a session. */
export const IDLE_MS = 60_000;
/** Each takes about 25 file descriptors. */
export const OPEN_TEAMS_MAX = 500;
/** The root counts too. */
export const STORES_PER_TEAM_MAX = 64;

/** How long a channel may take to say which team it is for. */
export const FIRST_FRAME_WAIT_MS = 10_000;
export const FIRST_FRAME_FIELDS_MAX = 256;

/** The record of an open team is saved when its size has changed by this share. */
export const SIZE_TOLERANCE = 0.05;

/** What each device may add to the root in a day while the quota is full, so that a thief can still be removed. */
export const ROOT_ALLOWANCE_BYTES: number = 1 << 20;
/** An account that has this much more than twice its quota gets nothing in by any way. */
export const OVERDRAFT_BYTES: number = 64 << 20;
/** Each file counts as this much larger, because small ones take more space than their size. */
export const FILE_EXTRA_BYTES: number = 8 << 10;

/** How long a store stays after it was destroyed, or after the keeper was removed. A thief may have done that. */
export const RELEASED_KEEP_MS: number = 30 * DAY_MS;
/** How long a write may take to follow its file, or a file the request to keep it. */
export const FILE_GRACE_MS: number = 7 * DAY_MS;

/** The files of a store are read this often while it is in use, so that members can replace damaged ones. */
export const SCRUB_MS: number = 7 * DAY_MS;

/** The interval at which stores and files are dropped, and changed teams are backed up. */
export const SWEEP_MS: number = HOUR_MS;
