/** The short form of keys, hashes and store ids, as people see them in messages and lists. */
import { toHex } from "../bytes.ts";

/** Enough to tell apart the members and stores of a team. Commands accept this many digits for an id. */
export const SHORT_FORM_DIGITS = 8;
const SHORT_HASH_DIGITS = 12;
/** A write's id is a timestamp and a hash. intention.ts has these sizes too, but would bring the hash functions into a page. */
const WRITE_ID_BYTES = 40;
const TIMESTAMP_BYTES = 8;

/** Returns the first hex digits of an id, which may be given as bytes or as hex. */
export function shortForm(id: Uint8Array | string): string {
  return (typeof id === "string" ? id : toHex(id)).slice(0, SHORT_FORM_DIGITS);
}

/** Returns the first hex digits of a write's hash. It takes more digits, because a store has far more writes than members. */
export function shortHash(hash: Uint8Array): string {
  return toHex(hash).slice(0, SHORT_HASH_DIGITS);
}

/** Like `shortForm`, for bytes that may be a write's id. Recent writes start with similar timestamps, so it skips them. */
export function shortHex(id: Uint8Array): string {
  return toHex(withoutTimestamp(id).subarray(0, SHORT_FORM_DIGITS / 2));
}

/** Returns the hash in a write's id, and other bytes unchanged. */
export function withoutTimestamp(id: Uint8Array): Uint8Array {
  return id.length === WRITE_ID_BYTES ? id.subarray(TIMESTAMP_BYTES) : id;
}
