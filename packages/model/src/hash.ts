import * as platform from "#platform";
import { concatBytes } from "./bytes.ts";

/** Computes a CRC-32, optionally continuing from the checksum of earlier bytes. */
export const crc32: (data: Uint8Array, before?: number) => number = platform.crc32;

/** A SHA-256 hash of 32 bytes (weaver.md §1). */
export type Hash = Uint8Array & { readonly "~hash": true };

export const HASH_BYTES = 32;

export function sha256(data: Uint8Array): Hash {
  return platform.sha256(data) as Hash;
}

/** Hashes the concatenation of all parts. For short parts, joining them is faster than an incremental hash. */
export function sha256Parts(...parts: readonly Uint8Array[]): Hash {
  return sha256(concatBytes(...parts));
}

/** Like `sha256Parts`, but for any number of parts, because the number of arguments is limited. */
export function sha256All(parts: Iterable<Uint8Array>): Hash {
  return platform.sha256All(parts) as Hash;
}

export function hmacSha256(key: Uint8Array, data: Uint8Array): Uint8Array {
  return platform.hmacSha256(key, data);
}

export function isHash(bytes: Uint8Array): bytes is Hash {
  return bytes.length === HASH_BYTES;
}
