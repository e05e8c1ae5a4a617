/** Worker thread: simulates a mesh for each plan it receives, and posts the result. */
import { parentPort } from "node:worker_threads";
import type { Plan } from "../plan/action.ts";
import { simulate } from "../simulate.ts";
import { workloadsOf } from "../workloads/shipped.ts";

export interface SeedResult {
  readonly seed: string;
  readonly traceHash: string;
  readonly stepCount: number;
  readonly simulatedMs: number;
  readonly rounds: number;
  readonly counts: ReadonlyMap<string, number>;
  readonly check: string | undefined;
  readonly message: string | undefined;
}

// Nodes create many expected errors. Repeating a seed shows the stack of an unexpected one.
if (parentPort !== null) Error.stackTraceLimit = 0;

async function runPlan(plan: Plan): Promise<SeedResult> {
  const outcome = await simulate({ plan, workloads: workloadsOf(plan) });
  const { traceHash, stepCount, simulatedMs, rounds, counts, violation } = outcome;
  return {
    seed: plan.seed,
    traceHash,
    stepCount,
    simulatedMs,
    rounds,
    counts,
    check: violation?.check,
    message: violation?.message,
  };
}

parentPort?.on("message", (plan: Plan) => {
  void runPlan(plan).then((result) => parentPort!.postMessage(result));
});
