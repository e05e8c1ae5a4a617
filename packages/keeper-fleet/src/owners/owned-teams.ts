/**
 * Takes and releases the teams of one process. Service.
 *
 * Invariants
 *  1. The registry has a team only from the start of its owned until the end is cleaned up.
 *  2. The next owned of a team begins only after that.
 */
import { randomUUID } from "node:crypto";
import type { TeamRecord } from "@lattice/keeper";
import type { ProcessParts } from "@lattice/keeper/internal";
import { HASH_BYTES, LatticeError } from "@lattice/model";
import { errorLog, Turns } from "@lattice/node/internal/keeper";
import type { StoredTeamOptions } from "../cache/stored-team.ts";
import { Fence } from "../engines/fence.ts";
import { recordOf } from "../engines/records.ts";
import type { Lease, Process } from "./lease.ts";
import type { SharedAccounts } from "./shared-accounts.ts";
import { OwnedTeam } from "./owned-team.ts";

export interface Location {
  readonly id: string;
  readonly epoch: string;
  readonly record: TeamRecord | null;
  /** Null unless its lease runs. */
  readonly owner: (Process & { readonly leftMs: number }) | null;
}

interface OwnedTeamsOptions extends StoredTeamOptions, ProcessParts {
  readonly lease: Lease;
  readonly accounts: SharedAccounts;
}

const LOCATE = `select t.id, epoch, record, (
    select to_json(p) from (
      select id, address, load, extract(epoch from expires - now()) * 1000 as "leftMs"
      from lattice.processes where id = owner and expires > now()) p) as owner
  from lattice.teams t left join lattice.records on team = t.id where `;

export class OwnedTeams {
  readonly #options: OwnedTeamsOptions;
  readonly #all = new Map<string, OwnedTeam>();
  readonly #turns = new Turns();

  /** Since the start. */
  readonly counts = { takenCount: 0, lostCount: 0 };

  constructor(options: OwnedTeamsOptions) {
    this.#options = options;
  }

  /** Also one that has just ended. */
  get(id: string): OwnedTeam | undefined {
    return this.#all.get(id);
  }

  held(id: string): OwnedTeam | undefined {
    return this.get(id)?.hasEnded === false ? this.get(id) : undefined;
  }

  all(): OwnedTeam[] {
    return [...this.#all.values()].filter(({ hasEnded }) => !hasEnded);
  }

  async locate(by: "team" | "store", hash: string): Promise<Location | undefined> {
    if (hash.length !== 2 * HASH_BYTES) return undefined;
    const condition = by === "team" ? "t.id = $1" : "stores @> array[$1]";
    return (await this.#options.database.query<Location>(LOCATE + condition, [hash]))[0];
  }

  /** Undefined if another process owns it, or if there is no such team. */
  take(id: string, { creates = false } = {}): Promise<OwnedTeam | undefined> {
    return this.#turns.take(id, async () =>
      this.#all.has(id) ? this.held(id) : await this.#take(id, creates),
    );
  }

  /** Ends all ownedTeams at once. */
  endAll(fault?: string): void {
    for (const { fence } of this.all()) fence.end(fault);
  }

  /** Resolves when the ownedTeams that have ended are cleaned up. */
  idle(): Promise<void> {
    return this.#turns.idle();
  }

  async #take(id: string, creates: boolean): Promise<OwnedTeam | undefined> {
    const { database, lease, accounts, teams } = this.#options;
    const self = lease.id;
    const seen = await this.locate("team", id);
    const isFree = seen === undefined ? creates : (seen.owner?.id ?? self) === self;
    if (!isFree || self === undefined || teams.signal.aborted) return undefined;
    const fence = new Fence(database, { team: id, epoch: randomUUID() });
    const taken = await database.query(
      `insert into lattice.teams as t (id, epoch, owner, tended_ms) values ($1, $2, $3, $5)
       on conflict (id) do update set epoch = $2, owner = $3 where t.epoch = $4 returning 1`,
      [id, fence.epoch, self, seen?.epoch, this.#options.clock.now()],
    );
    if (taken.length === 0) return undefined;
    const record = await recordOf(database, id);
    if (record !== undefined) await accounts.learn([record.grant.account]);
    return lease.id === self ? await this.#begin(fence, record) : undefined;
  }

  async #begin(fence: Fence, record: TeamRecord | undefined): Promise<OwnedTeam | undefined> {
    const { registry, calls, log } = this.#options;
    const id = fence.team;
    const owned = new OwnedTeam(fence, record, this.#options);
    this.#all.set(id, owned);
    this.counts.takenCount += 1;
    log?.("info", "team taken", { team: id });
    fence.signal.addEventListener("abort", () => void this.#turns.take(id, () => this.#cleanUp(owned)));
    // A restored database may have a team that was deleted later.
    if (record !== undefined && registry.customers.isDeleted(id, record.grant)) await calls.delete({ id });
    else if (record !== undefined) registry.put(record);
    return this.held(id);
  }

  async #cleanUp({ fence, cache }: OwnedTeam): Promise<void> {
    const { teams, lease, log } = this.#options;
    const { team: id, fault } = fence;
    const hasLease = lease.id !== undefined;
    this.counts.lostCount += Number(fault !== undefined);
    // One line about the lease is enough for all teams.
    if (fault === undefined || !hasLease) log?.("info", "team released", { team: id });
    else log?.("warn", "a team is loaded again", { team: id, text: LatticeError.from(fault).message });
    await teams.inTurn(id, () => teams.forget(id));
    if (hasLease) await this.#release(fence).catch(errorLog(log)("release a team"));
    await cache.discard().catch(errorLog(log)("delete a cache"));
    this.#all.delete(id);
  }

  /** The new epoch stops a statement that is still on its way. Only then is it certain that a team has no record. */
  async #release({ team, epoch }: Fence): Promise<void> {
    const { database } = this.#options;
    const next = randomUUID();
    await database.query("update lattice.teams set owner = null, epoch = $3 where id = $1 and epoch = $2", [
      team,
      epoch,
      next,
    ]);
    if (this.get(team)!.saved === undefined)
      await database.query(
        `with gone as (
           delete from lattice.teams where id = $1 and epoch = $2 and not exists (select from lattice.records where team = $1) returning id)
         update lattice.objects set delete_ms = 0 from gone where team = $1`,
        [team, next],
      );
  }
}
