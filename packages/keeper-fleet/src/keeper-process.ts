/**
 * One process of a *fleet*: a keeper that runs on several machines, with its data in PostgreSQL and a bucket. Service.
 *
 * It wraps an ordinary `Keeper`, which sees only the teams that this process *owns*. That keeper gets three parts:
 *  - a disk, which is a cache of the owned teams and commits their writes to PostgreSQL;
 *  - a transport, behind which a router passes the channels of other teams to their owners;
 *  - a `FleetMember`, which takes and releases teams, and holds the *lease* that shows that this process lives.
 * This class starts and stops all that, and runs the regular tasks. The database and the bucket are its *engines*.
 */
import { Keeper, type KeeperFigures, type KeeperOptions, type Restored } from "@lattice/keeper";
import { nextAbort, toHex, withTimeout, type Log } from "@lattice/model";
import type { Transport } from "@lattice/net";
import { errorLog } from "@lattice/node/internal/keeper";
import { CacheDirectory } from "./cache/cache-directory.ts";
import { EngineMonitor } from "./engine-monitor.ts";
import type { Engines } from "./engines/engines.ts";
import { MatchedEngines } from "./engines/matched-engines.ts";
import { collectGarbage, findOrphans } from "./engines/objects.ts";
import { FleetMember, type MemberPorts } from "./fleet-member.ts";
import { collectSetAside } from "./frames/set-aside.ts";
import { COLLECTION_MS, HANDOVER_MS, MAINTENANCE_MS, PULSE_MS, TICK_MS } from "./limits.ts";
import { CountedEngines, type RequestCounts } from "./monitoring/counted-engines.ts";
import { reviewWatchList } from "./monitoring/watch-list.ts";
import { Outages } from "./outages.ts";
import { fleetDisk } from "./owners/fleet-disk.ts";
import type { OwnedTeam } from "./owners/owned-team.ts";
import { RevivedTeams } from "./owners/revived-teams.ts";

export type KeeperProcessOptions = Omit<KeeperOptions, "disk" | "fleet" | "transportOf"> &
  MemberPorts & {
    /** Says which key this process would lack at its next start, and what to do. Returns undefined if it has all. */
    readonly describeLostKey?: () => string | undefined;
  };

export interface FleetFigures {
  /** Whether a proxy should send connections to this process. */
  readonly isReady: boolean;
  /** What is wrong with the database, the bucket, another process or the files of this one, and what to do. */
  readonly outage: string | undefined;
  /** This process, and the others that have a lease. */
  readonly processCount: number;
  /** The teams that this process owns now. */
  readonly ownedCount: number;
  /** The channels of clients that it now passes to other processes. */
  readonly forwardedCount: number;
  /** The teams that it has taken since its start. */
  readonly takenCount: number;
  /** The teams that it has given up after a fault since its start. */
  readonly lostCount: number;
  /** Its requests to the database and the bucket since its start. */
  readonly requests: Readonly<Record<keyof Engines, RequestCounts>>;
  /** The teams of all processes whose snapshot is due, and not yet made. */
  readonly dueSnapshotCount: number;
}

export class KeeperProcess {
  readonly keeper: Keeper;
  readonly #options: KeeperProcessOptions;
  readonly #outages: Outages;
  readonly #counted: CountedEngines;
  readonly #engines: EngineMonitor;
  readonly #caches: CacheDirectory;
  readonly #revivedTeams: RevivedTeams;
  readonly #cancelTimerByTask = new Map<string, () => void>();
  /** The constructor of `Keeper` sets it, because the member needs parts of that keeper. */
  #member!: FleetMember;
  /** Set once `close` has been called. */
  #closed: Promise<void> | undefined;

  /** `prepareEngines` must have run. The process closes the transport and the links when it closes. */
  constructor(givenOptions: KeeperProcessOptions) {
    // A stop cuts the requests that are under way, which is no fault of an engine.
    const logUntilClosed: Log = (...line) => void (this.#closed === undefined && givenOptions.log?.(...line));
    this.#counted = new CountedEngines({ ...givenOptions, log: logUntilClosed });
    const matched = new MatchedEngines(this.#counted, logUntilClosed);
    const options = { ...givenOptions, database: matched.database, bucket: matched.bucket };
    this.#options = options;
    this.#outages = new Outages(options.log);
    this.#caches = new CacheDirectory({ ...options, outages: this.#outages });
    this.#revivedTeams = new RevivedTeams(options.database);
    this.#engines = new EngineMonitor({
      ...options,
      outages: this.#outages,
      checkDatabase: () => matched.checkDatabase(),
      // The caches still have the writes that the database has lost. While they do, no member sends those writes again.
      // Giving up the teams deletes the caches.
      onRestore: () => {
        this.#member.ownedTeams.endAll("the database was restored");
        this.#revivedTeams.noteRestore();
      },
      onNewPrimary: () => this.#member.ownedTeams.endAll("the database has restarted or failed over"),
    });

    // `#member` does not exist yet, so the disk and the transports look it up only when they are used.
    const diskParts = () => ({ ownedTeams: this.#member.ownedTeams, registry: this.#member.parts.registry });
    this.keeper = new Keeper({
      ...options,
      log: this.#keeperLog(),
      // The disk reads `freeBytes` and `restored` from `this`.
      disk: fleetDisk(diskParts, this),
      transport: this.#transportOf(undefined),
      transportOf: (id) => this.#transportOf(this.#member.ownedTeams.get(id)),
      fleet: (parts) => {
        this.#member = new FleetMember({ ...options, ...parts }, this.#outages, this.#engines.primary);
        return this.#member;
      },
    });
  }

  /** The last time that the fleet's data went back, if it ever has. */
  get restored(): Restored | undefined {
    return this.#engines.restored;
  }

  /** The room for caches, as of the last look at the disk. */
  freeBytes(): number {
    return this.#caches.freeBytes;
  }

  /** The numbers of teams, damaged teams, customers and bytes are those of the whole fleet. The rest is about this process. */
  figures(): KeeperFigures {
    const own = this.keeper.figures();
    // This process knows of damage to its own teams before the database does.
    const damagedTeamCount = Math.max(own.damagedTeamCount, this.#engines.troubles.damagedTeamCount);
    return { ...own, ...this.#engines.totals, damagedTeamCount };
  }

  fleetFigures(): FleetFigures {
    const { lease, ownedTeams, router } = this.#member;
    return {
      ...ownedTeams.counts,
      isReady: lease.id !== undefined && this.#closed === undefined,
      outage: this.#outages.oldestText,
      processCount: lease.others.length + 1,
      ownedCount: ownedTeams.allHeld().length,
      forwardedCount: router.forwardedCount,
      requests: this.#counted.counts(),
      dueSnapshotCount: this.#engines.troubles.dueSnapshotCount,
    };
  }

  /**
   * The process serves clients once this has resolved. If the database is down, it resolves too, and the process serves
   * as soon as it has its lease.
   */
  async start(): Promise<void> {
    // The caches of an earlier run may be outdated, and were never synced to disk.
    await this.#caches.clear();

    // The lease announces this process's load, which depends on these two checks.
    await this.#repeat("look at the disk", TICK_MS, () => this.#checkRoom());
    await this.#repeat("check the engines", TICK_MS, () => this.#engines.check());
    await this.#member.lease.keepRenewing();
    await this.#repeat("count the damaged teams", TICK_MS, () => this.#engines.checkTeams());

    void this.#repeat("look for the keys", TICK_MS, async () => this.#checkKeys());
    void this.#repeat("share the quotas", TICK_MS, () => this.#shareQuotas());
    void this.#repeat("copy the decisions", TICK_MS, () => this.#copyDecisions());
    void this.#repeat("look for lost logs", TICK_MS, () => this.#member.housekeeping.lookForLostLogs());
    void this.#repeat("delete revived teams", TICK_MS, () =>
      this.#revivedTeams.delete(this.#member.ownedTeams),
    );
    if (this.#options.push !== undefined)
      void this.#repeat("resume pushes", TICK_MS, () => this.#member.owedPushes.resume());
    void this.#repeat("greet the other processes", PULSE_MS, () => this.#checkPeers());
    // This warns if PostgreSQL loses its synchronous standby, without which a dead disk takes confirmed writes along.
    void this.#repeat("check the standby", PULSE_MS, () => this.#engines.checkDurability());
    void this.#repeat("delete unused objects", COLLECTION_MS, () => this.collect());
    void this.#repeat("review the watch list", COLLECTION_MS, () => reviewWatchList(this.#options.database));
  }

  /**
   * Deletes the bucket's unused objects whose time is up, and the leases that have long expired. *Orphans* are uploads
   * that the database does not list, and get such a time here.
   */
  async collect(): Promise<void> {
    const { database, clock } = this.#options;
    // The server from before a failover does not list the newer objects.
    await this.#engines.primary.check();
    await collectSetAside(database, clock.now(), this.#options.log);
    await collectGarbage(this.#options, clock.now());
    await findOrphans(this.#options, clock.now());
    // All queries ignore expired leases, so this only tidies up, and nothing depends on the hour.
    await database.query("delete from lattice.processes where expires < now() - interval '1 hour'");
    // A process with a wrong clock may have dated a team's last maintenance in the future, and so put off the next.
    // Clocks always differ a little, so a date counts as wrong only if it is more than a whole interval ahead.
    await database.query("update lattice.teams set tended_ms = 0 where tended_ms > $1", [
      clock.now() + MAINTENANCE_MS,
    ]);
  }

  /** Can be called twice. */
  close(): Promise<void> {
    this.#closed ??= this.#close();
    return this.#closed;
  }

  /**
   * All confirmed writes are in the database already. So teams get only a moment to close in good order, and then the
   * lease ends, which lets other processes take them at once.
   */
  async #close(): Promise<void> {
    const { clock, transport, links } = this.#options;
    const { lease, ownedTeams } = this.#member;
    for (const cancel of this.#cancelTimerByTask.values()) cancel();

    // The connections end at once, so that clients dial another process while the teams close.
    const disconnecting = transport.close();
    const closingTeams = this.keeper.close();
    await withTimeout({ clock, timeoutMs: HANDOVER_MS }, (timeout) =>
      Promise.race([closingTeams, nextAbort(timeout)]),
    );

    // The lease ends first, because a team that ends without a lease needs no statement of its own to be released.
    // `end` gives the lease up at once, and only its promise waits for the database. Teams must not write meanwhile.
    const endingLease = lease.end();
    ownedTeams.endAll("the process stops");
    await endingLease;
    // Teams that had not closed in time can commit nothing now, so they finish too.
    await Promise.all([disconnecting, closingTeams, links.close(), ownedTeams.idle()]);
  }

  /**
   * Runs `work` now, and again after each pause until the process closes. Resolves after the first run, and only logs
   * errors.
   */
  async #repeat(task: string, pauseMs: number, work: () => Promise<void>): Promise<void> {
    const { clock, log } = this.#options;
    await work().catch(errorLog(log)(task));
    if (this.#closed !== undefined) return;

    const cancel = clock.after(pauseMs, () => void this.#repeat(task, pauseMs, work));
    this.#cancelTimerByTask.set(task, cancel);
  }

  /** Measures the room for caches, and releases the teams that are idle or must make room. */
  async #checkRoom(): Promise<void> {
    await this.#caches.look();
    this.#member.housekeeping.releaseTeams();
  }

  /** The process has its keys in memory and serves on, so the operator can bring them back before a restart. */
  #checkKeys(): void {
    const text = this.#options.describeLostKey?.();
    if (text === undefined) this.#outages.noteSuccess("keys");
    else this.#outages.noteFailure("keys", text);
  }

  /**
   * The teams of one customer share a quota, but may have different owners. So each owner saves its sizes, and reads
   * the rest.
   */
  async #shareQuotas(): Promise<void> {
    const { housekeeping, sharedAccounts, parts } = this.#member;
    await housekeeping.reportSizes();
    await sharedAccounts.refresh();
    // The open teams check again whether their quota is full.
    parts.teams.noteLimits();
  }

  async #copyDecisions(): Promise<void> {
    if (this.#outages.failureCountOf("bucket") === 0) await this.#member.decisions.copyMissed();
  }

  /**
   * Finds two mistakes in a setup: a process that others cannot reach, and one that gives clients a different address.
   * Clients should reach all processes under one address, so that they get to another if one fails.
   */
  async #checkPeers(): Promise<void> {
    const { peers } = this.#member;
    const ownAddresses = this.#options.transport.addresses();
    const announcements = await peers.greet();
    // A process that is stopping announces no address, which is not a mistake.
    const differing = announcements.find(
      (addresses) => addresses.length > 0 && !addresses.some((address) => ownAddresses.includes(address)),
    );
    const { unreachable } = peers;

    if (unreachable !== undefined)
      this.#outages.noteFailure(
        "processes",
        `the process at ${unreachable.address} does not answer: give each process a peer address that the others can reach`,
      );
    else if (differing !== undefined)
      this.#outages.noteFailure(
        "processes",
        `another process announces ${differing[0]}, so teams depend on single processes: let all announce the same address`,
      );
    else this.#outages.noteSuccess("processes");
  }

  /**
   * Once this process has lost a team, all its work on that team fails for that one reason. So those warnings become
   * debug lines.
   */
  #keeperLog(): Log {
    const { log } = this.#options;
    return (level, text, fields) => {
      if (log === undefined) return;
      // `String` turns a missing field into an id that no team has.
      const isAboutLostTeam = this.#member.ownedTeams.get(String(fields?.["team"]))?.hasEnded === true;
      log(isAboutLostTeam && level === "warn" ? "debug" : level, text, fields);
    };
  }

  /**
   * Returns the transport as one owned team sees it, or without `owned` as the keeper itself does. A team opens its
   * channels through the router, because the client may be connected to another process.
   */
  #transportOf(owned: OwnedTeam | undefined): Transport {
    const { transport } = this.#options;
    const earlierAddresses = transport.addresses();
    return {
      self: transport.self,
      // When the process stops, the real transport closes before the teams do, and then reports no addresses. A team
      // that is still open could otherwise announce that empty list as the keeper's addresses.
      addresses: () => (this.#closed === undefined ? transport.addresses() : earlierAddresses),
      handle: (protocol, accept) => this.#member.router.handle(protocol, accept),
      open: (peer, protocol, how) =>
        owned === undefined
          ? transport.open(peer, protocol, how)
          : this.#member.router.open(owned, { peer: toHex(peer), protocol }, how),
      disconnect: (peer) => transport.disconnect(peer),
      // Only `#close` closes the real transport.
      close: async () => {},
      [Symbol.asyncDispose]: async () => {},
    };
  }
}
