/** Logs when the disk or an account becomes full, or files of the keeper vanish, and when that ends. Service. */
import type { Registry } from "./accounts/registry.ts";
import { ALARM_MS } from "./limits.ts";
import type { Teams, TeamsOptions } from "./teams.ts";

export class Alarms {
  readonly #registry: Registry;
  readonly #teams: Teams;
  readonly #options: TeamsOptions;
  #full: ReadonlySet<string> = new Set();
  /** What the log last said is wrong with the disk. */
  #trouble: string | undefined;
  #cancel: (() => void) | undefined;

  constructor(registry: Registry, teams: Teams, options: TeamsOptions) {
    this.#registry = registry;
    this.#teams = teams;
    this.#options = options;
    this.#look();
  }

  stop(): void {
    this.#cancel?.();
  }

  #look(): void {
    const { clock, disk, log } = this.#options;
    const fields = { freeBytes: disk.freeBytes() };
    const trouble = this.#diskTrouble();
    if (trouble !== undefined && trouble !== this.#trouble) log?.("warn", trouble, fields);
    if (trouble === undefined && this.#trouble !== undefined)
      log?.("info", "the disk has room again", fields);
    this.#trouble = trouble;
    for (const id of this.#teams.open.keys()) this.#teams.noticeLoss(id);
    const full = this.#registry.accounts().filter(({ grant, usedBytes }) => usedBytes >= grant.quotaBytes);
    for (const {
      grant: { account, quotaBytes },
      usedBytes,
    } of full)
      if (!this.#full.has(account)) log?.("info", "a quota is full", { account, usedBytes, quotaBytes });
    this.#full = new Set(full.map(({ grant }) => grant.account));
    this.#teams.noteLimits();
    this.#cancel = clock.after(ALARM_MS, () => this.#look());
  }

  #diskTrouble(): string | undefined {
    const { disk } = this.#options;
    const loss = disk.loss?.();
    if (loss !== undefined) return loss.message;
    if (disk.isReadOnly?.() === true)
      return "the disk is read-only, so the keeper takes no writes: check that disk, and mount it for writing";
    const isFull = this.#teams.diskRoomBytes <= 0;
    return isFull ? "the disk is full, so the keeper takes only removals: free some space" : undefined;
  }
}
