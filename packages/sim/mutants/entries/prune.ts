/** Runs seeds of pruning, like entry.ts. */
import { makePrunePlan } from "../../src/prune/prune-plan.ts";
import { simulatePrune } from "../../src/prune/simulate-prune.ts";
import { seedOf, seedsFrom } from "../../src/seed.ts";
import type { SeedLine } from "./seed-lines.ts";

const [from, count] = process.argv.slice(2).map(Number);

for (const seed of seedsFrom(seedOf(BigInt(from!)), count!)) {
  const { violation } = await simulatePrune(makePrunePlan(seed));
  const line: SeedLine = { seed, ...(violation && { check: violation.check, message: violation.message }) };
  process.stdout.write(`${JSON.stringify(line)}\n`);
  if (violation !== undefined) break;
}
