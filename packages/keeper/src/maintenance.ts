/** What a keeper does without being asked by a member: it drops, scrubs and backs up teams (keepers.md). Service. */
import { LatticeError } from "@lattice/model";
import { DAY_MS } from "@lattice/model/internal/time-units";
import { isAbandoned, withHost } from "./accounts/guests.ts";
import type { Registry } from "./accounts/registry.ts";
import { diskError } from "./disk/disk-error.ts";
import type { Fleet } from "./fleet/fleet.ts";
import { GENERATION_MS, RELEASED_KEEP_MS, SCRUB_MS } from "./limits.ts";
import { certainReleaseMs, mayOwePushes } from "./team-record.ts";
import type { Teams, TeamsOptions } from "./teams.ts";

/** What is wrong with one team. */
export interface TeamProblem {
  readonly team: string;
  readonly text: string;
  /** The check could not finish, as during an outage, so the team may be whole. */
  readonly isUnchecked?: boolean;
}

export interface BackupReport {
  /** The directory of the new generation, if there is one. */
  readonly generation: string | undefined;
  readonly teamCount: number;
  /** These teams are incomplete in it, or have their earlier copies. */
  readonly problems: readonly TeamProblem[];
}

export interface MaintenanceOptions extends TeamsOptions {
  /** How often all data of a team is read. Default: a week. */
  readonly checkEveryMs?: number | undefined;
}

interface MaintenanceParts {
  readonly registry: Registry;
  readonly teams: Teams;
  readonly fleet: Fleet;
  /** The teams whose record was missing or unreadable at the start. */
  readonly unusableTeams: () => string[];
}

export class Maintenance {
  readonly #registry: Registry;
  readonly #teams: Teams;
  readonly #fleet: Fleet;
  readonly #unusableTeams: () => string[];
  readonly #options: MaintenanceOptions;
  readonly #running = new Set<Promise<unknown>>();
  #backingUp: Promise<unknown> = Promise.resolve();

  /** When the last round of backups that had no problem began; 0 if there was none. */
  backupMs = 0;

  constructor({ registry, teams, fleet, unusableTeams }: MaintenanceParts, options: MaintenanceOptions) {
    this.#fleet = fleet;
    this.#unusableTeams = unusableTeams;
    this.#registry = registry;
    this.#teams = teams;
    this.#options = options;
  }

  /** Must be called after the end of the teams. Resolves when nothing here touches a file any more. */
  async idle(): Promise<void> {
    // Those that have asked for the work get its errors.
    await Promise.allSettled([...this.#running, this.#backingUp]);
  }

  /** Never rejects. */
  async sweep(): Promise<void> {
    const { clock, disk, log, checkEveryMs = SCRUB_MS } = this.#options;
    await this.#forEachTeam(this.#fleet.dueTeams(), "cannot drop or check a team", async (id) => {
      await this.#teams.inTurn(id, () => this.#maintain(id));
      if (clock.now() - (this.#registry.get(id)?.scrubbedMs ?? -Infinity) >= checkEveryMs)
        await this.#scrub(id);
    });
    // A team may have closed to make room for others.
    await this.resumePushes();
    if (disk.backup === undefined) return;
    await this.backUp({ isAsked: false }).catch((error: unknown) =>
      log?.("warn", "the backup has failed", { text: diskError(error).message }),
    );
  }

  /** Opens the teams that may owe pushes, because their recipients' pages may be closed. Never rejects. */
  async resumePushes(): Promise<void> {
    if (this.#options.pushGateway === undefined) return;
    const ids = this.#registry.teams().flatMap((record) => (mayOwePushes(record) ? record.id : []));
    await this.#forEachTeam(ids, "cannot resume the pushes of a team", async (id) => {
      if (!this.#teams.open.has(id)) await this.#teams.reach(id);
    });
  }

  /** Reads all files of all teams. Also names the teams that still lack what earlier damage has taken. */
  async verify(): Promise<TeamProblem[]> {
    const found = await this.#repairTerms();
    const unchecked = new Set<string>();
    const failed = await this.#forEachTeam(this.#allTeams(), "cannot check a team", async (team) => {
      const lines = await this.#fleet.call("verify", { id: team }).catch((error: unknown) => {
        if (LatticeError.from(error).code !== "corrupt") unchecked.add(team);
        throw error;
      });
      found.push(...lines.map((text) => ({ team, text })));
    });
    if (this.#teams.signal.aborted) throw new LatticeError("closed", "the keeper has stopped: try again");
    const copied = await this.#options.disk.backup
      ?.teams()
      .catch((error: unknown) => void failed.push({ team: "", text: LatticeError.from(error).message }));
    const lost = copied?.filter((id) => !this.#options.disk.has(id)) ?? [];
    const text = "only the backup has it: stop the keeper, and copy its folder from there, or delete that";
    const marked = failed.map((each) => (unchecked.has(each.team) ? { ...each, isUnchecked: true } : each));
    return [...found, ...marked, ...lost.map((team) => ({ team, text }))];
  }

  async verifyTeam(id: string): Promise<string[]> {
    const lines = await this.#scrub(id);
    return lines.length === 0 && this.#registry.get(id)?.damagedMs !== undefined ? [WAITING] : lines;
  }

  delete(id: string): Promise<void> {
    return this.#teams.inTurn(id, async () => {
      await this.#teams.drop(id);
      await this.#options.disk.backup?.remove(id);
    });
  }

  /** Copies the teams that have changed. A generation follows if it is asked for, or due. */
  backUp({ isAsked }: { isAsked: boolean }): Promise<BackupReport> {
    const run = (): Promise<BackupReport> => this.#backUp(isAsked);
    return (this.#backingUp = this.#backingUp.then(run, run));
  }

  async #backUp(isAsked: boolean): Promise<BackupReport> {
    const { clock, disk, log } = this.#options;
    const { backup } = disk;
    if (backup === undefined)
      throw new LatticeError(
        "failed-precondition",
        "the keeper has no directory for backups: start it with one",
      );
    const loss = disk.loss?.();
    if (loss !== undefined) throw loss;
    const startMs = clock.now();
    if (!this.#teams.signal.aborted) await backup.copyTerms();
    const problems = await this.#forEachTeam(this.#allTeams(), "cannot back up a team", (id) =>
      this.#teams.inTurn(id, () => this.#copy(id)),
    );
    if (this.#teams.signal.aborted) return { generation: undefined, teamCount: 0, problems };
    const text = "its record is missing or unusable: verify the keeper";
    problems.push(...this.#unusableTeams().map((team) => ({ team, text })));
    await backup.noteTeams(problems.map(({ team }) => team));
    if (problems.length === 0) await backup.noteComplete(startMs);
    const isDue = isAsked || startMs - (await backup.generationMs()) >= GENERATION_MS;
    const generation = isDue ? await backup.addGeneration(startMs) : undefined;
    const teamCount = this.#registry.size + this.#unusableTeams().length - problems.length;
    if (problems.length === 0) this.backupMs = startMs;
    if (problems.length === 0) log?.("info", "backup complete", { teams: teamCount });
    return { generation, teamCount, problems };
  }

  /** A disk without terms looks like one that never had any. Only a keeper that still runs knows better. */
  async #repairTerms(): Promise<TeamProblem[]> {
    const [known] = this.#registry.customers.all();
    if (known === undefined || !this.#lacksTerms()) return [];
    // Each change writes the terms of all accounts.
    await this.#fleet.changeTerms(known.account, (terms) => terms);
    const text = "the file with limits, suspensions and revoked tokens was missing, and is written again";
    return [{ team: "", text }];
  }

  #lacksTerms(): boolean {
    try {
      return this.#options.disk.terms?.read().length === 0;
    } catch {
      // The check of the keeper's own files reports damage.
      return false;
    }
  }

  /** With `sharesNothing`, it replaces a copy that is damaged. */
  async #copy(id: string, { sharesNothing = false } = {}): Promise<void> {
    const record = this.#registry.get(id);
    const backup = this.#options.disk.backup!;
    if (record === undefined || record.registrant !== undefined) return;
    this.#teams.noticeLoss(id);
    await this.#openIfUnverified(id);
    const isDamaged = this.#registry.get(id)!.damagedMs !== undefined;
    // It has got back all files that the backup has, so only a gap in a log would cost anything.
    if (isDamaged && this.#teams.open.get(id)!.lacksWrites) throw new LatticeError("corrupt", WAITING);
    if (!sharesNothing && !this.#teams.open.has(id) && (await backup.has(id))) return;
    try {
      await backup.copy(id, { sharesNothing });
    } catch (error) {
      if (LatticeError.from(error).code === "corrupt") await this.#teams.repair(id, { withFiles: true });
      throw error;
    }
    if (isDamaged) throw new LatticeError("corrupt", WAITING);
  }

  /** Only an opening repairs logs, checks those of release 0.3, and shows whether damage has taken anything. */
  async #openIfUnverified(id: string): Promise<void> {
    const record = this.#registry.get(id);
    if (record === undefined || (record.isChecked === true && record.damagedMs === undefined)) return;
    await (await this.#teams.opened(id)).checkOldLogs();
    await this.#teams.save(this.#registry.get(id)!);
  }

  async #maintain(id: string): Promise<void> {
    const { clock, disk } = this.#options;
    if (this.#registry.get(id)?.isGuest === true) await this.#maintainGuest(id);
    const record = this.#registry.get(id);
    if (record === undefined || this.#teams.open.has(id)) return;
    const isOver = clock.now() - (certainReleaseMs(record) ?? Infinity) >= RELEASED_KEEP_MS;
    // Only its log knows whether a trial has ended. And a crash may have lost the news that a removal was cut.
    // After a restore, only its bars know whether the team has ended, and no member may ever come again.
    const isUnseen = record.activeMs < (disk.restored?.atMs ?? -Infinity);
    const mustLook =
      record.registrant !== undefined ||
      (isOver ? record.isOpen : isUnseen || record.damagedMs !== undefined);
    if (isOver && !mustLook) {
      await disk.backup?.remove(id);
      await this.#teams.drop(id);
    } else if (mustLook || (record.hasLeftovers === true && clock.now() - record.activeMs >= DAY_MS))
      await this.#teams.opened(id);
  }

  /** It goes even while it is in use, because its devices could keep it open for ever. */
  async #maintainGuest(id: string): Promise<void> {
    const { clock, disk } = this.#options;
    const hosts = await this.#fleet.hostsOf(id);
    const record = withHost(this.#registry.get(id)!, hosts, clock.now());
    if (record !== this.#registry.get(id)) await this.#teams.save(record);
    // An unreadable record may be that of its host.
    if (!isAbandoned(record, clock.now()) || this.#unusableTeams().length > 0) return;
    await disk.backup?.remove(id);
    await this.#teams.drop(id);
  }

  /** The team stays in use, unless something seems to be damaged. */
  async #scrub(id: string): Promise<string[]> {
    const { clock, disk, log } = this.#options;
    const { signal } = this.#teams;
    const seen = await disk.check(id, { withFiles: true, repairs: false, signal });
    const inBackup = (await disk.backup?.check(id, signal)) ?? [];
    return await this.#teams.inTurn(id, async () => {
      const found = seen.length > 0 ? await this.#teams.repair(id, { withFiles: true }) : [];
      await this.#openIfUnverified(id);
      const record = this.#registry.get(id);
      if (record === undefined) return found;
      // A copy may have replaced a file meanwhile.
      const rotten = inBackup.length > 0 ? await disk.backup!.check(id, signal) : [];
      for (const text of rotten) log?.("warn", "the backup of a team is damaged", { team: id, text });
      if (rotten.length > 0) await this.#copy(id, { sharesNothing: true });
      await this.#teams.save({ ...this.#registry.get(id)!, scrubbedMs: clock.now() });
      return [...found, ...rotten];
    });
  }

  async *#allTeams(): AsyncIterable<string> {
    for await (const { id } of this.#fleet.teams()) yield id;
  }

  /** Logs and returns the errors. */
  async #forEachTeam(
    ids: ReturnType<Fleet["dueTeams"]>,
    what: string,
    work: (id: string) => Promise<void>,
  ): Promise<TeamProblem[]> {
    const problems: TeamProblem[] = [];
    for await (const team of ids) {
      if (this.#teams.signal.aborted) break;
      const running = work(team).catch((error: unknown) => {
        problems.push({ team, text: diskError(error).message });
        if (!this.#teams.signal.aborted) this.#options.log?.("warn", what, { ...problems.at(-1) });
      });
      this.#running.add(running);
      await running;
      this.#running.delete(running);
    }
    return problems;
  }
}

const WAITING = "it was damaged, and waits for its members to send what is lost";
