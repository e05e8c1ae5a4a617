/** `pnpm sim prune`: simulates checkpoints, switches and erasures on the kernel's stores. */
import type { LifeFigures } from "../life/simulate-life.ts";
import { makePrunePlan, type PrunePlan } from "../prune/prune-plan.ts";
import { simulatePrune } from "../prune/simulate-prune.ts";
import { CountTotals } from "./count-totals.ts";
import { Regressions } from "./regressions.ts";
import type { Simulation } from "./simulation.ts";

export const pruneSimulation: Simulation<PrunePlan, LifeFigures> = {
  command: "pnpm sim prune",
  worker: "prune-worker",
  regressions: new Regressions("prune-regressions.json"),
  progressEvery: 1000,
  shrinkTriesMax: 300,
  vital: "switches",
  planOf: makePrunePlan,
  simulate: simulatePrune,
  newTotals: () => new CountTotals(),
};
