/** Tells listeners when this node learns something new about who holds the writes or the files of a store. */
import type { Store } from "@lattice/kernel";

/** A listener is called in the middle of other work, so it must only note the change, and must not throw. */
export type HolderListener = (what: "writes" | "files") => void;

export class HolderChanges {
  readonly #listeners = new WeakMap<Store, Set<HolderListener>>();

  /** Returns a function that stops listening. */
  listen(store: Store, listener: HolderListener): () => void {
    const listeners = this.#listeners.get(store) ?? new Set();
    this.#listeners.set(store, listeners.add(listener));
    return () => void listeners.delete(listener);
  }

  note(store: Store, what: "writes" | "files"): void {
    for (const listener of this.#listeners.get(store) ?? []) listener(what);
  }
}
