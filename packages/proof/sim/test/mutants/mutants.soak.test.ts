/** Only soak runs this file, because it takes over two minutes alone. */
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { SIMULATIONS } from "../../src/cli/simulations.ts";
import { MUTANTS } from "./mutants.ts";

const SEARCH = ["--conditions=@lattice/source", join(import.meta.dirname, "search.program.ts")];

it.each(MUTANTS)("$world notices if $about", async (mutant) => {
  const { stdout } = await promisify(execFile)(process.execPath, [...SEARCH, JSON.stringify(mutant)]);
  const { plan, message } = JSON.parse(stdout);
  expect(message, "the mutant uses a name that is gone").not.toMatch(/is not (defined|a function)/);

  const { violation } = await SIMULATIONS[mutant.world]!.simulate(plan, { keepsTimeline: false });
  expect(violation, "the plan also fails without the mutant").toBeUndefined();
});
