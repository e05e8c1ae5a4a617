/** Runs seeds of keys, like mesh.ts. The plans that once failed come first, because some rules matter only in rare ones. */
import regressions from "../../keys-regressions.json" with { type: "json" };
import { makeKeysPlan, type KeysPlan } from "../../src/keys/keys-plan.ts";
import { simulateKeys } from "../../src/keys/simulate-keys.ts";
import { seedOf, seedsFrom } from "../../src/seed.ts";
import type { SeedLine } from "./seed-lines.ts";

const [from, count] = process.argv.slice(2).map(Number);

const plans = [
  ...regressions.map(({ plan }) => plan as KeysPlan),
  ...Array.from(seedsFrom(seedOf(BigInt(from!)), count!), (seed) => makeKeysPlan(seed)),
];

for (const plan of plans) {
  const [{ seed }, { violation }] = [plan, await simulateKeys(plan)];
  const line: SeedLine = { seed, ...(violation && { check: violation.check, message: violation.message }) };
  process.stdout.write(`${JSON.stringify(line)}\n`);
  if (violation !== undefined) break;
}
