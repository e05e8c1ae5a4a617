/** Seals and opens the values of one circle, and writes the notes that this needs (circles.md). Driver. */
import type { KeySource, Origin } from "@lattice/kernel/internal";
import {
  bytesKey,
  equalBytes,
  LatticeError,
  sha256,
  sha256Parts,
  toHex,
  utf8,
  type Hash,
  type PubKey,
  type Random,
} from "@lattice/model";
import type { Circle, CircleAddress, KeyHolder, ValuePlace } from "@lattice/store/internal/circles";
import { KeyKind } from "@lattice/systemstore";
import type { Offer } from "../offer.ts";
import { keyIdIn, type StoreKey } from "../store-key.ts";
import { wrapFor, type Recipient, type wrap } from "../wraps.ts";
import { CircleKeyring } from "./circle-keyring.ts";
import type { CircleNotes } from "./circle-log.ts";
import type { Note } from "./circle-note.ts";
import { CircleView } from "./circle-view.ts";
import { hasWrapForAny, opensStrandedKey } from "./stranded-keys.ts";
import type { TeamView } from "./team-view.ts";

/** The root at one moment. Any change of it makes a new object. */
export interface RootView {
  readonly source: KeySource;
  readonly team: TeamView;
  /** By the `bytesKey` of the circle's id. */
  readonly circles: ReadonlyMap<string, CircleNotes>;
  /** Rises when the log loses ops. A log that has lost a key may have lost the removal before it too. */
  readonly lossCount: number;
}

/** What all circles of a root share. */
export interface CircleHost {
  readonly self: PubKey;
  readonly identities: Set<Recipient>;
  readonly random: Random;
  readonly nonces: Random;
  readonly wrap: typeof wrap;
  read(): RootView;
  /** Adds the note to the root's log at once, and resolves when it is on disk. */
  write(note: Note): Promise<void>;
}

/** What is known for one `RootView`. */
interface Current {
  readonly root: RootView;
  readonly view: CircleView;
  readonly keyring: CircleKeyring;
  readonly isInside: boolean;
  /** Those to whom this device passes its keys on. */
  readonly heirs: readonly PubKey[];
  good?: readonly Offer[];
  /** The `bytesKey` of their ids. */
  missing?: ReadonlySet<string>;
}

const SCOPE_CONTEXT = utf8("lattice/circle/scope/1");

export class SealedCircle implements Circle {
  readonly id: Uint8Array;
  readonly address: CircleAddress;
  readonly #host: CircleHost;
  #known: Current | undefined;

  constructor(id: Uint8Array, address: CircleAddress, host: CircleHost) {
    this.id = id;
    this.address = address;
    this.#host = host;
  }

  get view(): CircleView {
    return this.#current.view;
  }

  isInside(): boolean {
    return this.#current.isInside;
  }

  isAbandoned(): boolean {
    const { root, view } = this.#current;
    if (view.people.length > 0) return false;
    const usable = root.team.usableKeys();
    return !view.offers.some((offer) => hasWrapForAny(offer.read(), usable));
  }

  counts(author: Uint8Array): boolean {
    return this.view.counts(author);
  }

  personOf(author: Uint8Array): PubKey {
    return this.#current.root.source.system.personOf(author as PubKey);
  }

  version(): string {
    const { view } = this.#current;
    return [this.accessVersion(), toHex(view.basis), view.offers.length, this.#missing.size].join();
  }

  accessVersion(): string {
    const { root, isInside } = this.#current;
    return [root.lossCount, isInside].join();
  }

  whenReady(): Promise<void> | undefined {
    const { source } = this.#current.root;
    if (source.isBehind()) return source.settle();
    if (this.#writingKey() !== undefined) return undefined;
    return this.#good.length > 0 ? source.settle() : this.writeKey();
  }

  seal(plain: Uint8Array, place: ValuePlace): Uint8Array {
    const key = this.#writingKey();
    if (key === undefined)
      throw new LatticeError("unavailable", "the people of the circle have just changed: try again");
    return key.seal(plain, originOf(place, this.#host.self), this.#host.nonces);
  }

  open(sealed: Uint8Array, place: ValuePlace, author: Uint8Array): Uint8Array | undefined {
    const { view, keyring, isInside } = this.#current;
    const keyId = keyIdIn(sealed);
    if (!isInside || keyId === undefined || !view.counts(author)) return undefined;
    return keyring.get(keyId)?.open(sealed, originOf(place, author));
  }

  /** Those that this device holds, newest first. Throws if it is outside. */
  keys(): StoreKey[] {
    const { view, keyring, isInside } = this.#current;
    if (!isInside) throw outsideError(this.address);
    return view.offers.flatMap(({ keyId }) => keyring.get(keyId) ?? []);
  }

  lacksKeys(): boolean {
    return this.#missing.size > 0;
  }

  missingKeyCount(): number {
    return this.#missing.size;
  }

  lacksKeyOf(sealed: Uint8Array): boolean {
    const keyId = keyIdIn(sealed);
    return keyId !== undefined && this.#missing.has(bytesKey(keyId));
  }

  holders(): KeyHolder[] {
    const { root, view, keyring } = this.#current;
    const { system } = root.source;
    const missing = keyring.missingOffers(view).map((offer) => offer.read());
    const others = root.team.usableKeys().filter((key) => !equalBytes(key, this.#host.self));
    return others
      .filter((key) => missing.some((each) => wrapFor(each, key) !== undefined))
      .map((key) => ({
        key,
        person: system.personOf(key),
        isPhrase: system.kindOf(key) === KeyKind.RECOVERY,
        isInside: view.people.some((person) => equalBytes(person, system.personOf(key))),
      }));
  }

  lacksNoteOf(sealed: Uint8Array): boolean {
    const keyId = keyIdIn(sealed);
    return keyId !== undefined && this.#current.keyring.get(keyId) === undefined && !this.lacksKeyOf(sealed);
  }

  awaitedWriter(author: Uint8Array): KeyHolder | undefined {
    const { team, source } = this.#current.root;
    const person = source.system.personOf(author as PubKey);
    const key = team.presentKeysOf(person).find((each) => equalBytes(each, author));
    if (key === undefined || equalBytes(key, this.#host.self)) return undefined;
    // Any member syncs its notes, so no admin needs to add a writer again that has left the circle.
    return { key, person, isPhrase: false, isInside: true };
  }

  /** Whether a person can open a key that none of the circle's other people seems to have. It also works outside the circle. */
  dependsOn(person: PubKey): boolean {
    const { root, view } = this.#current;
    const own = root.team.presentKeysOf(person);
    const recipients = view.recipients.filter((key) => !own.some((each) => equalBytes(each, key)));
    return opensStrandedKey(own, { offers: view.offers, recipients }, root.source.system);
  }

  /** See `CircleKeyring.sharingOffers`. */
  sharingOffers(): readonly Offer[] | undefined {
    const { view, keyring, heirs } = this.#current;
    return heirs.length > 0 ? keyring.sharingOffers(view, heirs) : [];
  }

  /** The log has the key when this returns, so those who ask next wait for the same one. */
  async writeKey(): Promise<void> {
    const { view, keyring, heirs } = this.#current;
    if (heirs.length === 0) throw outsideError(this.address);
    const key = keyring.makeKey(view, heirs, this.#host.random);
    await this.#host.write({ address: this.address, content: { oneofKind: "key", key } });
  }

  /** Tries the keys so far with an identity that has just joined the host's. */
  openWith(identity: Recipient): void {
    const { root, view, keyring, isInside, heirs } = this.#current;
    keyring.openWith(identity);
    this.#known = { root, view, keyring, isInside, heirs };
  }

  /** A good key that is on disk. Otherwise a crash could keep a write to a child, and lose its key. */
  #writingKey(): StoreKey | undefined {
    const { root, keyring, isInside } = this.#current;
    if (!isInside) throw outsideError(this.address);
    if (root.source.isBehind()) return undefined;
    const offer = this.#good.find(({ opId }) => root.source.isOnDisk(opId));
    return offer && keyring.get(offer.keyId);
  }

  get #good(): readonly Offer[] {
    const current = this.#current;
    return (current.good ??= current.keyring.goodOffers(current.view));
  }

  get #missing(): ReadonlySet<string> {
    const current = this.#current;
    const { keyring, view } = current;
    return (current.missing ??= new Set(keyring.missingOffers(view).map(({ keyId }) => bytesKey(keyId))));
  }

  get #current(): Current {
    const root = this.#host.read();
    const known = this.#known;
    if (known?.root === root) return known;

    const notes = root.circles.get(bytesKey(this.id)) ?? { address: this.address, changes: [], offers: [] };
    const view = new CircleView(notes, root.team, root.source);
    const keyring = known?.root.lossCount === root.lossCount ? known.keyring : this.#newKeyring(root);
    const isInside = view.isRecipient(this.#host.self);
    const heirs = isInside ? view.recipients : this.#heirsOutside(root, view);
    // Most circles are those of others, whose keys need no attempt.
    if (heirs.length > 0) keyring.catchUp(view);
    return (this.#known = { root, view, keyring, isInside, heirs });
  }

  /**
   * A former person may have the only copy of a key, which the circle gets back if an admin adds them again. Until then,
   * it must outlast their devices and phrases. So they pass it on among their own.
   */
  #heirsOutside({ team, source }: RootView, view: CircleView): readonly PubKey[] {
    const { self } = this.#host;
    if (!("name" in this.address) || !view.counts(self)) return [];
    const own = team.presentKeysOf(source.system.personOf(self));
    const isPresent = own.some((key) => equalBytes(key, self));
    return isPresent && opensStrandedKey(own, view, source.system) ? own : [];
  }

  #newKeyring({ source }: RootView): CircleKeyring {
    const scope: Hash = sha256Parts(SCOPE_CONTEXT, source.genesisHash, this.id);
    return new CircleKeyring({ scope, identities: this.#host.identities, wrap: this.#host.wrap });
  }
}

/** Without the author, an outsider could write an old value back. */
function originOf({ table, id, field }: ValuePlace, author: Uint8Array): Origin {
  // No name has a zero byte.
  return { storeId: sha256(utf8(`${table}\0${id}\0${field}`)), author };
}

function outsideError(address: CircleAddress): LatticeError {
  const text =
    "name" in address
      ? `you are not in the circle "${address.name}": ask an admin to add you`
      : "you are not among the people of this circle: use one that includes you";
  return new LatticeError("permission-denied", text);
}
