/** The searches of simulated worlds. */
import { run } from "../run.ts";
import type { StepOutcome } from "./run-steps.ts";

interface World {
  /** CI goes by a number of seeds and not by time, so a slow machine gets the same result. */
  readonly ciSeeds: number;
  /** Its share of the time that soak gives to worlds. */
  readonly soakPercent: number;
}

export const WORLDS: Readonly<Record<string, World>> = {
  life: { ciSeeds: 10, soakPercent: 17 },
  circles: { ciSeeds: 6, soakPercent: 8 },
  kernel: { ciSeeds: 30, soakPercent: 13 },
  year: { ciSeeds: 4, soakPercent: 22 },
  // Its first seeds are the cells in which each two values meet.
  table: { ciSeeds: 251, soakPercent: 10 },
  rows: { ciSeeds: 2, soakPercent: 10 },
  invites: { ciSeeds: 2, soakPercent: 4 },
  mesh: { ciSeeds: 2, soakPercent: 4 },
  cluster: { ciSeeds: 2, soakPercent: 4 },
  churn: { ciSeeds: 2, soakPercent: 3 },
  raft: { ciSeeds: 2, soakPercent: 3 },
  large: { ciSeeds: 0, soakPercent: 2 },
};

/** From the sources, so that a build may run beside it. */
const SIM = ["node", "--conditions=@lattice/source", "packages/proof/sim/src/cli/main.ts"];

export interface SearchOutcome extends StepOutcome {
  /** The seeds that have broken a rule. */
  readonly failed: readonly string[];
  readonly seedCount: number;
  /** What `--pairs` has missed. Only a search that has reached its end knows that. */
  readonly gaps?: readonly string[];
}

/** `flags` are those of `pnpm sim`. Prints each failing seed at once. */
export async function runSearch(
  world: string,
  flags: readonly string[],
  { signal }: { readonly signal?: AbortSignal } = {},
): Promise<SearchOutcome> {
  const failed: string[] = [];
  const onLine = (line: string): void => {
    const [, seed] = /^seed ([0-9a-f]{16}) /.exec(line) ?? [];
    if (seed === undefined) return;
    failed.push(`0x${seed}`);
    console.log(`FAILED ${world}, ${line}`);
  };
  const outcome = await run([...SIM, world, ...flags, "--keep"], { signal, onLine });
  const lines = outcome.output.split("\n");
  const [seeds, pairs, known] = [/^\d+ seeds in /, / pairs of events /, /^known faults/].map((pattern) =>
    lines.findLast((line) => pattern.test(line)),
  );
  return {
    ...outcome,
    summary: [seeds, known].filter((line) => line !== undefined),
    failed,
    seedCount: Number.parseInt(seeds ?? "0"),
    ...(pairs && { gaps: outcome.output.match(/(?<=^never happened: ).*/gm) ?? [] }),
  };
}
