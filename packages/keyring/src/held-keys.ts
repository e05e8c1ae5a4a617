/**
 * The keys that some identities can open, directly or through other keys (encryption.md §2). Core.
 *
 * It takes keys from any op, even one of a removed member, whose earlier writes still count. It never forgets one.
 */
import { bytesKey, type Hash } from "@lattice/model";
import type { keys } from "@lattice/proto";
import type { StoreKey } from "./store-key.ts";
import { unwrap, type Recipient } from "./wraps.ts";

export class HeldKeys {
  readonly #root: Hash;
  readonly #keys = new Map<string, StoreKey>();
  /** By the id of a key that is not held: its ops. */
  readonly #shut = new Map<string, keys.Key[]>();
  readonly #enclosed = new WeakMap<keys.Key, readonly StoreKey[]>();

  constructor(root: Hash) {
    this.#root = root;
  }

  get(id: Uint8Array): StoreKey | undefined {
    return this.#keys.get(bytesKey(id));
  }

  /** In the order in which they were opened. */
  all(): StoreKey[] {
    return [...this.#keys.values()];
  }

  /** The keys that an op encloses; none unless its own key is held. */
  enclosedBy(op: keys.Key): readonly StoreKey[] {
    return this.#enclosed.get(op) ?? [];
  }

  /** Call it once for each op. */
  add(op: keys.Key, recipient: Recipient): void {
    const name = bytesKey(op.id);
    this.#shut.set(name, [...(this.#shut.get(name) ?? []), op]);
    const key = this.#keys.get(name) ?? unwrap(op, recipient, this.#root);
    if (key !== undefined) this.hold(key);
  }

  /** Tries another identity on the ops so far. */
  openWith(recipient: Recipient): void {
    // Newer keys enclose older ones, which then need no unwrapping.
    for (const op of [...this.#shut.values()].flat().reverse()) {
      const key = this.get(op.id) === undefined ? unwrap(op, recipient, this.#root) : undefined;
      if (key !== undefined) this.hold(key);
    }
  }

  hold(first: StoreKey): void {
    const found = [first];
    for (const key of found) {
      const name = bytesKey(key.id);
      if (!this.#keys.has(name)) this.#keys.set(name, key);
      for (const op of this.#shut.get(name) ?? []) {
        const older = key.enclosedIn(op.older);
        this.#enclosed.set(op, older);
        found.push(...older);
      }
      this.#shut.delete(name);
    }
  }
}
