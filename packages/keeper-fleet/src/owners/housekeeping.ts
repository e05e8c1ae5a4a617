/** What a process does regularly with the teams that it owns, and with those that nobody owns. Service. */
import type { ProcessParts } from "@lattice/keeper/internal";
import type { Clock, Log } from "@lattice/model";
import { errorLog } from "@lattice/node/internal/keeper";
import type { Database } from "../engines/engines.ts";
import { CACHE_KEEP_MS, CACHE_ROOM_BYTES, QUOTA_TOLERANCE, MAINTENANCE_MS } from "../limits.ts";
import type { Outages } from "../outages.ts";
import type { Lease } from "./lease.ts";
import type { OwnedTeam } from "./owned-team.ts";
import type { OwnedTeams } from "./owned-teams.ts";

interface HousekeepingOptions extends ProcessParts {
  readonly database: Database;
  readonly ownedTeams: OwnedTeams;
  readonly lease: Lease;
  readonly outages: Outages;
  readonly load: () => number;
  readonly clock: Clock;
  readonly log?: Log | undefined;
}

export class Housekeeping {
  readonly #options: HousekeepingOptions;

  constructor(options: HousekeepingOptions) {
    this.#options = options;
  }

  /** Saves the records of open teams whose size matters to other processes. */
  async reportSizes(): Promise<void> {
    const { registry, teams, ownedTeams } = this.#options;
    for (const { fence, saved } of ownedTeams.all()) {
      const record = registry.get(fence.team);
      if (record === undefined || saved === undefined || teams.isBusy(record.id)) continue;
      if (
        Math.abs(record.bytes - saved.bytes) >
        registry.accountOf(record.grant).grant.quotaBytes * QUOTA_TOLERANCE
      )
        await teams.saveSoon(record.id);
    }
  }

  /** Releases the teams that are idle, and those that only another process can serve. */
  release(): void {
    const { registry, teams, ownedTeams, lease, clock, load, outages } = this.#options;
    // By then, the others would have reported an outage that they share.
    const isUnfit = teams.diskRoomBytes <= 0 || outages.countOf("bucket") > 3;
    if (isUnfit && lease.others.some((other) => other.load < 1))
      return ownedTeams.endAll("this process lacks its disk or the bucket");
    const keepMs = load() >= 1 || teams.diskRoomBytes < CACHE_ROOM_BYTES ? 0 : CACHE_KEEP_MS;
    for (const { fence, cache, isPinned, usedMs } of ownedTeams.all()) {
      const id = fence.team;
      const isIdle = !isPinned && !teams.open.has(id) && !teams.isBusy(id);
      if (cache.isGone) fence.end("its cache was deleted");
      else if (isIdle && (registry.get(id) === undefined || clock.now() - usedMs >= keepMs)) fence.end();
    }
  }

  /** Yields the teams that this process owns, and then takes those that nobody has tended for a day. Never throws. */
  async *dueTeams(): AsyncIterable<string> {
    const { ownedTeams, teams, log } = this.#options;
    for (const owned of ownedTeams.all()) {
      using _ = owned.pin();
      if (!owned.hasEnded) yield owned.fence.team;
    }
    const next = (): Promise<OwnedTeam | undefined> =>
      this.#takeDue().catch(errorLog(log)("find a team to tend"));
    for (let owned; (owned = await next());) {
      using _ = owned.pin();
      // Its owner has died, so only an opening shows what it has to delete.
      if (owned.saved?.isOpen === true)
        await teams.reach(owned.fence.team).catch(errorLog(log)("open a team"));
      yield owned.fence.team;
      await owned.stored.compact();
    }
  }

  async #takeDue(): Promise<OwnedTeam | undefined> {
    const { database, ownedTeams, load, lease, clock } = this.#options;
    while (lease.id !== undefined && load() < 1) {
      const [due] = await database.query<{ id: string }>(
        `update lattice.teams set tended_ms = $2 where id = (
           select id from lattice.teams t
           where tended_ms < $2::float8 - $3
             and (owner = $1 or not exists (select from lattice.processes p where p.id = owner and expires > now()))
           order by tended_ms limit 1 for update skip locked)
         returning id`,
        [lease.id, clock.now(), MAINTENANCE_MS],
      );
      const owned = due && (await ownedTeams.take(due.id));
      if (due === undefined || owned !== undefined) return owned;
    }
    return undefined;
  }
}
