/** Limits of files. Those of the format are in model. */
import { DAY_MS, HOUR_MS, MINUTE_MS } from "@lattice/model/internal/time-units";

/** Blobs travel in frames of this size, so that a slow peer can be distinguished from a stalled one. */
export const PIECE_BYTES = 128 << 10;
/** Chunks that one reader requests ahead. */
export const WINDOW_COUNT = 8;
/** New chunks of one store that are encrypted, hashed and written at once, however many uploads run. */
export const ADDING_COUNT_MAX = 3;
/** Small files that are fetched at once. */
export const BATCH_FILE_COUNT_MAX = 32;
/** Files whose status is asked of one peer at once. */
export const STATUS_WINDOW_COUNT = 64;
/** Channels that one peer is served on at once. Each serves one store, and holds a chunk in memory. */
export const SERVED_PER_PEER_COUNT_MAX = 64;

/** A peer that owes an answer and makes no progress for this long is skipped. */
export const STALL_MS = 15_000;
/** How long a peer that stalled or sent wrong bytes is not asked. */
export const BAN_MS = MINUTE_MS;
/** A channel without requests is closed after this time, and by the serving side after `SERVE_IDLE_MS`. */
export const IDLE_MS = 5_000;
export const SERVE_IDLE_MS = MINUTE_MS;
/** How long a reader waits for members that are not connected. */
export const CONNECT_MS = 5_000;
/** How long a listing waits for members to say what they hold. */
export const SURVEY_MS = 2_000;
/** Interval at which a member that was asked to keep a file is asked for its progress. It grows from the first to the second. */
export const POLL_MS_MIN = 10;
export const POLL_MS = 200;

/** Two changes of a directory within this time may get the same date. The second is for dates in whole seconds. */
export const DIRECTORY_TICK_MS = 50;
export const COARSE_DIRECTORY_TICK_MS = 2_000;

/** A blob counts as damaged or missing after this many bad reads in a row. */
export const READ_ATTEMPT_COUNT = 2;

/** Fetches in the background leave this share of the disk free, but no more than this many bytes. */
export const RESERVE_SHARE = 1 / 5;
export const RESERVE_BYTES_MAX = 1 << 30;

/**
 * Delay between a write and the next listing of the files that the state refers to, so that many writes share one
 * listing.
 */
export const SETTLE_MS = 250;
/** Beyond this many files, that delay grows with their number, so that listings take a fixed share of the time. */
export const SETTLE_FILE_COUNT = 1_000;
/** Pauses between attempts to fetch files in the background. */
export const RETRY_MS_MIN = 2_000;
export const RETRY_MS_MAX = HOUR_MS;

/** Content that nothing refers to is kept this long, for members that are behind and for writes that a revocation brings back. */
export const GRACE_MS = 7 * DAY_MS;
/** While the chunk list of a file is unreadable, any unused chunk may belong to that file, and is kept this long. */
export const LOST_LIST_GRACE_MS = 30 * DAY_MS;
/** Interval of the check for unused content, while there is any. */
export const SWEEP_MS = 6 * HOUR_MS;
/** An upload counts as running for this long after its last chunk. */
export const UPLOAD_MS = MINUTE_MS;
