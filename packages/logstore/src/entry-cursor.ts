/**
 * The `cursor` of an entry. Programs save it, so it is a released format. Core; no I/O.
 *
 *   key of the entry ‖ cursor of the feed ‖ length of the key u8
 *
 * The key alone is also a cursor. Release 0.6 gives those, and so does a cluster, where no entry arrives late.
 */
import { concatBytes, LatticeError } from "@lattice/model";
import {
  decodeFeedCursor,
  encodeFeedCursor,
  type FeedCursor,
  type FeedSubject,
} from "@lattice/store/internal/feed";
import { FORKED_KEY_BYTES, ORDER_KEY_BYTES } from "./entries.ts";

export const LOG: FeedSubject = { name: "", kind: "log", label: "this one" };

export interface EntryCursor {
  /** The place in the order of time. Empty if the caller has given no cursor. */
  readonly key: Uint8Array;
  /** Covers the entries that the reader has passed, including this one. */
  readonly passed?: FeedCursor;
}

export function encodeEntryCursor(key: Uint8Array, passed: FeedCursor): Uint8Array {
  return concatBytes(key, encodeFeedCursor(LOG.name, passed), Uint8Array.of(key.length));
}

/** Throws `invalid-argument`. */
export function decodeEntryCursor(bytes: Uint8Array): EntryCursor {
  if (bytes.length === 0 || isKeyLength(bytes.length)) return { key: bytes };
  const keyBytes = bytes.at(-1)!;
  if (!isKeyLength(keyBytes)) throw invalidCursor();
  try {
    return { key: bytes.subarray(0, keyBytes), passed: decodeFeedCursor(LOG, bytes.subarray(keyBytes, -1)) };
  } catch {
    throw invalidCursor();
  }
}

function isKeyLength(length: number): boolean {
  return length === ORDER_KEY_BYTES || length === FORKED_KEY_BYTES;
}

function invalidCursor(): LatticeError {
  return new LatticeError("invalid-argument", "invalid cursor; pass an entry's `cursor`, or `next`");
}
