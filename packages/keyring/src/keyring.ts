/**
 * Decides which key one device writes with, and when it must make a new one (encryption.md §3). Core.
 *
 * It keeps nothing on disk: all follows from the root's log and the device's identity.
 *
 * Invariants
 *  1. A good key was wrapped for the recipients that this device sees now, by one of them, and for nobody else.
 *  2. Unless a key is due, the good keys lead to all keys that this device holds. So members that have the same log, and no key due,
 *     hold the same keys.
 *  3. It passes on only what the present log gives it. A log that has lost a key may have lost the removal before it too.
 */
import {
  bytesKey,
  compareBytes,
  concatBytes,
  equalBytes,
  hlcToMs,
  idTimestamp,
  systemClock,
  u64be,
  type Clock,
  type IntentionId,
  type PubKey,
  type Random,
} from "@lattice/model";
import type { KeySource } from "@lattice/kernel/internal";
import type { weaver } from "@lattice/proto";
import { basisOf, expiriesIn, idsAboutMembers, recipientsOf } from "./audience.ts";
import { HeldKeys } from "./held-keys.ts";
import { toSystemOp } from "./key-op.ts";
import { KEY_BYTES, OLDER_COUNT_MAX } from "./limits.ts";
import { offerIn, type Offer } from "./offer.ts";
import { StoreKey } from "./store-key.ts";
import { wrap, WRAP_BYTES, type Recipient } from "./wraps.ts";

/** What is known for one basis. */
interface Epoch {
  readonly basis: Uint8Array;
  /** By the cutoff. */
  readonly recipients: Map<number | undefined, readonly PubKey[]>;
  /** Undefined below level 4. */
  readonly expiries: readonly number[] | undefined;
  /** Those that were found to be good. */
  readonly exact: WeakSet<Offer>;
  /** The wraps of the keys that this device has made, by id. */
  readonly own: Map<string, Uint8Array>;
  /** Honest authors never have wrong wraps. So these are not checked again, which limits the work that they can cause. */
  readonly cheats: Set<string>;
}

export interface KeyringOptions {
  /** Says which invites have expired. */
  readonly clock?: Pick<Clock, "now">;
  /** A simulation passes one that remembers its results. */
  readonly wrap?: typeof wrap;
}

export class Keyring {
  readonly #clock: Pick<Clock, "now">;
  readonly #self: Recipient;
  readonly #wrap: typeof wrap;
  #source: KeySource;
  #held: HeldKeys;
  /** Keys whose ops the log has lost. The state of a child may depend on them until the ops are back. */
  readonly #lost = new Map<string, StoreKey>();
  /** By the id of each op of an unknown kind. */
  #known: ReadonlyMap<string, Offer | undefined> = new Map();
  /** Newest first. */
  #offers: readonly Offer[] = [];
  #epoch: Epoch | undefined;
  #version: number | undefined;
  #writing: Offer | undefined;

  constructor(source: KeySource, self: Recipient, options: KeyringOptions = {}) {
    this.#clock = options.clock ?? systemClock;
    this.#source = source;
    this.#self = self;
    this.#wrap = options.wrap ?? wrap;
    this.#held = new HeldKeys(source.genesisHash, [self]);
  }

  get source(): KeySource {
    return this.#source;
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
    return this.#held.get(id) ?? this.#lost.get(bytesKey(id));
  }

  /** Newest first. */
  all(): StoreKey[] {
    this.#read();
    const offered = this.#offers.flatMap(({ keyId }) => this.#held.get(keyId) ?? []);
    return [...new Set([...offered, ...this.#held.all()])];
  }

  /** Takes the keys of an invite or a recovery key. They outlast a restart only if the device writes the key that is then due. */
  openWith(other: Recipient): void {
    this.#read();
    this.#held.openWith(other);
  }

  /** Like `openWith`, also for the ops that arrive until the returned function is called. */
  borrow(other: Recipient): () => void {
    this.#read();
    const giveBack = this.#held.borrow(other);
    return () => {
      try {
        this.#read();
      } finally {
        giveBack();
      }
    };
  }

  /** The key that the creator has made. Later members cannot date one before it, and a removed creator's is cut. */
  firstKey(): StoreKey | undefined {
    const first = this.#firstOffer();
    return first && (this.#held.get(first.keyId) ?? this.#firstHeldOfCreator());
  }

  /** Such a device can read nothing that others have written. */
  lacksFirstKey(): boolean {
    return this.#firstOffer() !== undefined && this.firstKey() === undefined;
  }

  hasGoodKey(): boolean {
    this.#read();
    return this.#offers.some((offer) => this.#isGood(offer));
  }

  /** A good key that is on disk. Otherwise a crash could keep a write to a child, and lose its key. */
  writingKey(): StoreKey | undefined {
    if (this.#source.isBehind()) return undefined;
    this.#read();
    if (this.#writing === undefined || !this.#isCurrent(this.#writing))
      this.#writing = this.#offers.find((each) => this.#isGood(each) && this.#source.isOnDisk(each.opId));
    return this.#writing && this.#held.get(this.#writing.keyId);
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
    const cutoffMs = this.#cutoffMs;
    const wraps = concatBytes(...this.#recipients(cutoffMs).map((identity) => this.#wrap(key, identity)));
    epoch.own.set(bytesKey(key.id), wraps);
    const older = key.enclose(this.#unshared().slice(0, OLDER_COUNT_MAX), random);
    // Release 0.3 takes a longer basis for malformed. Otherwise it and this release would pass each other's keys on without end.
    const basis = cutoffMs === undefined ? epoch.basis : concatBytes(epoch.basis, u64be(BigInt(cutoffMs)));
    return toSystemOp({ id: key.id, basis, wraps, older });
  }

  #firstOffer(): Offer | undefined {
    this.#read();
    return this.#offers.findLast(({ author, opId: id }) => this.#source.isUncut({ author, id }));
  }

  /** A thief of the first device can date back a key that it gives to nobody. That device's own keys all lead to the true first. */
  #firstHeldOfCreator(): StoreKey | undefined {
    const { system } = this.#source;
    const offers = this.#offers.filter(({ author, opId: id }) => this.#source.isUncut({ author, id }));
    const creator = offers
      .map(({ author }) => author)
      .reduce((a, b) => (compareBytes(system.admissionOf(a)!, system.admissionOf(b)!) < 0 ? a : b));
    const offer = offers.findLast(
      ({ author, keyId }) => equalBytes(author, creator) && this.#held.get(keyId),
    );
    return offer && this.#held.get(offer.keyId);
  }

  /** The keys that no good key leads to, without those that the others lead to. */
  #unshared(): StoreKey[] {
    const reached = new Set<string>();
    const unreached = (): Iterable<Offer> =>
      this.#offers.values().filter(({ keyId }) => !reached.has(bytesKey(keyId)));
    for (const offer of unreached()) if (this.#isGood(offer)) this.#held.reach(offer.keyId, reached);
    const unshared: StoreKey[] = [];
    for (const { keyId } of unreached()) {
      const key = this.#held.get(keyId);
      if (key !== undefined) unshared.push(key);
      this.#held.reach(keyId, reached);
    }
    return unshared;
  }

  #isGood(offer: Offer): boolean {
    const { basis, exact, own, cheats } = this.#epoch!;
    const { author, keyId } = offer;
    if (!equalBytes(offer.basis, basis) || !this.#isCurrent(offer)) return false;
    if (exact.has(offer)) return true;
    // A thief may cheat with this device's identity, and its own keys must still be good.
    if (cheats.has(bytesKey(author)) && !own.has(bytesKey(keyId))) return false;
    const key = this.#held.get(keyId);
    if (key === undefined || !this.#source.system.isMember(author)) return false;
    if (this.#areExact(offer, key)) exact.add(offer);
    else cheats.add(bytesKey(author));
    return exact.has(offer);
  }

  /** Whether it leaves out the invites that have expired by this clock, and none that was open at its own date. */
  #isCurrent({ cutoffMs, opId }: Offer): boolean {
    const own = this.#cutoffMs;
    if (own === undefined || cutoffMs === undefined) return own === cutoffMs;
    return own <= cutoffMs && cutoffMs <= hlcToMs(idTimestamp(opId));
  }

  /** The latest expiry that has passed, or 0. Undefined below level 4. */
  get #cutoffMs(): number | undefined {
    const { expiries } = this.#epoch!;
    const nowMs = expiries?.length ? this.#clock.now() : 0;
    return expiries?.reduce((latest, ms) => (ms <= nowMs ? Math.max(latest, ms) : latest), 0);
  }

  #areExact(offer: Offer, key: StoreKey): boolean {
    const { wraps } = offer.read();
    const own = this.#epoch!.own.get(bytesKey(key.id));
    if (own !== undefined) return equalBytes(wraps, own);
    const recipients = this.#recipients(offer.cutoffMs);
    const isRight = (identity: PubKey, at: number): boolean =>
      equalBytes(wraps.subarray(at * WRAP_BYTES, (at + 1) * WRAP_BYTES), this.#wrap(key, identity));
    return wraps.length === recipients.length * WRAP_BYTES && recipients.every(isRight);
  }

  #recipients(cutoffMs: number | undefined): readonly PubKey[] {
    const { recipients } = this.#epoch!;
    if (!recipients.has(cutoffMs)) recipients.set(cutoffMs, recipientsOf(this.#source.system, cutoffMs));
    return recipients.get(cutoffMs)!;
  }

  /** Catches up with the root. If that throws, the next call starts over. */
  #read(): Epoch {
    const version = this.#source.version();
    if (version !== undefined && version === this.#version) return this.#epoch!;
    const ids = idsAboutMembers(this.#source.system);
    const known = new Map<string, Offer | undefined>();
    for (const at of this.#source.system.opsOf("unknown")) {
      const name = bytesKey(at.id);
      known.set(name, this.#known.has(name) ? this.#known.get(name) : offerIn(at, this.#find));
    }
    const hasLost = this.#known.keys().some((name) => !known.has(name));
    if (hasLost) for (const key of this.#held.all()) this.#lost.set(bytesKey(key.id), key);
    if (hasLost) {
      this.#held = this.#held.emptied();
      this.#known = new Map();
    }
    const offers = [...known.values()].filter((offer) => offer !== undefined).reverse();
    // The newest key mostly encloses all others, which then need no unwrapping.
    for (const offer of offers) if (!this.#known.has(bytesKey(offer.opId))) this.#held.add(offer);
    this.#known = known;
    this.#offers = offers;
    this.#writing = undefined;
    this.#version = version;
    const basis = basisOf(ids);
    if (this.#epoch !== undefined && equalBytes(basis, this.#epoch.basis)) return this.#epoch;
    const { system } = this.#source;
    const expiries = system.hasTickets() ? expiriesIn(system) : undefined;
    const fresh = { recipients: new Map(), exact: new WeakSet(), own: new Map(), cheats: new Set<string>() };
    return (this.#epoch = { basis, expiries, ...fresh });
  }

  readonly #find = (id: IntentionId): weaver.SystemOp => this.#source.system.op(id)!.op!;
}
