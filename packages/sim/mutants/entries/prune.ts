/** Runs seeds of pruning, like mesh.ts. The plans that once failed come first, because some rules matter only in rare ones. */
import regressions from "../../prune-regressions.json" with { type: "json" };
import { makePrunePlan, type PrunePlan } from "../../src/prune/prune-plan.ts";
import { simulatePrune } from "../../src/prune/simulate-prune.ts";
import { seedOf, seedsFrom } from "../../src/seed.ts";
import type { SeedLine } from "./seed-lines.ts";

const [from, count] = process.argv.slice(2).map(Number);

const plans = [
  ...regressions.map(({ plan }) => plan as PrunePlan),
  ...Array.from(seedsFrom(seedOf(BigInt(from!)), count!), (seed) => makePrunePlan(seed)),
];

for (const plan of plans) {
  const [{ seed }, { violation }] = [plan, await simulatePrune(plan)];
  const line: SeedLine = { seed, ...(violation && { check: violation.check, message: violation.message }) };
  process.stdout.write(`${JSON.stringify(line)}\n`);
  if (violation !== undefined) break;
}
