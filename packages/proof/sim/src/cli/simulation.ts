/** What `pnpm sim`, the tests of saved plans and the mutants need to know about a simulated world. */
import type { ParseArgsConfig } from "node:util";
import type { Events } from "../pairs.ts";
import type { ShrinkablePlan } from "../shrink.ts";
import type { TimelineEntry } from "../trace.ts";
import type { Violation } from "../violation.ts";
import type { Arguments } from "./arguments.ts";
import type { Counted, Totals } from "./totals.ts";

export interface Simulation<Plan extends SeededPlan = SeededPlan, Figures extends Counted = Counted> {
  readonly about: string;
  /** The count that must not be 0, or the search has proved nothing. */
  readonly vital: string;
  /** The counts of which each two must meet in some seed of a search. */
  readonly events?: Events;
  /** Options of the command that only this simulation has. */
  readonly options?: ParseArgsConfig["options"];
  /** How many runs may go into shortening a failing plan. Default: 300. */
  readonly shrinkTriesMax?: number;
  planOf(seed: string, options: Arguments["own"]): Plan;
  /** The one plan that the options name, if they do. It then runs like a single seed. */
  namedPlan?(options: Arguments["own"]): Plan | undefined;
  /** Set if a seed always gives the same plan, so that there is nothing to shorten or to save. */
  readonly hasFixedPlans?: boolean;
  simulate(plan: Plan, options: { keepsTimeline: boolean }): Promise<Figures & Told>;
  /** What a search should have tried, but has not. Each line fails it. */
  omissions?(totals: Totals<Figures>): string[];
  /** Default: all counts. */
  report?(totals: Totals<Figures>): string[];
}

export interface SeededPlan extends ShrinkablePlan {
  readonly seed: string;
}

interface Told {
  readonly violation: Violation | undefined;
  readonly traceHash: string;
  readonly timeline: readonly TimelineEntry[];
}
