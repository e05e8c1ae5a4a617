/**
 * The program in a bundle: `node BUNDLE WORLD COUNT [SEED [only]]`, with the world's saved plans on its input. It runs until a plan
 * breaks a rule. Plans with SEED come first, and then the saved ones, because some rules matter only in rare plans.
 */
import { json } from "node:stream/consumers";
import type { Regression } from "../../src/cli/regressions.ts";
import { SIMULATIONS } from "../../src/cli/simulations.ts";
import { seedOf, seedsFrom } from "../../src/seed.ts";
import type { SeedLine } from "./seed-lines.ts";

const [name = "", count, knownSeed, mode] = process.argv.slice(2);
const simulation = SIMULATIONS[name]!;
const saved = (await json(process.stdin)) as Regression[];
const seeds = [...seedsFrom(seedOf(1n), Number(count))];
const candidates = [
  ...saved.map(({ plan }) => ({ seed: plan.seed, plan })),
  ...seeds.map((seed) => ({ seed, plan: undefined })),
];
const { known = [], others = [] } = Object.groupBy(candidates, ({ seed }) =>
  seed === knownSeed ? "known" : "others",
);

for (const { seed, plan = simulation.planOf(seed, {}) } of mode === "only" ? known : [...known, ...others]) {
  const { violation } = await simulation.simulate(plan, { keepsTimeline: false });
  const line: SeedLine = {
    seed,
    ...(violation && { check: violation.check, message: violation.message }),
  };
  process.stdout.write(`${JSON.stringify(line)}\n`);
  if (violation !== undefined) break;
}
// Pending work of a simulation must not keep the process alive.
process.exit();
