/** What `#primitives` has on each platform: X25519 (RFC 7748) and ChaCha20-Poly1305 (RFC 8439). Both give the same bytes. */

export interface KeyPair {
  readonly publicKey: Uint8Array;
  /** Returns the shared secret. Throws if the other key is malformed or has a small order. */
  readonly agree: (other: Uint8Array) => Uint8Array;
}

export interface Aead {
  readonly key: Uint8Array;
  /** 12 bytes. Never use one twice with the same key. */
  readonly nonce: Uint8Array;
  readonly aad?: Uint8Array | undefined;
}

export const TAG_BYTES = 16;
