/** One process of a keeper on several machines: an ordinary `Keeper`, with another disk, behind a router. Service. */
import { rm } from "node:fs/promises";
import { Keeper, type KeeperFigures, type KeeperOptions, type Restored } from "@lattice/keeper";
import { LatticeError, nextAbort, toHex, withTimeout, type Log } from "@lattice/model";
import type { Transport } from "@lattice/net";
import { errorLog } from "@lattice/node/internal/keeper";
import { cacheRoomBytes } from "./cache/cache-room.ts";
import { collectGarbage, findOrphans } from "./engines/objects.ts";
import { durabilityWarnings } from "./engines/prepare-engines.ts";
import { advancePulse, MARK_KEY, readOverview, type Overview } from "./engines/pulse.ts";
import { FleetMember, type MemberPorts } from "./fleet-member.ts";
import { COLLECTION_MS, HANDOVER_MS, PULSE_MS, MAINTENANCE_MS, TICK_MS } from "./limits.ts";
import { Outages } from "./outages.ts";
import { fleetDisk } from "./owners/fleet-disk.ts";

export type KeeperProcessOptions = Omit<KeeperOptions, "disk" | "fleet" | "transportOf"> & MemberPorts;

export interface FleetFigures {
  /** Whether it should get connections. */
  readonly isReady: boolean;
  /** What is wrong with an engine or another process, and what to do. */
  readonly outage: string | undefined;
  readonly processCount: number;
  readonly ownedCount: number;
  readonly forwardedCount: number;
  /** These two count from the start. */
  readonly takenCount: number;
  readonly lostCount: number;
}

export class KeeperProcess {
  readonly keeper: Keeper;
  readonly #options: KeeperProcessOptions;
  readonly #outages: Outages;
  readonly #timers = new Map<string, () => void>();
  #member!: FleetMember;
  #overview: Overview | undefined;
  #hasStandby = false;
  #freeBytes = Infinity;
  #closed: Promise<void> | undefined;

  /** The engines must be prepared. It closes the transport and the links when it closes. */
  constructor(options: KeeperProcessOptions) {
    const { log } = options;
    this.#options = options;
    this.#outages = new Outages(log);
    // Once a team has lost its fence, all its work fails for that one reason.
    const logOfTeams: Log = (level, text, fields) =>
      log?.(
        this.#member.ownedTeams.get(String(fields?.["team"]))?.hasEnded === true && level === "warn"
          ? "debug"
          : level,
        text,
        fields,
      );
    this.keeper = new Keeper({
      ...options,
      log: logOfTeams,
      disk: fleetDisk(
        () => ({ ownedTeams: this.#member.ownedTeams, registry: this.#member.parts.registry }),
        this,
      ),
      transport: this.#transportOf(undefined),
      transportOf: (id) => this.#transportOf(id),
      fleet: (parts) => (this.#member = new FleetMember({ ...options, ...parts }, this.#outages)),
    });
  }

  get restored(): Restored | undefined {
    return this.#overview?.restored ?? undefined;
  }

  freeBytes(): number {
    return this.#freeBytes;
  }

  /** The numbers of teams, accounts and bytes are those of all processes. */
  figures(): KeeperFigures {
    return { ...this.keeper.figures(), ...this.#overview?.totals };
  }

  fleetFigures(): FleetFigures {
    const { lease, ownedTeams, router } = this.#member;
    return {
      ...ownedTeams.counts,
      isReady: lease.id !== undefined && this.#closed === undefined,
      outage: this.#outages.first,
      processCount: lease.others.length + 1,
      ownedCount: ownedTeams.all().length,
      forwardedCount: router.forwardedCount,
    };
  }

  /** It serves once this has resolved. */
  async start(): Promise<void> {
    const { directory } = this.#options;
    await rm(directory, { recursive: true, force: true });
    await this.#repeat("look at the disk", TICK_MS, async () => {
      this.#freeBytes = await cacheRoomBytes(directory);
      this.#member.housekeeping.release();
    });
    await this.#repeat("check the engines", TICK_MS, () => this.#pulse());
    await this.#member.lease.keep();
    void this.#repeat("share the quotas", TICK_MS, () => this.#shareQuotas());
    void this.#repeat("greet the other processes", PULSE_MS, () => this.#greet());
    void this.#repeat("check the standby", PULSE_MS, () => this.#checkStandby());
    void this.#repeat("delete unused objects", COLLECTION_MS, () => this.collect());
  }

  async collect(): Promise<void> {
    const { database, clock } = this.#options;
    await collectGarbage(this.#options, clock.now());
    await findOrphans(this.#options, clock.now());
    await database.query("delete from lattice.processes where expires < now() - interval '1 hour'");
    // A process may have had a wrong clock.
    await database.query("update lattice.teams set tended_ms = 0 where tended_ms > $1", [
      clock.now() + MAINTENANCE_MS,
    ]);
  }

  /** Can be called twice. */
  close(): Promise<void> {
    return (this.#closed ??= this.#close());
  }

  /** All that is confirmed is in the engines already, so the clients need not wait until each team has closed. */
  async #close(): Promise<void> {
    const { clock, transport, links } = this.#options;
    const { lease, ownedTeams } = this.#member;
    for (const cancel of this.#timers.values()) cancel();
    const leaving = transport.close();
    const closing = this.keeper.close();
    await withTimeout({ clock, timeoutMs: HANDOVER_MS }, (over) => Promise.race([closing, nextAbort(over)]));
    const ending = lease.end();
    ownedTeams.endAll("the process stops");
    await ending;
    await Promise.all([leaving, closing, links.close(), ownedTeams.idle()]);
  }

  async #shareQuotas(): Promise<void> {
    const { housekeeping, sharedAccounts, parts } = this.#member;
    await housekeeping.reportSizes();
    await sharedAccounts.refresh();
    parts.teams.noteLimits();
  }

  async #pulse(): Promise<void> {
    const { database, bucket, clock, log } = this.#options;
    const before = this.restored;
    this.#overview = await readOverview(database);
    if (this.restored !== undefined && this.restored.atMs !== before?.atMs) {
      log?.("info", "the database was restored, and lacks later writes until members send them", {
        from: new Date(this.restored.fromMs).toISOString(),
      });
      // The caches still have those writes, so no member would send them.
      this.#member.ownedTeams.endAll("the database was restored");
    }
    try {
      // The key or the route of this process may have failed, while others keep the pulse going.
      const isDue =
        Math.abs(clock.now() - this.#overview.pulseMs) >= PULSE_MS || this.#outages.countOf("bucket") > 0;
      const cancel = clock.after(PULSE_MS, () =>
        this.#outages.note("bucket", `${bucket.name} does not answer: check its server`),
      );
      await (isDue ? advancePulse(this.#options, clock.now()) : bucket.get(MARK_KEY)).finally(cancel);
      this.#outages.note("bucket");
    } catch (error) {
      if (LatticeError.from(error).details["engine"] !== "bucket") throw error;
      this.#outages.note("bucket", error);
    }
  }

  /** A failover often leaves the database without one. The start has its own warning. */
  async #checkStandby(): Promise<void> {
    const [text] = await durabilityWarnings(this.#options.database);
    if (this.#hasStandby && text !== undefined) this.#options.log?.("warn", "warning", { text });
    this.#hasStandby = text === undefined;
  }

  async #greet(): Promise<void> {
    const { peers } = this.#member;
    const own = this.#options.transport.addresses();
    const stranger = (await peers.greet()).find(
      (theirs) => theirs.length > 0 && !theirs.some((each) => own.includes(each)),
    );
    const { unreachable } = peers;
    const problems = [
      unreachable &&
        `the process at ${unreachable.address} does not answer: give each process a peer address that the others can reach`,
      stranger &&
        `another process announces ${stranger[0]}, so teams depend on single processes: let all announce the same address`,
    ];
    this.#outages.note("processes", problems.find(Boolean));
  }

  /** Resolves after the first time. */
  async #repeat(task: string, pauseMs: number, work: () => Promise<void>): Promise<void> {
    const { clock, log } = this.#options;
    await work().catch(errorLog(log)(task));
    if (this.#closed === undefined)
      this.#timers.set(
        task,
        clock.after(pauseMs, () => void this.#repeat(task, pauseMs, work)),
      );
  }

  /** The clients, as the keeper or one of its teams sees them. */
  #transportOf(id: string | undefined): Transport {
    const { transport } = this.#options;
    const owned = id && this.#member.ownedTeams.get(id);
    const addresses = transport.addresses();
    return {
      self: transport.self,
      addresses: () => (this.#closed ? addresses : transport.addresses()),
      handle: (protocol, accept) => this.#member.router.handle(protocol, accept),
      open: (peer, protocol, how) =>
        owned
          ? this.#member.router.open(owned, { peer: toHex(peer), protocol }, how)
          : transport.open(peer, protocol, how),
      disconnect: (peer) => transport.disconnect(peer),
      close: async () => {},
      [Symbol.asyncDispose]: async () => {},
    };
  }
}
