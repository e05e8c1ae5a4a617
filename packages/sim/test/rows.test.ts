import { describe, expect, it } from "vitest";
import { simulate } from "../src/index.ts";
import { makeLifePlan } from "../src/life/life-plan.ts";
import { simulateLife } from "../src/life/simulate-life.ts";
import { seedOf } from "../src/seed.ts";
import { makeRowsPlan } from "../src/workloads/rows/make-rows-plan.ts";
import { workloadsOf } from "../src/workloads/shipped.ts";

describe("stores of rows", { timeout: 300_000 }, () => {
  it("break no rule, and give the same result every time", async () => {
    const plan = makeRowsPlan({ seed: seedOf(2n), workloadCount: 1 });
    const first = await simulate({ plan, workloads: workloadsOf(plan) });
    expect(first.violation).toBeUndefined();
    expect(first.counts.get("writes acknowledged")).toBeGreaterThan(0);
    expect((await simulate({ plan, workloads: workloadsOf(plan) })).traceHash).toBe(first.traceHash);
  });

  it("last through a team's life", async () => {
    const kinds = [
      "putFile",
      "put",
      "put",
      "put",
      "export",
      "copy",
      "calm",
      "deleteKey",
      "restore",
      "revoke",
    ] as const;
    const actions = kinds.map((kind, at) => ({
      atMs: at,
      kind,
      who: 0,
      store: 0,
      pick: 1 + at,
      insists: false,
      pauseMs: 1_500,
    }));
    const { violation, counts } = await simulateLife({ ...makeLifePlan(seedOf(1n)), actions, hasRows: true });
    expect(violation).toBeUndefined();
    const done = ["putFile", "put", "export", "copy", "deleteRow", "restore", "revoke"];
    expect(done.filter((name) => !counts.has(`done ${name}`))).toEqual([]);
  });
});
