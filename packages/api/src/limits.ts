/** Limits of a node's services. */

/** A pipeline stops after the reply that exceeds this, which leaves room for a page of any store. */
export const PIPELINE_REPLY_BYTES = 256 << 10;
/** How long `Wait` waits for other members: by default, and at most. */
export const WAIT_MS = 30_000;
export const WAIT_MS_MAX = 7 * 24 * 3_600_000;
