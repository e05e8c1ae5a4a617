/** The program in a bundle: `node BUNDLE FROM COUNT`. */
import { makePlan } from "../../src/index.ts";
import { printSeedLines } from "./seed-lines.ts";

await printSeedLines(makePlan);
