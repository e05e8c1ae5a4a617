/**
 * Opens the stores of the inventory when a node starts: roots first, then children. Service.
 *
 * An open store can be read while others still open. Writes and sync must wait for all, because a root and its children
 * share one clock and one list of members.
 */
import { bytesKey, type Clock } from "@lattice/model";
import type { ClockRepair } from "./clock-repair.ts";
import type { Inventory, StoreRow } from "./inventory.ts";
import type { StoreCatalog } from "./store-catalog.ts";
import type { Stores } from "./stores.ts";

export interface StartupOptions {
  readonly clock: Clock;
  readonly inventory: Inventory;
  readonly catalog: StoreCatalog;
  readonly stores: Stores;
  readonly clockRepair: ClockRepair;
  readonly onStarted: () => void;
}

export class Startup {
  readonly #options: StartupOptions;
  /** The child stores that are not open yet. Parents come first, because they know the names of their children. */
  readonly #unopened = new Map<string, StoreRow>();
  /** Calls that wait for a store, with the text that names it. */
  readonly #readers = new Map<() => void, string>();
  #background: Promise<void> | undefined;
  #isDone = false;
  #isStopped = false;

  constructor(options: StartupOptions) {
    this.#options = options;
  }

  get isDone(): boolean {
    return this.#isDone;
  }

  /** Resolves when the work in the background has ended. Undefined if there is none. */
  get background(): Promise<void> | undefined {
    return this.#background;
  }

  async run({ opensChildrenLater }: { opensChildrenLater: boolean }): Promise<void> {
    const { inventory, catalog, stores } = this.#options;
    const rows = inventory.stores();
    const roots = rows.filter(({ parentHash }) => parentHash === undefined);
    const children = rows.filter(({ parentHash }) => parentHash !== undefined);
    // Listing all of them first keeps a parent from creating a child that exists.
    for (const row of [...roots, ...children])
      catalog.put({ row, store: undefined, problem: "it is opening" });
    const parents = new Set(children.map(({ parentHash }) => bytesKey(parentHash!)));
    const isLeaf = ({ genesisHash }: StoreRow): number => Number(!parents.has(bytesKey(genesisHash)));
    for (const row of children.toSorted((a, b) => isLeaf(a) - isLeaf(b)))
      this.#unopened.set(bytesKey(row.id), row);
    for (const row of roots) await stores.open(row);
    // If a redating cannot be finished, the start must fail.
    const isRedating = roots.some(({ genesisHash }) => inventory.redating(genesisHash) !== undefined);
    if (!opensChildrenLater || children.length === 0 || isRedating) return await this.#finish();
    this.#background = this.#finish(() => this.#pause())
      .catch(() => this.#markDone())
      .finally(() => {
        this.#background = undefined;
        this.#wakeReaders();
      });
  }

  /** Resolves when the store with this name or id is open, which then comes first. Undefined if there is no need to wait. */
  whenReadable(text: string): Promise<void> | undefined {
    if (!this.#mustWait(text)) return undefined;
    return new Promise((resolve) => this.#readers.set(resolve, text));
  }

  /** Opens no further stores. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#background;
  }

  async #finish(pause?: () => Promise<void>): Promise<void> {
    const { catalog, stores, clockRepair } = this.#options;
    while (this.#unopened.size > 0) {
      if (pause !== undefined) await pause();
      if (this.#isStopped) return;
      const row = this.#next();
      await stores.open(row);
      this.#unopened.delete(bytesKey(row.id));
      this.#wakeReaders();
    }
    await clockRepair.resume();
    for (const store of catalog.open()) await stores.adoptChildren(store);
    this.#markDone();
  }

  #markDone(): void {
    this.#isDone = true;
    if (!this.#isStopped) this.#options.onStarted();
  }

  #next(): StoreRow {
    const wanted = [...this.#readers.values()].map((text) => this.#unopened.get(this.#keyOf(text) ?? ""));
    return wanted.find((row) => row !== undefined) ?? this.#unopened.values().next().value!;
  }

  #wakeReaders(): void {
    for (const [wake, text] of this.#readers) {
      if (this.#mustWait(text)) continue;
      this.#readers.delete(wake);
      wake();
    }
  }

  #mustWait(text: string): boolean {
    if (this.#background === undefined) return false;
    const key = this.#keyOf(text);
    return key === undefined || this.#unopened.has(key);
  }

  /** Undefined if no store has this name yet, since a child's name is in its parent or in itself. */
  #keyOf(text: string): string | undefined {
    try {
      return bytesKey(this.#options.catalog.resolve(text).row.id);
    } catch {
      return undefined;
    }
  }

  #pause(): Promise<void> {
    return new Promise((resolve) => this.#options.clock.after(0, resolve));
  }
}
