/**
 * Opens, closes and drops the teams of a keeper, and keeps their records. Service.
 *
 * Invariants
 *  1. All that opens, closes, copies, repairs or removes a team runs in that team's turn.
 *  2. A team's record says that it is open before it takes anything in. So after a crash, no member is refused for an old record.
 */
import { LatticeError } from "@lattice/model";
import { pause } from "@lattice/model/internal/waiting";
import type { Transport } from "@lattice/net";
import { errorLog, Turns, type Logged } from "@lattice/node/internal/keeper";
import type { Registry } from "./accounts/registry.ts";
import { Capacity, type CapacityOptions } from "./capacity.ts";
import {
  CHECKED_BYTES_PER_MS,
  CHECKED_FILES_BYTES_MAX,
  DISK_RESERVE_BYTES,
  FILE_DAMAGE_GRACE_MS,
  IDLE_MS,
} from "./limits.ts";
import { Pacing } from "./pacing.ts";
import type { TeamRecord } from "./team-record.ts";
import { Team, type TeamOptions } from "./team/team.ts";

export interface TeamsOptions
  extends
    CapacityOptions,
    Pick<
      TeamOptions,
      "disk" | "transport" | "signer" | "clock" | "random" | "relayQuotaBytes" | "log" | "pushGateway"
    > {
  /** Opens the channels of one team. Default: `transport`. */
  readonly transportOf?: ((id: string) => Transport) | undefined;
  /** Default: a minute. */
  readonly idleMs?: number | undefined;
}

export class Teams {
  readonly #options: TeamsOptions;
  readonly #registry: Registry;
  readonly #logged: Logged;
  readonly #pacing: Pacing;
  readonly #capacity: Capacity;
  readonly #turns = new Turns();
  readonly #open = new Map<string, Team>();
  readonly #opening = new Set<string>();
  readonly #closing = new Set<string>();
  /** When each was last checked. One that has shown damage is not here. */
  readonly #checkedMs = new Map<string, number>();
  /** Why each has last failed to open. Its members try again for each store, which must not fill the log. */
  readonly #failures = new Map<string, string>();
  readonly #ending = new AbortController();

  /** Since the start. */
  readonly counts = { openedCount: 0, failedOpeningCount: 0, damageCount: 0, noRoomCount: 0 };

  constructor(registry: Registry, options: TeamsOptions) {
    this.#options = options;
    this.#registry = registry;
    this.#logged = errorLog(options.log);
    this.#pacing = new Pacing(options.clock);
    this.#capacity = new Capacity(registry, options);
  }

  get open(): ReadonlyMap<string, Team> {
    return this.#open;
  }

  /** The share of its capacity that is in use. From 1 on, there is no room for another team. Unused teams make room, so they do not count. */
  get load(): number {
    return this.#capacity.loadOf(this.#staying, (id) => !this.#isUnused(id));
  }

  get diskRoomBytes(): number {
    return this.#options.disk.freeBytes() - DISK_RESERVE_BYTES;
  }

  inTurn<T>(id: string, work: () => Promise<T>): Promise<T> {
    return this.#turns.take(id, work);
  }

  /** Whether work has its turn, or waits for it. */
  isBusy(id: string): boolean {
    return this.#turns.isTaken(id);
  }

  /** Saves the record if the team is still open in its turn. Never rejects. */
  saveSoon(id: string): Promise<void> {
    const save = async (): Promise<void> => {
      if (this.#open.has(id)) await this.save(this.#registry.get(id)!);
    };
    return this.inTurn(id, save).catch(this.#logged("save the record of a team"));
  }

  /** A team that is open does not wait for its turn, which a backup may have. Undefined if it has been dropped. */
  async reach(id: string): Promise<Team | undefined> {
    const team = this.#closing.has(id) ? undefined : this.#open.get(id);
    return (
      team?.touched() ??
      (await this.inTurn(id, async () => this.#registry.get(id) && (await this.opened(id))))
    );
  }

  /** The limits of an account, or the room on the disk, are different. */
  noteLimits(): void {
    for (const team of this.#open.values()) team.noteLimits();
  }

  /** Treats a team whose files are all gone as damaged, so that it gets them back instead of beginning empty. */
  noticeLoss(id: string): void {
    const record = this.#registry.get(id);
    if (record === undefined || this.#options.disk.isMissing?.(id) !== true) return;
    this.#checkedMs.delete(id);
    if (record.damagedMs === undefined) this.#noteDamage(id, "its folder is missing");
    if (this.#open.has(id) && !this.#closing.has(id)) void this.#closeSoon(id);
  }

  /** Aborted when the keeper stops. */
  get signal(): AbortSignal {
    return this.#ending.signal;
  }

  async end(): Promise<void> {
    this.#ending.abort();
    await this.#turns.idle();
    await Promise.all([...this.#open.keys()].map((id) => this.#closeSoon(id)));
  }

  /** This and the following methods must be called in the team's turn. */
  async opened(id: string): Promise<Team> {
    const { idleMs = IDLE_MS, log } = this.#options;
    const known = this.#open.get(id);
    if (known !== undefined) return known.touched();
    if (this.signal.aborted) throw new LatticeError("unavailable", "it is stopping: try again");
    this.#opening.add(id);
    try {
      if (!this.#makeRoom(id, 0))
        throw new LatticeError("unavailable", "too many teams are active: try again later");
      this.noticeLoss(id);
      await this.#checkIfDue(id);
      await this.#options.disk.load?.(id);
      await this.save({ ...this.#registry.get(id)!, isOpen: true });
      const team = await Team.open(id, {
        ...this.#options,
        transport: this.#options.transportOf?.(id) ?? this.#options.transport,
        registry: this.#registry,
        idleMs,
        signal: this.signal,
        pacer: this.#pacing.pacerOf(id, (tookMs) => {
          const { account } = this.#registry.get(id)!.grant;
          log?.("info", "a team keeps the others waiting", { team: id, account, ms: Math.round(tookMs) });
        }),
        diskRoomBytes: () => this.diskRoomBytes,
        hasRoomForStore: () => !this.#closing.has(id) && this.#makeRoom(id, 1),
        onIdle: () => void this.#closeSoon(id, { ifIdle: true }),
        onStanding: () => void this.saveSoon(id),
        onDamage: (text) => this.#closeForRepair(id, text),
        onFileDamage: (text) => this.#closeForRepair(id, text, { afterMs: FILE_DAMAGE_GRACE_MS }),
        onLoss: (text) => this.#noteDamage(id, text),
      });
      this.#open.set(id, team);
      this.#failures.delete(id);
      this.counts.openedCount += 1;
      return team;
    } catch (error) {
      this.#checkedMs.delete(id);
      this.counts.failedOpeningCount += 1;
      const text = LatticeError.from(error).message;
      if (this.#failures.get(id) !== text) log?.("warn", "cannot open a team", { team: id, text });
      this.#failures.set(id, text);
      throw error;
    } finally {
      this.#opening.delete(id);
    }
  }

  async close(id: string): Promise<void> {
    const record = await this.#shut(id);
    if (record === undefined) return;
    // A log that has not opened may name this keeper, and a stop may have interrupted the first sync.
    if (record.registrant !== undefined && !record.isOpen && !this.signal.aborted) await this.drop(id);
    else await this.save(record);
  }

  async drop(id: string): Promise<void> {
    await this.forget(id);
    await this.#options.disk.remove(id);
    this.#options.log?.("info", "team dropped", { team: id });
  }

  /** Closes the team without saving its record. */
  async forget(id: string): Promise<void> {
    await this.#shut(id).catch(this.#logged("close a team"));
    this.#registry.remove(id);
    this.#checkedMs.delete(id);
    this.#failures.delete(id);
  }

  /** Closes the team, and lets it keep only what is sound. Returns one line for each damaged file. */
  async repair(id: string, { withFiles }: { withFiles: boolean }): Promise<string[]> {
    const { disk, clock } = this.#options;
    await this.close(id);
    const record = this.#registry.get(id);
    // The record on the disk tells the check and the backup which files the team needs.
    if (record !== undefined && disk.isMissing?.(id) === true) await this.save(record);
    const found = this.#registry.get(id) ? await disk.check(id, { withFiles, repairs: true }) : [];
    this.#checkedMs.set(id, clock.now());
    for (const text of found) this.#noteDamage(id, text);
    if (found.length > 0) await this.save(this.#registry.get(id)!);
    if (this.#registry.get(id)?.damagedMs !== undefined)
      await disk.backup?.refill(id).catch(this.#logged("take files from the backup"));
    return found;
  }

  /** On a full disk, a team must still open for reading. Its old record then stays, which is safe because it can take nothing in. */
  async save(record: TeamRecord): Promise<void> {
    this.#registry.put(record);
    this.noticeLoss(record.id);
    await this.#options.disk.write(this.#registry.get(record.id)!).catch((error: unknown) => {
      if (LatticeError.from(error).code !== "disk-full") throw error;
    });
  }

  /** LMDB ends the process if it reads a damaged page. */
  async #checkIfDue(id: string): Promise<void> {
    const { bytes } = this.#registry.get(id)!;
    const sinceMs = this.#options.clock.now() - (this.#checkedMs.get(id) ?? -Infinity);
    if (sinceMs * CHECKED_BYTES_PER_MS >= bytes)
      await this.repair(id, { withFiles: bytes <= CHECKED_FILES_BYTES_MAX });
  }

  #noteDamage(id: string, text: string): void {
    const { clock, log } = this.#options;
    const record = this.#registry.get(id)!;
    this.counts.damageCount += 1;
    log?.("warn", "a team is damaged, and its members will send again what is lost", {
      team: id,
      account: record.grant.account,
      text,
    });
    this.#registry.put({ ...record, damagedMs: record.damagedMs ?? clock.now() });
  }

  #closeForRepair(id: string, text: string, { afterMs = 0 } = {}): void {
    if (!this.#checkedMs.delete(id)) return;
    this.#noteDamage(id, text);
    if (afterMs === 0) return void this.#closeSoon(id);
    const team = this.#open.get(id);
    void pause(this.#options.clock, afterMs, this.#ending.signal).then(async () => {
      if (!this.#ending.signal.aborted && this.#open.get(id) === team) await this.#closeSoon(id);
    });
  }

  /** Closes unused teams, and then those of an account that has over twice the stores of this one open. Returns whether that is enough. */
  #makeRoom(id: string, moreCount: number): boolean {
    for (let ids = this.#staying; !this.#capacity.fits(ids, moreCount); ids = this.#staying) {
      const unused = ids.filter((each) => each !== id && this.#isUnused(each));
      const victim =
        unused.find((each) => this.#open.get(each)!.owedPushCount === 0) ??
        unused[0] ??
        this.#capacity.crowding(id, ids).find((each) => this.#open.has(each));
      if (victim === undefined) {
        this.counts.noRoomCount += 1;
        return false;
      }
      void this.#closeSoon(victim);
    }
    return true;
  }

  get #staying(): string[] {
    return [...new Set([...this.#open.keys(), ...this.#opening])].filter((id) => !this.#closing.has(id));
  }

  /** A team on trial is dropped when it closes, and waits for its first session. */
  #isUnused(id: string): boolean {
    const team = this.#open.get(id);
    return team?.sessionCount === 0 && !this.#turns.isTaken(id) && !team.isOnTrial;
  }

  #closeSoon(id: string, { ifIdle = false } = {}): Promise<void> {
    if (!ifIdle) this.#closing.add(id);
    const close = async (): Promise<void> => {
      if (!ifIdle || this.#open.get(id)?.isIdle === true) await this.close(id);
    };
    return this.inTurn(id, close).catch(this.#logged("close a team"));
  }

  async #shut(id: string): Promise<TeamRecord | undefined> {
    this.#closing.add(id);
    try {
      return await this.#open.get(id)?.close();
    } finally {
      this.#open.delete(id);
      this.#closing.delete(id);
    }
  }
}
