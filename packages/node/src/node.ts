/** A node outside a page. It adds backups, copies, repairs, diagnosis and relaying to the core. Service. The runtime and the API use it. */
import { equalBytes, type PubKey, type Reason } from "@lattice/model";
import { VERSION } from "@lattice/model/internal/version";
import {
  verifyStore,
  type RebuiltLog,
  type Store,
  type UpkeepOptions,
  type Verification,
} from "@lattice/kernel";
import type { Receipt } from "@lattice/sync";
import { Exporter } from "./features/history/backup/exporter.ts";
import { Importer } from "./features/history/backup/importer.ts";
import { copyStore, type Copy, type CopyRequest } from "./features/history/copy/copy-store.ts";
import { BriefSyncs } from "./features/copies/custody/brief-syncs.ts";
import { catchUp } from "./features/copies/custody/catch-up.ts";
import { syncFiles, untakenFiles, type MissingFiles } from "./features/copies/custody/sync-files.ts";
import { syncWithAppeals } from "./features/copies/custody/sync-with-appeals.ts";
import { untakenWrites, type Untaken } from "./features/copies/custody/untaken-writes.ts";
import { Diagnosis } from "./features/health/diagnosis/diagnosis.ts";
import { nodeFigures, type NodeFigures } from "./features/health/diagnosis/figures.ts";
import { nodeWarnings } from "./features/health/diagnosis/warnings.ts";
import { DataMover } from "./features/membership/account/data-move/data-mover.ts";
import { RoleChanges } from "./features/membership/members/role-changes.ts";
import { Restores } from "./features/history/recovery/restores.ts";
import type { Returns } from "./features/history/recovery/returns.ts";
import type { Upgrade } from "./features/health/upgrade/upgrade.ts";
import { CONFIRM_MS } from "./limits.ts";
import { NodeCore } from "./node-core.ts";
import type { NodeOptions, NodeParts } from "./node-parts.ts";
import { ReachServer } from "./reach/reach-server.ts";
import { compareWithPeer, type PeerSync, type PeerVerdict } from "./sessions/peer-sync.ts";
import type { Entry } from "./stores/store-catalog.ts";
import type { UpkeepTask } from "./stores/maintenance-tasks.ts";

/** Use `Node.start` to create one. */
export class Node extends NodeCore {
  readonly #parts: NodeParts;
  readonly #server: ReachServer;
  readonly #briefSyncs: BriefSyncs;
  readonly #dataMover: DataMover;
  /** Explains why sync with a member fails. */
  readonly diagnosis: Diagnosis;
  /** Pauses writes after a lost disk. */
  readonly returns: Returns;
  /** Changes and revokes roles. */
  readonly roles: RoleChanges;
  readonly exporter: Exporter;
  readonly importer: Importer;

  private constructor(parts: NodeParts) {
    super(parts);
    this.#parts = parts;
    const { signer, clock, transport, features, inventory, catalog, clocks, repairs, stores } = parts;
    const { adoption, membership, listings, connector, reach, clockWarnings, receipts, holdings } = parts;
    const { files, rebuilds, returns, departures, pruning, peerStates, partialJoins } = parts;
    const memberPorts = { clock, catalog, connector, membership, receipts };

    this.#server = new ReachServer({ reach });
    this.#briefSyncs = new BriefSyncs({
      ...memberPorts,
      partialJoins,
      adoption,
      pruning,
      holdings,
      peerStates,
      files,
      fetchModes: parts.fetchModes,
      totals: parts.totals,
      startup: parts.startup,
      dialler: reach.dialler,
      logged: parts.logged,
    });
    const restores = new Restores({ ...memberPorts, stores, returns, features });
    this.diagnosis = new Diagnosis({
      ...memberPorts,
      transport,
      reach,
      departures,
      clocks,
      peerStates,
      clockWarnings,
      returns,
    });
    this.returns = returns;
    this.roles = this.service(RoleChanges);
    this.exporter = new Exporter({
      catalog,
      inventory,
      holdings,
      partialJoins,
      files,
      signer,
      clock,
      reach,
      repairs,
      listings,
      pruning,
    });
    this.importer = new Importer({
      clock,
      catalog,
      pruning,
      restores,
      features,
      repairs,
      stores,
      adoption,
      membership,
      rebuilds,
      returns,
      reach,
      connector,
      files,
    });
    this.#dataMover = new DataMover({ catalog, files, partialJoins, pruning, logged: parts.logged });
    features.add(this.#server, restores, this.importer);
    if (parts.keeping === undefined) features.add(this.#dataMover);
  }

  static override start(options: NodeOptions): Promise<Node> {
    return NodeCore.run(options, (parts) => new Node(parts));
  }

  /** The latest receipt of a member, which may be this node. */
  receiptOf(store: Store, member: PubKey): Receipt | undefined {
    return this.#parts.receipts.of(store, member);
  }

  /** The version of a member's software, for people; empty if it is unknown. */
  softwareOf(member: PubKey): string {
    if (equalBytes(member, this.self)) return VERSION;
    return this.#parts.inventory.software(member)?.version ?? "";
  }

  addressesOf(peer: PubKey): readonly string[] {
    return this.#parts.reach.book.addresses(peer);
  }

  /** How much this node has relayed for a member today. */
  relayUsage(member: PubKey): { usedBytes: number; quotaBytes: number } {
    return this.#server.relay.usage(member);
  }

  /** Connects to the node at `HOST:PORT` or a multiaddr, and remembers the address. Returns its key. */
  connect(address: string, { signal }: { signal?: AbortSignal } = {}): Promise<PubKey> {
    return this.#server.connect(address, signal);
  }

  /** Copies the present state of a store and of all stores below it into a new store. See `copyStore`. */
  copyStore(from: Store, request: CopyRequest): Promise<Copy> {
    const { catalog, lifecycle, files, factory, repairs, features } = this.#parts;
    const { nameClashes } = this;
    return copyStore(from, request, { catalog, lifecycle, files, factory, nameClashes, repairs, features });
  }

  /** The other members and the keepers of a store. */
  peersOf(store: Store): readonly PubKey[] {
    return this.#parts.membership.peersOf(store);
  }

  /** Compares a store with every member and exchanges what differs. If that brings a checkpoint, the given `Store` is closed afterwards. */
  async sync(given: Store, { signal }: { signal?: AbortSignal } = {}): Promise<PeerSync[]> {
    const { catalog, clock, connector, membership, pruning, peerStates } = this.#parts;
    connector.retryNow(given);
    const peers = membership.peersOf(given);
    const root = catalog.rootOf(given)?.store ?? given;
    const { store, synced } = await syncWithAppeals(given, peers, {
      root,
      clock,
      connector,
      pruning,
      signal,
    });
    for (const { peer, kind } of synced)
      if (kind === "synced" && store.gate.find("returning"))
        await this.returns.fetchFrom(store, peer, signal);
    return Promise.all(synced.map((each) => peerStates.report(store, each)));
  }

  /** Syncs the stores below one with the connected peers. */
  async syncChildren(top: Store, signal: AbortSignal): Promise<void> {
    await catchUp(top, { ...this.#parts, signal }, "family");
  }

  override async syncFiles(top: Store, signal: AbortSignal): Promise<MissingFiles[]> {
    // A member may have lost files since it has confirmed them.
    await this.custody.refreshFiles(top);
    return await syncFiles(top, { ...this.#parts, signal });
  }

  override firstSync(store: Store): Promise<void> | undefined {
    const synced = this.#parts.options.syncsBriefly === true ? this.#briefSyncs.first(store) : undefined;
    // No call on a team's data may miss what its root still has to move there.
    return synced?.then(() => this.#dataMover.whenMoved(store)) ?? this.#dataMover.whenMoved(store);
  }

  /** Whether a team's root has data that only a copy of that root can show. */
  hasImmovableData(root: Store): boolean {
    return this.#dataMover.hasImmovableData(root);
  }

  override assertErased(store: Store): void {
    this.#dataMover.assertErased(store);
  }

  override hasMissedPeers(root: Store): boolean {
    const { options, membership, departures } = this.#parts;
    return (
      options.syncsBriefly === true &&
      // No peer will ever sync with a node that is out.
      !departures.isOutside(root) &&
      membership.peersOf(root).length > 0 &&
      !this.#briefSyncs.hasReached(root)
    );
  }

  override async handOn(top: Store, signal: AbortSignal): Promise<void> {
    if (this.#parts.options.syncsBriefly === true) await this.#briefSyncs.handOn(top, signal);
  }

  /** Call this after a sync. It names the reached peers that have not taken the writes of a store, or of one below it. */
  untakenWrites(top: Store, timeoutMs = CONFIRM_MS): Promise<Untaken[]> {
    const { quotas } = this.#parts.encryption.keepers;
    const refusalOf = (stores: readonly Store[], keeper: PubKey): Reason | undefined =>
      stores
        .filter((store) => quotas.of([store], keeper).some(({ isRefusing }) => isRefusing))
        .flatMap((store) => quotas.warnings(store, keeper))[0];
    return untakenWrites(top, { ...this.#parts, refusalOf }, timeoutMs);
  }

  /** While the condition holds, a closing sync ends after a few seconds even if it makes progress. */
  hurryIf(condition: () => boolean): void {
    this.#briefSyncs.hurryIf(condition);
  }

  /**
   * Syncs all stores before a program ends, for as long as that makes progress. Resolves with the reasons why peers that it has
   * reached lack writes or files. Never rejects.
   */
  async lastSync(): Promise<Reason[]> {
    const tops = this.#parts.catalog.open().filter(({ parent }) => parent === undefined);
    await this.#briefSyncs.last(tops);
    try {
      const open = tops.filter(({ isOpen }) => isOpen);
      const untaken = await Promise.all(open.map((top) => this.untakenWrites(top, 0)));
      const reached = open.filter((top) => this.#briefSyncs.hasReached(top));
      const files = await Promise.all(reached.map((top) => untakenFiles(top, this.#parts)));
      // A peer that is only slow gets the writes from another one that has them.
      const writes = untaken.flat().filter(({ isCertain, isOnlyHere }) => isCertain || isOnlyHere);
      return [...writes, ...files.flat()].map(({ text }) => text);
    } catch (error) {
      this.#parts.logged("check the last sync")(error);
      return [];
    }
  }

  /** Returns what an upgrade of the store would raise, and which members would have to update first. */
  planUpgrade(store: Store): Upgrade {
    return this.#parts.upgrades.plan(store);
  }

  async verify(store: Store, options: UpkeepOptions = {}): Promise<Verification & { peers: PeerVerdict[] }> {
    const { clock, connector, membership, maintenance, peerStates } = this.#parts;
    const verification = await maintenance.run({ ...options, kind: "verify", storeId: store.id }, (watched) =>
      verifyStore(store, watched),
    );
    peerStates.compareReceipts(store);
    const comparing = membership.peersOf(store).map(async (peer) => {
      const found = await compareWithPeer(store, peer, { clock, connector });
      return found.verdict === "unreachable" ? peerStates.byReceipt(store, peer) : found;
    });
    return { ...verification, peers: await Promise.all(comparing) };
  }

  /** Rebuilds a store, open or not, from the undamaged part of its log. An open store answers meanwhile. */
  rebuild(entry: Entry, options: UpkeepOptions = {}): Promise<{ entry: Entry; log: RebuiltLog }> {
    return this.#parts.maintenance.run({ ...options, kind: "rebuild", storeId: entry.row.id }, (watched) =>
      this.#parts.rebuilds.run(entry, watched),
    );
  }

  /** The running verifications and rebuilds. */
  tasks(): UpkeepTask[] {
    return this.#parts.maintenance.tasks();
  }

  /** The disk space that a store uses. */
  diskBytes(store: Store): number {
    return this.#parts.placeOf(store.id).bytes();
  }

  /** Problems that need attention, one line each. */
  warnings(): Reason[] {
    const { catalog, features, clockWarnings } = this.#parts;
    return nodeWarnings({ catalog, features, clockWarnings, nameClashes: this.nameClashes });
  }

  /** The part of `warnings` that concerns no single store. */
  generalWarnings(): Reason[] {
    return [...this.#parts.clockWarnings.ofNode(), ...this.nameClashes.amongSiblings()];
  }

  /**
   * How far this machine's clock is ahead of the other members' clocks; negative if it is behind, 0 if they
   * agree or none has told its time.
   */
  clockAheadMs(): number {
    return this.#parts.clockWarnings.aheadMs();
  }

  /** Whether the last answer of a member was to refuse the root store without a reason, as it does with a stranger. */
  isRefusedBy(store: Store, peer: PubKey): boolean {
    const refusals = this.#parts.connector.refusals(this.rootOf(store), "permission-denied");
    return refusals.some((each) => equalBytes(each.peer, peer));
  }

  figures(): NodeFigures {
    const { catalog, membership, connector, totals, lastSeen, placeOf } = this.#parts;
    return nodeFigures({ catalog, membership, connector, totals, lastSeen, placeOf });
  }
}
