/** All simulated worlds, by the name that `pnpm sim` takes. */
import { makeChurnPlan } from "../churn/make-churn-plan.ts";
import { makeCirclesPlan } from "../circles/circles-plan.ts";
import { CIRCLE_EVENTS } from "../circles/events.ts";
import { simulateCircles } from "../circles/simulate-circles.ts";
import { makeClusterPlan } from "../cluster/make-cluster-plan.ts";
import { simulateCluster } from "../cluster/simulate-cluster.ts";
import { makeKernelPlan } from "../kernel/kernel-plan.ts";
import { KERNEL_EVENTS, simulateKernel } from "../kernel/simulate-kernel.ts";
import { INVITE_EVENTS, LIFE_EVENTS } from "../life/events.ts";
import { makeInvitePlan, makeLifePlan } from "../life/life-plan.ts";
import { simulateLife } from "../life/simulate-life.ts";
import type { Plan } from "../plan/action.ts";
import { makeLargePlan } from "../plan/large-plan.ts";
import { makePlan, type PlanOptions } from "../plan/make-plan.ts";
import type { RaftPlan } from "../raft/action.ts";
import { makeRaftPlan } from "../raft/make-raft-plan.ts";
import { simulateRaft } from "../raft/simulate-raft.ts";
import { simulate, type Outcome } from "../simulate.ts";
import { cellsWith } from "../table/choose-cells.ts";
import { simulateCell } from "../table/simulate-cell.ts";
import { makeTablePlan, type TablePlan } from "../table/table-plan.ts";
import { makeRowsPlan } from "../workloads/rows/make-rows-plan.ts";
import { shippedWorkloads, workloadsOf } from "../workloads/shipped.ts";
import { simulateYear, YEAR_EVENTS } from "../year/simulate-year.ts";
import { makeYearPlan } from "../year/year-plan.ts";
import { wholeNumber } from "./arguments.ts";
import { lifeReport } from "./life-report.ts";
import { meshReport } from "./mesh-report.ts";
import { raftReport } from "./raft-report.ts";
import type { Simulation } from "./simulation.ts";
import { tableOmissions, tableReport } from "./table-report.ts";
import { seedOf } from "../seed.ts";

const FLAG = { type: "boolean" } as const;
const MACHINE_COUNTS = { min: 2, max: 50 };

export const SIMULATIONS: Readonly<Record<string, Simulation>> = {
  life: {
    about: "a team's whole life through the API; --rows and --encrypted force these features",
    vital: "writes acknowledged",
    options: { rows: FLAG, encrypted: FLAG },
    events: LIFE_EVENTS,
    planOf: (seed, { rows, encrypted }) =>
      makeLifePlan(seed, {
        ...(rows === true && { hasRows: true }),
        ...(encrypted === true && { isEncrypted: true }),
      }),
    simulate: simulateLife,
    report: lifeReport,
  },
  invites: {
    about: "short lives of a team in which every invite leaks",
    vital: "done invite",
    events: INVITE_EVENTS,
    planOf: makeInvitePlan,
    simulate: simulateLife,
  },
  circles: {
    about: "rows that only a few people of a team can read, with removals, thieves and forgers",
    vital: "values shown",
    events: CIRCLE_EVENTS,
    planOf: makeCirclesPlan,
    simulate: simulateCircles,
  },
  year: {
    about: "honest, careless people who follow the advice of an app or the command, and then meet thieves",
    vital: "rows found",
    events: YEAR_EVENTS,
    planOf: makeYearPlan,
    simulate: simulateYear,
  },
  table: {
    about:
      "each call about people and accounts in each situation; --cell A,B,… keeps to cells with these values",
    vital: "cells completed",
    options: { cell: { type: "string" } },
    hasFixedPlans: true,
    planOf: (seed, { cell }) => makeTablePlan(seed, typeof cell === "string" ? cell : undefined),
    namedPlan: ({ cell }) =>
      typeof cell === "string" && cellsWith(cell).length === 1 ? makeTablePlan(seedOf(1n), cell) : undefined,
    simulate: ({ cell }: TablePlan, options) => simulateCell(cell, options),
    report: tableReport,
    omissions: tableOmissions,
  },
  kernel: {
    about: "people, keys and pruning on the kernel's stores, without nodes",
    vital: "switches",
    events: KERNEL_EVENTS,
    planOf: (seed) => makeKernelPlan(seed),
    simulate: simulateKernel,
  },
  mesh: meshOf(makePlan, "nodes on bad networks and disks; --machines N sets their number"),
  churn: meshOf(makeChurnPlan, "short plans of a mesh in which members come and go"),
  rows: meshOf(makeRowsPlan, "plans of both kinds on tables of rows"),
  large: {
    ...meshOf(
      ({ seed }) => ({ ...makeLargePlan({ machineCount: 25, writeCount: 10_000 }), seed }),
      "a mesh of 25 machines with 10,000 writes, three partitions and 5 % packet loss",
    ),
    shrinkTriesMax: 0,
  },
  raft: {
    about: "Raft members without their servers",
    vital: "answers",
    shrinkTriesMax: 1000,
    planOf: (seed) => makeRaftPlan(seed),
    simulate: async (plan: RaftPlan, options) => {
      const { history: _history, ...outcome } = simulateRaft(plan, options);
      return outcome;
    },
    report: raftReport,
  },
  cluster: {
    about: "whole cluster members with clients",
    vital: "answers",
    planOf: (seed) => makeClusterPlan(seed),
    simulate: simulateCluster,
    report: raftReport,
  },
};

function meshOf(make: (options: PlanOptions) => Plan, about: string): Simulation<Plan, Outcome> {
  return {
    about,
    vital: "writes acknowledged",
    options: { machines: { type: "string" } },
    planOf: (seed, { machines }) => {
      const machineCount = wholeNumber("machines", machines, MACHINE_COUNTS);
      return make({ seed, workloadCount: shippedWorkloads.length, ...(machineCount && { machineCount }) });
    },
    simulate: (plan, options) => simulate({ plan, workloads: workloadsOf(plan), ...options }),
    report: meshReport,
  };
}
