/**
 * The parts that every node has, and the list of their features. Service. `NodeCore` and `Node` add further ones.
 *
 * Each part gets this object, and names in its own options which other parts it uses. A part that is declared later can be
 * used in methods, but not in a constructor.
 */
import {
  InvariantError,
  LatticeError,
  type Clock,
  type Log,
  type PubKey,
  type Random,
  type Signer,
  type StoreId,
} from "@lattice/model";
import type { Files, FilesHost } from "@lattice/files";
import type { StorePlace } from "@lattice/kernel";
import type { Transport } from "@lattice/net";
import type { Storage } from "@lattice/storage";
import type { StoreType } from "@lattice/store";
import { PresenceExtension, SYNC_PROTOCOL } from "@lattice/sync";
import { Account } from "./features/membership/account/account.ts";
import { Admissions } from "./features/membership/joining/admissions.ts";
import { ClockRepair } from "./features/health/clocks/clock-repair.ts";
import { Connector } from "./sessions/connector.ts";
import { Drafts } from "./stores/drafts.ts";
import { Listings } from "./stores/listings.ts";
import { Custody } from "./features/copies/custody/custody.ts";
import { CopyGuard } from "./features/copies/custody/copy-guard.ts";
import { HolderChanges } from "./features/copies/custody/holder-changes.ts";
import { FetchModes } from "./features/copies/files/fetch-modes.ts";
import { NodeEvents } from "./events.ts";
import { Inventory } from "./stores/inventory.ts";
import { LastSeen } from "./sessions/last-seen.ts";
import { Lifecycle } from "./features/membership/lifecycle/lifecycle.ts";
import { ChildCuts } from "./features/membership/members/child-cuts.ts";
import { Departures } from "./features/membership/members/departures.ts";
import { AdminWatch } from "./features/membership/lockout/admin-watch.ts";
import { SoleKeys } from "./features/membership/lockout/sole-keys.ts";
import { People } from "./features/membership/people/people.ts";
import { Membership } from "./stores/membership.ts";
import { compareWithPeer } from "./sessions/peer-sync.ts";
import { PeerStates } from "./features/health/diagnosis/peer-states.ts";
import { Encryption } from "./features/secrecy/encryption/encryption.ts";
import type { Keeping } from "./keeping.ts";
import { Reach } from "./reach/reach.ts";
import { Holdings } from "./features/copies/receipts/holdings.ts";
import { Receipts } from "./features/copies/receipts/receipts.ts";
import { Returns } from "./features/history/recovery/returns.ts";
import { SessionTotals } from "./sessions/session-totals.ts";
import { NodeName } from "./stores/node-name.ts";
import { RootClocks } from "./features/health/clocks/root-clocks.ts";
import { Startup } from "./stores/startup.ts";
import { StoreCatalog } from "./stores/store-catalog.ts";
import { StoreFactory } from "./stores/store-factory.ts";
import { Stores } from "./stores/stores.ts";
import { Upgrades } from "./features/health/upgrade/upgrade.ts";
import { MaintenanceTasks } from "./stores/maintenance-tasks.ts";
import { errorLog, type Logged } from "./error-log.ts";
import { Features, type NodeFeature } from "./feature.ts";
import { filesFeature } from "./features/copies/files/files-feature.ts";
import { memberDuties } from "./features/membership/members/member-duties.ts";
import { RebuildHolds } from "./features/history/recovery/rebuild-holds.ts";
import { partnersOf } from "./sessions/partners.ts";
import { pushTrees } from "./sessions/push-trees.ts";
import { sessionEvents } from "./sessions/session-events.ts";
import { SystemChanges } from "./stores/system-changes.ts";
import { ClockWarnings } from "./features/health/clocks/clock-warnings.ts";
import { Retirements } from "./features/membership/retirements/retirements.ts";
import { CutWork } from "./features/membership/members/cut-work.ts";
import { Rebuilds } from "./features/history/recovery/rebuilds.ts";
import type { PruningLimits } from "./features/history/pruning/checkpointer.ts";
import { Adoption } from "./stores/adoption.ts";
import { Repairs } from "./stores/repairs.ts";
import { Pruning } from "./features/history/pruning/pruning.ts";

export interface NodeOptions {
  /** Returns the place of a store, which may not exist yet. */
  readonly placeOf: (id: StoreId) => StorePlace;
  /** The storage of the inventory. The node closes it. */
  readonly inventory: Storage;
  readonly signer: Signer;
  /** That of `signer`. Without it, the node cannot open encrypted stores. */
  readonly seed?: Uint8Array | undefined;
  readonly transport: Transport;
  /** The first one is the default. */
  readonly types: readonly StoreType[];
  readonly clock: Clock;
  readonly random: Random;
  /** The version of this software, which other members see. */
  readonly version?: string | undefined;
  /** How much this node relays for each member in a day. Default: 1 GiB. With 0, it does not relay. */
  readonly relayQuotaBytes?: number | undefined;
  /** How long receipts of others may stay unsaved. Default: `RECEIPTS_SAVE_MS`. */
  readonly receiptsSaveMs?: number | undefined;
  /** Whether `start` resolves once the roots are open. See `Startup` for what must wait then. Default: false. */
  readonly opensChildrenLater?: boolean | undefined;
  /** Whether it does not wait for the roots either. Default: false. */
  readonly opensRootsLater?: boolean | undefined;
  /** Creates the part that keeps the content of files. Default: this node has only the references to them. */
  readonly openFiles?: ((host: FilesHost) => Files) | undefined;
  /** Gets the errors of work that nobody waits for. */
  readonly log?: Log | undefined;
  readonly pruningLimits?: PruningLimits | undefined;
  /** The level at which a root with people starts. Tests and simulations lower it, to make what release 0.3 has made. */
  readonly firstLevel?: number | undefined;
  readonly keeping?: Keeping | undefined;
  /** Puts more features before those of encryption and the account, for a keeper, a test or an experiment. */
  readonly lastFeature?: ((parts: NodeParts) => NodeFeature | NodeFeature[]) | undefined;
}

/** What a node gets from outside. This is a base class because fields are set before a constructor runs. */
class NodePorts {
  readonly options: NodeOptions;
  readonly self: PubKey;
  readonly signer: Signer;
  readonly clock: Clock;
  readonly random: Random;
  readonly transport: Transport;
  readonly placeOf: NodeOptions["placeOf"];
  readonly types: NodeOptions["types"];
  readonly receiptsSaveMs: number | undefined;
  readonly seed: Uint8Array | undefined;
  readonly keeping: Keeping | undefined;
  readonly pruningLimits: PruningLimits | undefined;
  readonly firstLevel: number | undefined;
  readonly logged: Logged;

  constructor(options: NodeOptions) {
    this.logged = errorLog(options.log);
    this.clock = loggingClock(options.clock, this.logged);
    this.options = { ...options, clock: this.clock };
    this.self = options.signer.publicKey;
    this.signer = options.signer;
    this.random = options.random;
    this.transport = options.transport;
    this.placeOf = options.placeOf;
    this.types = options.types;
    this.receiptsSaveMs = options.receiptsSaveMs;
    this.seed = options.seed;
    this.keeping = options.keeping;
    this.pruningLimits = options.pruningLimits;
    this.firstLevel = options.firstLevel;
  }
}

export class NodeParts extends NodePorts {
  readonly features: Features = new Features(this);
  readonly events: NodeEvents = new NodeEvents(() => this.clock.now());

  readonly encryption: Encryption = new Encryption(this);

  // Stores.
  readonly inventory: Inventory = new Inventory(this.options.inventory, this.logged);
  readonly name: NodeName = new NodeName(this);
  readonly catalog: StoreCatalog = new StoreCatalog((id) => this.inventory.storeName(id));
  readonly clocks: RootClocks = new RootClocks(this);
  readonly repairs: Repairs = new Repairs(this);
  readonly stores: Stores = new Stores(this);
  readonly adoption: Adoption = new Adoption(this);
  readonly membership: Membership = new Membership(this);
  readonly startup: Startup = new Startup(this);
  readonly drafts: Drafts = new Drafts(this);
  readonly listings: Listings = new Listings(this);
  readonly factory: StoreFactory = new StoreFactory(this);
  readonly maintenance: MaintenanceTasks = new MaintenanceTasks();

  // Sessions.
  readonly #partners = partnersOf(this);
  readonly lastSeen: LastSeen = new LastSeen(this);
  readonly totals: SessionTotals = new SessionTotals();
  readonly connector: Connector = new Connector({
    ...this.options,
    ...this.#partners,
    features: this.features,
    logged: this.logged,
    seenMs: (peer) => this.lastSeen.ms(peer),
    isPage: (peer) => this.keeping !== undefined || this.reach.book.isPage(peer),
    dial: (peer, how) => this.reach.dialler.open(peer, SYNC_PROTOCOL, how),
  });
  readonly reach: Reach = new Reach({
    ...this.options,
    inventory: this.inventory,
    connector: this.connector,
    rootStores: this.#partners,
  });

  // The parts of features that others use too.
  readonly holderChanges: HolderChanges = new HolderChanges();
  readonly receipts: Receipts = new Receipts(this);
  readonly holdings: Holdings = new Holdings(this);
  readonly fetchModes: FetchModes = new FetchModes(this);
  readonly files: Files | undefined = this.options.openFiles?.(this);
  readonly copyGuard: CopyGuard = new CopyGuard(this);
  readonly custody: Custody = new Custody(this);
  readonly upgrades: Upgrades = new Upgrades(this);
  readonly admissions: Admissions = new Admissions(this);
  readonly people: People = new People(this);
  readonly retirements: Retirements = new Retirements(this);
  readonly childCuts: ChildCuts = new ChildCuts(this);
  readonly departures: Departures = new Departures(this);
  readonly lifecycle: Lifecycle = new Lifecycle(this);
  readonly rebuilds: Rebuilds = new Rebuilds(this);
  readonly rebuildHolds: RebuildHolds = new RebuildHolds(this);
  readonly returns: Returns = new Returns(this);
  readonly clockRepair: ClockRepair = new ClockRepair(this);
  readonly clockWarnings: ClockWarnings = new ClockWarnings(this);
  readonly pruning: Pruning = new Pruning(this);
  readonly account: Account = new Account(this);
  readonly soleKeys: SoleKeys = new SoleKeys(this);
  readonly peerStates: PeerStates = new PeerStates({
    membership: this.membership,
    compare: (store, peer) => compareWithPeer(store, peer, this),
    isOutdated: (store, peer) => this.upgrades.isOutdated(store, peer),
  });

  constructor(options: NodeOptions) {
    super(options);
    // This is the order of their handlers, of their first frames in a session, and of their findings.
    this.features.add(
      new SystemChanges(this),
      { detach: (store) => this.connector.drop(store) },
      this.totals,
      this.lifecycle,
      this.reach,
      { extend: (session) => new PresenceExtension(session) },
      this.receipts,
      pushTrees(this),
      this.clockRepair,
      this.upgrades,
      this.admissions,
      this.people,
      this.retirements,
      this.returns,
      this.departures,
      new CutWork(this),
      this.clockWarnings,
      memberDuties(this),
      this.soleKeys,
      new AdminWatch(this),
      this.lastSeen,
      this.peerStates,
      filesFeature(this),
      sessionEvents(this),
      this.rebuildHolds,
      { onTick: () => this.stores.retryFailed() },
      this.adoption,
      this.listings,
      this.pruning,
    );
  }

  /** Closes the sessions, then the transport, then the stores. */
  async close(): Promise<void> {
    this.stores.end();
    const opening = this.startup.stop();
    const stopped = this.maintenance.close();
    this.events.close();
    await Promise.all([this.features.stop(), this.connector.close()]);
    this.features.close();
    await this.transport.close();
    try {
      await Promise.all([opening, stopped]);
      await this.stores.close();
    } finally {
      await this.inventory.close();
    }
  }
}

/**
 * The clock of all parts of a node. A timer may come to a store or an inventory that has closed or failed since it was
 * set. This logs the error, which would otherwise end the process with all other stores.
 */
function loggingClock(clock: Clock, logged: Logged): Clock {
  const call = (callback: () => void): void => {
    try {
      callback();
    } catch (error) {
      if (!(error instanceof LatticeError || error instanceof InvariantError)) throw error;
      logged("run a timer")(error);
    }
  };
  return {
    now: () => clock.now(),
    ...(clock.steadyMs && { steadyMs: () => clock.steadyMs!() }),
    after: (ms, callback) => clock.after(ms, () => call(callback)),
  };
}
