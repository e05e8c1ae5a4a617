/** Logs when the disk or an account becomes full, and when that ends. Service. */
import type { Registry } from "./accounts/registry.ts";
import { ALARM_MS } from "./limits.ts";
import type { Teams, TeamsOptions } from "./teams.ts";

export class Alarms {
  readonly #registry: Registry;
  readonly #teams: Teams;
  readonly #options: TeamsOptions;
  #full: ReadonlySet<string> = new Set();
  #isDiskFull = false;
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
    const isDiskFull = this.#teams.diskRoomBytes <= 0;
    const fields = { freeBytes: disk.freeBytes() };
    if (isDiskFull && !this.#isDiskFull)
      log?.("warn", "the disk is full, so the keeper takes only removals: free some space", fields);
    if (!isDiskFull && this.#isDiskFull) log?.("info", "the disk has room again", fields);
    this.#isDiskFull = isDiskFull;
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
}
