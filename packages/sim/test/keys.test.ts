import { describe, expect, it } from "vitest";
import { Regressions } from "../src/cli/regressions.ts";
import { makeKeysPlan, type KeysPlan } from "../src/keys/keys-plan.ts";
import { simulateKeys } from "../src/keys/simulate-keys.ts";
import { seedOf } from "../src/seed.ts";

describe("the simulation of keys", () => {
  it("repeats a plan exactly", async () => {
    const plan = makeKeysPlan(seedOf(1n));
    const [first, second] = [await simulateKeys(plan), await simulateKeys(plan)];
    expect(first.violation).toBeUndefined();
    expect(second.traceHash).toBe(first.traceHash);
  });

  it("passes the plans that once failed", async () => {
    for (const { about, plan } of new Regressions<KeysPlan>("keys-regressions.json").all())
      expect((await simulateKeys(plan)).violation, about).toBeUndefined();
  });
});
