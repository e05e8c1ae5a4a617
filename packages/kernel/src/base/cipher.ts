/** What the kernel needs to encrypt a store (encryption.md). It holds no keys itself. */
import type { weaver } from "@lattice/proto";
import type { Presence, QueryContext, StoreType } from "@lattice/store";

/** Encryption makes a payload, a chunk or a part of a snapshot this much longer. */
export const SEALED_EXTRA_BYTES = 60;
export const ENCRYPTED_PREFIX = "encrypted:";

/** Sealed bytes open only with the origin that they were sealed for. An intention is that of its payload. */
export interface Origin {
  readonly storeId: Uint8Array;
  readonly author?: Uint8Array;
  /** Default: a payload. */
  readonly purpose?: "name" | "presence" | "file" | "snapshot" | "account" | "circle" | "state";
}

/** One serves a root and all stores below it. */
export interface Cipher {
  /** Called with the `Store` of a root when it opens, before any payload is read. */
  follow(root: object): void;
  /** Undefined if `seal` can be called now. Otherwise it gets a key, and the caller must ask again afterwards. */
  whenReady(): Promise<void> | undefined;
  /** Throws `unavailable` if there is no key to write with. */
  seal(plain: Uint8Array, origin: Origin): Uint8Array;
  /** Like `seal`, for a caller that can wait for a key. */
  sealWhenReady(plain: Uint8Array, origin: Origin): Promise<Uint8Array>;
  /** Like `seal`, but undefined if there is no key to write with. The same arguments give the same bytes. */
  sealIfReady(plain: Uint8Array, origin: Origin): Uint8Array | undefined;
  /** Replaces the content of a payload that opens. The same arguments give the same bytes. */
  reseal(sealed: Uint8Array, plain: Uint8Array, origin: Origin): Uint8Array;
  /** Undefined if the payload is locked, or fails under its key. */
  open(sealed: Uint8Array, origin: Origin): Uint8Array | undefined;
  /** Whether this node lacks its key. */
  isLocked(sealed: Uint8Array): boolean;
  /** Whether this node has got the keys of the members, so that a locked write is an exception. */
  hasKeys(): boolean;
  /** Returns the op without a readable name. If that needs a key first, returns what `whenReady` does. */
  hideNames(op: weaver.SystemOp["op"]): weaver.SystemOp["op"] | Promise<void>;
  /** Empty if this node lacks its key. */
  openName(name: string): string;
  /** Returns a view of a board that holds only encrypted values. */
  hidePresence(board: Presence, origin: Required<Pick<Origin, "storeId" | "author">>): Presence;
  /** The circles of the root, for the methods of its stores. */
  readonly circles?: QueryContext<unknown>["circles"];
}

/** With a cipher, the type is that of an encrypted store. */
export interface Sealable extends StoreType {
  readonly cipher?: Cipher;
}

/** The name in a genesis. Software without ciphers takes it for an unknown type, and so never writes plain text. */
export function genesisName({ type, cipher }: Sealable): string {
  return cipher === undefined ? type : ENCRYPTED_PREFIX + type;
}

/** Undefined unless the store is encrypted. */
export function cipherOf({ type }: { readonly type: Sealable }): Cipher | undefined {
  return type.cipher;
}
