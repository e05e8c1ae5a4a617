/**
 * Creates, opens, rebuilds and closes the stores of a node. Service.
 *
 * Invariants
 *  1. Each start tries to open all stores of the inventory. A store that cannot be opened stays listed with
 *     the reason and does not affect others. A joined store of an unknown type waits for a start that knows
 *     the type.
 *  2. A child store has the members of its root. It is created here as soon as its parent lists it, if this
 *     node wants it.
 */
import {
  bytesKey,
  type Clock,
  decodeIntention,
  equalBytes,
  formatStoreId,
  type Hash,
  hlcToMs,
  LatticeError,
  type PubKey,
  type Random,
  type Signer,
  type StoreId,
  storeIdOf,
  toHex,
} from "@lattice/model";
import type { weaver } from "@lattice/proto";
import {
  openStoreAt,
  parseGenesis,
  rebuildStore,
  type Offered,
  type RebuiltLog,
  type Store,
  type StorePlace,
  type UpkeepOptions,
} from "@lattice/kernel";
import type { StoreType } from "@lattice/store";
import { Role, type RoleSource, type SystemState } from "@lattice/systemstore";
import { isWanted } from "./child-pattern.ts";
import type { NodeEventKind } from "./events.ts";
import type { Inventory, StoreRow } from "./inventory.ts";
import { SWITCH_WAIT_MS } from "./limits.ts";
import { holdWrites } from "./recovery.ts";
import { rememberNames } from "./remember-names.ts";
import type { RootClocks } from "./root-clocks.ts";
import type { Entry, StoreCatalog } from "./store-catalog.ts";

export interface StoresOptions {
  readonly placeOf: (id: StoreId) => StorePlace;
  /** This class keeps it up to date. */
  readonly catalog: StoreCatalog;
  readonly clocks: RootClocks;
  readonly inventory: Inventory;
  readonly signer: Signer;
  readonly clock: Clock;
  readonly random: Random;
  /** The first one is the default. */
  readonly types: readonly StoreType[];
  /** Ends all sessions of a store before it is closed. */
  readonly letGo: (store: Store) => Promise<void>;
  readonly onSystemChanged: (store: Store) => Promise<void>;
  /** Like `onSystemChanged`, but must not write, because the disk has just refused a write. */
  readonly onTakenBack: (store: Store) => Promise<void>;
  /** Called before anybody can use the store. */
  readonly onOpened: (store: Store) => void;
  /** Called after a store was added or opened again. */
  readonly onBegun: () => void;
  readonly emit: (kind: NodeEventKind, text: string, about: { storeId: StoreId; peer?: PubKey }) => void;
}

const DELETING = "it is being deleted";

/** How a store has come to this node. */
type Origin = Pick<StoreRow, "inviter" | "isReturning">;

export class Stores {
  readonly #options: StoresOptions;
  readonly #inventory: Inventory;
  readonly #catalog: StoreCatalog;
  readonly #beginning = new Map<string, Promise<Entry>>();
  readonly #rebuilding = new Map<string, Promise<unknown>>();
  /** Stores that a rebuild has closed for a moment. */
  readonly #switching = new Map<string, Promise<void>>();
  /** Stores that failed to open for a temporary reason, such as a full disk. */
  readonly #toReopen = new Map<string, StoreRow>();
  readonly #typeByName: Map<string, StoreType>;
  #isClosed = false;

  constructor(options: StoresOptions) {
    this.#options = options;
    this.#catalog = options.catalog;
    this.#inventory = options.inventory;
    this.#typeByName = new Map(options.types.map((type) => [type.type, type]));
  }

  /** Returns a store type; the default for an empty name. Throws `invalid-argument` if the type is unknown. */
  type(name: string): StoreType {
    const type = name === "" ? this.#options.types[0] : this.#typeByName.get(name);
    if (type !== undefined) return type;
    const known = [...this.#typeByName.keys()].join(", ");
    throw new LatticeError(
      "invalid-argument",
      `this node does not know the store type "${name}", only ${known}; to load it, start the node with --types MODULE`,
    );
  }

  get types(): readonly StoreType[] {
    return [...this.#typeByName.values()];
  }

  /** Opens the stores that have waited for this type. Ignores a type whose name is known. */
  async addType(type: StoreType): Promise<void> {
    if (this.#typeByName.has(type.type)) return;
    this.#typeByName.set(type.type, type);
    for (const { row } of this.#catalog.entries()) if (row.type === type.type) await this.#reopen(row);
  }

  /**
   * Adds a store with this genesis, or returns the existing one. Can be called twice at once: by the
   * creator of a child, and because its parent lists it.
   */
  async begin(genesis: Offered, origin: Origin): Promise<Entry> {
    this.#assertOpen();
    const { ops, hash } = parseOffered(genesis);
    const key = bytesKey(hash);
    const known = this.#catalog.byGenesis(hash);
    if (known !== undefined) return known;
    let beginning = this.#beginning.get(key);
    if (beginning === undefined) {
      beginning = this.#begin({ genesis, ops, hash, origin }).finally(() => this.#beginning.delete(key));
      this.#beginning.set(key, beginning);
    }
    return beginning;
  }

  /** Creates the children that a parent lists and this node lacks, unless they are destroyed or not wanted here. */
  async adoptChildren(parent: Store): Promise<void> {
    for (const { genesisHash, genesisBody, genesisSignature, alias } of parent.system.children()) {
      const above = this.#catalog.entryOf(parent);
      if (above?.store !== parent) return;
      if (this.#catalog.byGenesis(genesisHash) !== undefined || !isWanted(above.row.children, alias))
        continue;
      if (this.#catalog.isDestroyed(genesisHash, above.row)) continue;
      const genesis = { body: genesisBody, signature: genesisSignature };
      const entry = await this.adopt(parent, genesis).catch(() => undefined);
      if (entry?.store !== undefined) await this.adoptChildren(entry.store);
    }
  }

  /** Creates a child here, wanted or not. If this node may have written to it before, it waits for those writes. */
  async adopt(parent: Store, genesis: Offered): Promise<Entry> {
    const { ops, hash, createdMs } = parseOffered(genesis);
    // Otherwise an admin of one store could add children to another one, or hand out roots.
    if (!equalBytes(ops.parent, parent.genesisHash))
      throw new LatticeError("invalid-argument", "the store is a child of another one");
    const { row } = this.#catalog.entryOf(parent)!;
    const wasHere = createdMs < (row.returnedMs ?? 0) || this.#inventory.wasDeleted(storeIdOf(hash));
    const hasOthers = this.#catalog.rootAbove(row)?.row.members.length !== 0;
    return await this.begin(genesis, {
      inviter: undefined,
      isReturning: (wasHere && hasOthers) || row.isReturning,
    });
  }

  /** Closes stores and deletes their files. A crash after the inventory has changed leaves files that are ignored. */
  async remove(entries: readonly Entry[]): Promise<void> {
    this.#assertOpen();
    if (entries.some(({ row }) => this.#rebuilding.has(bytesKey(row.id))))
      throw new LatticeError(
        "failed-precondition",
        "the store is being rebuilt: try again when that has ended",
      );
    for (const { row } of entries) this.#catalog.put({ row, store: undefined, problem: DELETING });
    for (const { row, store } of entries.toReversed()) {
      this.#toReopen.delete(bytesKey(row.id));
      if (store !== undefined) await this.#options.letGo(store);
      await store?.close().catch(() => undefined);
    }
    await this.#inventory.removeStores(entries.map(({ row }) => row.id));
    for (const { row } of entries) {
      this.#options.placeOf(row.id).remove?.();
      this.#catalog.remove(row.id);
    }
  }

  /** Judges intentions again in all stores below a root whose members changed. */
  async reconsiderBelow(root: Store): Promise<void> {
    const children = this.#catalog.below(root);
    const pacer = root.pacer();
    const saving: Promise<void>[] = [];
    for (const child of children) {
      // A child that fails reports that itself, and must not hold up the others.
      saving.push(child.reconsider({ rolesChanged: true }).catch(() => undefined));
      if (children.length > 1) await pacer.pause();
    }
    await Promise.all(saving);
  }

  /** Rebuilds a store, open or not, from the undamaged part of its log. */
  async rebuild({ row }: Entry, options: UpkeepOptions): Promise<{ entry: Entry; log: RebuiltLog }> {
    const key = bytesKey(row.id);
    this.#assertOpen();
    if (this.#rebuilding.has(key))
      throw new LatticeError("failed-precondition", "the store is being rebuilt");
    const log = await this.#noteRebuild(key, this.#rebuild(row.id, options));
    return { entry: this.#catalog.get(row.id)!, log };
  }

  /**
   * If a rebuild is switching the files of this store or of its root, resolves when that is done or has taken too
   * long. Otherwise returns undefined.
   */
  whenSwitched(text: string): Promise<void> | undefined {
    if (this.#switching.size === 0) return undefined;
    let rows: StoreRow[];
    try {
      const { row } = this.#catalog.resolve(text);
      rows = [row, this.#catalog.rootAbove(row)?.row ?? row];
    } catch {
      // A closed store may have the name of its child.
      rows = this.#catalog.entries().map(({ row }) => row);
    }
    const switches = rows.flatMap(({ id }) => this.#switching.get(bytesKey(id)) ?? []);
    return switches.length === 0 ? undefined : Promise.all(switches).then(() => undefined);
  }

  /** Resolves when the row is durable. */
  async putRow(store: Store, row: StoreRow): Promise<void> {
    const entry = this.#catalog.entryOf(store);
    if (entry === undefined || entry.problem === DELETING) return;
    if (entry.store === store) this.#catalog.put({ row, store, problem: "" });
    await this.#inventory.putStore(row);
  }

  /** Tries again to open stores that failed for a temporary reason. */
  retryFailed(): void {
    for (const [key, row] of this.#toReopen) {
      this.#toReopen.delete(key);
      if (!this.#rebuilding.has(key)) void this.#reopen(row);
    }
  }

  /** Closes a store that failed. It stays listed with the error, unless opening it again repairs it. */
  async fail(store: Store, error: LatticeError): Promise<void> {
    const entry = this.#catalog.entryOf(store);
    if (entry?.store !== store) return;
    const { row } = entry;
    const key = bytesKey(row.id);
    this.#catalog.put({ row, store: undefined, problem: error.message });
    this.#options.emit("store-failed", error.message, { storeId: store.id });
    const closed = this.#options.letGo(store).then(() => store.close());
    if (!error.details["remedy"]) return await closed;
    const endSwitch = this.#beginSwitch(row.id);
    // A rebuild that is under way may open the store, or leave it closed.
    const repair = Promise.allSettled([closed, this.#rebuilding.get(key)]).then(() => {
      const now = this.#catalog.get(row.id);
      return this.#isClosed || !now || now.store ? undefined : this.#reopen(now.row);
    });
    await this.#noteRebuild(key, repair.finally(endSwitch));
  }

  /** Stops creating, opening and rebuilding stores. */
  end(): void {
    this.#isClosed = true;
  }

  /** Waits for running operations, then closes all stores. Throws the first error. */
  async close(): Promise<void> {
    this.end();
    await Promise.allSettled([...this.#beginning.values(), ...this.#rebuilding.values()]);
    const closed = await Promise.allSettled(this.#catalog.open().map((store) => store.close()));
    for (const result of closed) if (result.status === "rejected") throw LatticeError.from(result.reason);
  }

  async #begin(options: {
    genesis: Offered;
    ops: weaver.Genesis;
    hash: Hash;
    origin: Origin;
  }): Promise<Entry> {
    const { genesis, ops, hash, origin } = options;
    const id = storeIdOf(hash);
    const key = bytesKey(id);
    const row: StoreRow = {
      id,
      genesisHash: hash,
      type: ops.storeType,
      parentHash: ops.parent.length === 0 ? undefined : (ops.parent as Hash),
      ...origin,
      members: [],
      isRecovering: false,
      genesis: this.#typeByName.has(ops.storeType) ? undefined : genesis,
    };
    await this.open(row, genesis);
    const entry = this.#catalog.get(row.id)!;
    // A store of an unknown type is kept. After any other error, the caller can try again.
    if (entry.store === undefined && row.genesis === undefined) {
      this.#catalog.remove(id);
      // Only the caller may retry, because it has the genesis.
      this.#toReopen.delete(key);
      throw new LatticeError("failed-precondition", entry.problem);
    }
    // The inventory comes second. After a crash in between, the directory of the store is ignored.
    try {
      await this.#inventory.putStore(row);
    } catch (error) {
      // Otherwise the store would disappear at the next start.
      this.#catalog.remove(id);
      if (entry.store !== undefined) await this.#options.letGo(entry.store);
      await entry.store?.close().catch(() => undefined);
      throw error;
    }
    this.#options.onBegun();
    return entry;
  }

  /** Never rejects. The entry gets the error. */
  async open(row: StoreRow, genesis = row.genesis): Promise<void> {
    const key = bytesKey(row.id);
    const { placeOf, signer, clock, random, emit } = this.#options;
    let opened: Store | undefined;
    try {
      const type = this.type(row.type);
      const roles = this.#rolesFor(row);
      const { hlc, check } = this.#options.clocks.of(row);
      const store = await openStoreAt({
        place: placeOf(row.id),
        genesisHash: row.genesisHash,
        type,
        signer,
        clock,
        random,
        hlc,
        othersNow: () => check.now(),
        rebuildsInBackground: true,
        ...(roles && { roles }),
        ...(genesis && { genesis }),
      });
      opened = store;
      this.#catalog.put({ row, store, problem: "" });
      this.#toReopen.delete(key);
      if (row.isRecovering) holdWrites(store);
      this.#options.onOpened(store);
      this.#listen(store);
      // If this fails, the next start repeats it.
      if (row.genesis !== undefined)
        await this.putRow(store, { ...row, genesis: undefined }).catch(() => undefined);
      // The members of the root may have changed while this store was closed.
      if (roles !== undefined && this.#catalog.rootOf(store)?.store !== undefined)
        await store.reconsider({ rolesChanged: true });
      emit("store-opened", `store ${formatStoreId(row.id)} is open`, { storeId: row.id });
    } catch (cause) {
      const error = LatticeError.from(cause);
      const { message, retry } = error;
      // The damage may be in the state of this store or of one above it.
      const hasRemedy = error.details["remedy"];
      // A repair may be the caller, so this must not wait for the next one.
      if (opened && hasRemedy) return void this.fail(opened, error).catch(() => undefined);
      this.#catalog.put({ row, store: undefined, problem: message });
      // Otherwise its files would stay in use, and it could not be opened again.
      if (opened !== undefined) await this.#options.letGo(opened);
      await opened?.close().catch(() => undefined);
      if (retry || hasRemedy) this.#toReopen.set(key, row);
      emit("store-failed", message, { storeId: row.id });
    }
    rememberNames(row.id, this.#options);
  }

  async #reopen(row: StoreRow): Promise<void> {
    await this.open(row);
    const store = this.#catalog.get(row.id)?.store;
    // Its children could not read their members in the meantime.
    if (store !== undefined) await this.#options.onSystemChanged(store).catch(() => undefined);
    this.#options.onBegun();
  }

  async #rebuild(id: StoreId, options: UpkeepOptions): Promise<RebuiltLog> {
    const { placeOf, random, clock } = this.#options;
    const { row, store } = this.#catalog.get(id)!;
    let endSwitch: (() => void) | undefined;
    const close = async (open: Store): Promise<void> => {
      endSwitch = this.#beginSwitch(id);
      this.#markRebuilding(id);
      await this.#options.letGo(open);
      // The log may be damaged, and is rebuilt anyway.
      await open.close().catch(() => undefined);
    };
    if (store === undefined) this.#markRebuilding(id);
    try {
      return await rebuildStore(placeOf(id), random, {
        ...options,
        clock,
        type: this.#typeByName.get(row.type),
        roles: this.#rolesFor(row),
        live: store && { store, close: () => close(store) },
        beforeReplace: (lost) => this.#noteLoss(id, lost),
      });
    } finally {
      if (store === undefined || endSwitch !== undefined) await this.#reopen(this.#catalog.get(id)!.row);
      endSwitch?.();
    }
  }

  #noteRebuild<T>(key: string, work: Promise<T>): Promise<T> {
    const rebuilding = work.finally(() => {
      if (this.#rebuilding.get(key) === rebuilding) this.#rebuilding.delete(key);
    });
    this.#rebuilding.set(key, rebuilding);
    return rebuilding;
  }

  #markRebuilding(id: StoreId): void {
    const entry = this.#catalog.get(id)!;
    let name = "";
    try {
      name = this.#catalog.nameOf(entry);
    } catch {
      // A damaged state must not prevent its own repair.
    }
    this.#catalog.put({ row: entry.row, name, store: undefined, problem: "it is being rebuilt" });
  }

  /** Makes calls wait. Returns the function that lets them continue. */
  #beginSwitch(id: StoreId): () => void {
    const { promise, resolve } = Promise.withResolvers<void>();
    const end = (): void => {
      cancel();
      this.#switching.delete(bytesKey(id));
      resolve();
    };
    const cancel = this.#options.clock.after(SWITCH_WAIT_MS, end);
    this.#switching.set(bytesKey(id), promise);
    return end;
  }

  /**
   * This must be durable before the new log replaces the old one, because the new log does not show that
   * something is missing. If there are no other members, nobody can have the lost part.
   */
  async #noteLoss(id: StoreId, lost: readonly string[]): Promise<void> {
    const entry = this.#catalog.get(id)!;
    const others = this.#catalog.rootAbove(entry.row)?.row.members ?? [];
    if (lost.length === 0 || others.length === 0) return;
    const row = { ...entry.row, isRecovering: true };
    this.#catalog.put({ ...entry, row });
    await this.#inventory.putStore(row);
  }

  #listen(store: Store): void {
    const { emit, onSystemChanged, onTakenBack } = this.#options;
    const about = { storeId: store.id };
    store.listen({
      systemChanged: () => {
        rememberNames(store.id, this.#options);
        void onSystemChanged(store).catch(() => undefined);
      },
      takenBack: () => void onTakenBack(store).catch(() => undefined),
      forked: (peer) => emit("fork", `${toHex(peer).slice(0, 8)} has forked its log`, { ...about, peer }),
      projectionPaused: (reason) => reason !== "" && emit("projection-paused", reason, about),
      diskFull: (problem) => emit("disk-full", problem, about),
      diskRecovered: () => emit("disk-recovered", "the disk accepts writes again", about),
      failed: (error) => void this.fail(store, error).catch(() => undefined),
    });
  }

  #rolesFor(row: StoreRow): RoleSource | undefined {
    if (row.parentHash === undefined) return undefined;
    const root = (): SystemState | undefined => this.#catalog.rootAbove(row)?.store?.system;
    return {
      roleNow: (author) => root()?.roleNow(author) ?? Role.UNSPECIFIED,
      roleAt: (author, at) => root()?.roleAt(author, at) ?? Role.UNSPECIFIED,
      highestRole: (author) => root()?.highestRole(author) ?? Role.UNSPECIFIED,
      standingOf: (author) => root()?.standingOf(author),
      hasLevelOps: () => root()?.hasLevelOps() ?? false,
      memberCount: () => root()?.memberCount() ?? 0,
    };
  }

  #assertOpen(): void {
    if (this.#isClosed) throw new LatticeError("closed", "the node is closed");
  }
}

/** Requires a genesis that is verified or was created here. */
function parseOffered(genesis: Offered) {
  const intention = decodeIntention(genesis.body);
  if (typeof intention === "string")
    throw new LatticeError("invalid-argument", "a store begins with a genesis");
  return { hash: intention.hash, ops: parseGenesis(intention), createdMs: hlcToMs(intention.timestamp) };
}
