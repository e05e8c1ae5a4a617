export interface CipherParameters {
  readonly key: Uint8Array;
  readonly nonce: Uint8Array;
  /** Authenticated, but not encrypted. */
  readonly head: Uint8Array;
}

export interface ScryptParameters {
  readonly N: number;
  readonly r: number;
  readonly p: number;
  readonly dkLen: number;
  readonly maxmem: number;
}
