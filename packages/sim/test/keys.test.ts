import { describe, expect, it } from "vitest";
import { makeKeysPlan } from "../src/keys/keys-plan.ts";
import { simulateKeys } from "../src/keys/simulate-keys.ts";
import { seedOf } from "../src/seed.ts";

describe("the simulation of keys", () => {
  it("repeats a plan exactly", async () => {
    const plan = makeKeysPlan(seedOf(1n));
    const [first, second] = [await simulateKeys(plan), await simulateKeys(plan)];
    expect(first.violation).toBeUndefined();
    expect(second.traceHash).toBe(first.traceHash);
  });
});
