/** Runs seeds of people, like mesh.ts. The plans that once failed come first, because some rules matter only in rare ones. */
import regressions from "../../people-regressions.json" with { type: "json" };
import { makePeoplePlan, type PeoplePlan } from "../../src/people/people-plan.ts";
import { simulatePeople } from "../../src/people/simulate-people.ts";
import { seedOf, seedsFrom } from "../../src/seed.ts";
import type { SeedLine } from "./seed-lines.ts";

const [from, count] = process.argv.slice(2).map(Number);

const plans = [
  ...regressions.map(({ plan }) => plan as PeoplePlan),
  ...Array.from(seedsFrom(seedOf(BigInt(from!)), count!), (seed) => makePeoplePlan(seed)),
];

for (const plan of plans) {
  const [{ seed }, { violation }] = [plan, await simulatePeople(plan)];
  const line: SeedLine = { seed, ...(violation && { check: violation.check, message: violation.message }) };
  process.stdout.write(`${JSON.stringify(line)}\n`);
  if (violation !== undefined) break;
}
