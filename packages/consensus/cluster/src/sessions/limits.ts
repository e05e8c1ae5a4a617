/**
 * Limits of sessions. They are part of the replicated state's rules, so they must be the same on all members.
 */

/** 128 bits, sent as 32 hex digits in the metadata of a call. */
export const SESSION_ID_BYTES = 16;
/** Beyond this, the least recently used session is forgotten. */
export const SESSIONS_MAX = 16_384;
/** Total size of all rows. Beyond this, the least recently used session is forgotten. */
export const SESSION_BYTES_MAX = 32 << 20;
/** Larger answers are not kept. A repeated request then gets an error that says that it was applied. */
export const ANSWER_BYTES_MAX = 64 << 10;
