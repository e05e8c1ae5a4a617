/**
 * Notices when another server answers at the address of a fleet's database, after a failover or a restart. That server
 * may lack the last commits. The *pulse* shows only a loss that includes one of its steps, which are seconds apart.
 *
 * A *primary* is one run of a PostgreSQL server that accepts writes, and is known by the time of its start. After each
 * change of the primary, a process deletes its caches, so members send again whatever is missing.
 *
 * The change counts as a restore, which is told to clients, in two cases:
 *  - A frame that this process has committed is gone.
 *  - PostgreSQL's *timeline* has risen, as it does when a standby is promoted, and the former primary had no
 *    synchronous standby. This case needs no process to survive, because the table `primaries` has those facts too.
 */
import { LatticeError, steadyNow, type Clock, type Log } from "@lattice/model";
import { COMMIT_MEMORY_MS, PULSE_MS } from "../limits.ts";
import { addTables } from "./additions.ts";
import type { Database } from "./engines.ts";
import { restoreNote } from "./pulse.ts";

interface Server {
  /** The time of its start. */
  readonly id: string;
  readonly isStandby: boolean;
  /** Whether its commits wait for a standby. */
  readonly isSynchronous: boolean;
}

interface Primary extends Omit<Server, "isStandby"> {
  /** Null if the server does not reveal it. */
  readonly timeline: number | null;
}

interface PrimaryWatchOptions {
  readonly database: Database;
  readonly clock: Clock;
  readonly log?: Log | undefined;
  /** Called first in each check. Rejects if the database is not the keeper's. */
  readonly checkDatabase?: () => Promise<void>;
  /** Called first after a change of the primary. The process must give up its teams. */
  readonly onChange?: () => void;
  /** Called last after such a change. `check` waits for it, and starts over if it has failed. */
  readonly catchUp?: () => Promise<void>;
}

/** The `details.engine` of an error which says that the database's address leads to the wrong server. */
export const WRONG_SERVER = "primary";

const SERVER_ID = "extract(epoch from pg_postmaster_start_time())::text";
/** The classes of SQLSTATE that say nothing about a statement: a lost connection, a lack of resources, a shutdown. */
const PASSING_STATE = /^(08|53|57)/;

export class PrimaryWatch {
  readonly #options: PrimaryWatchOptions;
  /** The last frame of each team that has had a commit lately. */
  readonly #commitByTeam = new Map<string, { readonly seq: number; readonly atMs: number }>();
  /** Undefined until the first check has passed. */
  #primary: Primary | undefined;
  /** All checks during a change wait for the same work. */
  #changing: Promise<void> | undefined;

  constructor(options: PrimaryWatchOptions) {
    this.#options = options;
  }

  /** The database has confirmed the frame with this number. */
  noteCommit(team: string, seq: number): void {
    this.#commitByTeam.set(team, { seq, atMs: steadyNow(this.#options.clock) });
  }

  /**
   * Deals with any change of the primary, and resolves with its id. Rejects if this process must not use the server.
   */
  async check(): Promise<string> {
    await this.#options.checkDatabase?.();
    const server = await this.#readServer();
    if (server.id === this.#primary?.id) {
      this.#primary = { ...this.#primary, isSynchronous: server.isSynchronous };
      return server.id;
    }

    this.#changing ??= this.#change().finally(() => (this.#changing = undefined));
    await this.#changing;
    return this.#primary!.id;
  }

  /**
   * Keeps the primary's row up to date, and must follow a `check`. The standby gets that row in order with all other
   * commits. So after a failover, `seen_ms` is a time up to which nothing was lost.
   */
  async noteSeen(): Promise<void> {
    const { database, clock } = this.#options;
    const { id, isSynchronous } = this.#primary!;
    await database.query(
      `update lattice.primaries set is_synchronous = $2, seen_ms = $3
       where id = $1 and id = ${SERVER_ID} and (is_synchronous <> $2 or abs(seen_ms - $3) >= $4)`,
      [id, isSynchronous, clock.now(), PULSE_MS],
    );

    for (const [team, { atMs }] of this.#commitByTeam)
      if (steadyNow(clock) - atMs > COMMIT_MEMORY_MS) this.#commitByTeam.delete(team);
  }

  /** Each step can be repeated, because any may fail, and all processes take them. */
  async #change(): Promise<void> {
    const { database, clock, log, onChange, catchUp } = this.#options;
    // The answer that has shown a change may have been a late one from the former server.
    if ((await this.#readServer()).id === this.#primary?.id) return;
    const isFirst = this.#primary === undefined;
    if (!isFirst) {
      onChange?.();
      // Other connections may still lead to the former server.
      await database.reconnect?.();
    }

    const primary = await this.#readPrimary();
    // A standby may have been promoted before it had the newest tables.
    await addTables(database);
    const rows = await database.query<Primary & { seenMs: number }>(
      `select id, timeline, is_synchronous as "isSynchronous", seen_ms as "seenMs" from lattice.primaries order by number desc`,
    );
    this.#refuseFormer(primary, rows);

    // The process that adds this primary's row judges the row before it. Each process also judges what it has seen.
    const earlierRow = rows.find(({ id }) => id !== primary.id);
    const formers = [this.#primary, earlierRow === rows[0] ? earlierRow : undefined];
    const mayLackCommits = formers.some(
      (former) => former?.isSynchronous === false && isAfter(primary, former),
    );
    if (mayLackCommits || (await this.#lacksFrame())) await this.#noteRestore(earlierRow?.seenMs);
    await database.query(
      "insert into lattice.primaries (id, timeline, is_synchronous, seen_ms) values ($1, $2, $3, $4) on conflict do nothing",
      [primary.id, primary.timeline, primary.isSynchronous, clock.now()],
    );

    if (!isFirst) {
      await catchUp?.();
      log?.("info", "the database has restarted or failed over, so all teams are loaded again");
    }
    this.#commitByTeam.clear();
    this.#primary = primary;
  }

  async #readServer(): Promise<Server> {
    const [server] = await this.#options.database.query<Server>(
      `select ${SERVER_ID} as id, pg_is_in_recovery() as "isStandby",
         current_setting('synchronous_standby_names') <> '' as "isSynchronous"`,
    );
    return server!;
  }

  async #readPrimary(): Promise<Primary> {
    const { database } = this.#options;
    const { isStandby, ...server } = await this.#readServer();
    if (isStandby) throw this.#wrongServer("a standby: let its address lead to the primary");

    // The name of a file of the log begins with the timeline, in hex. Some hosted servers refuse these functions.
    const [file] = await database
      .query<{ name: string }>("select pg_walfile_name(pg_current_wal_lsn()) as name", [], {
        isOptional: true,
      })
      .catch((error: unknown) => {
        if (!isRefusal(error)) throw error;
        return [];
      });
    return { ...server, timeline: file === undefined ? null : Number.parseInt(file.name.slice(0, 8), 16) };
  }

  /**
   * A former primary that has come back would confirm writes which the present one never gets. An upgrade of PostgreSQL
   * lowers the timeline too, but keeps the row of the last primary.
   */
  #refuseFormer(primary: Primary, rows: readonly Primary[]): void {
    const last = this.#primary;
    if (last !== undefined && isAfter(last, primary) && !rows.some(({ id }) => id === last.id))
      throw this.#wrongServer(
        "the server from before a failover: let its address lead to the new primary, or restart the keeper if this one is right",
      );
  }

  /** A team without a row proves nothing, because it may have been deleted. */
  async #lacksFrame(): Promise<boolean> {
    const commits = [...this.#commitByTeam];
    const behind = await this.#options.database.query(
      "select from unnest($1::text[], $2::bigint[]) c (team, seq) join lattice.teams t on t.id = c.team where t.seq < c.seq limit 1",
      [commits.map(([team]) => team), commits.map(([, { seq }]) => seq)],
    );
    return behind.length > 0;
  }

  /**
   * All processes read this note. A note that is later than `fromMs` covers this loss
   * already. Without `fromMs`, the last pulse gives the time.
   */
  async #noteRestore(fromMs: number | undefined): Promise<void> {
    const { database, clock, log } = this.#options;
    const [noted] = await database.query<{ fromMs: number }>(
      `update lattice.keeper set restored = ${restoreNote({ fromMs: "coalesce($1, pulse_ms)", atMs: "$2::float8" })}
       where restored is null or (restored -> 'atMs')::float8 <= coalesce($1, pulse_ms) returning restored -> 'fromMs' as "fromMs"`,
      [fromMs, clock.now()],
    );
    if (noted !== undefined)
      log?.("warn", "a failover may have lost confirmed writes: promote only a synchronous standby", {
        from: new Date(noted.fromMs).toISOString(),
      });
  }

  #wrongServer(what: string): LatticeError {
    return new LatticeError("unavailable", `${this.#options.database.name} is ${what}`, {
      details: { engine: WRONG_SERVER },
    });
  }
}

/** Whether a standby was promoted on the way from the `earlier` primary to the `later` one. */
function isAfter(later: Primary, earlier: Primary): boolean {
  return later.timeline !== null && earlier.timeline !== null && later.timeline > earlier.timeline;
}

/** Whether the server will always refuse this statement. Only an error that it has sent has a `severity`. */
function isRefusal(error: unknown): boolean {
  const { severity, code = "" } = ((error as Error).cause ?? {}) as { severity?: string; code?: string };
  return severity !== undefined && !PASSING_STATE.test(code);
}
