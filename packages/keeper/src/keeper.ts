/**
 * Stores and syncs the encrypted stores of many teams (keepers.md). Service.
 *
 * Invariants
 *  1. All that opens, closes, copies or removes a team runs in that team's turn.
 *  2. A team's record says that it is open before it takes anything in. So after a crash, no member is refused for an old record.
 *  3. The keeper never dials, and never writes to a store.
 */
import { LatticeError, toHex, type PubKey } from "@lattice/model";
import type { Channel } from "@lattice/net";
import {
  accept,
  errorLog,
  hangUp,
  KEEP_PROTOCOL,
  readFirst,
  refuse,
  Turns,
  type Logged,
} from "@lattice/node/internal/keeper";
import { keepers } from "@lattice/proto";
import { serveTeams } from "./front.ts";
import type { Grant } from "./grant.ts";
import { assertRoomForTeam, judgeRequest } from "./keep-request.ts";
import { IDLE_MS, OPEN_TEAMS_MAX, RELEASED_KEEP_MS, SWEEP_MS } from "./limits.ts";
import { Registry } from "./registry.ts";
import { passOf, type TeamRecord } from "./team-record.ts";
import { Team, type TeamOptions } from "./team/team.ts";

export interface KeeperOptions extends Omit<TeamOptions, "registry" | "idleMs" | "onIdle" | "onStanding"> {
  /** It signs the tokens. */
  readonly tokenKey: PubKey;
  /** These identities need no token. Each is an account with these limits. */
  readonly allowList?:
    | (Pick<Grant, "quotaBytes" | "teamCountMax"> & { readonly keys: readonly PubKey[] })
    | undefined;
  /** Default: a minute. */
  readonly idleMs?: number | undefined;
  /** Default: 500. */
  readonly openTeamsMax?: number | undefined;
}

export interface KeeperFigures {
  readonly teamCount: number;
  readonly openTeamCount: number;
  readonly sessionCount: number;
  readonly accountCount: number;
  readonly fullAccountCount: number;
  readonly usedBytes: number;
  /** Since the start. */
  readonly openedCount: number;
  readonly failedOpeningCount: number;
  /** When the last round of backups that had no error began; 0 if there was none. */
  readonly backupMs: number;
}

export class Keeper implements AsyncDisposable {
  readonly #options: KeeperOptions;
  readonly #logged: Logged;
  readonly #registry = new Registry();
  readonly #turns = new Turns();
  readonly #open = new Map<string, Team>();
  readonly #allowed = new Map<string, Grant>();
  readonly #counts = { openedCount: 0, failedOpeningCount: 0, backupMs: 0 };
  #openingCount = 0;
  #cancelSweep: () => void;
  #closed: Promise<void> | undefined;

  /** It takes channels from now on, and closes the transport when it closes. */
  constructor(options: KeeperOptions) {
    const { disk, transport, clock, allowList } = options;
    this.#options = options;
    this.#logged = errorLog(options.log);
    for (const record of disk.records()) this.#registry.put(record);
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
      this.#registry.noteGrant(grant);
    }
    serveTeams(
      transport,
      { find: (hash, passes) => this.#find(hash, passes), opened: () => this.#open.values() },
      clock,
    );
    transport.handle(KEEP_PROTOCOL, (channel) => void this.#answer(channel));
    this.#cancelSweep = clock.after(options.idleMs ?? IDLE_MS, () => void this.#sweepRegularly());
  }

  figures(): KeeperFigures {
    const accounts = this.#registry.accounts();
    return {
      ...this.#counts,
      teamCount: this.#registry.size,
      openTeamCount: this.#open.size,
      sessionCount: this.#open.values().reduce((sum, team) => sum + team.sessionCount, 0),
      accountCount: accounts.length,
      fullAccountCount: accounts.filter(({ grant, usedBytes }) => usedBytes >= grant.quotaBytes).length,
      usedBytes: accounts.reduce((sum, { usedBytes }) => sum + usedBytes, 0),
    };
  }

  /** Drops the teams whose time is up, and backs up those that have changed. An open team closes for that. Never rejects. */
  async sweep(): Promise<void> {
    const { clock, disk, log } = this.#options;
    const startMs = clock.now();
    let hasFailed = false;
    for (const { id } of this.#registry.teams()) {
      if (this.#closed !== undefined) return;
      await this.#turns
        .take(id, () => this.#tend(id))
        .catch((error: unknown) => {
          hasFailed = true;
          log?.("warn", "cannot drop or back up a team", {
            team: id,
            text: LatticeError.from(error).message,
          });
        });
    }
    if (hasFailed || disk.backup === undefined) return;
    this.#counts.backupMs = startMs;
    log?.("info", "backup complete", { teams: this.#registry.size });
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
    await this.#turns.idle();
    await Promise.all([...this.#open.keys()].map((id) => this.#closeSoon(id)));
    await this.#options.transport.close();
  }

  async #find(genesisHash: string, passes: readonly Uint8Array[]): Promise<Team | undefined> {
    const record = this.#registry.ofStore(genesisHash);
    if (record === undefined) return undefined;
    if (!record.isOpen && !passes.some((pass) => record.passes.includes(passOf(pass)))) return undefined;
    return await this.#turns.take(
      record.id,
      async () => this.#registry.get(record.id) && (await this.#opened(record.id)),
    );
  }

  async #answer(channel: Channel): Promise<void> {
    const { clock, transport, tokenKey } = this.#options;
    try {
      const { first: request } = await readFirst(channel, keepers.KeepRequest, clock);
      const judge = {
        identity: transport.self,
        tokenKey,
        nowMs: clock.now(),
        allowed: this.#allowed.get(toHex(channel.peer)),
      };
      const judged = judgeRequest(request, judge);
      await this.#turns.take(judged.id, () => this.#take(judged, channel.peer));
      await accept(channel, transport.addresses().join(" "));
      await hangUp(channel, clock);
    } catch (error) {
      await refuse(channel, forPeer(error), clock);
    }
  }

  /** A team stays on trial until its log names this keeper. Anybody may know a genesis, so the latest request wins until then. */
  async #take({ id, genesis, grant }: ReturnType<typeof judgeRequest>, peer: PubKey): Promise<void> {
    const known = this.#registry.get(id) && (await this.#opened(id));
    if (known === undefined || known.isOnTrial) return await this.#takeOnTrial({ id, genesis, grant }, peer);
    const record = this.#registry.get(id)!;
    if (known.isRootLost) await known.begin(genesis, peer);
    if (!known.isAdmin(peer)) return;
    if (record.grant.account !== grant.account) assertRoomForTeam(this.#registry.accountOf(grant));
    await this.#save({ ...this.#registry.get(id)!, grant });
  }

  async #takeOnTrial({ id, genesis, grant }: ReturnType<typeof judgeRequest>, peer: PubKey): Promise<void> {
    const { clock, disk, log } = this.#options;
    if (this.#registry.get(id)?.grant.account !== grant.account)
      assertRoomForTeam(this.#registry.accountOf(grant));
    await this.#closeTeam(id);
    // A team whose record is unusable still has its data.
    const isNew = !disk.has(id);
    const [registrant, activeMs] = [toHex(peer), clock.now()];
    this.#registry.put({ id, grant, stores: [id], passes: [], bytes: 0, isOpen: true, registrant, activeMs });
    try {
      await (await this.#opened(id)).begin(genesis, peer);
    } catch (error) {
      if (isNew) await this.#drop(id);
      throw error;
    }
    log?.("info", "team added", { team: id, account: grant.account });
  }

  async #opened(id: string): Promise<Team> {
    const { idleMs = IDLE_MS, log } = this.#options;
    const known = this.#open.get(id);
    if (known !== undefined) return known.touched();
    if (this.#closed !== undefined) throw new LatticeError("unavailable", "it is stopping: try again");
    this.#openingCount += 1;
    try {
      this.#makeRoom();
      await this.#save({ ...this.#registry.get(id)!, isOpen: true });
      const onIdle = (): void => void this.#closeSoon(id, { ifIdle: true });
      const onStanding = (): void => void this.#saveSoon(id);
      const team = await Team.open(id, {
        ...this.#options,
        registry: this.#registry,
        idleMs,
        onIdle,
        onStanding,
      });
      this.#open.set(id, team);
      this.#counts.openedCount += 1;
      return team;
    } catch (error) {
      this.#counts.failedOpeningCount += 1;
      log?.("warn", "cannot open a team", { team: id, text: LatticeError.from(error).message });
      throw error;
    } finally {
      this.#openingCount -= 1;
    }
  }

  #makeRoom(): void {
    const { openTeamsMax = OPEN_TEAMS_MAX } = this.#options;
    if (this.#open.size + this.#openingCount <= openTeamsMax) return;
    const unused = this.#open
      .entries()
      .find(([id, team]) => team.sessionCount === 0 && !team.isOnTrial && !this.#turns.isTaken(id));
    if (unused === undefined)
      throw new LatticeError("unavailable", "too many teams are active: try again later");
    void this.#closeSoon(unused[0]);
  }

  #closeSoon(id: string, { ifIdle = false } = {}): Promise<void> {
    const close = async (): Promise<void> => {
      if (!ifIdle || this.#open.get(id)?.isIdle === true) await this.#closeTeam(id);
    };
    return this.#turns.take(id, close).catch(this.#logged("close a team"));
  }

  async #closeTeam(id: string): Promise<void> {
    const team = this.#open.get(id);
    if (team === undefined) return;
    const record = await team.close().finally(() => this.#open.delete(id));
    // A log that has not opened may name this keeper, and a stop may have interrupted the first sync.
    if (record.registrant !== undefined && !record.isOpen && this.#closed === undefined) await this.#drop(id);
    else await this.#save(record);
  }

  async #tend(id: string): Promise<void> {
    const { clock, disk } = this.#options;
    const record = this.#registry.get(id);
    if (record === undefined) return;
    const isOpen = this.#open.has(id);
    // Only its log knows whether the trial has ended.
    if (record.registrant !== undefined) return void (isOpen || (await this.#opened(id)));
    if (!isOpen && clock.now() - (record.releasedMs ?? Infinity) >= RELEASED_KEEP_MS) {
      // A crash may have lost the news that the removal was cut.
      if (record.isOpen) return void (await this.#opened(id));
      await disk.backup?.remove(id);
      return await this.#drop(id);
    }
    if (disk.backup === undefined || (!isOpen && disk.backup.has(id))) return;
    await this.#closeTeam(id);
    await disk.backup.copy(id);
  }

  async #drop(id: string): Promise<void> {
    const team = this.#open.get(id);
    await team?.close().finally(() => this.#open.delete(id));
    this.#registry.remove(id);
    await this.#options.disk.remove(id);
    this.#options.log?.("info", "team dropped", { team: id });
  }

  #saveSoon(id: string): Promise<void> {
    const save = async (): Promise<void> => {
      if (this.#open.has(id)) await this.#save(this.#registry.get(id)!);
    };
    return this.#turns.take(id, save).catch(this.#logged("save the record of a team"));
  }

  /** On a full disk, a team must still open for reading. Its old record then stays, which is safe because it can take nothing in. */
  async #save(record: TeamRecord): Promise<void> {
    this.#registry.put(record);
    await this.#options.disk.write(record).catch((error: unknown) => {
      if (LatticeError.from(error).code !== "disk-full") throw error;
    });
  }

  async #sweepRegularly(): Promise<void> {
    await this.sweep();
    if (this.#closed === undefined)
      this.#cancelSweep = this.#options.clock.after(SWEEP_MS, () => void this.#sweepRegularly());
  }
}

/** Other errors may name the keeper's files. */
function forPeer(error: unknown): unknown {
  const { code } = LatticeError.from(error);
  const isTheirs = ["permission-denied", "resource-exhausted", "invalid-argument", "unavailable"].includes(
    code,
  );
  return isTheirs
    ? error
    : new LatticeError("unavailable", "it cannot take the store now: tell its operator");
}
