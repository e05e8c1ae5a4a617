/**
 * Decides which release each server runs. Half of the clusters begin with an earlier release, which lacks the latest
 * cluster version. Their servers are upgraded one by one while faults happen, and some go back for a while.
 */
import type { Prng } from "../prng.ts";

export type Release = "earlier" | "current";

export const SUPPORTED_VERSIONS: Readonly<Record<Release, number>> = { earlier: 4, current: 5 };

export interface ReleaseChange {
  readonly atMs: number;
  readonly to: Release;
}

export interface ReleaseHistory {
  readonly first: Release;
  readonly changes: readonly ReleaseChange[];
}

const ALWAYS_CURRENT: ReleaseHistory = { first: "current", changes: [] };

export function makeReleaseHistories(random: Prng, count: number, untilMs: number): ReleaseHistory[] {
  const isUpgraded = random.chance(0.5);
  return Array.from({ length: count }, () => (isUpgraded ? makeHistory(random, untilMs) : ALWAYS_CURRENT));
}

function makeHistory(random: Prng, untilMs: number): ReleaseHistory {
  const times = Array.from({ length: random.chance(0.3) ? 3 : 1 }, () => random.unit() * untilMs);
  const changes = times
    .toSorted((a, b) => a - b)
    .map((atMs, at): ReleaseChange => ({ atMs, to: at % 2 === 0 ? "current" : "earlier" }));
  return { first: "earlier", changes };
}
