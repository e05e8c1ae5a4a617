/** Worker thread: simulates pruning for each plan it receives, and posts the result. */
import { parentPort } from "node:worker_threads";
import type { PrunePlan } from "../prune/prune-plan.ts";
import { simulatePrune } from "../prune/simulate-prune.ts";

parentPort?.on("message", (plan: PrunePlan) => void answer(plan));

async function answer(plan: PrunePlan): Promise<void> {
  const { violation, timeline: _timeline, ...outcome } = await simulatePrune(plan);
  parentPort!.postMessage({
    ...outcome,
    seed: plan.seed,
    check: violation?.check,
    message: violation?.message,
  });
}
