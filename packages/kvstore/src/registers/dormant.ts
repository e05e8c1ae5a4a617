/**
 * The rows of dormant writes: writes that a revocation has cut, and that no other write names. They are stored in the
 * table of graves; registers.ts explains both. Core; no I/O.
 *
 *   graves  SHA-256(key) ‖ id ‖ 01 → the ids that it supersedes
 */
import { concatBytes, ID_BYTES, sha256, type IntentionId } from "@lattice/model";
import type { StateTableReader } from "@lattice/store";

const DORMANT = Uint8Array.of(1);
const ABOVE_ALL_IDS = new Uint8Array(ID_BYTES + 1).fill(0xff);

export function dormantKey(keyHash: Uint8Array, id: IntentionId): Uint8Array {
  return concatBytes(keyHash, id, DORMANT);
}

export function isDormant(graves: StateTableReader, key: Uint8Array, id: IntentionId): boolean {
  return graves.has(dormantKey(sha256(key), id));
}

/** Returns the greatest id of a dormant write of the key. With `below`, only smaller ids count. */
export function lastDormant(
  graves: StateTableReader,
  key: Uint8Array,
  below: Uint8Array = ABOVE_ALL_IDS,
): IntentionId | undefined {
  const keyHash = sha256(key);
  const idEnd = keyHash.length + ID_BYTES;
  for (const [at] of graves.range({ gte: keyHash, lt: concatBytes(keyHash, below), reverse: true }))
    if (at.length > idEnd) return at.subarray(keyHash.length, idEnd) as IntentionId;
  return undefined;
}
