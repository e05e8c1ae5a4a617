/**
 * The regular checks that each process of a fleet makes of its *engines*: PostgreSQL and the bucket. They find a
 * database that was restored from a backup or has failed over, a bucket that this process cannot reach, and a database that has lost its
 * standby.
 *
 * They also keep the *pulse* going. That is a counter in both engines, so a database that has gone back in time has a
 * lower one than the bucket. The first process that finds the pulse older than `PULSE_MS` raises it.
 */
import type { Restored } from "@lattice/keeper";
import { LatticeError, type Clock, type Log } from "@lattice/model";
import type { Engines } from "./engines/engines.ts";
import { durabilityWarnings } from "./engines/prepare-engines.ts";
import { PrimaryWatch, WRONG_SERVER } from "./engines/primary-watch.ts";
import { advancePulse, isPulseBehind, MARK_KEY, readOverview, type Overview } from "./engines/pulse.ts";
import { PULSE_MS } from "./limits.ts";
import { readTroubles, type Troubles } from "./monitoring/watch-list.ts";
import type { Outages } from "./outages.ts";

interface EngineMonitorOptions extends Engines {
  readonly clock: Clock;
  readonly log?: Log | undefined;
  readonly outages: Outages;
  /** Rejects if the database is not the keeper's. */
  readonly checkDatabase: () => Promise<void>;
  /** Called for each restore that is new to this process. The first check also reports one from before the start. */
  readonly onRestore: () => void;
  /** Called when the database has restarted or failed over. */
  readonly onNewPrimary: () => void;
}

export class EngineMonitor {
  readonly primary: PrimaryWatch;
  readonly #options: EngineMonitorOptions;
  /** Undefined until the database has answered once. */
  #overview: Overview | undefined;
  /**
   * Whether the last check has found the database's settings safe. It begins as false, so that the first check does not
   * repeat the warning that the process prints when it starts.
   */
  #wasDurable = false;
  #troubles: Troubles = { damagedTeamCount: 0, damagedTeams: [], dueSnapshotCount: 0 };

  constructor(options: EngineMonitorOptions) {
    this.#options = options;
    this.primary = new PrimaryWatch({
      ...options,
      onChange: options.onNewPrimary,
      catchUp: () => this.#catchUp(),
    });
  }

  /** The last time that the data went back, if it ever has. */
  get restored(): Restored | undefined {
    return this.#overview?.restored ?? undefined;
  }

  /** The sums over the teams of all processes, as of the last pulse. */
  get totals(): Overview["totals"] | undefined {
    return this.#overview?.totals;
  }

  /** The teams of all processes that need attention, as of the last `checkTeams`. */
  get troubles(): Troubles {
    return this.#troubles;
  }

  /** Rejects if the database fails. A wrong server, or a failure of the bucket, is noted as an outage instead. */
  async check(): Promise<void> {
    const { outages } = this.#options;
    try {
      // This comes first, because a pulse on the wrong server would make the right one look restored.
      await this.primary.check();
      outages.noteSuccess("primary");
      const overview = await this.#readOverview();
      await this.primary.noteSeen();
      await this.#checkBucket(overview);
    } catch (error) {
      const { engine } = LatticeError.from(error).details;
      if (engine !== "bucket" && engine !== WRONG_SERVER) throw error;
      outages.noteFailure(engine, error);
    }
  }

  /** Names the damaged teams in the log of each process, because the health check of each sends the operator there. */
  async checkTeams(): Promise<void> {
    const known = this.#troubles.damagedTeams;
    this.#troubles = await readTroubles(this.#options.database);

    const { damagedTeamCount: count, damagedTeams } = this.#troubles;
    if (damagedTeams.some((team) => !known.includes(team)))
      this.#options.log?.("info", "damaged teams wait for their members to send what is lost", {
        count,
        teams: damagedTeams.join(" "),
      });
  }

  /** Warns when the database stops being durable. A failover often leaves it without a standby. */
  async checkDurability(): Promise<void> {
    const [text] = await durabilityWarnings(this.#options.database);
    if (this.#wasDurable && text !== undefined) this.#options.log?.("warn", "warning", { text });
    this.#wasDurable = text === undefined;
  }

  /** Each decision of the operator raises the pulse, so a failover that has lost one leaves the pulse behind. */
  async #catchUp(): Promise<void> {
    if (await isPulseBehind(this.#options)) await advancePulse(this.#options, this.#options.clock.now());
    await this.#readOverview();
  }

  async #readOverview(): Promise<Overview> {
    const { database, log, onRestore } = this.#options;
    const overview = await readOverview(database);
    const knownRestore = this.restored;
    this.#overview = overview;

    const { restored } = this;
    // The note of a restore stays in the database for good. `atMs` is when it was noticed, and distinguishes a new one
    // from the last.
    if (restored !== undefined && restored.atMs !== knownRestore?.atMs) {
      log?.("info", "the database was restored, and lacks later writes until members send them", {
        from: new Date(restored.fromMs).toISOString(),
      });
      onRestore();
    }
    return overview;
  }

  /**
   * Raises the pulse if that is due. Otherwise it only reads the mark: the access key or the route of this process may
   * have failed while others keep the pulse going. During an outage it always raises the pulse, so that only a write can
   * end the outage.
   */
  async #checkBucket({ pulseMs }: Overview): Promise<void> {
    const { bucket, clock, outages } = this.#options;
    // A process whose clock is ahead may have dated the pulse in the future, which must not put off the next one.
    const isPulseDue = Math.abs(clock.now() - pulseMs) >= PULSE_MS || outages.failureCountOf("bucket") > 0;
    // A request to a silent bucket fails only after all its attempts have timed out. This timer notes the outage
    // sooner.
    const cancelAlarm = clock.after(PULSE_MS, () =>
      outages.noteFailure("bucket", `${bucket.name} does not answer: check its server`),
    );
    const request = isPulseDue ? advancePulse(this.#options, clock.now()) : bucket.get(MARK_KEY);
    await request.finally(cancelAlarm);
    outages.noteSuccess("bucket");
  }
}
