import { expect, it, onTestFinished } from "vitest";
import { SimulatedTime } from "../harness/nodes/simulated-time.ts";
import { until } from "../harness/until.ts";

const HOUR_MS = 3_600_000;

it("keeps running while a test waits in real time, however far it gets meanwhile", async () => {
  const time = new SimulatedTime();
  onTestFinished(() => time.stop());
  for (const hours of [1, 2, 3]) time.after(hours * HOUR_MS, "timer", () => undefined);
  await until(() => time.nowMs === 3 * HOUR_MS);
  await time.pass(HOUR_MS);
  expect(time.nowMs).toBe(4 * HOUR_MS);
});
