import { describe, expect, it } from "vitest";
import { hasChurn } from "../src/plan/action.ts";
import { makeChurnPlan } from "../src/churn/make-churn-plan.ts";
import { makePlan } from "../src/plan/make-plan.ts";
import { simulate } from "../src/index.ts";
import { type Plan } from "../src/plan/action.ts";
import { seedOf, seedsFrom } from "../src/seed.ts";
import { shippedWorkloads as workloads } from "../src/workloads/shipped.ts";

const workloadCount = workloads.length;

const SCENES = [
  "back-dated fork",
  "collusion",
  "mutual revocation",
  "removal while inviting",
  "shared token",
  "write below an archive",
  "late revocation",
  "last owners leave",
];
const CHANGES = [
  "promote",
  "demote",
  "revoke",
  "with an earlier cut",
  "readmit",
  "step down",
  "leave",
  "archive",
  "unarchive",
];

/** These show everything between them. If the plans change, the test goes on with other seeds. */
const LIKELY_SEEDS = [5n, 6n, 12n, 26n, 27n, 38n, 114n, 135n].map(seedOf);

describe("churn", () => {
  it("produces every scene and every change, and breaks no rule", async () => {
    const missing = new Set([
      ...SCENES.map((name) => `scene ${name}`),
      ...CHANGES.map((name) => `change ${name}`),
    ]);
    for (const seed of new Set([...LIKELY_SEEDS, ...seedsFrom(seedOf(1n), 200)])) {
      const { violation, counts } = await simulate({
        plan: makeChurnPlan({ seed, workloadCount }),
        workloads,
      });
      expect([seed, violation]).toEqual([seed, undefined]);
      for (const what of counts.keys()) missing.delete(what);
      if (missing.size === 0) break;
    }
    expect([...missing]).toEqual([]);
  });

  it("depends only on its plan, which can be converted to JSON and back", async () => {
    const plan = makeChurnPlan({ seed: seedOf(4n), workloadCount });
    const copy = JSON.parse(JSON.stringify(plan)) as Plan;
    const { traceHash } = await simulate({ plan, workloads });
    expect((await simulate({ plan: copy, workloads })).traceHash).toBe(traceHash);
  });

  it("is in some of the ordinary plans", () => {
    const plans = [...seedsFrom(seedOf(1n), 200)].map((seed) => makePlan({ seed, workloadCount }));
    expect(plans.filter(hasChurn).length).toBeGreaterThan(15);
    expect(plans.filter(hasChurn).length).toBeLessThan(50);
  });
});
