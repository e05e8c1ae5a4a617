/** Worker thread: simulates keys for each plan it receives, and posts the result. */
import { parentPort } from "node:worker_threads";
import type { KeysPlan } from "../keys/keys-plan.ts";
import { simulateKeys } from "../keys/simulate-keys.ts";

parentPort?.on("message", (plan: KeysPlan) => void answer(plan));

async function answer(plan: KeysPlan): Promise<void> {
  const { violation, timeline: _timeline, ...outcome } = await simulateKeys(plan);
  parentPort!.postMessage({
    ...outcome,
    seed: plan.seed,
    check: violation?.check,
    message: violation?.message,
  });
}
