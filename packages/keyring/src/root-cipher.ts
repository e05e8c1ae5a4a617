/** Encrypts the payloads of a root store and all stores below it, and writes the keys that this needs (encryption.md §3, §4). Driver. */
import { LatticeError, type Random } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { keySourceOf, type Cipher, type Origin } from "@lattice/kernel/internal";
import type { weaver } from "@lattice/proto";
import type { StoreType } from "@lattice/store";
import { Keyring } from "./keyring.ts";
import { keyIdIn, type StoreKey } from "./store-key.ts";
import type { Recipient, wrap } from "./wraps.ts";

export interface RootCipherOptions {
  readonly self: Recipient;
  readonly random: Random;
  /** Adds an op to the root's log at once, and resolves when it is on disk. */
  readonly write: (op: weaver.SystemOp) => Promise<unknown>;
  /** See `Keyring`. */
  readonly wrap?: typeof wrap;
}

export class RootCipher implements Cipher {
  readonly #options: RootCipherOptions;
  #keyring: Keyring | undefined;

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

  follow(root: Store): void {
    const source = keySourceOf(root);
    this.#keyring ??= new Keyring(source, this.#options.self, this.#options);
    this.#keyring.follow(source);
  }

  whenReady(): Promise<void> | undefined {
    const { keyring } = this;
    if (keyring.writingKey() !== undefined) return undefined;
    return keyring.source.isBehind() || keyring.hasGoodKey() ? keyring.source.settle() : this.#writeKey();
  }

  /** Writes the keys that are due. Returns how many. */
  async passKeysOn(): Promise<number> {
    const { keyring } = this;
    for (let count = 0; ; count++) {
      while (keyring.source.isBehind()) await keyring.source.settle();
      if (!keyring.isKeyDue()) return count;
      await this.#writeKey();
    }
  }

  seal(plain: Uint8Array, origin: Origin): Uint8Array {
    const key = this.keyring.writingKey();
    if (key === undefined)
      throw new LatticeError("unavailable", "the members of the store have just changed: try again");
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

  /** The log has the key when this returns, so those who ask next wait for the same one. */
  async #writeKey(): Promise<void> {
    const { write, random } = this.#options;
    if (!this.keyring.isMember)
      throw new LatticeError("permission-denied", "this node is not a member of the store: ask an admin");
    await write(this.keyring.makeKey(random));
  }
}
