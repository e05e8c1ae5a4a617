/** Finds the stores of a node, open or not, by id, genesis hash, name or position in the tree of stores. */
import {
  bytesKey,
  didYouMean,
  equalBytes,
  formatStoreId,
  HASH_BYTES,
  LatticeError,
  storeIdOf,
  toHex,
  type Hash,
  type StoreId,
} from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { weaver } from "@lattice/proto";
import type { StoreRow } from "./inventory.ts";

/** A store of this node, open or not. */
export interface Entry {
  readonly row: StoreRow;
  readonly store: Store | undefined;
  /** Why the store is not open; empty if it is. */
  readonly problem: string;
  /** The name that the store had, while it is opening or a rebuild has closed it. */
  readonly name?: string | undefined;
}

export class StoreCatalog {
  readonly #entries = new Map<string, Entry>();
  /** Each write to a child store looks up its root. */
  readonly #rootIds = new WeakMap<StoreRow, StoreId>();
  /** The entries by the genesis hash of their parent; roots are below the empty key. */
  readonly #byParent = new Map<string, Map<string, Entry>>();
  #ordered: readonly Entry[] | undefined;

  put(entry: Entry): void {
    const [key, parent] = [bytesKey(entry.row.id), parentKeyOf(entry.row)];
    this.#entries.set(key, entry);
    this.#byParent.set(parent, (this.#byParent.get(parent) ?? new Map<string, Entry>()).set(key, entry));
    this.#ordered = undefined;
  }

  remove(id: StoreId): void {
    const entry = this.get(id);
    if (entry === undefined) return;
    this.#entries.delete(bytesKey(id));
    this.#byParent.get(parentKeyOf(entry.row))!.delete(bytesKey(id));
    this.#ordered = undefined;
  }

  get(id: StoreId): Entry | undefined {
    return this.#entries.get(bytesKey(id));
  }

  entryOf(store: Store): Entry | undefined {
    return this.get(store.id);
  }

  byGenesis(hash: Hash): Entry | undefined {
    const entry = hash.length === HASH_BYTES ? this.get(storeIdOf(hash)) : undefined;
    return entry !== undefined && equalBytes(entry.row.genesisHash, hash) ? entry : undefined;
  }

  parentOf({ parentHash }: StoreRow): Entry | undefined {
    return parentHash && this.byGenesis(parentHash);
  }

  /** All entries, parents before their children. */
  entries(): Entry[] {
    this.#ordered ??= this.#descendants("");
    return [...this.#ordered];
  }

  #descendants(parent: string, found: Entry[] = []): Entry[] {
    for (const entry of this.#byParent.get(parent)?.values() ?? []) {
      found.push(entry);
      this.#descendants(bytesKey(entry.row.genesisHash), found);
    }
    return found;
  }

  /** All open stores. */
  open(): Store[] {
    const stores: Store[] = [];
    for (const { store } of this.#entries.values()) if (store !== undefined) stores.push(store);
    return stores;
  }

  /** Returns the entry of a store's root; undefined if this node lacks a store in between. */
  rootOf(store: Store): Entry | undefined {
    const entry = this.entryOf(store);
    return entry && this.rootAbove(entry.row);
  }

  /** Like `rootOf`, for a store that need not be open. */
  rootAbove(row: StoreRow): Entry | undefined {
    if (row.parentHash === undefined) return this.get(row.id);
    const known = this.#rootIds.get(row);
    if (known !== undefined) return this.get(known);
    const parent = this.parentOf(row);
    const root = parent && this.rootAbove(parent.row);
    if (root !== undefined) this.#rootIds.set(row, root.row.id);
    return root;
  }

  /** Throws `failed-precondition` if the root is not open. */
  openRootOf(store: Store): Store {
    const entry = this.entryOf(store);
    if (entry === undefined) throw new LatticeError("not-found", "the store was deleted");
    return this.openRootAbove(entry.row);
  }

  openRootAbove(row: StoreRow): Store {
    const root = this.rootAbove(row)?.store;
    if (root === undefined)
      throw new LatticeError("failed-precondition", 'the root store is not open: see "store list"');
    return root;
  }

  /** Whether a child of `parent`, or a store above it, is destroyed. This node need not have the child. */
  isDestroyed(child: Hash, parent: StoreRow): boolean {
    const members = this.rootAbove(parent)?.store?.system;
    if (members?.hasLevelOps() !== true) return false;
    const hashes = [child];
    for (let row: StoreRow | undefined = parent; row; row = this.parentOf(row)?.row)
      hashes.push(row.genesisHash);
    return hashes.some((hash) => members.statusOf(hash)?.status === weaver.Status.DESTROYED);
  }

  /** A store and all below it, parents before their children. */
  subtree(top: Entry): Entry[] {
    return this.#descendants(bytesKey(top.row.genesisHash), [top]);
  }

  directlyBelow({ row }: Entry): Entry[] {
    return [...(this.#byParent.get(bytesKey(row.genesisHash))?.values() ?? [])];
  }

  /** The open stores below a store, at any depth. */
  below(store: Store): Store[] {
    const entry = this.entryOf(store);
    return entry?.store === store
      ? this.subtree(entry)
          .slice(1)
          .flatMap(({ store: opened }) => opened ?? [])
      : [];
  }

  /** The stores directly below a store, with their names. Throws `failed-precondition` if one is not open. */
  childrenOf(parent: Store): { name: string; store: Store }[] {
    return parent.system.children().map(({ genesisHash, alias }) => {
      const child = this.byGenesis(genesisHash);
      if (child?.store !== undefined) return { name: this.nameOf(child), store: child.store };
      const why = child?.problem ?? "it has not arrived yet";
      throw new LatticeError("failed-precondition", `the store "${alias}" below it is not open: ${why}`);
    });
  }

  /** The name that the store gives itself, or else the one that its parent gives it; empty if there is none. */
  nameOf({ row, store, name }: Entry): string {
    const own = store?.system.name() ?? name ?? "";
    if (own !== "" || row.parentHash === undefined) return own;
    return this.parentOf(row)?.store?.system.child(row.genesisHash)?.alias ?? "";
  }

  /** Such as `team/photos`. */
  pathOf(entry: Entry): string {
    const name = this.nameOf(entry) || formatStoreId(entry.row.id).slice(0, 8);
    const parent = this.parentOf(entry.row);
    return parent === undefined ? name : `${this.pathOf(parent)}/${name}`;
  }

  /** Finds a store by its id, a unique prefix of its id, or its name. Throws `not-found` or `ambiguous`. */
  resolve(text: string, isDestroyed: (entry: Entry) => boolean = () => false): Entry {
    const name = text.trim();
    const prefix = name.toLowerCase().replaceAll("-", "");
    const entries = this.entries();
    const named = entries.filter((entry) => name !== "" && this.nameOf(entry) === name);
    // A destroyed store stays until each member deletes it, and must not block the name of its successor.
    const byName = named.every(isDestroyed) ? named : named.filter((entry) => !isDestroyed(entry));
    const byId = entries.filter(({ row }) => prefix !== "" && toHex(row.id).startsWith(prefix));
    const found = byName.length > 0 ? byName : byId;
    if (found.length === 1) return found[0]!;
    if (found.length === 0) throw this.#notFound(name, entries);
    const candidates = found.map((entry) =>
      [formatStoreId(entry.row.id), this.nameOf(entry)].filter(Boolean).join(" "),
    );
    throw new LatticeError("ambiguous", `"${text}" could be ${candidates.join(", ")}`);
  }

  #notFound(name: string, entries: readonly Entry[]): LatticeError {
    const hint = entries.length === 0 ? 'create one with "store create --root"' : 'see "store list"';
    if (name === "") return new LatticeError("not-found", `no store is selected: ${hint}`);
    const names = entries.map((entry) => this.nameOf(entry)).filter((each) => each !== "");
    const meant = didYouMean(name, names);
    const text = meant === "" ? `there is no store "${name}": ${hint}` : `no store named "${name}"${meant}`;
    return new LatticeError("not-found", text);
  }
}

function parentKeyOf({ parentHash }: StoreRow): string {
  return parentHash === undefined ? "" : bytesKey(parentHash);
}
