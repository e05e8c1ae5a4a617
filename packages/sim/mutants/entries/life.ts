/** Runs seeds of a team's life, like mesh.ts. */
import { makeLifePlan } from "../../src/life/life-plan.ts";
import { simulateLife } from "../../src/life/simulate-life.ts";
import { seedOf, seedsFrom } from "../../src/seed.ts";
import type { SeedLine } from "./seed-lines.ts";

const [from, count] = process.argv.slice(2).map(Number);

for (const seed of seedsFrom(seedOf(BigInt(from!)), count!)) {
  const { violation } = await simulateLife(makeLifePlan(seed));
  const line: SeedLine = { seed, ...(violation && { check: violation.check, message: violation.message }) };
  process.stdout.write(`${JSON.stringify(line)}\n`);
  if (violation !== undefined) break;
}
