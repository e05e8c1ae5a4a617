/** Worker thread: simulates the life of a team for each plan it receives, and posts the result. */
import { parentPort } from "node:worker_threads";
import type { LifePlan } from "../life/life-plan.ts";
import { simulateLife } from "../life/simulate-life.ts";

parentPort?.on("message", (plan: LifePlan) => void answer(plan));

async function answer(plan: LifePlan): Promise<void> {
  const { violation, timeline: _timeline, ...outcome } = await simulateLife(plan);
  parentPort!.postMessage({
    ...outcome,
    seed: plan.seed,
    check: violation?.check,
    message: violation?.message,
  });
}
