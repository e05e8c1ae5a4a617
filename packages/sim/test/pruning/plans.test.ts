import { describe, expect, it } from "vitest";
import { makePrunePlan, type Deed, type PrunePlan } from "../../src/prune/prune-plan.ts";
import { simulatePrune } from "../../src/prune/simulate-prune.ts";
import { seedOf } from "../../src/seed.ts";

function planOf(deeds: readonly (Pick<Deed, "kind" | "who"> & Partial<Deed>)[]): PrunePlan {
  const actions = deeds.map((deed, atMs) => ({ atMs, other: 0, pick: atMs, pauseMs: 11_000, ...deed }));
  return { seed: "1", type: "tally", roles: ["writer"], spansMax: 1, actions, untilMs: 0 };
}

describe("pruning on the kernel's stores", () => {
  it("depends only on its plan, which can be converted to JSON and back", async () => {
    const plan = makePrunePlan(seedOf(4n));
    const { traceHash, violation } = await simulatePrune(plan);
    expect(violation).toBeUndefined();
    expect((await simulatePrune(JSON.parse(JSON.stringify(plan)) as PrunePlan)).traceHash).toBe(traceHash);
  });

  it.each(["power", "full", "write"] as const)("survives %s at every step of a switch", async (upset) => {
    let upsetStep = 0;
    for (let isReached = true; isReached; upsetStep++) {
      const { violation, counts } = await simulatePrune(
        planOf([
          { kind: "write", who: 0 },
          { kind: "write", who: 1 },
          { kind: "prune", who: 0, upset, upsetStep },
          { kind: "prune", who: 0 },
          { kind: "sync", who: 1, upset, upsetStep },
        ]),
      );
      expect([upsetStep, violation]).toEqual([upsetStep, undefined]);
      expect(counts.get("plans that equal the full history")).toBe(1);
      isReached = counts.has(`switches with ${upset}`);
    }
    expect(upsetStep).toBeGreaterThan(10);
  });
});
