/** `#primitives` in a page. Web Crypto is asynchronous, and lacks this cipher. */
import { chacha20poly1305 } from "@noble/ciphers/chacha.js";
import { x25519 as curve } from "@noble/curves/ed25519.js";
import type { Aead, KeyPair } from "./primitives.ts";

export function x25519(secretKey: Uint8Array): KeyPair {
  return {
    publicKey: curve.getPublicKey(secretKey),
    agree: (other) => curve.getSharedSecret(secretKey, other),
  };
}

export function encrypt({ key, nonce, aad }: Aead, plain: Uint8Array): Uint8Array {
  return chacha20poly1305(key, nonce, aad).encrypt(plain);
}

export function decrypt({ key, nonce, aad }: Aead, sealed: Uint8Array): Uint8Array | undefined {
  try {
    return chacha20poly1305(key, nonce, aad).decrypt(sealed);
  } catch {
    // The tag is wrong or missing.
    return undefined;
  }
}
