/** Encrypts a root store and all stores below it, and writes the keys that this needs (encryption.md §3 to §5). Driver. */
import { equalBytes, LatticeError, toHex, utf8, type Random } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { keySourceOf, type Cipher, type Origin } from "@lattice/kernel/internal";
import type { weaver } from "@lattice/proto";
import type { Presence, StoreType } from "@lattice/store";
import { loadRootCircles } from "#root-circles";
import type { RootCircles } from "./circles/root-circles.ts";
import { hiddenPresence } from "./hidden-presence.ts";
import { Keyring, type KeyringOptions } from "./keyring.ts";
import { NAMES_CACHED_MAX } from "./limits.ts";
import { hasName, hideNames, openName } from "./names.ts";
import { noncePool } from "./nonce-pool.ts";
import { isSameOrigin, keyIdIn, type StoreKey } from "./store-key.ts";
import type { Recipient } from "./wraps.ts";

export interface RootCipherOptions extends KeyringOptions {
  readonly self: Recipient;
  readonly random: Random;
  /** Adds an op to the root's log at once, and resolves when it is on disk. */
  readonly write: (op: weaver.SystemOp) => Promise<unknown>;
  /** Whether a key may be written although no user has asked for a write. Default: always. */
  readonly mayWriteUnasked?: () => boolean;
}

export class RootCipher implements Cipher {
  readonly #options: RootCipherOptions;
  readonly #types = new WeakMap<StoreType, StoreType>();
  readonly #names = new Map<string, string>();
  readonly #nonces: Random;
  /** The borrowed recovery keys. Once the circles have loaded, each has the function that ends its loan to them. */
  readonly #circleLoans = new Map<Recipient, (() => void) | undefined>();
  #keyring: Keyring | undefined;
  #circles: RootCircles | undefined;
  /** A store applies its own write right after it has sealed it. */
  #lastWrite:
    | { readonly sealed: Uint8Array; readonly plain: Uint8Array; readonly origin: Origin }
    | undefined;

  constructor(options: RootCipherOptions) {
    this.#options = options;
    this.#nonces = noncePool(options.random);
  }

  get keyring(): Keyring {
    if (this.#keyring === undefined)
      throw new LatticeError("failed-precondition", "the root store is not open");
    return this.#keyring;
  }

  /** Undefined until `circles` has loaded them. */
  get loadedCircles(): RootCircles | undefined {
    return this.#circles;
  }

  readonly circles = (): RootCircles | Promise<RootCircles> =>
    this.#circles ??
    loadRootCircles().then(({ RootCircles }) => {
      if (this.#circles !== undefined) return this.#circles;
      this.#circles = new RootCircles(this.keyring, this.#options);
      for (const identity of this.#circleLoans.keys()) this.#lendToCircles(identity);
      return this.#circles;
    });

  /** Opens the keys of the root and of its circles with a recovery key too, until the returned function is called. */
  borrow(identity: Recipient): () => void {
    const giveBack = this.keyring.borrow(identity);
    this.#lendToCircles(identity);
    return () => {
      const end = this.#circleLoans.get(identity);
      this.#circleLoans.delete(identity);
      try {
        giveBack();
      } finally {
        end?.();
      }
    };
  }

  /** Returns the type with which to create or open an encrypted store. */
  typeOf<Client>(plain: StoreType<Client>): StoreType<Client> {
    const sealable = this.#types.get(plain) ?? { ...plain, cipher: this };
    this.#types.set(plain, sealable);
    return sealable as StoreType<Client>;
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
    const sealed = key.seal(plain, origin, this.#nonces);
    if (origin.purpose === undefined) this.#lastWrite = { sealed, plain, origin };
    return sealed;
  }

  async sealWhenReady(plain: Uint8Array, origin: Origin): Promise<Uint8Array> {
    for (let waiting = this.whenReady(); waiting !== undefined; waiting = this.whenReady()) await waiting;
    return this.seal(plain, origin);
  }

  sealIfReady(plain: Uint8Array, origin: Origin): Uint8Array | undefined {
    return this.keyring.writingKey()?.sealRepeatably(plain, origin);
  }

  reseal(sealed: Uint8Array, plain: Uint8Array, origin: Origin): Uint8Array {
    return this.#keyOf(sealed)!.reseal(sealed, plain, origin);
  }

  open(sealed: Uint8Array, origin: Origin): Uint8Array | undefined {
    const last = this.#lastWrite;
    if (last !== undefined && equalBytes(last.sealed, sealed) && isSameOrigin(last.origin, origin))
      return last.plain;
    return this.#keyOf(sealed)?.open(sealed, origin);
  }

  isLocked(sealed: Uint8Array): boolean {
    return keyIdIn(sealed) !== undefined && this.#keyOf(sealed) === undefined;
  }

  hasKeys(): boolean {
    return !this.keyring.lacksFirstKey();
  }

  hideNames(op: weaver.SystemOp["op"]): weaver.SystemOp["op"] | Promise<void> {
    return (hasName(op) ? this.whenReady() : undefined) ?? hideNames(op, this);
  }

  openName(name: string): string {
    const opened = this.#names.get(name) ?? openName(name, this);
    // A name that does not open is tried again, because its key may come.
    if (opened === undefined) return "";
    if (this.#names.size >= NAMES_CACHED_MAX) this.#names.clear();
    this.#names.set(name, opened);
    return opened;
  }

  hidePresence(board: Presence, origin: Parameters<Cipher["hidePresence"]>[1]): Presence {
    return hiddenPresence(board, { ...origin, cipher: this, mayWriteKey: this.#options.mayWriteUnasked });
  }

  /** Returns a text that all members derive alike from a name, and that lets nobody else confirm a guess of it. */
  disguise(name: string): string {
    const key = this.keyring.firstKey();
    if (key !== undefined) return toHex(key.derive("child", utf8(name)));
    throw new LatticeError("unavailable", "this node lacks the keys of the store: sync with a member");
  }

  #lendToCircles(identity: Recipient): void {
    this.#circleLoans.set(identity, this.#circles?.borrow(identity));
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
