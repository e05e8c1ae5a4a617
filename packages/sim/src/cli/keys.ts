/** `pnpm sim keys`: simulates the keys of an encrypted store, with hostile members and a dishonest keeper. */
import type { LifeFigures } from "../life/simulate-life.ts";
import { makeKeysPlan, type KeysPlan } from "../keys/keys-plan.ts";
import { simulateKeys } from "../keys/simulate-keys.ts";
import { CountTotals } from "./count-totals.ts";
import { Regressions } from "./regressions.ts";
import type { Simulation } from "./simulation.ts";

export const keysSimulation: Simulation<KeysPlan, LifeFigures> = {
  command: "pnpm sim keys",
  worker: "keys-worker",
  regressions: new Regressions("keys-regressions.json"),
  progressEvery: 1000,
  shrinkTriesMax: 300,
  vital: "writes that attackers cannot open",
  planOf: makeKeysPlan,
  simulate: simulateKeys,
  newTotals: () => new CountTotals(),
};
