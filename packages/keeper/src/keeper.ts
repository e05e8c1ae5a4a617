/** Stores and syncs the encrypted stores of many teams (keepers.md). It never dials a member, and never writes to a store. Service. */
import { LatticeError } from "@lattice/model";
import { KEEP_PROTOCOL } from "@lattice/node/internal/keeper";
import { Additions } from "./accounts/additions.ts";
import { Customers } from "./accounts/customers.ts";
import { hostCalls } from "./accounts/guests.ts";
import { Operator } from "./accounts/operator.ts";
import { Reception, type ReceptionOptions } from "./accounts/reception.ts";
import { Registry } from "./accounts/registry.ts";
import { Alarms } from "./alarms.ts";
import type { Wanted } from "./first-frame.ts";
import type { Fleet, ProcessParts, TeamCalls } from "./fleet/fleet.ts";
import { SoleProcess } from "./fleet/sole-process.ts";
import { serveTeams } from "./front.ts";
import { lossOf } from "./join-faults.ts";
import { IDLE_MS, SWEEP_MS } from "./limits.ts";
import { PushGateway, type KeeperPushOptions, type PushFigures } from "./push/push-gateway.ts";
import { mayOpen } from "./team-record.ts";
import type { Team } from "./team/team.ts";
import { Teams } from "./teams.ts";
import { Maintenance, type BackupReport, type MaintenanceOptions, type TeamProblem } from "./maintenance.ts";

export interface KeeperOptions extends Omit<MaintenanceOptions, "pushGateway">, ReceptionOptions {
  /** Lets the keeper deliver notices by Web Push. Default: off. */
  readonly push?: KeeperPushOptions | undefined;
  /** Default: this is the only process. */
  readonly fleet?: ((parts: ProcessParts) => Fleet) | undefined;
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
  /** The share of the room for open teams that is in use. From 1 on, no other team fits. */
  readonly load: number;
  /** This and the next four count from the start. */
  readonly openedCount: number;
  readonly failedOpeningCount: number;
  /** How often a team or a store found no room. */
  readonly noRoomCount: number;
  readonly damageCount: number;
  /** Of requests to add a team. */
  readonly refusalCount: number;
  /** When the last round of backups that had no error began; 0 if there was none. */
  readonly backupMs: number;
  readonly isBackupStalled: boolean;
  /** Undefined if push is off. */
  readonly push?: PushFigures | undefined;
}

export class Keeper implements AsyncDisposable {
  readonly #options: KeeperOptions;
  readonly #registry: Registry;
  readonly #teams: Teams;
  readonly #maintenance: Maintenance;
  readonly #alarms: Alarms;
  readonly #reception: Reception;
  readonly #pushGateway: PushGateway | undefined;
  /** The teams without a usable record. */
  readonly #unusable: string[] = [];
  #cancelSweep: () => void;
  #closed: Promise<void> | undefined;

  readonly operator: Operator;

  /** It takes channels from now on, and closes the transport when it closes. */
  constructor(given: KeeperOptions) {
    this.#pushGateway = given.push && new PushGateway(given.push, given);
    const options = { ...given, pushGateway: this.#pushGateway };
    const { disk, transport, clock, log } = options;
    const registry = new Registry(new Customers(disk.terms?.read()));
    const teams = new Teams(registry, options);
    this.#options = options;
    this.#registry = registry;
    this.#teams = teams;
    const parts = { registry, teams, calls: this.#calls() };
    const fleet = options.fleet?.(parts) ?? new SoleProcess(parts, disk.terms!);
    const unusableTeams = (): string[] => this.#unusableTeams;
    this.#maintenance = new Maintenance({ registry, teams, fleet, unusableTeams }, options);
    this.#reception = new Reception(fleet, options);
    this.operator = new Operator(fleet, options);
    // A backup may have a team that was deleted later, and a crash may have interrupted a deletion.
    for (const record of disk.records((id) => this.#unusable.push(id)))
      if (registry.customers.isDeleted(record.id, record.grant))
        this.#maintenance.delete(record.id).catch((error: unknown) =>
          log?.("warn", "cannot remove a deleted team", {
            team: record.id,
            text: LatticeError.from(error).message,
          }),
        );
      else registry.put(record);
    for (const grant of this.#reception.allowed.values()) registry.noteGrant(grant);
    this.#alarms = new Alarms(registry, teams, options);
    serveTeams(
      transport,
      {
        find: (wanted) => this.#find(wanted),
        opened: () => teams.open.values(),
        lossOf: (id) => lossOf(disk, clock.now(), this.#isDamaged(id)),
      },
      clock,
    );
    transport.handle(KEEP_PROTOCOL, (channel) => void this.#reception.answer(channel));
    this.#cancelSweep = clock.after(options.idleMs ?? IDLE_MS, () => void this.#sweepRegularly());
    void this.#maintenance.resumePushes();
  }

  figures(): KeeperFigures {
    const accounts = this.#registry.accounts();
    const { open, counts, diskRoomBytes } = this.#teams;
    const gateway = this.#pushGateway;
    return {
      ...counts,
      refusalCount: this.#reception.refusalCount,
      backupMs: this.#maintenance.backupMs,
      isBackupStalled: this.#options.disk.backup?.isStalled === true,
      teamCount: this.#registry.size,
      openTeamCount: open.size,
      load: this.#teams.load,
      damagedTeamCount:
        this.#registry.teams().filter(({ damagedMs }) => damagedMs !== undefined).length +
        this.#unusableTeams.length,
      sessionCount: open.values().reduce((sum, team) => sum + team.sessionCount, 0),
      accountCount: accounts.length,
      fullAccountCount: accounts.filter(({ grant, usedBytes }) => usedBytes >= grant.quotaBytes).length,
      usedBytes: accounts.reduce((sum, { usedBytes }) => sum + usedBytes, 0),
      isDiskFull: diskRoomBytes <= 0,
      ...(gateway && {
        push: {
          ended: { ...gateway.ended },
          retryCount: gateway.retryCount,
          owedCount: open.values().reduce((sum, team) => sum + team.owedPushCount, 0),
        },
      }),
    };
  }

  /** Drops the teams whose time is up, scrubs those that are due, and backs up those that have changed. Never rejects. */
  sweep(): Promise<void> {
    return this.#maintenance.sweep();
  }

  /** See `Maintenance`. */
  verify(): Promise<TeamProblem[]> {
    return this.#maintenance.verify();
  }

  /** Backs up all teams now, and keeps that as a generation. */
  backUp(): Promise<BackupReport> {
    return this.#maintenance.backUp({ isAsked: true });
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
    await this.#maintenance.idle();
    await this.#options.transport.close();
  }

  #calls(): TeamCalls {
    const registry = this.#registry;
    const teams = this.#teams;
    const additions = new Additions(registry, teams, this.#options);
    return {
      ...hostCalls(registry, teams),
      add: (request) => additions.add(request),
      delete: ({ id }) => this.#maintenance.delete(id),
      verify: ({ id }) => this.#maintenance.verifyTeam(id),
    };
  }

  async #find({ genesisHash, passes, witnesses }: Wanted): Promise<Team | undefined> {
    const record = this.#registry.ofStore(genesisHash);
    if (record === undefined || !mayOpen(record, [...passes, ...witnesses])) return undefined;
    const team = await this.#teams.reach(record.id);
    return team?.bars(passes) === true ? undefined : team;
  }

  get #unusableTeams(): string[] {
    const { disk } = this.#options;
    return this.#unusable.filter((id) => disk.has(id) && this.#registry.get(id) === undefined);
  }

  #isDamaged(id: string): boolean {
    const record = this.#registry.get(id);
    return record === undefined ? this.#unusable.includes(id) : record.damagedMs !== undefined;
  }

  async #sweepRegularly(): Promise<void> {
    await this.sweep();
    if (this.#closed === undefined)
      this.#cancelSweep = this.#options.clock.after(SWEEP_MS, () => void this.#sweepRegularly());
  }
}
