/**
 * A node: many stores with one identity, kept in sync with their other members. Service. It combines stores,
 * members and sessions for the runtime and the API.
 *
 * It is level-triggered: every change that may affect connections ends in `Reach.evaluate`.
 */
import {
  bytesKey,
  type Clock,
  equalBytes,
  LatticeError,
  type PubKey,
  type Random,
  type Signer,
  type StoreId,
  toHex,
} from "@lattice/model";
import {
  verifyStore,
  type RebuiltLog,
  type Store,
  type StorePlace,
  type UpkeepOptions,
  type Verification,
} from "@lattice/kernel";
import type { Transport } from "@lattice/net";
import type { Storage } from "@lattice/storage";
import type { StoreType } from "@lattice/store";
import { type Receipt, SYNC_PROTOCOL, type SyncSession } from "@lattice/sync";
import { decodeInviteToken, decodeStoreLink, type SystemState } from "@lattice/systemstore";
import { Admissions } from "./admissions.ts";
import { ClockRepair } from "./clock-repair.ts";
import { Connector } from "./connector.ts";
import { Exporter } from "./exporter.ts";
import { Importer } from "./importer.ts";
import { NodeEvents } from "./events.ts";
import { nodeFigures, type NodeFigures } from "./figures.ts";
import { Inventory } from "./inventory.ts";
import type { MadeInvite, NewInvite } from "./invites.ts";
import { joinStore, type JoinStep } from "./joining.ts";
import { RECONSIDER_MS } from "./limits.ts";
import { LastSeen } from "./last-seen.ts";
import { Lifecycle } from "./lifecycle.ts";
import { ChildCuts } from "./members/child-cuts.ts";
import { Departures } from "./members/departures.ts";
import { completeAdmissions } from "./members/redemptions.ts";
import { RoleChanges } from "./members/role-changes.ts";
import { Membership } from "./membership.ts";
import { compareWithPeer, syncWithPeer, type PeerSync, type PeerVerdict } from "./peer-sync.ts";
import { PeerStates } from "./peer-states.ts";
import { sourceOf } from "./reach/address-book.ts";
import { Reach } from "./reach/reach.ts";
import { Holdings } from "./receipts/holdings.ts";
import { Receipts } from "./receipts/receipts.ts";
import { limitHold } from "./recovery.ts";
import { Returns } from "./returns.ts";
import { SessionTotals } from "./session-totals.ts";
import { NodeName } from "./node-name.ts";
import { RootClocks } from "./root-clocks.ts";
import { Startup } from "./startup.ts";
import { StoreCatalog, type Entry } from "./store-catalog.ts";
import { StoreFactory, type NewStore } from "./store-factory.ts";
import { Stores } from "./stores.ts";
import { Upgrades, type Upgrade } from "./upgrade.ts";
import { Upkeep, type UpkeepTask } from "./upkeep.ts";
import { Warnings } from "./warnings.ts";
import { Diagnosis } from "./why/diagnosis.ts";

export interface NodeOptions {
  /** Returns the place of a store, which may not exist yet. */
  readonly placeOf: (id: StoreId) => StorePlace;
  /** The storage of the inventory. The node closes it. */
  readonly inventory: Storage;
  readonly signer: Signer;
  readonly transport: Transport;
  /** The first one is the default. */
  readonly types: readonly StoreType[];
  readonly clock: Clock;
  readonly random: Random;
  /** The version of this software, which other members see. */
  readonly version?: string | undefined;
  /** How much this node relays for each member in a day. Default: 1 GiB. With 0, it does not relay. */
  readonly relayQuotaBytes?: number | undefined;
  /** Whether `start` resolves once the roots are open. Until `whenStarted`, the caller may only read. Default: false. */
  readonly opensChildrenLater?: boolean | undefined;
}

/** Use `Node.start` to create one. */
export class Node implements AsyncDisposable {
  readonly #options: NodeOptions;
  readonly #inventory: Inventory;
  readonly #admissions: Admissions;
  readonly #catalog = new StoreCatalog();
  readonly #clocks: RootClocks;
  readonly #stores: Stores;
  readonly #membership: Membership;
  readonly #connector: Connector;
  readonly #reach: Reach;
  readonly #warnings: Warnings;
  readonly #clockRepair: ClockRepair;
  readonly #lastSeen: LastSeen;
  readonly #receipts: Receipts;
  readonly #totals = new SessionTotals();
  readonly #peerStates: PeerStates;
  readonly #upgrades: Upgrades;
  readonly #childCuts: ChildCuts;
  readonly #upkeep = new Upkeep();
  readonly #name: NodeName;
  readonly #factory: StoreFactory;
  readonly #startup: Startup;
  #cancelReconsider: (() => void) | undefined;
  #closed: Promise<void> | undefined;
  readonly events: NodeEvents;
  /** Tracks which members hold which writes. */
  readonly holdings: Holdings;
  /** Explains why sync with a member fails. */
  readonly diagnosis: Diagnosis;
  /** Pauses writes after a lost disk. */
  readonly returns: Returns;
  /** Changes and revokes roles. */
  readonly roles: RoleChanges;
  /** Leaves stores. */
  readonly departures: Departures;
  /** Archives, destroys and deletes stores. */
  readonly lifecycle: Lifecycle;
  readonly startedMs: number;
  readonly exporter: Exporter;
  readonly importer: Importer;

  private constructor(options: NodeOptions) {
    const { clock } = options;
    this.#options = options;
    this.#inventory = new Inventory(options.inventory);
    this.#lastSeen = new LastSeen(this.#inventory);
    this.startedMs = clock.now();
    this.events = new NodeEvents(() => clock.now());
    this.#clocks = new RootClocks({ catalog: this.#catalog, clock });
    this.#name = new NodeName({ self: this.self, inventory: this.#inventory });
    this.#stores = new Stores({
      ...options,
      catalog: this.#catalog,
      clocks: this.#clocks,
      inventory: this.#inventory,
      letGo: (store) => {
        this.#receipts.drop(store);
        return this.#connector.drop(store);
      },
      onSystemChanged: (store) => this.#onSystemChanged(store),
      onTakenBack: (store) => this.#enforceSystem(store),
      onOpened: (store) => {
        this.returns.guard(store);
        this.lifecycle.guard(store);
      },
      onBegun: () => this.#reach.evaluate(),
      emit: (kind, text, about) => this.events.publish({ kind, text, ...about }),
    });
    this.#membership = new Membership({
      self: this.self,
      clock,
      catalog: this.#catalog,
      stores: this.#stores,
    });
    this.#upgrades = new Upgrades({
      self: this.self,
      catalog: this.#catalog,
      membership: this.#membership,
      inventory: this.#inventory,
    });
    this.#peerStates = new PeerStates({
      compare: (store, peer) => compareWithPeer(store, peer, { clock, connector: this.#connector }),
      isOutdated: (store, peer) => this.#upgrades.isOutdated(store, peer),
    });
    this.#receipts = new Receipts({ ...options, inventory: this.#inventory, membership: this.#membership });
    this.#connector = new Connector({
      ...options,
      receiptsOf: (store) => this.#receipts.exchangeOf(store),
      // A redating that a crash has interrupted must end before anything is sent.
      stores: () => (this.#startup.isDone ? this.#catalog.open() : []),
      rootOf: (store) => store.parent && this.#catalog.rootOf(store)?.store,
      peersOf: (store) => this.#peersToDial(store),
      mayRead: (store, peer) => this.#membership.mayRead(store, peer),
      whyRemoved: (store, peer) => this.#membership.whyRemoved(store, peer),
      onLeave: (store, peer, notice) => void this.departures.noteLeave(store, peer, notice),
      dial: (peer, how) => this.#reach.dialler.open(peer, SYNC_PROTOCOL, how),
      addressBook: (store) => this.#reach.addressList(store),
      onAddresses: (store, peers, from) => this.#reach.learn(store, peers, sourceOf(from)),
      onReach: (session, route, send) => this.#reach.directory.add(session, route, send),
      onSession: (session, change) => this.#onSession(session, change),
      onClock: (store, peer, aheadMs) => this.#onClock(store, peer, aheadMs),
      onSoftware: (store, peer, software) => this.#inventory.putSoftware(peer, store.type.type, software),
    });
    this.#reach = new Reach({
      ...options,
      inventory: this.#inventory,
      connector: this.#connector,
      roster: {
        roots: () => this.#catalog.open().filter(({ parent }) => parent === undefined),
        peersOf: (store) => this.#peersToDial(store),
      },
    });
    const parts = {
      ...options,
      inventory: this.#inventory,
      catalog: this.#catalog,
      clocks: this.#clocks,
      stores: this.#stores,
      membership: this.#membership,
      peerStates: this.#peerStates,
      connector: this.#connector,
      reach: this.#reach,
      receipts: this.#receipts,
      upgrades: this.#upgrades,
      seenMs: (peer: PubKey) => this.seenMs(peer),
    };
    this.holdings = new Holdings(parts);
    this.#childCuts = new ChildCuts(parts);
    this.roles = new RoleChanges({ ...parts, childCuts: this.#childCuts });
    this.lifecycle = new Lifecycle({
      ...parts,
      holdings: this.holdings,
      isOutside: (root) => this.departures.isOutside(root),
    });
    this.departures = new Departures({ ...parts, holdings: this.holdings, lifecycle: this.lifecycle });
    this.returns = new Returns({ ...parts, name: this.#name });
    this.#clockRepair = new ClockRepair({ ...parts, sessions: (store) => this.#connector.sessions(store) });
    this.#warnings = new Warnings({
      ...parts,
      returns: this.returns,
      departures: this.departures,
      clockRepair: this.#clockRepair,
    });
    this.diagnosis = new Diagnosis({ ...parts, departures: this.departures, warnings: this.#warnings });
    this.exporter = new Exporter({ ...parts, addressBook: (store) => this.#reach.addressList(store) });
    this.importer = new Importer(parts);
    this.#admissions = new Admissions({ ...parts, events: this.events });
    this.#factory = new StoreFactory({
      ...parts,
      name: this.#name,
      clockRepair: this.#clockRepair,
      warnings: this.#warnings,
    });
    this.#startup = new Startup({
      ...parts,
      clockRepair: this.#clockRepair,
      onStarted: () => {
        this.#scheduleReconsider();
        this.#reach.evaluate();
      },
    });
  }

  static async start(options: NodeOptions): Promise<Node> {
    const node = new Node(options);
    await node.#startup.run({ opensChildrenLater: options.opensChildrenLater === true });
    return node;
  }

  /** Resolves when all stores are open. Undefined if they are. */
  whenStarted(): Promise<void> | undefined {
    return this.#startup.background;
  }

  /** See `Startup.whenReadable`. */
  whenReadable(text: string): Promise<void> | undefined {
    return this.#startup.whenReadable(text);
  }

  get self(): PubKey {
    return this.#options.signer.publicKey;
  }

  get name(): string {
    return this.#name.value;
  }

  get types(): readonly StoreType[] {
    return this.#options.types;
  }

  addresses(): readonly string[] {
    return this.#reach.own.list();
  }

  /** The peers that this node has a session with, for one store or for any. */
  livePeers(store?: Store): PubKey[] {
    const peers = new Map(this.#connector.sessions(store).map(({ peer }) => [bytesKey(peer), peer]));
    return [...peers.values()];
  }

  /** When this node last heard from a peer; 0 if never. */
  seenMs(peer: PubKey): number {
    const live = this.#connector.sessions().filter((session) => equalBytes(session.peer, peer));
    return Math.max(this.#lastSeen.ms(peer), ...live.map(({ lastHeardMs }) => lastHeardMs));
  }

  /** Whether a peer is connected and had the same set in the last comparison. */
  isInSync(store: Store, peer: PubKey): boolean {
    return this.#connector.session(store, peer)?.isSame ?? false;
  }

  /** The latest receipt of a member, which may be this node. */
  receiptOf(store: Store, member: PubKey): Receipt | undefined {
    return this.#receipts.of(store, member);
  }

  /** The version of a member's software, for people; empty if it is unknown. */
  softwareOf(member: PubKey): string {
    if (equalBytes(member, this.self)) return this.#options.version ?? "";
    const software = this.#inventory.software(member);
    return software?.level === 0 ? "first release" : (software?.version ?? "");
  }

  addressesOf(peer: PubKey): readonly string[] {
    return this.#reach.book.addresses(peer);
  }

  /** How much this node has relayed for a member today. */
  relayUsage(member: PubKey): { usedBytes: number; quotaBytes: number } {
    return this.#reach.relay.usage(member);
  }

  /** Connects to the node at `HOST:PORT` or a multiaddr, and remembers the address. Returns its key. */
  connect(address: string, { signal }: { signal?: AbortSignal } = {}): Promise<PubKey> {
    return this.#reach.connect(address, signal);
  }

  /** All stores, parents before their children. */
  entries(): Entry[] {
    return this.#catalog.entries();
  }

  /** Finds a store by its id, a unique prefix of its id, or its name. Throws `not-found` or `ambiguous`. */
  resolve(text: string): Entry {
    return this.#catalog.resolve(text, (entry) => this.lifecycle.closureOf(entry)?.kind === "destroyed");
  }

  /** Like `resolve`, but returns the open store. Throws `failed-precondition` if it is not open. */
  open(text: string): Store {
    const { store, problem } = this.resolve(text);
    if (store === undefined)
      throw new LatticeError("failed-precondition", `the store is not open: ${problem}`);
    return store;
  }

  /** Throws `not-found` if the store was deleted. */
  entryOf(store: Store): Entry {
    return this.#catalog.entryOf(store) ?? this.resolve(toHex(store.id));
  }

  storeName(entry: Entry): string {
    return this.#catalog.nameOf(entry);
  }

  /** The members of a store's root. */
  membersOf(store: Store): SystemState {
    return this.#membership.of(store);
  }

  async setName(name: string): Promise<void> {
    await this.#name.set(name);
    for (const store of this.#catalog.open()) await this.#name.publish(store);
  }

  /** Creates a root store, or a child of `parent`. */
  async createStore(options: NewStore): Promise<Entry> {
    const entry = await this.#factory.create(options);
    if (entry.store !== undefined) await this.#childCuts.follow(entry.store);
    return entry;
  }

  /** Copies a store and all stores below it into a new root store. See `copyStore` in copy-store.ts. */
  copyStore(from: Store, options: { name: string; signal?: AbortSignal }): Promise<Entry> {
    return this.#factory.copy(from, options);
  }

  invite(store: Store, invite: NewInvite): Promise<MadeInvite> {
    return this.#admissions.invite(store, invite);
  }

  /** Returns a text with which members can `join` again after a lost disk. It grants nothing. */
  link(store: Store): string {
    return this.#admissions.link(store);
  }

  /**
   * Redeems an invite or follows a link, creates the store here and syncs it. Yields each stage when it begins.
   * Can be repeated after an error.
   */
  join(tokenText: string, { signal }: { signal?: AbortSignal } = {}): AsyncIterable<JoinStep> {
    return joinStore(tokenText, {
      ...this.#options,
      self: this.self,
      nodeName: this.name,
      membership: this.#membership,
      returns: this.returns,
      reach: this.#reach,
      stores: this.#stores,
      catalog: this.#catalog,
      clocks: this.#clocks,
      connector: this.#connector,
      signal,
    });
  }

  /** Returns the store of an invite or a link if this node has it. Throws `invite-invalid` if the token is damaged. */
  storeOfInvite(tokenText: string): Entry | undefined {
    return this.#catalog.byGenesis((decodeStoreLink(tokenText) ?? decodeInviteToken(tokenText)).genesisHash);
  }

  /** Compares a store with every member and exchanges what differs. */
  async sync(store: Store, { signal }: { signal?: AbortSignal } = {}): Promise<PeerSync[]> {
    this.#connector.retryNow(store);
    const peers = this.#membership.peersOf(store);
    const ports = { clock: this.#options.clock, connector: this.#connector, signal };
    const synced = await Promise.all(peers.map((peer) => syncWithPeer(store, peer, ports)));
    for (const { peer, error } of synced)
      if (error === "" && this.returns.whyPaused(store) !== "")
        await this.returns.fetchFrom(store, peer, signal);
    return Promise.all(synced.map((each) => this.#peerStates.check(store, each)));
  }

  /** Returns what an upgrade of the store would raise, and which members would have to update first. */
  planUpgrade(store: Store): Upgrade {
    return this.#upgrades.plan(store);
  }

  /**
   * Raises the schema and level of the store to what this software supports. This cannot be undone. Throws if
   * this node may not do it.
   */
  upgrade(store: Store): Promise<Upgrade> {
    return this.#upgrades.apply(store);
  }

  async verify(store: Store, options: UpkeepOptions = {}): Promise<Verification & { peers: PeerVerdict[] }> {
    const verification = await this.#upkeep.run(
      { ...options, kind: "verify", storeId: store.id },
      (watched) => verifyStore(store, watched),
    );
    const ports = { clock: this.#options.clock, connector: this.#connector };
    const peers = this.#membership.peersOf(store);
    return {
      ...verification,
      peers: await Promise.all(peers.map((peer) => compareWithPeer(store, peer, ports))),
    };
  }

  /** Rebuilds a store, open or not, from the undamaged part of its log. An open store answers meanwhile. */
  rebuild(entry: Entry, options: UpkeepOptions = {}): Promise<{ entry: Entry; log: RebuiltLog }> {
    return this.#upkeep.run({ ...options, kind: "rebuild", storeId: entry.row.id }, (watched) =>
      this.#stores.rebuild(entry, watched),
    );
  }

  /** The running verifications and rebuilds. */
  tasks(): UpkeepTask[] {
    return this.#upkeep.tasks();
  }

  /** See `Stores.whenSwitched`. */
  whenSwitched(text: string): Promise<void> | undefined {
    return this.#stores.whenSwitched(text);
  }

  /** The disk space that a store uses. */
  diskBytes(store: Store): number {
    return this.#options.placeOf(store.id).bytes();
  }

  /** Sends the withheld writes whose time has come, or redates them if this machine's clock is right again. */
  settleTimes(store: Store): Promise<void> {
    return this.#clockRepair.settle(store);
  }

  /**
   * Must be called before a request is answered. If this machine's clock was set, first updates everything
   * that depends on it. Never rejects.
   */
  noticeClock(): Promise<void> {
    return this.#startup.isDone ? this.#clockRepair.notice() : Promise.resolve();
  }

  /** Problems that need attention, one line each. */
  warnings(): string[] {
    return this.#warnings.ofNode();
  }

  /** Why writes to a store do not reach others, or those of others do not show here; one line each. */
  storeWarnings(store: Store): string[] {
    return this.#warnings.ofStore(store);
  }

  /**
   * How far this machine's clock is ahead of the other members' clocks; negative if it is behind, 0 if they
   * agree or none has told its time.
   */
  clockAheadMs(): number {
    return this.#warnings.clockAheadMs();
  }

  figures(): NodeFigures {
    return nodeFigures({
      catalog: this.#catalog,
      membership: this.#membership,
      connector: this.#connector,
      totals: this.#totals,
      diskBytes: (store) => this.diskBytes(store),
      seenMs: (peer) => this.seenMs(peer),
    });
  }

  /** Closes the sessions, then the transport, then the stores. Can be called twice. */
  close(): Promise<void> {
    this.#closed ??= this.#close();
    return this.#closed;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #close(): Promise<void> {
    this.#stores.end();
    const opening = this.#startup.stop();
    const stopped = this.#upkeep.close();
    this.#cancelReconsider?.();
    this.events.close();
    this.#reach.close();
    await this.#connector.close();
    this.#receipts.close();
    this.#lastSeen.close();
    await this.#options.transport.close();
    try {
      await Promise.all([opening, stopped]);
      await this.#stores.close();
    } finally {
      await this.#inventory.close();
    }
  }

  async #onSystemChanged(store: Store): Promise<void> {
    await Promise.all([this.#enforceSystem(store), this.#membership.remember(store)]);
    await this.#stores.adoptChildren(store);
    for (const each of [store, ...this.#catalog.below(store)]) this.#followMembers(each);
  }

  /** Applies a store's members and statuses to its sessions and children. This works even if the disk is full. */
  async #enforceSystem(store: Store): Promise<void> {
    const affected = [store, ...this.#catalog.below(store)];
    for (const each of affected) this.lifecycle.guard(each);
    if (store.parent !== undefined) return;
    for (const each of affected) this.#receipts.noteMembersChanged(each);
    this.#reach.evaluate();
    await this.#stores.reconsiderBelow(store);
  }

  /** Does what changes of membership have left open in a store. */
  #followMembers(store: Store): void {
    if (store.parent === undefined) void completeAdmissions(store);
    void this.#childCuts.follow(store);
    void this.departures.advance(store);
  }

  /** Closes a store if its members are unreadable, because it is damaged. Other stores are not affected. */
  #peersToDial(store: Store): PubKey[] {
    try {
      return this.#membership.peersOf(store);
    } catch (error) {
      void this.#stores.fail(store, LatticeError.from(error)).catch(() => undefined);
      return [];
    }
  }

  #onClock(store: Store, peer: PubKey, aheadMs: number): void {
    this.#clocks.checkOf(store)?.note(peer, aheadMs);
    void this.settleTimes(store).catch(() => undefined);
  }

  #onSession(session: SyncSession, change: "started" | "ended" | "same"): void {
    const { peer, store } = session;
    this.#totals.note(session, change);
    if (change !== "same") this.#reach.noteSession(session, change);
    if (change !== "ended") void this.returns.note(session);
    if (change !== "started") this.#followMembers(store);
    this.#lastSeen.note(peer, this.#options.clock.now());
    const name = this.#membership.labelOf(store, peer);
    const about = { storeId: store.id, peer };
    if (change === "started") {
      limitHold(store);
      this.events.publish({ kind: "peer-connected", text: `${name} is connected`, ...about });
    }
    if (change === "ended" && this.#connector.session(store, peer) === undefined)
      this.events.publish({ kind: "peer-disconnected", text: `${name} has disconnected`, ...about });
    if (change !== "same") return;
    void this.#peerStates.note(session);
    this.events.publish({ kind: "synced", text: `in sync with ${name}`, ...about });
    void this.#membership.endRecovery(store).catch(() => undefined);
  }

  /** Regularly retries what waits for a time or for space on the disk. */
  #scheduleReconsider(): void {
    this.#cancelReconsider = this.#options.clock.after(RECONSIDER_MS, () => {
      void this.#clockRepair.lookAgain();
      void this.#upgrades.followRoots().catch(() => undefined);
      for (const store of this.#catalog.open()) this.#followMembers(store);
      this.#stores.retryFailed();
      this.#scheduleReconsider();
    });
  }
}
