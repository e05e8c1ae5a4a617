/** A fast Ed25519 of the platform. It may reject signatures that ZIP215 accepts, but never the other way round. */
export interface NativeEd25519 {
  signer(seed: Uint8Array): KeyPair;
  /** Undefined if the library cannot read the key. */
  verifier(publicKey: Uint8Array): Verifier | undefined;
}

export interface KeyPair {
  readonly publicKey: Uint8Array;
  readonly sign: (message: Uint8Array) => Uint8Array;
}

export type Verifier = (message: Uint8Array, signature: Uint8Array) => boolean;
