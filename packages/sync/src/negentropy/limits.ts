/** Limits of the reconciliation (weaver.md §6). */
import { FRAME_BYTES_MAX, HASH_BYTES } from "@lattice/model";

/**
 * The most parts into which a range is split, and the default, as in other implementations.
 */
export const BUCKET_COUNT = 16;
/** A range is listed instead of split if a part would have fewer than two ids. */
export const LIST_COUNT_BELOW = 2 * BUCKET_COUNT;
/** Defined by the protocol. */
export const FINGERPRINT_BYTES = 16;

/** Infinity takes 1 byte, other timestamps at most ceil(64 / 7). */
export const TIMESTAMP_BYTES_MAX = 10;
/** Timestamp, prefix length, prefix. */
export const BOUND_BYTES_MAX = TIMESTAMP_BYTES_MAX + 1 + HASH_BYTES;
/** Bound and mode. */
export const SKIP_BYTES_MAX = BOUND_BYTES_MAX + 1;

/** Smallest allowed limit for a message to send. A split and everything around it fit easily. */
export const FRAME_BYTES_MIN = 4096;
/** Longest message accepted. No frame between two nodes is longer. */
export const MESSAGE_BYTES_MAX = FRAME_BYTES_MAX;
/**
 * Ranges of one message that are answered individually. One fingerprint answers the rest, so an honest peer
 * that sends more only loses a round.
 */
export const RANGES_MAX = 1 << 16;
/** Ids that the initiator reports per message. Later rounds report the rest. */
export const HAVE_COUNT_MAX = 1 << 16;
