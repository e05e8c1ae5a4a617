/** Worker thread: simulates people for each plan it receives, and posts the result. */
import { parentPort } from "node:worker_threads";
import type { PeoplePlan } from "../people/people-plan.ts";
import { simulatePeople } from "../people/simulate-people.ts";

parentPort?.on("message", (plan: PeoplePlan) => void answer(plan));

async function answer(plan: PeoplePlan): Promise<void> {
  const { violation, timeline: _timeline, ...outcome } = await simulatePeople(plan);
  parentPort!.postMessage({
    ...outcome,
    seed: plan.seed,
    check: violation?.check,
    message: violation?.message,
  });
}
