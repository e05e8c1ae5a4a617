/**
 * Decides which key of one circle a device writes with, and when it must pass keys on (circles.md §3). Core.
 *
 * It keeps nothing on disk: all follows from the root's log and the device's identity.
 *
 * Invariants
 *  1. A *good* key was made by a present recipient that knew the same changes of members, for exactly the present recipients.
 *  2. Unless a key is due, all *heirs* can open all keys that this device holds. Inside a circle, those are its recipients.
 */
import { bytesKey, concatBytes, equalBytes, type Hash, type PubKey, type Random } from "@lattice/model";
import type { keys } from "@lattice/proto";
import { HeldKeys } from "../held-keys.ts";
import { KEY_BYTES, OLDER_COUNT_MAX } from "../limits.ts";
import type { Offer } from "../offer.ts";
import { StoreKey } from "../store-key.ts";
import { WRAP_BYTES, wrapFor, type Recipient, type wrap } from "../wraps.ts";
import type { CircleView } from "./circle-view.ts";

export interface CircleKeyringOptions {
  /** Takes the place of the genesis hash in all derivations. So a key of another circle, or of the root, opens nothing here. */
  readonly scope: Hash;
  /** This device, and the recovery keys that it has borrowed. The set may change. */
  readonly identities: Set<Recipient>;
  readonly wrap: typeof wrap;
}

export class CircleKeyring {
  readonly #options: CircleKeyringOptions;
  readonly #held: HeldKeys;
  readonly #added = new Set<string>();
  /** By a key's id followed by an identity. Computing a wrap is slow, and each change of the root checks them again. */
  readonly #wraps = new Map<string, Uint8Array>();

  constructor(options: CircleKeyringOptions) {
    this.#options = options;
    this.#held = new HeldKeys(options.scope, options.identities);
  }

  /** Call this with each new view, before any other method gets it. */
  catchUp({ offers }: CircleView): void {
    // The newest key mostly encloses all others, which then need no unwrapping.
    for (const offer of offers) {
      const name = bytesKey(offer.opId);
      if (!this.#added.has(name)) this.#held.add(offer);
      this.#added.add(name);
    }
  }

  /** Tries the keys so far with an identity that has just joined `identities`. */
  openWith(identity: Recipient): void {
    this.#held.openWith(identity);
  }

  get(id: Uint8Array): StoreKey | undefined {
    return this.#held.get(id);
  }

  /** Newest first. */
  goodOffers(view: CircleView): Offer[] {
    return view.offers.filter(
      (offer) =>
        equalBytes(offer.basis, view.basis) &&
        view.isRecipient(offer.author) &&
        offer.read().wraps.length === view.recipients.length * WRAP_BYTES &&
        this.#servesAll(offer, view.recipients),
    );
  }

  missingOffers({ offers }: CircleView): Offer[] {
    return offers.filter(({ keyId }) => this.get(keyId) === undefined);
  }

  /**
   * Returns the few keys through which every heir gets all that this device holds. Undefined if there are none, and
   * so a key is *due*. These need not be good, so a removal costs no key until the next write.
   */
  sharingOffers(view: CircleView, heirs: readonly PubKey[]): Offer[] | undefined {
    const reached = new Set<string>();
    const sharing: Offer[] = [];
    for (const offer of view.offers) {
      if (reached.has(bytesKey(offer.keyId)) || !this.#servesAll(offer, heirs)) continue;
      this.#held.reach(offer.keyId, reached);
      sharing.push(offer);
    }
    return this.#held.all().every(({ id }) => reached.has(bytesKey(id))) ? sharing : undefined;
  }

  /** Inside the circle, the key is good once the log has its note. */
  makeKey(view: CircleView, heirs: readonly PubKey[], random: Random): keys.Key {
    const key = new StoreKey(random.bytes(KEY_BYTES), this.#options.scope);
    const wraps = concatBytes(...heirs.map((identity) => this.#wrap(key, identity)));
    const older = key.enclose(this.#outermostKeys(view).slice(0, OLDER_COUNT_MAX), random);
    return { id: key.id, basis: view.basis, wraps, older };
  }

  /** Keys that together lead to all that this device holds, newest first. */
  #outermostKeys({ offers }: CircleView): StoreKey[] {
    const reached = new Set<string>();
    const outermost: StoreKey[] = [];
    const take = (key: StoreKey | undefined): void => {
      if (key === undefined || reached.has(bytesKey(key.id))) return;
      outermost.push(key);
      this.#held.reach(key.id, reached);
    };
    for (const { keyId } of offers) take(this.get(keyId));
    return outermost;
  }

  /** Whether this device holds the key, and each of these identities finds the right wrap. */
  #servesAll(offer: Offer, identities: readonly PubKey[]): boolean {
    const key = this.get(offer.keyId);
    if (key === undefined) return false;
    const op = offer.read();
    const found = identities.map((identity) => wrapFor(op, identity));
    if (found.includes(undefined)) return false;
    return identities.every((identity, at) => equalBytes(found[at]!, this.#wrap(key, identity)));
  }

  #wrap(key: StoreKey, identity: PubKey): Uint8Array {
    const name = bytesKey(key.id) + bytesKey(identity);
    if (!this.#wraps.has(name)) this.#wraps.set(name, this.#options.wrap(key, identity));
    return this.#wraps.get(name)!;
  }
}
