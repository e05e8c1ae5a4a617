/** Stores and syncs the encrypted stores of many teams (keepers.md). It never dials, and never writes to a store. Service. */
import { LatticeError, toHex, type PubKey } from "@lattice/model";
import type { Channel } from "@lattice/net";
import { accept, hangUp, KEEP_PROTOCOL, readFirst, refuse } from "@lattice/node/internal/keeper";
import { keepers } from "@lattice/proto";
import { Customers, type Limits } from "./accounts/customers.ts";
import type { Grant } from "./accounts/grant.ts";
import { openHost } from "./accounts/guests.ts";
import { assertRoomForTeam, judgeRequest } from "./accounts/keep-request.ts";
import { Operator } from "./accounts/operator.ts";
import { Registry } from "./accounts/registry.ts";
import { Alarms } from "./alarms.ts";
import { serveTeams } from "./front.ts";
import { IDLE_MS, LOGGED_REFUSALS_MAX, SWEEP_MS } from "./limits.ts";
import { mayOpen } from "./team-record.ts";
import type { Team } from "./team/team.ts";
import { Teams, type TeamsOptions } from "./teams.ts";
import { Upkeep, type BackupReport, type TeamProblem } from "./upkeep.ts";

export interface KeeperOptions extends TeamsOptions {
  /** It signs the tokens. */
  readonly tokenKey: PubKey;
  /** These identities need no token. Each is an account with these limits. */
  readonly allowList?: (Limits & { readonly keys: readonly PubKey[] }) | undefined;
}

export interface KeeperFigures {
  readonly teamCount: number;
  readonly openTeamCount: number;
  /** Those that still lack what damage has taken. */
  readonly damagedTeamCount: number;
  readonly sessionCount: number;
  readonly accountCount: number;
  readonly fullAccountCount: number;
  readonly usedBytes: number;
  readonly isDiskFull: boolean;
  /** This and the next three count from the start. */
  readonly openedCount: number;
  readonly failedOpeningCount: number;
  readonly damageCount: number;
  /** Of requests to add a team. */
  readonly refusalCount: number;
  /** When the last round of backups that had no error began; 0 if there was none. */
  readonly backupMs: number;
}

type Judged = ReturnType<typeof judgeRequest> & { readonly isGuest: boolean };

export class Keeper implements AsyncDisposable {
  readonly #options: KeeperOptions;
  readonly #registry: Registry;
  readonly #teams: Teams;
  readonly #upkeep: Upkeep;
  readonly #alarms: Alarms;
  readonly #allowed = new Map<string, Grant>();
  /** The teams without a usable record. */
  readonly #unusable: string[] = [];
  #refusalCount = 0;
  #logged = { minute: 0, count: 0 };
  #cancelSweep: () => void;
  #closed: Promise<void> | undefined;

  readonly operator: Operator;

  /** It takes channels from now on, and closes the transport when it closes. */
  constructor(options: KeeperOptions) {
    const { disk, transport, clock, allowList, log } = options;
    const registry = new Registry(new Customers(disk.terms.read()));
    const teams = new Teams(registry, options);
    this.#options = options;
    this.#registry = registry;
    this.#teams = teams;
    this.#upkeep = new Upkeep(registry, teams, options);
    this.operator = new Operator(registry, teams, options);
    // A backup may have a team that was deleted later.
    for (const record of disk.records((id) => this.#unusable.push(id)))
      if (registry.customers.isDeleted(record.id, record.grant))
        teams
          .inTurn(record.id, () => teams.drop(record.id))
          .catch((error: unknown) =>
            log?.("warn", "cannot remove a deleted team", {
              team: record.id,
              text: LatticeError.from(error).message,
            }),
          );
      else registry.put(record);
    for (const key of allowList?.keys ?? []) {
      const { quotaBytes, teamCountMax } = allowList!;
      const grant = {
        account: toHex(key),
        quotaBytes,
        teamCountMax,
        issuedMs: Math.floor(clock.now()),
        expiresMs: 0,
      };
      this.#allowed.set(grant.account, grant);
      registry.noteGrant(grant);
    }
    this.#alarms = new Alarms(registry, teams, options);
    serveTeams(
      transport,
      { find: (...request) => this.#find(...request), opened: () => teams.open.values() },
      clock,
    );
    transport.handle(KEEP_PROTOCOL, (channel) => void this.#answer(channel));
    this.#cancelSweep = clock.after(options.idleMs ?? IDLE_MS, () => void this.#sweepRegularly());
  }

  figures(): KeeperFigures {
    const [accounts, { open, counts, diskRoomBytes }] = [this.#registry.accounts(), this.#teams];
    const unusable = this.#unusable.filter((id) => this.#options.disk.has(id));
    return {
      ...counts,
      refusalCount: this.#refusalCount,
      backupMs: this.#upkeep.backupMs,
      teamCount: this.#registry.size,
      openTeamCount: open.size,
      damagedTeamCount:
        this.#registry.teams().filter(({ damagedMs }) => damagedMs !== undefined).length +
        unusable.filter((id) => this.#registry.get(id) === undefined).length,
      sessionCount: open.values().reduce((sum, team) => sum + team.sessionCount, 0),
      accountCount: accounts.length,
      fullAccountCount: accounts.filter(({ grant, usedBytes }) => usedBytes >= grant.quotaBytes).length,
      usedBytes: accounts.reduce((sum, { usedBytes }) => sum + usedBytes, 0),
      isDiskFull: diskRoomBytes <= 0,
    };
  }

  /** Drops the teams whose time is up, scrubs those that are due, and backs up those that have changed. Never rejects. */
  sweep(): Promise<void> {
    return this.#upkeep.sweep();
  }

  /** See `Upkeep`. */
  verify(): Promise<TeamProblem[]> {
    return this.#upkeep.verify();
  }

  /** Backs up all teams now, and keeps that as a generation. */
  backUp(): Promise<BackupReport> {
    return this.#upkeep.backUp({ isAsked: true });
  }

  /** Can be called twice. */
  close(): Promise<void> {
    return (this.#closed ??= this.#close());
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #close(): Promise<void> {
    this.#cancelSweep();
    this.#alarms.stop();
    await this.#teams.end();
    await this.#upkeep.idle();
    await this.#options.transport.close();
  }

  async #find(
    genesisHash: string,
    passes: readonly Uint8Array[],
    witnesses: readonly Uint8Array[] = [],
  ): Promise<Team | undefined> {
    const record = this.#registry.ofStore(genesisHash);
    if (record === undefined || !mayOpen(record, [...passes, ...witnesses])) return undefined;
    const team = await this.#teams.reach(record.id);
    return team?.bars(passes) === true ? undefined : team;
  }

  async #answer(channel: Channel): Promise<void> {
    const { clock, transport, tokenKey, log } = this.#options;
    const peer = toHex(channel.peer);
    let account: string | undefined;
    try {
      const { first: request } = await readFirst(channel, keepers.KeepRequest, clock);
      const host =
        request.host === undefined || request.grant.length > 0
          ? undefined
          : await openHost({ registry: this.#registry, teams: this.#teams }, request.host, channel.peer);
      const judge = {
        identity: transport.self,
        tokenKey,
        nowMs: clock.now(),
        allowed: host?.grant ?? this.#allowed.get(peer),
      };
      const judged = { ...judgeRequest(request, judge), isGuest: host !== undefined };
      ({ account } = judged.grant);
      const isOwn = await this.#teams.inTurn(judged.id, () => this.#take(judged, channel.peer));
      if (isOwn) (await (host && this.#teams.reach(host.id)))?.seat(channel.peer, judged.id);
      await accept(channel, transport.addresses().join(" "));
      await hangUp(channel, clock);
    } catch (error) {
      const refusal = forPeer(error);
      this.#refusalCount += 1;
      if (this.#mayLogRefusal())
        log?.("info", "a request to add a team is refused", {
          peer,
          ...(account && { account }),
          text: LatticeError.from(error).message,
        });
      await refuse(channel, refusal, clock);
    }
  }

  /**
   * A team stays on trial until its log names this keeper. Anybody may know a genesis, so the latest request wins until then.
   * Resolves with whether the sender may decide who pays.
   */
  async #take(judged: Judged, peer: PubKey): Promise<boolean> {
    const { id, genesis, grant, isGuest } = judged;
    this.#registry.customers.assertMayAdd(id, grant, { isGuest });
    const known = this.#registry.get(id) && (await this.#teams.opened(id));
    if (known === undefined || known.isOnTrial) return await this.#takeOnTrial(judged, peer).then(() => true);
    const record = this.#registry.get(id)!;
    if (known.isRootLost) await known.begin(genesis, peer);
    if (known.bars([peer])) return false;
    if (!isGuest && (record.grant.account !== grant.account || record.isGuest === true))
      assertRoomForTeam(this.#registry.accountOf(grant));
    if (!isGuest || record.isGuest === true) known.noteApplicant(peer);
    if (!known.isAdmin(peer)) return false;
    if (isGuest) return true;
    await this.#teams.save({ ...this.#registry.get(id)!, grant, isGuest: undefined, hostlessMs: undefined });
    known.noteLimits();
    return true;
  }

  async #takeOnTrial({ id, genesis, grant, isGuest }: Judged, peer: PubKey): Promise<void> {
    const { clock, disk, log } = this.#options;
    const before = this.#registry.get(id);
    if (before?.grant.account !== grant.account || (before.isGuest === true && !isGuest))
      assertRoomForTeam(this.#registry.accountOf(grant), { isGuest });
    if (this.#teams.diskRoomBytes <= 0)
      throw new LatticeError("resource-exhausted", "its disk is full: tell its operator");
    await this.#teams.close(id);
    // A team whose record is unusable still has its data.
    const isNew = !disk.has(id);
    const [registrant, activeMs] = [toHex(peer), clock.now()];
    const known = this.#registry.get(id);
    this.#registry.put({
      id,
      grant,
      stores: [id],
      passes: [],
      bytes: 0,
      isOpen: true,
      registrant,
      activeMs,
      ...(isGuest && { isGuest }),
      ...(isNew ? { scrubbedMs: activeMs, isChecked: true } : { isChecked: known?.isChecked }),
    });
    try {
      await (await this.#teams.opened(id)).begin(genesis, peer);
    } catch (error) {
      if (isNew) await this.#teams.drop(id);
      throw error;
    }
    log?.("info", "team added", { team: id, account: grant.account, ...(isGuest && { guest: true }) });
  }

  /** Strangers must not fill the log. */
  #mayLogRefusal(): boolean {
    const minute = Math.floor(this.#options.clock.now() / 60_000);
    this.#logged = { minute, count: this.#logged.minute === minute ? this.#logged.count + 1 : 1 };
    return this.#logged.count <= LOGGED_REFUSALS_MAX;
  }

  async #sweepRegularly(): Promise<void> {
    await this.sweep();
    if (this.#closed === undefined)
      this.#cancelSweep = this.#options.clock.after(SWEEP_MS, () => void this.#sweepRegularly());
  }
}

/** Other errors may name the keeper's files. */
function forPeer(cause: unknown): LatticeError {
  const error = LatticeError.from(cause);
  const codes = ["permission-denied", "resource-exhausted", "invalid-argument", "unavailable"];
  const isTheirs = codes.includes(error.code) && error.details["file"] === undefined;
  return isTheirs
    ? error
    : new LatticeError("unavailable", "it cannot take the store now: tell its operator");
}
