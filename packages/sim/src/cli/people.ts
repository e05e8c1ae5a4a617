/** `pnpm sim people`: simulates people, their devices and thieves on the kernel's stores. */
import type { LifeFigures } from "../life/simulate-life.ts";
import { makePeoplePlan, type PeoplePlan } from "../people/people-plan.ts";
import { simulatePeople } from "../people/simulate-people.ts";
import { CountTotals } from "./count-totals.ts";
import { Regressions } from "./regressions.ts";
import type { Simulation } from "./simulation.ts";

export const peopleSimulation: Simulation<PeoplePlan, LifeFigures> = {
  command: "pnpm sim people",
  worker: "people-worker",
  regressions: new Regressions("people-regressions.json"),
  progressEvery: 1000,
  shrinkTriesMax: 300,
  vital: "plans that end without attackers",
  planOf: makePeoplePlan,
  simulate: simulatePeople,
  newTotals: () => new CountTotals(),
};
