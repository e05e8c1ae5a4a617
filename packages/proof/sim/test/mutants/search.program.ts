/** Loads the product with the mutant in its argument, and prints the first plan that breaks a rule. */
import { readFileSync } from "node:fs";
import { registerHooks } from "node:module";
import { Regressions } from "../../src/cli/regressions.ts";
import type { Mutant } from "./mutants.ts";

const SEEDS_MAX = 100;

const { world, file, find, replace } = JSON.parse(process.argv[2]!) as Mutant;
const target = new URL(`../../../../../${file}`, import.meta.url);
const parts = readFileSync(target, "utf8").split(find);
if (parts.length !== 2) throw new Error(`update the mutant: ${file} has its text ${parts.length - 1} times`);
registerHooks({
  load: (url, context, next) => ({
    ...next(url, context),
    ...(url === target.href && { source: parts.join(replace) }),
  }),
});

const simulation = (await import("../../src/cli/simulations.ts")).SIMULATIONS[world]!;
const { seedsFrom } = await import("../../src/seed.ts");
// Some rules matter only in rare plans, which were saved.
const saved = new Regressions(world).all().map(({ plan }) => plan);
for (const plan of [
  ...saved,
  ...Array.from(seedsFrom("1", SEEDS_MAX), (seed) => simulation.planOf(seed, {})),
]) {
  const { violation } = await simulation.simulate(plan, { keepsTimeline: false });
  if (violation === undefined) continue;
  await new Promise((done) =>
    process.stdout.write(JSON.stringify({ plan, message: violation.message }), done),
  );
  // Pending work of a simulation must not keep the process alive.
  process.exit();
}
throw new Error(`${SEEDS_MAX} seeds have not found the mutant`);
