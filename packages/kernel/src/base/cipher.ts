/** What the kernel needs to encrypt the payloads of a store (encryption.md). It holds no keys itself. */
import type { Intention } from "@lattice/model";
import type { StoreType } from "@lattice/store";

/** A payload opens only in the store and under the author that it was sealed for. */
export type Origin = Pick<Intention, "storeId" | "author">;

/** One serves a root and all stores below it. */
export interface Cipher {
  /** Called with the `Store` of a root when it opens, before any payload is read. */
  follow(root: object): void;
  /** Undefined if `seal` can be called now. Otherwise it gets a key, and the caller must ask again afterwards. */
  whenReady(): Promise<void> | undefined;
  /** Throws `unavailable` if there is no key to write with. */
  seal(plain: Uint8Array, origin: Origin): Uint8Array;
  /** Replaces the content of a payload that opens. The same arguments give the same bytes. */
  reseal(sealed: Uint8Array, plain: Uint8Array, origin: Origin): Uint8Array;
  /** Undefined if the payload is locked, or fails under its key. */
  open(sealed: Uint8Array, origin: Origin): Uint8Array | undefined;
  /** Whether this node lacks its key. */
  isLocked(sealed: Uint8Array): boolean;
}

/** With a cipher, the type is that of an encrypted store. */
export interface Sealable extends StoreType {
  readonly cipher?: Cipher;
}

/** The name in a genesis. Software without ciphers takes it for an unknown type, and so never writes plain text. */
export function genesisName({ type, cipher }: Sealable): string {
  return cipher === undefined ? type : `encrypted:${type}`;
}
