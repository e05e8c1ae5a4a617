/**
 * Encrypts the payloads of a root store and all stores below it, and writes the keys that this needs (encryption.md §3, §4). Driver.
 *
 * Invariant: a key is on disk before anything is sealed with it. Otherwise a crash could keep a write in a child, and lose its key.
 */
import { LatticeError, type Random } from "@lattice/model";
import type { Cipher, KeySource, Origin } from "@lattice/kernel/internal";
import type { weaver } from "@lattice/proto";
import type { StoreType } from "@lattice/store";
import { Keyring } from "./keyring.ts";
import { keyIdIn, type StoreKey } from "./store-key.ts";
import type { Recipient, wrap } from "./wraps.ts";

export interface RootCipherOptions {
  readonly self: Recipient;
  readonly random: Random;
  /** Writes an op to the root, and resolves when it is on disk. */
  readonly write: (op: weaver.SystemOp) => Promise<unknown>;
  /** See `Keyring`. */
  readonly wrap?: typeof wrap;
}

export class RootCipher implements Cipher {
  readonly #options: RootCipherOptions;
  #keyring: Keyring | undefined;
  #writing: Promise<void> | undefined;

  constructor(options: RootCipherOptions) {
    this.#options = options;
  }

  get keyring(): Keyring {
    if (this.#keyring === undefined)
      throw new LatticeError("failed-precondition", "the root store is not open");
    return this.#keyring;
  }

  /** Returns the type with which to create or open an encrypted store. */
  typeOf<Client>(plain: StoreType<Client>): StoreType<Client> {
    const sealable = { ...plain, cipher: this };
    return sealable;
  }

  follow(root: KeySource): void {
    this.#keyring ??= new Keyring(root, this.#options.self, this.#options);
    this.#keyring.follow(root);
  }

  whenReady(): Promise<void> | undefined {
    return this.#writing ?? (this.keyring.writingKey() === undefined ? this.#writeKey() : undefined);
  }

  /** Writes the keys that are due. Returns how many. */
  async passKeysOn(): Promise<number> {
    let count = 0;
    for (; ; count++) {
      while (this.#writing !== undefined) await this.#writing;
      if (!this.keyring.isKeyDue()) return count;
      await this.#writeKey();
    }
  }

  seal(plain: Uint8Array, origin: Origin): Uint8Array {
    const key = this.#writing === undefined ? this.keyring.writingKey() : undefined;
    if (key === undefined)
      throw new LatticeError(
        "unavailable",
        "nothing written: the members of the store have just changed: try again",
      );
    return key.seal(plain, origin, this.#options.random);
  }

  reseal(sealed: Uint8Array, plain: Uint8Array, origin: Origin): Uint8Array {
    return this.#keyOf(sealed)!.reseal(sealed, plain, origin);
  }

  open(sealed: Uint8Array, origin: Origin): Uint8Array | undefined {
    return this.#keyOf(sealed)?.open(sealed, origin);
  }

  isLocked(sealed: Uint8Array): boolean {
    return keyIdIn(sealed) !== undefined && this.#keyOf(sealed) === undefined;
  }

  #keyOf(sealed: Uint8Array): StoreKey | undefined {
    const id = keyIdIn(sealed);
    return id && this.keyring.get(id);
  }

  #writeKey(): Promise<void> {
    const { write, random } = this.#options;
    if (!this.keyring.isMember)
      throw new LatticeError(
        "permission-denied",
        "this node is not a member of the store, so it gets no keys: ask an admin",
      );
    const writing = write(this.keyring.makeKey(random)).then(() => undefined);
    return (this.#writing = writing.finally(() => (this.#writing = undefined)));
  }
}
