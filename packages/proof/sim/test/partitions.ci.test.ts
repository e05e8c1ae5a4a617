import { describe, expect, it } from "vitest";
import { GOOD_CONDITIONS } from "../src/network/conditions.ts";
import { makePlan } from "../src/plan/make-plan.ts";
import { simulate } from "../src/index.ts";
import { type Plan } from "../src/plan/action.ts";
import { seedOf, seedsFrom } from "../src/seed.ts";
import { shippedWorkloads as workloads } from "../src/workloads/shipped.ts";

describe("a partition", () => {
  it("is in a plan only if it begins before the faults end", () => {
    const plans = [...seedsFrom(seedOf(1n), 300)].map((seed) => makePlan({ seed, workloadCount: 3 }));
    const early = plans.flatMap(({ actions, untilMs }) =>
      actions.flatMap((action) => {
        if (action.kind !== "partition") return [];
        const periodMs = action.forMs / (2 * action.flaps - 1);
        return [action.atMs + 2 * (action.flaps - 1) * periodMs < untilMs];
      }),
    );
    expect(early.length).toBeGreaterThan(100);
    expect(early).not.toContain(false);
  });

  it("is not repeated after the end of a shortened plan", async () => {
    const plan: Plan = {
      seed: seedOf(1n),
      machineCount: 2,
      liarCount: 0,
      untilMs: 10_000,
      weather: GOOD_CONDITIONS,
      actions: [
        { atMs: 100, kind: "create", machine: 0, store: 0, workload: 0 },
        { atMs: 1_000, kind: "partition", sides: [0, 1], oneWay: false, forMs: 15_000, flaps: 8 },
      ],
    };
    const { timeline, violation } = await simulate({ plan, workloads, keepsTimeline: true });
    expect(violation).toBeUndefined();
    const times = timeline.filter(({ text }) => text.startsWith("is partitioned")).map(({ atMs }) => atMs);
    expect(times).toEqual([1_000, 3_000, 5_000, 7_000, 9_000]);
  });
});
