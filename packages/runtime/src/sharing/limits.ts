/** Limits and tuning of programs that share a folder. */

/** The largest call. A write has 1 MiB and a file travels in chunks, but one edit of a rich text can take many writes. */
export const CALL_BYTES_MAX = 32 * 2 ** 20;
/** The largest answer. */
export const ANSWER_BYTES_MAX = 256 * 2 ** 20;
/** How long a program waits for an owner that has the lock, but no socket for guests. */
export const SOCKET_WAIT_MS = 5_000;
/** The mean pause between two attempts to own a folder or to reach its owner. */
export const RETRY_MS = 25;
/** How long an owner that closes waits for the writes of its guests, and then until they have read its last words. */
export const FINISH_WAIT_MS = 5_000;
export const FAREWELL_WAIT_MS = 1_000;
/** How long a guest that closes waits for its owner, which then goes on syncing. */
export const CLOSE_WAIT_MS = 6_000;
