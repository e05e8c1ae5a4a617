/** SHA-256 and ChaCha20-Poly1305 (RFC 8439) in native code. */
export interface Cryptography {
  sha256(bytes: Uint8Array): Uint8Array;
  /** The result ends with the tag. */
  seal(key: Uint8Array, nonce: Uint8Array, aad: Uint8Array, plain: Uint8Array): Uint8Array;
  /** Must throw if the tag is wrong. */
  open(key: Uint8Array, nonce: Uint8Array, aad: Uint8Array, sealed: Uint8Array): Uint8Array;
}
