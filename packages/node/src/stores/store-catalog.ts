/**
 * Finds the stores of a node, open or not, by id, genesis hash, name or position in the tree of stores.
 *
 * The inventory says which stores exist, and `Stores` opens and closes them. The catalog is their index in memory, and does no
 * I/O of its own. A store that has failed to open keeps its entry, with the reason, so that it can still be named, rebuilt or deleted.
 */
import {
  advice,
  bytesKey,
  didYouMean,
  equalBytes,
  formatStoreId,
  HASH_BYTES,
  LatticeError,
  reason,
  reasonOf,
  storeIdOf,
  toHex,
  type Hash,
  type Reason,
  type StoreId,
} from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { lostLog } from "@lattice/kernel/internal";
import { SHORT_FORM_DIGITS, shortForm } from "@lattice/model/internal/short-form";
import { weaver } from "@lattice/proto";
import type { StoreRow } from "./inventory.ts";

/** The key under which `#byParent` lists the roots. */
const NO_PARENT = "";
const WHOLE_ID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/;

type IsDestroyed = (entry: Entry) => boolean;

/** A store of this node, open or not. */
export interface Entry {
  readonly row: StoreRow;
  readonly store: Store | undefined;
  /** Why the store is not open; empty if it is. */
  readonly problem: Reason;
  readonly isDeleting?: true;
  /** Set if damage keeps it closed; see `Rebuilds.restore`. */
  readonly isDamaged?: boolean;
  /** The error, if it is closed because its files were deleted or replaced while it was open. */
  readonly replaced?: LatticeError | undefined;
  /** Set if it is closed only because its root cannot tell who the members are. */
  readonly waitsForRoot?: boolean;
  /** The name that the store had, while it is opening or a rebuild has closed it. */
  readonly name?: string | undefined;
}

export class StoreCatalog {
  readonly #entries = new Map<string, Entry>();
  readonly #byIdText = new Map<string, Entry>();
  /** A cache, because each write to a child store looks up its root. */
  readonly #rootIds = new WeakMap<StoreRow, StoreId>();
  /** The entries by the genesis hash of their parent. */
  readonly #byParent = new Map<string, Map<string, Entry>>();
  readonly #drafts = new Set<string>();
  readonly #rememberedName: (id: StoreId) => string | undefined;
  /** A cache for `entries`. */
  #ordered: readonly Entry[] | undefined;

  constructor(rememberedName: (id: StoreId) => string | undefined = () => undefined) {
    this.#rememberedName = rememberedName;
  }

  put(entry: Entry): void {
    const key = bytesKey(entry.row.id);
    const parent = parentKeyOf(entry.row);
    this.#entries.set(key, entry);
    this.#byIdText.set(formatStoreId(entry.row.id), entry);
    this.#byParent.set(parent, (this.#byParent.get(parent) ?? new Map<string, Entry>()).set(key, entry));
    this.#ordered = undefined;
  }

  remove(id: StoreId): void {
    const entry = this.get(id);
    if (entry === undefined) return;
    this.#entries.delete(bytesKey(id));
    this.#byIdText.delete(formatStoreId(id));
    this.#byParent.get(parentKeyOf(entry.row))!.delete(bytesKey(id));
    this.#ordered = undefined;
  }

  /** `entries` and `resolve` leave out drafts; see `Drafts`. */
  setDraft(id: StoreId, isDraft: boolean): void {
    if (isDraft) this.#drafts.add(bytesKey(id));
    else this.#drafts.delete(bytesKey(id));
    this.#ordered = undefined;
  }

  isDraft(id: StoreId): boolean {
    return this.#drafts.has(bytesKey(id));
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
    this.#ordered ??= this.#descendants(NO_PARENT).filter(({ row }) => !this.isDraft(row.id));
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
    const root = this.rootAbove(row);
    if (root?.store === undefined) throw new LatticeError("failed-precondition", whyClosed(root));
    return root.store;
  }

  /** Why the writes of a child cannot be judged by the members of its root; undefined if they can, and for a root. */
  whyRootIsMissing(row: StoreRow): Reason | undefined {
    const root = this.rootAbove(row);
    if (row.parentHash === undefined) return undefined;
    if (root?.store === undefined) return whyClosed(root);
    return root.row.isRestoring ? reasonOf(lostLog("the root store is not complete yet")) : undefined;
  }

  /** Whether an import has not finished this store, or one above it. The file's children come after their parent. */
  isImporting(store: Store): boolean {
    for (let row = this.entryOf(store)?.row; row; row = this.parentOf(row)?.row)
      if (row.partial === "import") return true;
    return false;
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

  /** A store and all below it, parents before their children. A switch may have outdated `top`. */
  subtree(top: Entry): Entry[] {
    return this.#descendants(bytesKey(top.row.genesisHash), [this.get(top.row.id) ?? top]);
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

  /** The name that the store gives itself, or else the one that its parent gives it; empty if there is none. If they cannot tell, its last name. */
  nameOf({ row, store, name }: Entry): string {
    const own = store?.system.name() ?? name ?? "";
    if (own !== "") return own;
    const parent = this.parentOf(row)?.store;
    const isUnknown = !store || row.isRestoring || (row.parentHash && !parent);
    const alias = parent?.system.child(row.genesisHash)?.alias;
    return ((isUnknown && this.#rememberedName(row.id)) || alias) ?? "";
  }

  /** The names from the root down to the store, such as `team/photos`. A store without a name has the start of its id. */
  pathOf(entry: Entry): string {
    const own = this.nameOf(entry) || shortForm(entry.row.id);
    const parent = this.parentOf(entry.row);
    return parent === undefined ? own : `${this.pathOf(parent)}/${own}`;
  }

  /**
   * Finds a store by the first of these that fits: its whole id, its name, its path, the end of its path, the start of its id. Throws
   * `not-found` or `ambiguous`.
   */
  resolve(text: string, isDestroyed: IsDestroyed = () => false): Entry {
    const name = text.trim();
    // Programs give whole ids with every call, and a search by name reads the name of every store.
    const exact = this.#byIdText.get(name);
    if (exact !== undefined && !this.isDraft(exact.row.id)) return exact;
    const entries = name === "" ? [] : this.entries();
    const groups = [entries.filter((entry) => this.nameOf(entry) === name)];
    if (name.includes("/"))
      groups.push(
        entries.filter((entry) => this.#hasPath(entry, name, (above) => above === undefined)),
        entries.filter((entry) => this.#hasPath(entry, name, () => true)),
      );
    const found =
      this.#choose(text, groups, isDestroyed) ??
      this.#choose(text, [entries.filter(({ row }) => startsId(name, row.id, 1))], () => false);
    if (found === undefined) throw this.#notFound(name, this.entries());
    return found;
  }

  /** Finds a store by its name, id or path below `top`. Undefined if there is none. Throws `ambiguous`. */
  resolveBelow(top: Entry, text: string, isDestroyed: IsDestroyed): Entry | undefined {
    const isTop = (above: Entry | undefined): boolean => above?.row === top.row;
    const named = this.directlyBelow(top).filter((entry) => this.nameOf(entry) === text);
    const byPath = this.subtree(top).filter((entry) => this.#hasPath(entry, text, isTop));
    return this.#choose(text, [named, byPath], isDestroyed);
  }

  /** Takes the first group that has a store. A destroyed one stays until it is deleted, and must not block its successor. */
  #choose(text: string, groups: readonly Entry[][], isDestroyed: IsDestroyed): Entry | undefined {
    const alive = groups.map((group) => group.filter((entry) => !isDestroyed(entry)));
    const found = [...alive, ...groups].find((group) => group.length > 0) ?? [];
    if (found.length < 2) return found[0];
    const paths = found.map((entry) => this.pathOf(entry));
    const candidates = found.map(({ row }, at) => `${paths[at]} (${formatStoreId(row.id)})`);
    const way = new Set([text, ...paths]).size > paths.length ? "its path or id" : "its id";
    throw new LatticeError(
      "ambiguous",
      `"${text}" could be ${candidates.join(" or ")}: choose one by ${way}`,
    );
  }

  /** Compares from the end, because names may contain slashes. `isStart` checks the store above the first part. */
  #hasPath(entry: Entry, path: string, isStart: (above: Entry | undefined) => boolean): boolean {
    const parent = this.parentOf(entry.row);
    const last = path.slice(path.lastIndexOf("/") + 1);
    // With fewer digits than the short form, a part of a path could be both a name and an id.
    const parts = [this.nameOf(entry), startsId(last, entry.row.id, SHORT_FORM_DIGITS) ? last : ""];
    return parts.some((part) => {
      if (part === "") return false;
      if (path === part) return isStart(parent);
      const rest = path.slice(0, -part.length - 1);
      return parent !== undefined && path === `${rest}/${part}` && this.#hasPath(parent, rest, isStart);
    });
  }

  #notFound(name: string, entries: readonly Entry[]): LatticeError {
    const hint =
      entries.length === 0
        ? advice("create-store", "create one")
        : reason`see ${advice("list-stores", "the list of stores")}`;
    if (name === "") return new LatticeError("not-found", reason`no store is selected: ${hint}`);
    // A whole id is rarely a typing error. Mostly it is that of a handle, whose store another program has deleted.
    if (WHOLE_ID.test(name))
      return new LatticeError(
        "not-found",
        reason`there is no store "${name}": if it was open, it was deleted or has given way to a joined one, so open it again; or ${hint}`,
      );
    const names = entries
      .map((entry) => (name.includes("/") ? this.pathOf(entry) : this.nameOf(entry)))
      .filter((each) => each !== "");
    const meant = didYouMean(name, names);
    const text =
      meant === "" ? reason`there is no store "${name}": ${hint}` : `no store named "${name}"${meant}`;
    return new LatticeError("not-found", text);
  }
}

function whyClosed(root: Entry | undefined): Reason {
  return reason`the root store is not open: ${root?.problem ?? "it was deleted"}`;
}

function startsId(text: string, id: StoreId, digitCountMin: number): boolean {
  const digits = text.toLowerCase().replaceAll("-", "");
  return digits.length >= digitCountMin && toHex(id).startsWith(digits);
}

function parentKeyOf({ parentHash }: StoreRow): string {
  return parentHash === undefined ? NO_PARENT : bytesKey(parentHash);
}

/** Whether this is an open root that came from an export file, and has never had this node as a member. */
export function isOnlyImported({ row, store }: Entry): boolean {
  if (store === undefined || store.parent || store.roster.wasAdmitted(store.author)) return false;
  // The members are not known yet during a join, a rebuild, or the return of a lost log.
  return !row.inviter && !row.isRestoring && !store.gate.find("rebuilding");
}

/** Whether a join has begun this open copy for a new member, and the log does not show that member's admission yet. */
export function awaitsFirstSync({ row, store }: Pick<Entry, "row" | "store">): boolean {
  if (store === undefined || row.inviter === undefined || row.isReturning === true) return false;
  return !store.roster.wasAdmitted(store.author);
}
