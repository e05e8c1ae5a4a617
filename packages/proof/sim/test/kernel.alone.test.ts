import { Role } from "@lattice/systemstore";
import { describe, expect, it } from "vitest";
import { makeKernelPlan, type Deed, type KernelPlan } from "../src/kernel/kernel-plan.ts";
import { simulateKernel } from "../src/kernel/simulate-kernel.ts";
import { seedOf, seedsFrom } from "../src/seed.ts";

function planOf(deeds: readonly (Pick<Deed, "kind" | "who"> & Partial<Deed>)[]): KernelPlan {
  return {
    seed: "1",
    team: { hasPeople: false, newcomers: [{ by: 0, role: Role.WRITER }] },
    siteCount: 2,
    homes: [0, 1],
    type: "tally",
    isEncrypted: false,
    hasWindow: true,
    spansMax: 1,
    actions: deeds.map((deed, atMs) => ({ atMs, other: 0, pick: atMs, pauseMs: 11_000, ...deed })),
    untilMs: 0,
  };
}

describe("the simulation of the kernel's stores", () => {
  it("depends only on its plan, which can be converted to JSON and back", async () => {
    const plan = Array.from(seedsFrom(seedOf(1n), 100), makeKernelPlan).find(
      ({ isEncrypted, hasWindow, actions }) =>
        isEncrypted && hasWindow && actions.some(({ kind }) => kind === "steal"),
    )!;
    const { traceHash, violation, counts } = await simulateKernel(plan);
    expect(violation).toBeUndefined();
    expect(counts.get("plans that end without attackers")).toBe(1);
    expect((await simulateKernel(JSON.parse(JSON.stringify(plan)) as KernelPlan)).traceHash).toBe(traceHash);
  });

  it.each(["power", "full", "write"] as const)("survives %s at every step of a switch", async (upset) => {
    let upsetStep = 0;
    for (let isReached = true; isReached; upsetStep++) {
      const { violation, counts } = await simulateKernel(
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
