/**
 * Decides which key one device writes with, and when it must make a new one (encryption.md §3). Core.
 *
 * It keeps nothing on disk: all follows from the root's log and the device's identity.
 *
 * Invariants
 *  1. A good key was wrapped for the recipients that this device sees now, by one of them, and for nobody else.
 *  2. Unless a key is due, the good keys lead to all keys that this device holds. So members that have the same log, and no key due,
 *     hold the same keys.
 */
import {
  bytesKey,
  concatBytes,
  equalBytes,
  type IntentionId,
  type PubKey,
  type Random,
} from "@lattice/model";
import type { KeySource } from "@lattice/kernel/internal";
import type { keys, weaver } from "@lattice/proto";
import { basisOf, isAboutMembers, recipientsOf } from "./audience.ts";
import { HeldKeys } from "./held-keys.ts";
import { keyIn, toSystemOp } from "./key-op.ts";
import { KEY_BYTES, OLDER_COUNT_MAX } from "./limits.ts";
import { StoreKey } from "./store-key.ts";
import { wrap, WRAP_BYTES, type Recipient } from "./wraps.ts";

interface Offer {
  readonly author: PubKey;
  readonly op: keys.Key;
}

/** What is known for one basis. */
interface Epoch {
  readonly basis: Uint8Array;
  recipients?: readonly PubKey[];
  /** Those that were found to be good. */
  readonly exact: WeakSet<Offer>;
  /** The wraps of the keys that this device has made, by id. */
  readonly own: Map<string, Uint8Array>;
  /** Honest authors never have wrong wraps. So these are not checked again, which limits the work that they can cause. */
  readonly cheats: Set<string>;
}

export class Keyring {
  readonly #self: Recipient;
  readonly #wrap: typeof wrap;
  /** By the id of each op that might have been a key. */
  readonly #known = new Map<string, Offer | undefined>();
  #source: KeySource;
  readonly #held: HeldKeys;
  /** Those in the log, newest first. */
  #offers: readonly Offer[] = [];
  #epoch: Epoch | undefined;
  #version: number | undefined;
  #writingKey: StoreKey | undefined;

  /** A simulation passes a `wrap` that remembers its results. */
  constructor(source: KeySource, self: Recipient, options: { readonly wrap?: typeof wrap } = {}) {
    this.#source = source;
    this.#self = self;
    this.#wrap = options.wrap ?? wrap;
    this.#held = new HeldKeys(source.genesisHash);
  }

  /** Goes on with another copy of the same root, such as a rebuilt one. */
  follow(source: KeySource): void {
    this.#source = source;
    this.#version = undefined;
  }

  /** Only then can its own keys be good. */
  get isMember(): boolean {
    return this.#source.system.isMember(this.#self.identity);
  }

  get(id: Uint8Array): StoreKey | undefined {
    const key = this.#held.get(id);
    if (key !== undefined) return key;
    this.#read();
    return this.#held.get(id);
  }

  all(): StoreKey[] {
    this.#read();
    return this.#held.all();
  }

  /** Takes the keys of an invite or a recovery key. They last only if the device then writes the key that is due. */
  openWith(other: Recipient): void {
    this.#read();
    this.#held.openWith(other);
  }

  /** Undefined if no key is good. */
  writingKey(): StoreKey | undefined {
    this.#read();
    const offer = this.#writingKey ? undefined : this.#offers.find((each) => this.#isGood(each));
    if (offer !== undefined) this.#writingKey = this.#held.get(offer.op.id);
    return this.#writingKey;
  }

  /** Whether this device holds a key that some member may lack. */
  isKeyDue(): boolean {
    this.#read();
    return this.isMember && this.#unshared().length > 0;
  }

  /** Returns the op for a new key, which is good once the log has it. */
  makeKey(random: Random): weaver.SystemOp {
    const epoch = this.#read();
    const key = new StoreKey(random.bytes(KEY_BYTES), this.#source.genesisHash);
    const wraps = concatBytes(...this.#recipients().map((identity) => this.#wrap(key, identity)));
    epoch.own.set(bytesKey(key.id), wraps);
    const older = key.enclose(this.#unshared().slice(0, OLDER_COUNT_MAX), random);
    return toSystemOp({ id: key.id, basis: epoch.basis, wraps, older });
  }

  /** The keys that no good key leads to, without those that the others lead to. */
  #unshared(): StoreKey[] {
    const byId = Map.groupBy(this.#offers, ({ op }) => bytesKey(op.id));
    const reached = new Set<string>();
    const reach = (first: Uint8Array): void => {
      const ids = [first];
      for (const id of ids) {
        const name = bytesKey(id);
        if (reached.has(name)) continue;
        reached.add(name);
        for (const { op } of byId.get(name) ?? [])
          ids.push(...this.#held.enclosedBy(op).map((key) => key.id));
      }
    };
    const isNew = ({ id }: { readonly id: Uint8Array }): boolean => !reached.has(bytesKey(id));
    for (const offer of this.#offers) if (isNew(offer.op) && this.#isGood(offer)) reach(offer.op.id);
    const newestFirst = [
      ...this.#offers.flatMap(({ op }) => this.#held.get(op.id) ?? []),
      ...this.#held.all(),
    ];
    const unshared: StoreKey[] = [];
    for (const key of newestFirst) {
      if (isNew(key)) unshared.push(key);
      reach(key.id);
    }
    return unshared;
  }

  #isGood(offer: Offer): boolean {
    const { basis, exact, own, cheats } = this.#epoch!;
    const { author, op } = offer;
    if (exact.has(offer)) return true;
    if (!equalBytes(op.basis, basis)) return false;
    // A thief may cheat with this device's identity, and its own keys must still be good.
    if (cheats.has(bytesKey(author)) && !own.has(bytesKey(op.id))) return false;
    const key = this.#held.get(op.id);
    if (key === undefined || !this.#source.system.isMember(author)) return false;
    if (this.#hasExactWraps(op, key)) exact.add(offer);
    else cheats.add(bytesKey(author));
    return exact.has(offer);
  }

  #hasExactWraps({ id, wraps }: keys.Key, key: StoreKey): boolean {
    const own = this.#epoch!.own.get(bytesKey(id));
    if (own !== undefined) return equalBytes(wraps, own);
    const recipients = this.#recipients();
    const isRight = (identity: PubKey, at: number): boolean =>
      equalBytes(wraps.subarray(at * WRAP_BYTES, (at + 1) * WRAP_BYTES), this.#wrap(key, identity));
    return wraps.length === recipients.length * WRAP_BYTES && recipients.every(isRight);
  }

  #recipients(): readonly PubKey[] {
    return (this.#epoch!.recipients ??= recipientsOf(this.#source.system));
  }

  /** Catches up with the root. */
  #read(): Epoch {
    const { system, systemVersion } = this.#source;
    if (systemVersion !== undefined && systemVersion === this.#version) return this.#epoch!;
    const ids: IntentionId[] = [];
    const offers: Offer[] = [];
    const fresh: Offer[] = [];
    for (const { id, author, op } of system.ops()) {
      if (isAboutMembers(op)) ids.push(id);
      if (op.op.oneofKind !== undefined) continue;
      const name = bytesKey(id);
      if (!this.#known.has(name)) {
        const key = keyIn(op);
        const offer = key && { author: author.slice() as PubKey, op: key };
        this.#known.set(name, offer);
        if (offer !== undefined) fresh.push(offer);
      }
      const offer = this.#known.get(name);
      if (offer !== undefined) offers.push(offer);
    }
    // The newest key mostly encloses all others, which then need no unwrapping.
    for (const { op } of fresh.reverse()) this.#held.add(op, this.#self);
    this.#offers = offers.reverse();
    this.#writingKey = undefined;
    this.#version = systemVersion;
    const basis = basisOf(ids);
    if (this.#epoch === undefined || !equalBytes(basis, this.#epoch.basis))
      this.#epoch = { basis, exact: new WeakSet(), own: new Map(), cheats: new Set() };
    return this.#epoch;
  }
}
