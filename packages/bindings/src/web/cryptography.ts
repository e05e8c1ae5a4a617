/** Takes the place of the two functions of noble through which all content passes. Without a JIT, those do about 0.5 MB a second. */
import * as ciphers from "@noble/ciphers/chacha.js";
import * as hashes from "@noble/hashes/sha2.js";
import type { Cryptography } from "../cryptography.ts";

const SURELY_RANDOM_BYTES = 16;

let native: Cryptography | undefined;

export function useCryptography(given: Cryptography | undefined): void {
  native = given;
}

export const sha256 = Object.assign((bytes: Uint8Array) => (native ?? hashes).sha256(bytes), hashes.sha256);

export function chacha20poly1305(key: Uint8Array, nonce: Uint8Array, aad = new Uint8Array(0)) {
  const own = native;
  if (own === undefined) return ciphers.chacha20poly1305(key, nonce, aad);
  return {
    encrypt: (plain: Uint8Array) => own.seal(key, nonce, aad, plain),
    decrypt: (sealed: Uint8Array) => own.open(key, nonce, aad, sealed),
  };
}

export function useRandomValues(fill: (bytes: Uint8Array<ArrayBuffer>) => unknown): void {
  const crypto = ((globalThis as { crypto?: { getRandomValues?: unknown } }).crypto ??= {});
  crypto.getRandomValues ??= (array: ArrayBufferView): ArrayBufferView => {
    // Native modules fill only a whole array of bytes.
    const bytes = new Uint8Array(array.byteLength);
    fill(bytes);
    if (bytes.length >= SURELY_RANDOM_BYTES && bytes.every((byte) => byte === 0))
      throw new TypeError("getRandomValues must fill its argument at once");
    new Uint8Array(array.buffer, array.byteOffset).set(bytes);
    return array;
  };
}
