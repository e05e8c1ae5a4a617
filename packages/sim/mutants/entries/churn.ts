/** The program in a bundle for churn: `node BUNDLE FROM COUNT`. */
import { makeChurnPlan } from "../../src/index.ts";
import { printSeedLines } from "./seed-lines.ts";

await printSeedLines(makeChurnPlan);
