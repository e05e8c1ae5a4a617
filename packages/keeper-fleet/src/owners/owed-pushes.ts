/**
 * Opens the teams of a *fleet* that may owe pushes, and have lost their owner. Service.
 *
 * The recipients' pages may be closed, so no member may ask for such a team before its notices expire. The search reads all
 * records, so it runs only when this process starts, when a lease has ended, when this process has lost a team, and a while after a team has failed to open.
 */
import type { ProcessParts } from "@lattice/keeper/internal";
import { steadyNow, type Clock, type Log } from "@lattice/model";
import { MINUTE_MS } from "@lattice/model/internal/time-units";
import { errorLog } from "@lattice/node/internal/keeper";
import type { Database } from "../engines/engines.ts";
import { FULL_LOAD } from "../limits.ts";
import type { Lease } from "./lease.ts";
import type { OwnedTeams } from "./owned-teams.ts";

/** The condition on the record is `mayOwePushes`. A team that this process has just lost may still name it as its owner. */
const FIND_OWING = `select t.id from lattice.teams t join lattice.records r on r.team = t.id
  where (t.owner = $1 or not exists (select from lattice.processes p where p.id = t.owner and expires > now()))
    and (record ->> 'pushDuty' = 'owed' or (record ->> 'pushDuty' = 'subscribed'
      and (record ->> 'isOpen' = 'true' or record -> 'pushedMs' is distinct from record -> 'activeMs')))`;

/** A team that never opens must not cause a search and an error at each tick. */
const RETRY_MS = MINUTE_MS;

interface OwedPushesOptions extends Pick<ProcessParts, "teams"> {
  readonly database: Database;
  readonly clock: Clock;
  readonly lease: Lease;
  readonly ownedTeams: OwnedTeams;
  /** The share of this process's room for teams that is in use. */
  readonly load: () => number;
  readonly log?: Log | undefined;
}

export class OwedPushes {
  readonly #options: OwedPushesOptions;
  #leaseIds: readonly string[] = [];
  #lostCount = 0;
  /** The steady time of the next search. */
  #dueMs = -Infinity;

  constructor(options: OwedPushesOptions) {
    this.#options = options;
  }

  /** A search that fails, or finds no room, stays due. */
  async resume(): Promise<void> {
    const { database, lease, load, clock, log } = this.#options;
    if (lease.id === undefined || load() >= FULL_LOAD) return;
    this.#noteChanges([lease.id, ...lease.others.map(({ id }) => id)]);
    if (steadyNow(clock) < this.#dueMs) return;

    let nextMs = Infinity;
    for (const { id } of await database.query<{ id: string }>(FIND_OWING, [lease.id])) {
      if (load() >= FULL_LOAD) return;
      try {
        if (!(await this.#open(id))) nextMs = -Infinity;
      } catch (error) {
        errorLog(log)("open a team")(error);
        nextMs = Math.min(nextMs, steadyNow(clock) + RETRY_MS);
      }
    }
    this.#dueMs = nextMs;
  }

  /** Resolves with false if the team is still being cleaned up here. Another process may have been faster, which is as good. */
  async #open(id: string): Promise<boolean> {
    const { ownedTeams, teams } = this.#options;
    const owned = await ownedTeams.take(id);
    if (owned === undefined) return ownedTeams.get(id) === undefined;
    using _ = owned.pin();
    await teams.reach(id);
    return true;
  }

  #noteChanges(leaseIds: readonly string[]): void {
    const { lostCount } = this.#options.ownedTeams.counts;
    const isDue = lostCount !== this.#lostCount || this.#leaseIds.some((id) => !leaseIds.includes(id));
    if (isDue) this.#dueMs = -Infinity;
    this.#leaseIds = leaseIds;
    this.#lostCount = lostCount;
  }
}
