/** Judges how many teams may be open at once. Core. */
import type { Registry } from "./accounts/registry.ts";
import { OPEN_TEAMS_MAX } from "./limits.ts";

export interface CapacityOptions {
  /** Default: 500. */
  readonly openTeamsMax?: number | undefined;
  /** For all open teams, each of which counts as one store more. A function gets the present count. Default: no limit. */
  readonly openStoresMax?: number | ((openCount: number) => number) | undefined;
}

/** The team itself, its root and one child. */
const SMALL_TEAM_COUNT = 3;

export class Capacity {
  readonly #registry: Registry;
  readonly #options: CapacityOptions;

  constructor(registry: Registry, options: CapacityOptions) {
    this.#registry = registry;
    this.#options = options;
  }

  fits(open: readonly string[], moreCount: number): boolean {
    const count = this.#countOf(open);
    return open.length <= this.#teamsMax && count + moreCount <= this.#storesMax(count);
  }

  /** It reaches 1 when a small team no longer fits beside the teams that are in use. */
  loadOf(open: readonly string[], isInUse: (id: string) => boolean): number {
    const used = open.filter(isInUse);
    const fullCount = this.#storesMax(this.#countOf(open)) - SMALL_TEAM_COUNT + 1;
    return Math.max(shareOf(used.length, this.#teamsMax), shareOf(this.#countOf(used), fullCount));
  }

  /** The teams of the accounts that have over twice as many stores open as that of `id`. The largest account comes first. */
  crowding(id: string, open: readonly string[]): string[] {
    const accounts = Array.from(
      Map.groupBy(open, (each) => this.#registry.get(each)?.grant.account),
      ([account, ids]) => ({ account, ids, count: this.#countOf(ids) }),
    );
    const own = accounts.find(({ account }) => account === this.#registry.get(id)?.grant.account);
    return accounts
      .filter(({ count }) => count > 2 * (own?.count ?? 0))
      .sort((a, b) => b.count - a.count)
      .flatMap(({ ids }) => ids);
  }

  get #teamsMax(): number {
    return this.#options.openTeamsMax ?? OPEN_TEAMS_MAX;
  }

  #storesMax(openCount: number): number {
    const { openStoresMax = Infinity } = this.#options;
    return typeof openStoresMax === "number" ? openStoresMax : openStoresMax(openCount);
  }

  #countOf(ids: readonly string[]): number {
    return ids.reduce((sum, id) => sum + (this.#registry.get(id)?.stores.length ?? 0) + 1, 0);
  }
}

function shareOf(count: number, max: number): number {
  return max > 0 ? count / max : 1;
}
