/**
 * The keys that some identities can open, directly or through other keys (encryption.md §2). Core.
 *
 * It takes keys from any op, even one of a removed member, whose earlier writes still count. It never forgets one.
 */
import { bytesKey, type Hash } from "@lattice/model";
import type { Offer } from "./offer.ts";
import type { StoreKey } from "./store-key.ts";
import { unwrap, type Recipient } from "./wraps.ts";

export class HeldKeys {
  readonly #root: Hash;
  readonly #recipients: Set<Recipient>;
  readonly #keys = new Map<string, StoreKey>();
  /** By the id of a key that is not held: its ops. */
  readonly #shut = new Map<string, Offer[]>();
  /** By the id of a key: the ids of those that its ops enclose. */
  readonly #enclosed = new Map<string, Set<string>>();

  constructor(root: Hash, recipients: Set<Recipient> | readonly Recipient[]) {
    this.#root = root;
    this.#recipients = recipients instanceof Set ? recipients : new Set(recipients);
  }

  /** Starts again with the same identities. */
  emptied(): HeldKeys {
    return new HeldKeys(this.#root, this.#recipients);
  }

  get(id: Uint8Array): StoreKey | undefined {
    return this.#keys.get(bytesKey(id));
  }

  all(): StoreKey[] {
    return [...this.#keys.values()];
  }

  /** Adds the `bytesKey` of the id, and that of each key that it encloses, directly or not. */
  reach(id: Uint8Array, reached: Set<string>): void {
    const names = [bytesKey(id)];
    for (const name of names) {
      if (reached.has(name)) continue;
      reached.add(name);
      for (const older of this.#enclosed.get(name) ?? []) names.push(older);
    }
  }

  add(offer: Offer): void {
    const name = bytesKey(offer.keyId);
    if (!this.#shut.has(name)) this.#shut.set(name, []);
    this.#shut.get(name)!.push(offer);
    const key = this.#keys.get(name);
    if (key !== undefined) this.hold(key);
    else for (const recipient of this.#recipients) this.#tryToOpen(offer, recipient);
  }

  /** Later ops are also tried with this identity, until the returned function is called. */
  borrow(recipient: Recipient): () => void {
    this.#recipients.add(recipient);
    this.openWith(recipient);
    return () => void this.#recipients.delete(recipient);
  }

  /** It is not kept, or a stolen device would go on reading with the recovery key of its person. */
  openWith(recipient: Recipient): void {
    for (const offer of [...this.#shut.values()].flat()) this.#tryToOpen(offer, recipient);
  }

  hold(first: StoreKey): void {
    const found = [first];
    for (const key of found) {
      const name = bytesKey(key.id);
      if (!this.#keys.has(name)) this.#keys.set(name, key);
      for (const offer of this.#shut.get(name) ?? []) {
        if (!this.#enclosed.has(name)) this.#enclosed.set(name, new Set());
        for (const older of key.enclosedIn(offer.read().older)) {
          this.#enclosed.get(name)!.add(bytesKey(older.id));
          found.push(older);
        }
      }
      this.#shut.delete(name);
    }
  }

  #tryToOpen(offer: Offer, recipient: Recipient): void {
    const key = this.get(offer.keyId) === undefined ? unwrap(offer.read(), recipient, this.#root) : undefined;
    if (key !== undefined) this.hold(key);
  }
}
