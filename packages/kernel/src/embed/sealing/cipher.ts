/** An identity is small, so this needs no native cipher, which Bun and Electron lack. */
import { chacha20poly1305 } from "@noble/ciphers/chacha.js";
import type { CipherParameters } from "./parameters.ts";

export function encrypt(plain: Uint8Array, { key, nonce, head }: CipherParameters): Uint8Array {
  return chacha20poly1305(key, nonce, head).encrypt(plain);
}

/** Returns undefined if the tag does not match. */
export function decrypt(box: Uint8Array, { key, nonce, head }: CipherParameters): Uint8Array | undefined {
  try {
    return chacha20poly1305(key, nonce, head).decrypt(box);
  } catch {
    return undefined;
  }
}
