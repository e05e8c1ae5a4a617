/** What every node has, also one in a page: many stores with one identity, kept in sync with their other members. Service. */
import {
  advice,
  bytesKey,
  LatticeError,
  reason,
  toHex,
  withTimeout,
  type PubKey,
  type Reason,
  type StoreId,
} from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { blockReason } from "@lattice/kernel/internal";
import type { Files, StoreFiles } from "@lattice/files";
import type { DialAttempt } from "@lattice/net";
import type { StoreType } from "@lattice/store";
import { decodeInviteToken, decodeStoreLink, type SystemState } from "@lattice/systemstore";
import type { Account } from "./features/membership/account/account.ts";
import { genesisOfInvite } from "./features/membership/joining/join-method.ts";
import type { Custody } from "./features/copies/custody/custody.ts";
import { familyOf, type Family } from "./features/copies/custody/family.ts";
import type { Risk } from "./features/copies/custody/risk.ts";
import type { MissingFiles } from "./features/copies/custody/sync-files.ts";
import type { FetchModes } from "./features/copies/files/fetch-modes.ts";
import { filesToWrite } from "./features/copies/files/files-feature.ts";
import type { NodeEvents } from "./events.ts";
import { entryWarnings } from "./features/health/diagnosis/warnings.ts";
import { redialByLink } from "./features/membership/joining/redial-by-link.ts";
import type { MadeInvite, NewInvite } from "./features/membership/people/invite-types.ts";
import { startJoin, type JoinChoices, type JoinStep } from "./features/membership/joining/joining.ts";
import type { Lifecycle } from "./features/membership/lifecycle/lifecycle.ts";
import type { Departures } from "./features/membership/members/departures.ts";
import type { SoleKeys } from "./features/membership/lockout/sole-keys.ts";
import type { Keepers } from "./features/secrecy/keepers/keepers.ts";
import type { NewTeam } from "./features/secrecy/keepers/team-founder.ts";
import type { People } from "./features/membership/people/people.ts";
import type { Holdings } from "./features/copies/receipts/holdings.ts";
import type { Pruning } from "./features/history/pruning/pruning.ts";
import type { Entry } from "./stores/store-catalog.ts";
import {
  dataChildOf,
  hasDataChild,
  hasNoData,
  teamOfData,
} from "./features/membership/account/data-store.ts";
import { NameClashes } from "./stores/name-clashes.ts";
import { KEEPER_WAIT_MS } from "./limits.ts";
import type { NewStore } from "./stores/new-store.ts";
import type { Upgrade } from "./features/health/upgrade/upgrade.ts";
import { assembleNode, type NodeOptions, type NodeParts } from "./node-parts.ts";

/** Use `NodeCore.start` to create one. A page loads this class at once, so code that it does not need belongs to `Node`. */
export class NodeCore implements AsyncDisposable {
  readonly #parts: NodeParts;
  readonly #services = new Map<unknown, unknown>();
  #closed: Promise<void> | undefined;
  /** Such a store leaves its name to another one. */
  readonly #hasEnded = (entry: Entry): boolean =>
    this.lifecycle.isDestroyed(entry) || this.lifecycle.hasMoved(entry);
  readonly events: NodeEvents;
  /** Tracks which members hold which writes. */
  readonly holdings: Holdings;
  /** Judges who holds a store together with its children and its files. */
  readonly custody: Custody;
  /** Says when this node fetches files. */
  readonly fetchModes: FetchModes;
  /** The person that this node belongs to. */
  readonly people: People;
  /** Warns of names that are taken. */
  readonly nameClashes: NameClashes;
  /** Knows the teams that depend on this device's key. */
  readonly soleKeys: SoleKeys;
  /** Leaves stores. */
  readonly departures: Departures;
  /** Archives, destroys and deletes stores. */
  readonly lifecycle: Lifecycle;
  /** Writes checkpoints and erasures. */
  readonly pruning: Pruning;
  readonly startedMs: number;
  /** Undefined if this node keeps no content of files. */
  readonly files: Files | undefined;

  protected constructor(parts: NodeParts) {
    this.#parts = parts;
    this.startedMs = parts.clock.now();
    this.events = parts.events;
    this.holdings = parts.holdings;
    this.custody = parts.custody;
    this.fetchModes = parts.fetchModes;
    this.nameClashes = new NameClashes({ catalog: parts.catalog, lifecycle: parts.lifecycle });
    this.people = parts.people;
    this.soleKeys = parts.soleKeys;
    this.departures = parts.departures;
    this.lifecycle = parts.lifecycle;
    this.pruning = parts.pruning;
    this.files = parts.files;
  }

  static start(options: NodeOptions): Promise<NodeCore> {
    return NodeCore.run(options, (parts) => new NodeCore(parts));
  }

  protected static async run<Made>(options: NodeOptions, make: (parts: NodeParts) => Made): Promise<Made> {
    const parts = assembleNode(options);
    const node = make(parts);
    parts.features.add(...[options.extraFeatures?.(parts) ?? []].flat());
    // A keeper has encrypted stores, but neither their keys nor an account.
    if (options.keeping === undefined)
      parts.features.add(...parts.encryption.features, parts.account.feature);
    const leftovers = parts.inventory.drafts();
    if (leftovers.length > 0) await parts.drafts.removeLeftovers(leftovers);
    await parts.startup.run(options);
    return node;
  }

  /**
   * Returns this node's one instance of a service. The caller imports the class, so a page loads it only with that caller. The node
   * cannot know what such a class needs. So it offers all parts, and the type of the constructor's parameter names those that it uses.
   */
  service<Service>(Service: new (parts: NodeParts) => Service): Service {
    if (!this.#services.has(Service)) this.#services.set(Service, new Service(this.#parts));
    return this.#services.get(Service) as Service;
  }

  /** Whether some stores are still opening. */
  get isStarting(): boolean {
    return !this.#parts.startup.isDone;
  }

  /** Opens all stores and starts the network now. Undefined if there is no need to wait. */
  whenStarted(): Promise<void> | undefined {
    return this.#parts.startup.whenDone();
  }

  /** See `Startup.noteAnswer`. */
  noteAnswer(): void {
    this.#parts.startup.noteAnswer();
  }

  /** See `Startup.whenNetworkStarted`. */
  whenNetworkStarted(): Promise<void> | undefined {
    return this.#parts.startup.whenNetworkStarted();
  }

  /** See `Startup.whenOpen`. */
  whenOpen(text: string): Promise<void> | undefined {
    return this.#parts.startup.whenOpen(text);
  }

  /** See `Startup.whenRootsOpen`. */
  whenRootsOpen(): Promise<void> | undefined {
    return this.#parts.startup.whenRootsOpen();
  }

  /** See `Startup.whenFamilyOpen`. */
  whenFamilyOpen(text: string): Promise<void> | undefined {
    return this.#parts.startup.whenFamilyOpen(text);
  }

  /** What a call of a store waits for; see `BriefSyncs.first`. A page stays open, so it waits only for a copy that is a part. */
  firstSync(store: Store): Promise<void> | undefined {
    return this.#parts.partialJoins.whenWhole(store);
  }

  /** After an erasure, throws if the team's root still has data. Only a node looks into a root; see `DataMover`. */
  assertErased(_store: Store): void {}

  /** Whether a program's run has reached none of the peers of a root. A page stays open, and hears of what it has missed later. */
  hasMissedPeers(_root: Store): boolean {
    return false;
  }

  /** What the closing of a handle waits for; see `BriefSyncs.handOn`. A page waits for nothing. */
  async handOn(_top: Store, _signal: AbortSignal): Promise<void> {}

  /** See the function `syncFiles`. A page fetches a file only when it is read, and sends its own in the background. */
  async syncFiles(_top: Store, _signal: AbortSignal): Promise<MissingFiles[]> {
    return [];
  }

  get self(): PubKey {
    return this.#parts.self;
  }

  /** The time of this node's clock. */
  get nowMs(): number {
    return this.#parts.clock.now();
  }

  /** Runs a callback later, by this node's clock. Returns a function that cancels the call. */
  after(ms: number, callback: () => void): () => void {
    return this.#parts.clock.after(ms, callback);
  }

  get name(): string {
    return this.#parts.name.value;
  }

  get types(): readonly StoreType[] {
    return this.#parts.stores.types;
  }

  /** Adds a store type to a running node, and opens the stores that have waited for it. */
  async addType(type: StoreType): Promise<void> {
    if (this.isStarting && !this.types.some((known) => known.type === type.type)) await this.whenStarted();
    await this.#parts.stores.addType(type);
  }

  addresses(): readonly string[] {
    return this.#parts.reach.own.list();
  }

  /** The peers that this node has a session with, for one store or for any. */
  livePeers(store?: Store): PubKey[] {
    const peers = new Map(this.#parts.connector.sessions(store).map(({ peer }) => [bytesKey(peer), peer]));
    return [...peers.values()];
  }

  /** When this node last heard from a peer; 0 if never. */
  seenMs(peer: PubKey): number {
    return this.#parts.lastSeen.heardMs(peer);
  }

  /** Whether a peer is connected and had the same set in the last comparison, and no different state, also for the data of a team. */
  isInSync(store: Store, peer: PubKey): boolean {
    const { connector, peerStates } = this.#parts;
    if (connector.session(store, peer)?.isSame !== true) return false;
    const data = this.dataChildOf(this.entryOf(store))?.store ?? store;
    return !peerStates.isDifferent(store, peer) && !peerStates.isDifferent(data, peer);
  }

  /** Call this after a sync. It names the members whose state differs for the same writes, in a store or in one below it. */
  async stateDifferences(top: Store): Promise<Reason[]> {
    const { connector, peerStates } = this.#parts;
    const comparing = this.#namedFamily(top).map(async ({ store, named }) => {
      const reached = connector.sessions(store).flatMap(({ peer, isSame }) => (isSame ? [peer] : []));
      return (await peerStates.differences(store, reached)).map(named);
    });
    return (await Promise.all(comparing)).flat();
  }

  /** Like `stateDifferences`, but asks nobody. */
  knownDifferences(top: Store): Reason[] {
    return this.#namedFamily(top).flatMap(({ store, named }) =>
      this.#parts.peerStates.warnings(store).map(named),
    );
  }

  /** Says why a store, or one below it, does not show its writes until its code changes. */
  pauses(top: Store): Reason[] {
    return this.#namedFamily(top).flatMap(({ store, named }) => {
      const block = store.gate.find("needs-update");
      return block === undefined ? [] : named(blockReason(block));
    });
  }

  /** `named` puts the path of a child before a line about it. */
  #namedFamily(top: Store): { store: Store; named: (line: Reason) => Reason }[] {
    const { open } = this.familyOf(top);
    return open.map(({ store, path }) => ({
      store,
      named: (line) => (path === open[0]!.path ? line : reason`"${path}": ${line}`),
    }));
  }

  /** All stores, parents before their children. */
  entries(): Entry[] {
    return this.#parts.catalog.entries();
  }

  /** Finds a store by its name, its path or the start of its id. Throws `not-found` or `ambiguous`. */
  resolve(text: string): Entry {
    return this.#parts.catalog.resolve(text, this.#hasEnded);
  }

  /** Finds a store by its name, id or path below `top`. Undefined if there is none. Throws `ambiguous`. */
  resolveBelow(top: Entry, text: string): Entry | undefined {
    return this.#parts.catalog.resolveBelow(top, text, this.#hasEnded);
  }

  /** Like `resolve`, but returns the open store. Throws `failed-precondition` if it is not open. */
  open(text: string): Store {
    const { store, problem } = this.resolve(text);
    if (store === undefined)
      throw new LatticeError("failed-precondition", reason`the store is not open: ${problem}`);
    return store;
  }

  /** Throws `not-found` if the store was deleted. */
  entryOf(store: Store): Entry {
    return this.#parts.catalog.entryOf(store) ?? this.resolve(toHex(store.id));
  }

  /** The root above a store, or the store itself. Throws if it is not open. */
  rootOf(store: Store): Store {
    return this.#parts.catalog.openRootOf(store);
  }

  /** The child that holds the data of a team, if the entry is the root of one. */
  dataChildOf(root: Entry): Entry | undefined {
    return dataChildOf(this.#parts.catalog, root);
  }

  /** The root of a team, if the id is that of its data child. */
  teamOfData(id: Uint8Array): Entry | undefined {
    const { catalog } = this.#parts;
    const entry = catalog.get(id as StoreId);
    return entry && teamOfData(catalog, entry);
  }

  /** Whether the entry is a root that keeps its data in a child, even if this node lacks that child. */
  hasDataChild(root: Entry): boolean {
    return hasDataChild(this.#parts.catalog, root);
  }

  /** Whether the store is open, and nobody has written data into it. */
  hasNoData({ store }: Entry): boolean {
    return store?.isOpen === true && hasNoData(store);
  }

  storeName(entry: Entry): string {
    return this.#parts.catalog.nameOf(entry);
  }

  /** The members of a store's root. */
  membersOf(store: Store): SystemState {
    return this.#parts.membership.of(store);
  }

  async setName(name: string): Promise<void> {
    await this.#parts.name.set(name);
    for (const store of this.#parts.catalog.open()) await this.#parts.name.publish(store);
  }

  /** Creates a root store, or a child of `parent`. */
  async createStore(options: NewStore): Promise<Entry> {
    const entry = await this.#parts.factory.create(options);
    if (entry.store !== undefined) await this.#parts.features.emit("onCreated", entry.store);
    return entry;
  }

  /** Creates an encrypted root with one child and a keeper, or nothing at all. */
  async createTeam(team: NewTeam): Promise<Entry> {
    return await this.#parts.encryption.founder.create(team);
  }

  /** Returns the child whose id follows from its name and type, and creates it if necessary. Admins who do that while apart get one store. */
  async ensureChild(options: NewStore & { readonly parent: Store }): Promise<Entry> {
    return await this.#parts.factory.ensureChild(options);
  }

  /** Resolves when this node has the children that a store lists. It would create them in a moment anyway. */
  adoptChildren(parent: Store): Promise<void> {
    return this.#parts.adoption.adoptChildren(parent);
  }

  /** Adds, lists and removes the keepers of encrypted stores. */
  async keepers(): Promise<Keepers> {
    return this.#parts.encryption.keepers;
  }

  /** See `Encryption.offerCircleKeys`. */
  offerCircleKeys(root: Store): Promise<boolean> {
    return this.#parts.encryption.offerCircleKeys(root);
  }

  /** See `Encryption.unlockCircles`. */
  unlockCircles(phrase: string): Promise<void> {
    return this.#parts.encryption.unlockCircles(phrase);
  }

  /** The account of this node's person, which need not exist yet. */
  async account(): Promise<Account> {
    await this.whenStarted();
    return this.#parts.account;
  }

  get hasAccount(): boolean {
    return this.#parts.account.exists;
  }

  /** Whether a store is the root of this node's account, or below it. Users never get that as a default. */
  isOfAccount({ row }: Entry): boolean {
    return this.#parts.account.isRoot(this.#parts.catalog.rootAbove(row)?.row ?? row);
  }

  /** See `Admissions.cannotReturn`. */
  cannotReturn(root: Store, member: PubKey): boolean {
    return this.#parts.admissions.cannotReturn(root, member);
  }

  /** The keepers of a store's root. They have no role, but get sessions and count as holders. */
  keepersOf(store: Store): readonly PubKey[] {
    return this.#parts.membership.keepersOf(store);
  }

  isKeeper(store: Store, peer: PubKey): boolean {
    return this.#parts.membership.isKeeper(store, peer);
  }

  /** The name of a member or a keeper, or the start of its key. */
  labelOf(store: Store, peer: PubKey): string {
    return this.#parts.membership.labelOf(store, peer);
  }

  async invite(store: Store, invite: NewInvite): Promise<MadeInvite> {
    if (this.isOfAccount(this.entryOf(store)))
      throw new LatticeError(
        "failed-precondition",
        reason`an account has one person: ${advice("link-device", "link a device")}, or invite to a team`,
      );
    await this.migrate(store);
    return await this.#parts.admissions.invite(store, invite);
  }

  /** Must be called before a request that needs the newest level, because a migration may still wait for a sync. */
  migrate(store: Store, { isDryRun = false } = {}): Promise<void> {
    const { migration, catalog } = this.#parts;
    return migration.now(catalog.openRootOf(store), isDryRun ? "automatic-write" : "system-write");
  }

  /** Returns a text with which members can `join` again after a lost disk. It grants nothing. */
  link(store: Store): string {
    return this.#parts.admissions.link(store);
  }

  /**
   * Redeems an invite or follows a link, creates the store here and syncs it. Yields each stage when it begins.
   * Can be repeated after an error.
   */
  join(tokenText: string, choices: JoinChoices = {}): AsyncIterable<JoinStep> {
    return startJoin(tokenText, choices, this.#parts.joinPorts);
  }

  /** Returns the store of an invite or a link if this node has it. Throws `invite-invalid` if the token is damaged. */
  storeOfInvite(tokenText: string): Entry | undefined {
    return this.#parts.catalog.byGenesis(genesisOfInvite(tokenText));
  }

  /** Looks for members at the addresses in a link, and dials those that answer. For an invite, it only looks for a new keeper. */
  async findByLink(tokenText: string): Promise<void> {
    const link = decodeStoreLink(tokenText);
    const { reach, connector, encryption, logged } = this.#parts;
    await Promise.all([
      link && redialByLink(link, reach.dialler, connector),
      encryption.keepers.follow(link ?? decodeInviteToken(tokenText)).catch(logged("follow a link")),
    ]);
  }

  /** Why the last dial of a member has failed, for each route. Empty if it has not. */
  failedDials(store: Store, peer: PubKey): readonly DialAttempt[] {
    const { failure } = this.#parts.connector.peeringWith(store, peer);
    return (failure?.kind === "dial" && failure.attempts) || [];
  }

  /** Dials all missing members now, also if earlier attempts have failed. */
  redial(): void {
    this.#parts.connector.redial(undefined, { hasNewRoute: true });
    for (const store of this.#parts.catalog.open()) this.#parts.connector.retryNow(store);
  }

  /** Gives a store without a session a moment to reach a member or a keeper. The node may have just started. */
  async whenOnline(store: Store, signal: AbortSignal): Promise<void> {
    if (this.livePeers(store).length > 0) return;
    this.redial();
    await withTimeout({ clock: this.#parts.clock, timeoutMs: KEEPER_WAIT_MS, signal }, async (over) => {
      for await (const _ of this.events.subscribe(over)) if (this.livePeers(store).length > 0) return;
    });
  }

  /**
   * Removes this node's copy of a root store and those below it. The node stays a member, so `join` brings the copy back.
   * With `force: false`, it returns what no member confirms, and removes the copy only if that is nothing. A dry run removes nothing.
   * `beforeRemoval` runs while members know not to count on this copy. If it throws, the copy stays.
   */
  forget(
    root: Entry,
    { force = true, isDryRun = false, beforeRemoval = async (): Promise<void> => {} } = {},
  ): Promise<Risk[]> {
    const { copyGuard, stores, catalog } = this.#parts;
    const isSafe =
      force ||
      (root.store !== undefined && this.departures.isHandedOver(root.store)) ||
      this.lifecycle.isDestroyed(root);
    const letGo = async (): Promise<void> => {
      await beforeRemoval();
      if (!isDryRun) await stores.remove(catalog.subtree(root));
    };
    return copyGuard.release(root, { force: isSafe, letGo });
  }

  /** A store and all below it that are not destroyed. */
  familyOf(store: Store): Family {
    return familyOf(this.#parts.catalog, store);
  }

  /** Returns the files of a store for an upload. Refuses at once if the write that follows it would be refused. */
  async filesToWrite(store: Store): Promise<StoreFiles> {
    await this.#parts.migration.now(store, "system-write");
    return await filesToWrite(store, this.#parts.files);
  }

  /**
   * Raises the schema of the store to that of its type on this node. This cannot be undone. Throws if
   * this node may not do it. For `acceptChanges`, see `Store.acceptChanges`.
   */
  async upgrade(
    store: Store,
    { acceptChanges }: { acceptChanges?: boolean | undefined } = {},
  ): Promise<Upgrade> {
    await this.migrate(store);
    if (acceptChanges !== true) return await this.#parts.upgrades.apply(store);
    const upgrade = this.#parts.upgrades.plan(store);
    await store.acceptChanges();
    return upgrade;
  }

  /** See `Repairs.whenSwitched`. */
  whenSwitched(text: string): Promise<void> | undefined {
    return this.#parts.repairs.whenSwitched(text);
  }

  /** See `Repairs.whenReopened`. */
  whenReopened(text: string): Promise<void> | undefined {
    return this.#parts.repairs.whenReopened(text);
  }

  /** See `Repairs.whenAllReopened`. */
  whenAllReopened(): Promise<void> | undefined {
    return this.#parts.repairs.whenAllReopened();
  }

  /** See `Repairs.whenAllSwitched`. */
  whenAllSwitched(): Promise<void> | undefined {
    return this.#parts.repairs.whenAllSwitched();
  }

  /** See `Repairs.acrossSwitches`. */
  acrossSwitches<T>(store: Store, work: (store: Store) => Promise<T>): Promise<T> {
    return this.#parts.repairs.acrossSwitches(store, work);
  }

  /** See `Repairs.reopened`. */
  reopened(store: Store): Promise<Store | undefined> {
    return this.#parts.repairs.reopened(store);
  }

  /** Sends the withheld writes whose time has come, or redates them if this machine's clock is right again. Never rejects. */
  settleTimes(store: Store): Promise<void> {
    // The writes are on disk, so their call must not fail. They stay unsent until the next attempt.
    return this.#parts.clockRepair.settle(store).catch(this.#parts.logged("send unsent writes"));
  }

  /**
   * Must be called before a request is answered. If this machine's clock was set, first updates everything
   * that depends on it. Never rejects.
   */
  noticeClock(): Promise<void> {
    return this.#parts.clockRepair.notice();
  }

  /** The part of `warnings` that concerns one store, without its name. */
  warningsOf(entry: Entry): Reason[] {
    return entryWarnings(entry, { features: this.#parts.features });
  }

  /** What the migration of a store has left for its admin to do. */
  migrationWarnings(store: Store): Reason[] {
    return this.#parts.migration.findings(store);
  }

  /** Why writes to a store do not reach others, or those of others do not show here; one line each. */
  storeWarnings(store: Store): Reason[] {
    return this.#parts.features.warnings(store);
  }

  /** Closes the sessions, then the transport, then the stores. Can be called twice. */
  close(): Promise<void> {
    this.#closed ??= this.#parts.close();
    return this.#closed;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
