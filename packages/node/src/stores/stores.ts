/**
 * Opens and closes the stores of a node, and keeps the catalog and the inventory in step with that. Service.
 *
 * A store that cannot be opened stays listed with the reason, and does not affect others. If the reason is temporary, it is
 * opened again later. A joined store of an unknown type waits until the node knows the type.
 *
 * Only the root knows the members, so a child would count cut writes without it. Therefore a child is open only while its root
 * is. While a repair has closed the root, children with a complete state go on, because they accept no new writes.
 */
import {
  advice,
  adviceIn,
  bytesKey,
  decodeIntention,
  formatStoreId,
  LatticeError,
  reason,
  reasonOf,
  storeIdOf,
  type Clock,
  type Hash,
  type PubKey,
  type Random,
  type Reason,
  type Signer,
  type StoreId,
} from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { openStoreAt, parseGenesis, type Offered, type Store, type StorePlace } from "@lattice/kernel";
import type { StoreType } from "@lattice/store";
import { lostLog, RootRoles } from "@lattice/kernel/internal";
import { shortForm } from "@lattice/model/internal/short-form";
import type { NodeEventKind, NodeEvents } from "../events.ts";
import { typeOfRow, type Inventory, type StoreRow } from "./inventory.ts";
import type { Keeping } from "../keeping.ts";
import { rememberNames } from "./remember-names.ts";
import type { RootClocks } from "./clocks/root-clocks.ts";
import { isOnlyImported, type Entry, type StoreCatalog } from "./store-catalog.ts";
import type { Logged } from "../error-log.ts";
import type { Features } from "../feature.ts";
import type { Repairs } from "./repairs.ts";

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
  readonly encryption: { typeOf(plain: StoreType, root: Hash): StoreType };
  readonly keeping: Keeping | undefined;
  readonly repairs: Repairs;
  readonly events: NodeEvents;
  readonly features: Features;
  readonly logged: Logged;
}

/** How a store has come to this node. */
type Origin = Pick<StoreRow, "inviter" | "isReturning" | "partial">;

export class Stores {
  readonly #options: StoresOptions;
  readonly #inventory: Inventory;
  readonly #catalog: StoreCatalog;
  /** The stores that are being added, by their genesis hash. */
  readonly #beginning = new Map<string, Promise<Entry>>();
  /** Stores that failed to open for a temporary reason, such as a full disk. */
  readonly #toReopen = new Map<string, StoreRow>();
  readonly #typeByName: Map<string, StoreType>;
  /** The end of the queue of `followRoot`. */
  #following: Promise<void> = Promise.resolve();
  /** Resolves when all stores that have failed so far are closed. */
  #failing: Promise<void> = Promise.resolve();
  #isClosed = false;

  constructor(options: StoresOptions) {
    this.#options = options;
    this.#catalog = options.catalog;
    this.#inventory = options.inventory;
    this.#typeByName = new Map(options.types.map((type) => [type.type, type]));
  }

  /** Returns a store type; the default for an empty name. Throws `invalid-argument` if the type is unknown. */
  type(name: string): StoreType {
    const { types, keeping } = this.#options;
    const type = keeping?.typeOf(name) ?? (name === "" ? types[0] : this.#typeByName.get(name));
    if (type !== undefined) return type;
    const known = [...this.#typeByName.keys()].join(", ");
    throw new LatticeError(
      "invalid-argument",
      reason`this node does not know the store type "${name}", only ${known}; to load it, ${advice("load-type", "start the node with its module")}`,
    );
  }

  get types(): readonly StoreType[] {
    return [...this.#typeByName.values()];
  }

  /** Opens the stores that have waited for this type. Ignores a type whose name is known. */
  async addType(type: StoreType): Promise<void> {
    if (this.#typeByName.has(type.type)) return;
    this.#typeByName.set(type.type, type);
    for (const { row } of this.#catalog.entries()) if (row.type === type.type) await this.reopen(row);
  }

  /**
   * Adds a store with this genesis, or returns the existing one. Can be called twice at once: by the
   * creator of a child, and because its parent lists it.
   */
  async begin(genesis: Offered, origin: Origin): Promise<Entry> {
    this.assertOpen();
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

  /**
   * Closes stores and deletes their files. A crash after the inventory has changed leaves files that are ignored. If the inventory
   * refuses the change, the stores stay and are opened again.
   */
  async remove(entries: readonly Entry[]): Promise<void> {
    this.assertOpen();
    if (entries.some(({ row }) => this.#options.repairs.of(row.id) !== undefined))
      throw new LatticeError(
        "failed-precondition",
        reason`the store is being rebuilt: ${advice("retry", "try again")} when that has ended`,
      );
    // An account does not fetch a deleted team again, but must fetch one that this node has never been in.
    const isNoted = !entries.some(isOnlyImported);
    for (const { row } of entries)
      this.#catalog.put({ row, store: undefined, problem: "it is being deleted", isDeleting: true });
    for (const { row, store } of entries.toReversed()) {
      this.#toReopen.delete(bytesKey(row.id));
      await this.discard(store);
    }
    try {
      await this.#inventory.removeStores(
        entries.map(({ row }) => row.id),
        { isNoted },
      );
    } catch (error) {
      for (const { row } of entries) {
        this.#catalog.put({ row, store: undefined, problem: reasonOf(LatticeError.from(error)) });
        this.#toReopen.set(bytesKey(row.id), row);
      }
      throw error;
    }
    for (const { row } of entries) {
      this.#options.placeOf(row.id).remove?.();
      this.#catalog.remove(row.id);
    }
  }

  /** Resolves when the row is durable. */
  async putRow(store: Store, row: StoreRow): Promise<void> {
    const entry = this.#catalog.entryOf(store);
    if (entry === undefined || entry.isDeleting === true) return;
    if (entry.store === store) this.#catalog.put({ row, store, problem: "" });
    await this.#inventory.putStore(row);
  }

  /** Ends `StoreRow.partial`, whatever has begun the copy. With `only`, it leaves the other kind. */
  async noteWhole(store: Store, only?: StoreRow["partial"]): Promise<void> {
    const row = this.#catalog.entryOf(store)?.row;
    if (row?.partial === undefined || (only !== undefined && row.partial !== only)) return;
    await this.putRow(store, { ...row, partial: undefined });
  }

  /** Tries again to open stores that failed for a temporary reason. */
  retryFailed(): void {
    for (const [key, { id }] of this.#toReopen) {
      this.#toReopen.delete(key);
      const row = this.#catalog.get(id)?.row;
      if (row && this.#options.repairs.of(id) === undefined)
        this.reopen(row).catch(this.#options.logged("open a store again"));
    }
  }

  /** Closes a store that failed. It stays listed with the error, unless opening it again repairs it. */
  async fail(store: Store, error: LatticeError): Promise<void> {
    const entry = this.#catalog.entryOf(store);
    if (entry?.store !== store) return;
    const { row } = entry;
    const { features, repairs } = this.#options;
    // The kernel marks an error with a remedy if opening the store again repairs the damage.
    const hasRemedy = !!error.details["remedy"];
    this.#noteFailure(row, error);
    const followed = this.followRoot(row, { isBrief: hasRemedy });
    const closed = features.detach(store).then(() => store.close());
    this.#failing = Promise.allSettled([this.#failing, closed]).then(() => undefined);
    if (!hasRemedy) {
      await Promise.all([closed, followed]);
      return;
    }

    const endSwitch = repairs.beginSwitch(row.id);
    // A rebuild that is under way may open the store, or leave it closed.
    const repair = Promise.allSettled([closed, followed, repairs.of(row.id)]).then(() => {
      const now = this.#catalog.get(row.id);
      const isStillClosed = now !== undefined && now.store === undefined;
      return isStillClosed && !this.#isClosed ? this.reopen(now.row) : undefined;
    });
    await repairs.track(row.id, repair.finally(endSwitch));
  }

  /** A store that has failed is listed as closed at once. This resolves when its files are free too. */
  failedAreClosed(): Promise<void> {
    return this.#failing;
  }

  /** Stops creating, opening and rebuilding stores. */
  end(): void {
    this.#isClosed = true;
  }

  /** Waits for running operations, then closes all stores. Throws the first error. */
  async close(): Promise<void> {
    this.end();
    // Those who started these operations get their errors.
    await Promise.allSettled([this.#following, ...this.#beginning.values(), ...this.#options.repairs.all()]);
    const closed = await Promise.allSettled(this.#catalog.open().map((store) => store.close()));
    for (const result of closed) if (result.status === "rejected") throw LatticeError.from(result.reason);
    await this.#failing;
    for (const { replaced } of this.#catalog.entries()) if (replaced !== undefined) throw replaced;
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
    const named = typeOfRow(ops.storeType);
    const membersOfLost = this.#options.keeping?.membersOfLost?.(hash);
    const row: StoreRow = {
      id,
      genesisHash: hash,
      ...named,
      parentHash: ops.parent.length === 0 ? undefined : (ops.parent as Hash),
      ...origin,
      members: membersOfLost ?? [],
      isRecovering: membersOfLost !== undefined,
      genesis: this.#options.keeping || this.#typeByName.has(named.type) ? undefined : genesis,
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
      await this.discard(entry.store);
      throw error;
    }
    void this.#options.features.emit("onStoresChanged");
    return entry;
  }

  /** Opens a store and puts it in the catalog. Never rejects: after an error, the entry of the store has the problem. */
  async open(row: StoreRow, genesis = row.genesis): Promise<void> {
    const key = bytesKey(row.id);
    const { placeOf, signer, clock, random, features, logged } = this.#options;
    let opened: Store | undefined;
    try {
      const type = row.isEncrypted ? this.#encryptedType(row) : this.type(row.type);
      const roles = this.rolesFor(row);
      // A store that begins here has no writes to judge.
      const mustWait = (): boolean => genesis === row.genesis && this.#holdBack(row);
      if (mustWait()) return;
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
      // The root may have closed meanwhile.
      if (mustWait()) return await store.close();
      this.#catalog.put({ row, store, problem: "" });
      this.#toReopen.delete(key);
      features.attach(store);
      this.#listen(store);
      // If this fails, the next start repeats it.
      if (row.genesis !== undefined)
        await this.putRow(store, { ...row, genesis: undefined }).catch(logged("save a store's row"));
      // The members of the root may have changed while this store was closed.
      if (roles !== undefined && this.#catalog.rootOf(store)?.store !== undefined)
        await store.reconsider({ rolesChanged: true });
      this.#publish("store-opened", `store ${formatStoreId(row.id)} is open`, { storeId: row.id });
    } catch (cause) {
      const error = LatticeError.from(cause);
      // The damage may be in the state of this store or of one above it.
      const hasRemedy = error.details["remedy"];
      // A repair may be the caller, so this must not wait for the next one.
      if (opened && hasRemedy) {
        this.fail(opened, error).catch(logged("close a store"));
        return;
      }
      this.#noteFailure(row, error);
      // Otherwise its files would stay in use, and it could not be opened again.
      await this.discard(opened);
      if (error.retry || hasRemedy) this.#toReopen.set(key, row);
    }
    rememberNames(row.id, this.#options);
  }

  #encryptedType(row: StoreRow): StoreType {
    const { keeping, encryption } = this.#options;
    const plain = this.type(row.type);
    const root = this.#catalog.rootAbove(row)?.row ?? row;
    return keeping ? plain : encryption.typeOf(plain, root.genesisHash);
  }

  async reopen(row: StoreRow, genesis?: Offered): Promise<void> {
    await this.open(row, genesis);
    await this.followRoot(row);
    const store = this.#catalog.get(row.id)?.store;
    if (store !== undefined) await this.#options.features.emit("onReopened", store);
    void this.#options.features.emit("onStoresChanged");
  }

  /**
   * Closes or opens the stores below a root that has closed or opened. Ignores a child. Never rejects. With `isBrief`, the root
   * will open again at once, so only those children close whose state is being rebuilt.
   */
  followRoot({ id, parentHash }: StoreRow, { isBrief = false } = {}): Promise<void> {
    if (parentHash !== undefined) return Promise.resolve();
    const follow = async (): Promise<void> => {
      const root = this.#catalog.get(id);
      if (root === undefined) return;
      for (const { row: child } of this.#catalog.subtree(root).slice(1)) {
        // The caller of the repair gets its error.
        if (!this.#catalog.get(child.id)?.store)
          await Promise.allSettled([this.#options.repairs.of(child.id)]);
        const entry = this.#catalog.get(child.id);
        if (this.#isClosed || entry === undefined) continue;
        const { row, store, waitsForRoot } = entry;
        if (waitsForRoot) {
          await this.reopen(row);
          continue;
        }
        const needsRoot = store !== undefined && (!isBrief || store.gate.find("rebuilding"));
        if (!needsRoot) continue;
        const isHeldBack = this.#holdBack(row);
        if (isHeldBack) await this.discard(store);
      }
    };
    this.#following = this.#following.then(follow).catch(this.#options.logged("follow a root store"));
    return this.#following;
  }

  /** Lists a child as closed if its root is missing. Returns whether it is. */
  #holdBack(row: StoreRow): boolean {
    const problem = this.#catalog.whyRootIsMissing(row);
    if (problem !== undefined) this.#catalog.put({ row, store: undefined, problem, waitsForRoot: true });
    return problem !== undefined;
  }

  #noteFailure(row: StoreRow, error: LatticeError): void {
    const problem = reasonOf(advised(error));
    const replaced = error.details["cause"] === "replaced" ? error : undefined;
    this.#catalog.put({ row, store: undefined, problem, isDamaged: isDamage(error), replaced });
    this.#publish("store-failed", problem, { storeId: row.id });
  }

  #listen(store: Store): void {
    const about = { storeId: store.id };
    store.listen({
      // People who use one ticket at the same time fork its log.
      forked: (peer) =>
        !store.system.isTicket(peer) &&
        this.#publish("fork", `${shortForm(peer)} has forked its log`, { ...about, peer }),
      projectionPaused: (reason) => reason !== "" && this.#publish("projection-paused", reason, about),
      diskFull: (problem) => this.#publish("disk-full", problem, about),
      diskRecovered: () => this.#publish("disk-recovered", "the disk accepts writes again", about),
      failed: (error) => void this.fail(store, error).catch(this.#options.logged("close a store")),
    });
  }

  #publish(kind: NodeEventKind, text: Reason, about: { storeId: StoreId; peer?: PubKey }): void {
    if (!this.#catalog.isDraft(about.storeId)) this.#options.events.publish({ kind, text, ...about });
  }

  /** Closes a store whose last writes no longer matter: it is deleted, rebuilt or has failed. */
  async discard(store: Store | undefined): Promise<void> {
    if (store === undefined) return;
    store.stopSaving();
    await this.#options.features.detach(store);
    await store.close().catch(this.#options.logged("close a store"));
  }

  /** Lets a child read the roles from its root, whichever `Store` is open for that. Undefined for a root. */
  rolesFor(row: StoreRow): RootRoles | undefined {
    return row.parentHash && new RootRoles(() => this.#catalog.rootAbove(row)?.store?.system);
  }

  assertOpen(): void {
    if (this.#isClosed) throw new LatticeError("closed", "the node is closed");
  }
}

/** Whether the error is damage that opening the store again does not repair. */
export function isDamage({ code, details }: LatticeError): boolean {
  return code === "corrupt" && !details["remedy"];
}

/** Adds advice to an error that reports damage without any. The storage does not know what a user can do about it. */
export function advised(error: LatticeError): LatticeError {
  return isDamage(error) && adviceIn(reasonOf(error)).length === 0 ? lostLog(error.message, error) : error;
}

/** Requires a genesis that is verified or was created here. */
export function parseOffered(genesis: Offered): { hash: Hash; ops: weaver.Genesis } {
  const intention = decodeIntention(genesis.body);
  if (typeof intention === "string")
    throw new LatticeError("invalid-argument", "a store begins with a genesis");
  return { hash: intention.hash, ops: parseGenesis(intention) };
}
