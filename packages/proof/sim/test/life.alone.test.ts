import { expect, it, vi } from "vitest";
import { makeLifePlan, type LifePlan } from "../src/life/life-plan.ts";
import { simulateLife } from "../src/life/simulate-life.ts";
import { seedOf, seedsFrom } from "../src/seed.ts";

const plans = [...seedsFrom(seedOf(1n), 200)].map((seed) => makeLifePlan(seed));
const isOfApp = ({ hasRows, hasWindows, isEncrypted }: LifePlan) => hasRows && hasWindows && isEncrypted;

it("the most frequent team is that of an app: encrypted rows with a window and a keeper", () => {
  const kinds = Map.groupBy(plans, ({ hasRows, hasWindows, isEncrypted }) =>
    [hasRows, hasWindows, isEncrypted].join(),
  );
  const [commonest] = [...kinds.values()].sort((a, b) => b.length - a.length);
  expect([kinds.size, isOfApp(commonest![0]!)]).toEqual([8, true]);
});

it("a team's life depends only on its plan, which can be converted to JSON and back", async () => {
  const plan = plans.find((each) => isOfApp(each) && each.hasLiar)!;
  // A real timer would change the result only now and then, on a slow machine.
  using realTimers = vi.spyOn(globalThis, "setTimeout");
  const { traceHash } = await simulateLife(plan);
  expect(realTimers.mock.calls).toEqual([]);
  expect((await simulateLife(JSON.parse(JSON.stringify(plan)) as LifePlan)).traceHash).toBe(traceHash);
});
