/**
 * Keeps a node from writing by itself while a store may lack some of its earlier writes (weaver.md §7). Such a write would
 * reuse a sequence number and fork its log. Unlike `Returns`, this wait does not stop the user. Service.
 *
 * A store that this node has neither created nor written to since it opened waits
 *  1. while an import into its family runs, because the parts of a file arrive one store at a time;
 *  2. after an import has restored its family, also across restarts, until a member confirms it as after a lost disk. If no
 *     other member may have the store, it waits only for further files;
 *  3. if it is a child, for its first sync with a member that has just connected. The data directory may be an old copy,
 *     and news in the root must not overtake this node's own writes in the child.
 *
 * A store that an import has only partly restored stops the user too: it answers no read and takes no write, also across
 * restarts, until an import has finished or a member has sent all of it.
 */
import { bytesKey, steadyNow, type PubKey, type Reason } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { listNames } from "@lattice/kernel/internal";
import type { SyncSession } from "@lattice/sync";
import type { Features, NodeFeature } from "../../../feature.ts";
import { CHILD_SYNC_WAIT_MS, IMPORT_PAUSE_MS } from "../../../limits.ts";
import type { Restore } from "../../../stores/inventory.ts";
import type { Stores } from "../../../stores/stores.ts";
import type { Returns } from "./returns.ts";
import type { MemberPorts } from "../../copies/receipts/member-ports.ts";

interface RestoresOptions extends MemberPorts {
  readonly stores: Stores;
  readonly returns: Returns;
  readonly features: Features;
}

export class Restores implements NodeFeature {
  readonly #options: RestoresOptions;
  /** For each root with an unfinished import, when its last batch came. */
  readonly #batchMs = new WeakMap<Store, number>();
  /** For each root, when each member first connected. */
  readonly #metMs = new WeakMap<Store, Map<string, number>>();
  /** The stores that this node has created since it started. They have no earlier writes. */
  readonly #created = new WeakSet<Store>();
  /** The stores that were in sync with a member since they opened. */
  readonly #synced = new WeakSet<Store>();
  /** The sessions whose peer is being asked to confirm a restored store. */
  readonly #asking = new WeakSet<SyncSession>();

  constructor(options: RestoresOptions) {
    this.#options = options;
  }

  attach(store: Store): void {
    const { catalog } = this.#options;
    store.gate.set("importing", () => (catalog.isImporting(store) ? { kind: "importing" } : undefined));
    store.gate.set("restored", () => (this.#isWaiting(store) ? { kind: "restored" } : undefined));
  }

  /** The wait matters if a removal may need a cut in a child, and no member is there to confirm that child. */
  findings(store: Store): Reason[] {
    const { membership, connector } = this.#options;
    if (store.parent === undefined || !this.#isUnconfirmed(store)) return [];
    const names = this.#awaited(store).map((peer) => membership.labelOf(store, peer));
    if (names.length === 0 || connector.sessions(store).length > 0) return [];
    if (membership.of(store).formerMembers().length === 0) return [];
    return [
      `it was restored, and this node applies no removal to it until a member has confirmed the copy: bring ${listNames(names)} online, or write to the store to go on without them`,
    ];
  }

  /** Must be awaited before each batch of an import. `hasOwnWrites`: the file has writes of this node that the store lacks. */
  async noteBatch(store: Store, { hasOwnWrites }: { hasOwnWrites: boolean }): Promise<void> {
    const { catalog, stores, clock } = this.#options;
    const { store: root, row } = catalog.rootOf(store) ?? {};
    if (root === undefined || row === undefined) return;
    this.#batchMs.set(root, steadyNow(clock));
    const isRestoring = row.restore !== undefined && row.restore.endMs === undefined;
    if (isRestoring) return;
    // An import is a restore if it brings back writes of this node, or if the root has only its genesis.
    const beginsRestore = hasOwnWrites || root.history.local.summary().count <= 1;
    if (!beginsRestore) return;
    await stores.putRow(root, { ...row, restore: { serial: (row.restore?.serial ?? 0) + 1 } });
  }

  /**
   * Must be awaited before each batch for a store that lacks writes of the file. A store that is in use stays so, because a part
   * of other members' writes is no worse than a part of a sync.
   */
  async notePartial(store: Store, { hasOwnWrites }: { hasOwnWrites: boolean }): Promise<void> {
    const { catalog, stores } = this.#options;
    const row = catalog.entryOf(store)?.row;
    if (row === undefined || row.partial === "import") return;
    if (hasOwnWrites || catalog.isImporting(store) || this.#isUnconfirmed(store))
      await stores.putRow(store, { ...row, partial: "import" });
  }

  /** Whether imports have brought the store's family back, and neither a member nor a write has gone on from that. */
  isUnconfirmedRestore(store: Store): boolean {
    return this.#isUnconfirmed(store);
  }

  /** Call this when all of a file is here. */
  async noteImported(store: Store): Promise<void> {
    const { catalog, stores, clock, features } = this.#options;
    const { store: root, row } = catalog.rootOf(store) ?? {};
    if (root === undefined || row === undefined) return;
    this.#batchMs.delete(root);
    if (row.restore !== undefined && row.restore.endMs === undefined)
      await stores.putRow(root, { ...row, restore: { ...row.restore, endMs: clock.now() } });
    for (const each of [root, ...catalog.below(root)]) void features.emit("onSystemChanged", each);
  }

  onCreated(store: Store): Promise<void> {
    this.#created.add(store);
    return this.#confirm(store);
  }

  onHello({ store, peer }: SyncSession): void {
    if (store.parent !== undefined) return;
    const metMs = this.#metMs.get(store) ?? new Map<string, number>();
    if (!metMs.has(bytesKey(peer))) metMs.set(bytesKey(peer), steadyNow(this.#options.clock));
    this.#metMs.set(store, metMs);
  }

  async onSessionSame(session: SyncSession): Promise<void> {
    const { catalog, connector, returns, features, stores } = this.#options;
    const { store, peer } = session;
    this.#synced.add(store);
    const restore = this.#openRestoreOf(store);
    if ((restore === undefined && !catalog.isImporting(store)) || this.#asking.has(session)) return;
    const root = catalog.rootOf(store)?.store;
    // A child waits for its root, because only the root lists the members whose receipts count.
    if (root === undefined || (root !== store && this.#isUnconfirmed(root))) return;
    this.#asking.add(session);
    // If this fails, the next comparison tries again.
    const isWhole = await returns.isWholeBy(store, peer).finally(() => this.#asking.delete(session));
    if (!isWhole || this.#openRestoreOf(store)?.serial !== restore?.serial) return;
    await stores.noteWhole(store, "import");
    await this.#confirm(store);
    await features.emit("onSystemChanged", store);
    if (store !== root) return;
    const below = catalog.below(root).flatMap((child) => connector.sessions(child));
    await Promise.all(below.filter(({ isSame }) => isSame).map((each) => this.onSessionSame(each)));
  }

  async onTick(): Promise<void> {
    await this.#saveEndedWaits();
    for (const store of this.#options.catalog.open())
      if (this.#isGivenUp(store)) await this.noteImported(store);
  }

  stop(): Promise<unknown> {
    // If this fails, the stores only wait again after the next start.
    return this.#saveEndedWaits().catch(() => undefined);
  }

  #saveEndedWaits(): Promise<unknown> {
    const stores = this.#options.catalog.open();
    return Promise.all(stores.flatMap((store) => (this.#isUnconfirmed(store) ? [] : this.#confirm(store))));
  }

  /** Whether the import of a root was interrupted, and a member has brought the rest instead. */
  #isGivenUp(root: Store): boolean {
    const { restore, confirmedRestore } = this.#options.catalog.entryOf(root)?.row ?? {};
    if (restore === undefined || restore.endMs !== undefined) return false;
    return restore.serial === confirmedRestore && !this.#isWithin(this.#batchMs.get(root), IMPORT_PAUSE_MS);
  }

  async #confirm(store: Store): Promise<void> {
    const { catalog, stores } = this.#options;
    const restore = this.#openRestoreOf(store);
    if (restore !== undefined)
      await stores.putRow(store, { ...catalog.entryOf(store)!.row, confirmedRestore: restore.serial });
  }

  #isWaiting(store: Store): boolean {
    const root = this.#options.catalog.rootOf(store)?.store;
    if (root === undefined || this.#isSettled(store)) return false;
    return (
      this.#isWithin(this.#batchMs.get(root), IMPORT_PAUSE_MS) ||
      this.#isUnconfirmed(store) ||
      (store !== root && this.#expectsSync(store, root))
    );
  }

  /** After a write, the chain is either complete or has forked already. */
  #isSettled(store: Store): boolean {
    return store.ownChain.hasWritten || this.#created.has(store);
  }

  #isUnconfirmed(store: Store): boolean {
    const { clock } = this.#options;
    const restore = this.#openRestoreOf(store);
    if (restore === undefined || this.#isSettled(store)) return false;
    if (restore.endMs === undefined || Math.abs(clock.now() - restore.endMs) < IMPORT_PAUSE_MS) return true;
    return this.#awaited(store).length > 0;
  }

  /** The members that may keep the store. */
  #awaited(store: Store): PubKey[] {
    const { membership, receipts } = this.#options;
    return membership.peersOf(store).filter((peer) => !receipts.isCertainlyAbsent(store, peer));
  }

  #expectsSync(child: Store, root: Store): boolean {
    const { membership, receipts, connector } = this.#options;
    if (this.#synced.has(child) || connector.sessions(child).some(({ isLive }) => isLive)) return false;
    const metMs = this.#metMs.get(root);
    return membership
      .peersOf(child)
      .some(
        (peer) =>
          this.#isWithin(metMs?.get(bytesKey(peer)), CHILD_SYNC_WAIT_MS) && !receipts.isAbsent(child, peer),
      );
  }

  /** The latest restore of a store's family, unless the store's row says that its wait has ended. */
  #openRestoreOf(store: Store): Restore | undefined {
    const { catalog } = this.#options;
    const restore = catalog.rootOf(store)?.row.restore;
    return restore?.serial === catalog.entryOf(store)?.row.confirmedRestore ? undefined : restore;
  }

  #isWithin(sinceMs: number | undefined, durationMs: number): boolean {
    return sinceMs !== undefined && steadyNow(this.#options.clock) - sinceMs < durationMs;
  }
}
