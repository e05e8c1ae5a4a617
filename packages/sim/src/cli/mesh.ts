/** `pnpm sim`: simulates nodes that replicate stores. */
import { LatticeError } from "@lattice/model";
import { makeChurnPlan } from "../churn/make-churn-plan.ts";
import type { Plan } from "../plan/action.ts";
import { makeLargePlan } from "../plan/large-plan.ts";
import { makePlan } from "../plan/make-plan.ts";
import { simulate } from "../simulate.ts";
import { makeRowsPlan } from "../workloads/rows/make-rows-plan.ts";
import { shippedWorkloads as workloads, workloadsOf } from "../workloads/shipped.ts";
import { readArguments, wholeNumber } from "./arguments.ts";
import { Regressions } from "./regressions.ts";
import { MeshTotals, type MeshFigures } from "./report.ts";
import { runOne, runSimulation, type Simulation } from "./simulation.ts";

const MACHINES_MAX = 50;
const LARGE = { machineCount: 25, writeCount: 10_000 };

/** Returns whether no rule was broken. */
export async function simMesh(args: readonly string[]): Promise<boolean> {
  const own = {
    machines: { type: "string" },
    large: { type: "boolean", default: false },
    rows: { type: "boolean", default: false },
    churn: { type: "boolean", default: false },
  } as const;
  const given = readArguments(args, own);
  const [kind, other] = (["churn", "rows"] as const).filter((name) => given.own[name] === true);
  if (other !== undefined)
    throw new LatticeError("invalid-argument", "--rows includes churn: leave out --churn");
  const mesh = meshOf(machineCountOf(given.own["machines"]), kind);
  // This plan is too large to shorten.
  if (given.own["large"] === true) {
    return runOne({ ...mesh, shrinkTriesMax: 0 }, makeLargePlan(LARGE), { ...given, record: false });
  }
  return runSimulation(mesh, given);
}

function meshOf(
  machineCount: number | undefined,
  kind: "churn" | "rows" | undefined,
): Simulation<Plan, MeshFigures> {
  const size = machineCount === undefined ? {} : { machineCount };
  const command = kind === undefined ? "pnpm sim" : `pnpm sim --${kind}`;
  const make = kind === undefined ? makePlan : { churn: makeChurnPlan, rows: makeRowsPlan }[kind];
  return {
    command: machineCount === undefined ? command : `${command} --machines ${machineCount}`,
    worker: "worker",
    regressions: new Regressions(kind === undefined ? "regressions.json" : `${kind}-regressions.json`),
    progressEvery: 500,
    shrinkTriesMax: 300,
    vital: "writes acknowledged",
    planOf: (seed) => make({ seed, workloadCount: workloads.length, ...size }),
    simulate: (plan, options) => simulate({ plan, workloads: workloadsOf(plan), ...options }),
    newTotals: () => new MeshTotals(),
  };
}

function machineCountOf(text: string | boolean | undefined): number | undefined {
  const count = wholeNumber("machines", text);
  if (count === undefined || (count >= 2 && count <= MACHINES_MAX)) return count;
  throw new LatticeError(
    "invalid-argument",
    `invalid --machines ${count}: use a number from 2 to ${MACHINES_MAX}`,
  );
}
