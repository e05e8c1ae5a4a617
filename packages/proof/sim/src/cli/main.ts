/** `pnpm sim`: searches for seeds that break a rule, or repeats one seed. */
import { readArguments } from "./arguments.ts";
import { runSimulation } from "./run-simulation.ts";
import { SIMULATIONS } from "./simulations.ts";

const HELP = `Usage: pnpm sim WORLD [options]

Searches a simulated world for bugs:

${Object.entries(SIMULATIONS)
  .map(([name, { about }]) => `  ${name.padEnd(9)} ${about}`)
  .join("\n")}

  --seeds N       try N seeds (default: 100)
  --start S       first seed: a number or a commit hash (default: 1)
  --seconds N     start new seeds for N seconds
  --jobs N        run N seeds at a time (default: one per core)
  --keep          continue after a failure, and list all failures at the end
  --no-record     do not save a failing plan in packages/proof/sim/regressions
  --pairs         print how often each two events have met, and list those that never have

  --seed S        repeat one seed; if it fails, print the shortest plan that fails
  --saved N       repeat the Nth saved plan
  --timeline      with --seed or --saved: print all events`;

const args = process.argv.slice(2);

try {
  if (args.length === 0 || args.includes("--help")) console.log(HELP);
  else process.exitCode = (await simulated(args)) ? 0 : 1;
} catch (error) {
  console.error(`error: ${(error as Error).message}`);
  process.exitCode = 2;
}

function simulated([name = "", ...rest]: readonly string[]): Promise<boolean> {
  const simulation = SIMULATIONS[name];
  if (simulation === undefined)
    throw new Error(`no world named "${name}"; begin with one of ${Object.keys(SIMULATIONS).join(", ")}`);
  return runSimulation({ name, simulation, given: readArguments(rest, simulation.options) });
}
