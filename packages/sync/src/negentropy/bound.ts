import { compareBytes, ID_BYTES, type IntentionId } from "@lattice/model";

/**
 * One end of a range: 40 bytes that compare like an id but need not be an existing one. Ranges include their
 * lower bound and exclude their upper one. undefined means unbounded.
 */
export type Bound = IntentionId | undefined;

const TIMESTAMP_BYTES = 8;

/**
 * Returns the shortest bound that is above `before` and not above `after`. It starts with the timestamp of
 * `after`. If the timestamps are equal, as much of the hash follows as it takes. The remaining bytes are
 * zero.
 */
export function boundBetween(before: IntentionId, after: IntentionId): IntentionId {
  let shared = 0;
  while (shared < ID_BYTES && before[shared] === after[shared]) shared++;
  return new Uint8Array(after).fill(0, Math.max(TIMESTAMP_BYTES, shared + 1)) as IntentionId;
}

/** Returns the hash part of a bound without its trailing zeros, which the reader restores. */
export function boundPrefix(bound: IntentionId): Uint8Array {
  let end = ID_BYTES;
  while (end > TIMESTAMP_BYTES && bound[end - 1] === 0) end--;
  return bound.slice(TIMESTAMP_BYTES, end);
}

export function isBelow(a: Uint8Array, b: Uint8Array): boolean {
  return compareBytes(a, b) < 0;
}
