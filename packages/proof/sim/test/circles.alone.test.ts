import { expect, it } from "vitest";
import { makeCirclesPlan, type CirclesPlan } from "../src/circles/circles-plan.ts";
import { simulateCircles } from "../src/circles/simulate-circles.ts";
import { seedOf } from "../src/seed.ts";

it("a team with circles depends only on its plan, which can be converted to JSON and back", async () => {
  const plan = makeCirclesPlan(seedOf(1n));
  const first = await simulateCircles(plan);
  const second = await simulateCircles(JSON.parse(JSON.stringify(plan)) as CirclesPlan);
  expect([first.violation, second.traceHash]).toEqual([undefined, first.traceHash]);
});
