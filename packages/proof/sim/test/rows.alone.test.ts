import { describe, expect, it } from "vitest";
import { simulate } from "../src/index.ts";
import { NEWS } from "../src/news/audience.ts";
import { seedOf } from "../src/seed.ts";
import { makeRowsPlan } from "../src/workloads/rows/make-rows-plan.ts";
import { workloadsOf } from "../src/workloads/shipped.ts";

describe("stores of rows", () => {
  it("break no rule, and give the same result every time", async () => {
    const plan = makeRowsPlan({ seed: seedOf(2n), workloadCount: 1 });
    const first = await simulate({ plan, workloads: workloadsOf(plan) });
    expect(first.violation).toBeUndefined();
    expect(first.counts.get("writes acknowledged")).toBeGreaterThan(0);
    for (const what of ["rows added", "rows unread", "steps across a fork", "idle followers"])
      expect(first.counts.get(NEWS + what), what).toBeGreaterThan(0);
    expect((await simulate({ plan, workloads: workloadsOf(plan) })).traceHash).toBe(first.traceHash);
  });
});
