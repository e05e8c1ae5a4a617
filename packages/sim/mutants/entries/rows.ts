/** Runs seeds with stores of rows, like mesh.ts. */
import { makeRowsPlan } from "../../src/workloads/rows/make-rows-plan.ts";
import { printSeedLines } from "./seed-lines.ts";

await printSeedLines(makeRowsPlan);
