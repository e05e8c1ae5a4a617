import { describe, expect, it } from "vitest";
import { makePeoplePlan, type PeoplePlan } from "../src/people/people-plan.ts";
import { simulatePeople } from "../src/people/simulate-people.ts";
import { seedOf } from "../src/seed.ts";

describe("people on the kernel's stores", () => {
  it("depend only on their plan, which can be converted to JSON and back", async () => {
    const plan = makePeoplePlan(seedOf(4n));
    const { traceHash, violation, counts } = await simulatePeople(plan);
    expect(violation).toBeUndefined();
    expect(counts.get("plans that end without attackers")).toBe(1);
    expect((await simulatePeople(JSON.parse(JSON.stringify(plan)) as PeoplePlan)).traceHash).toBe(traceHash);
  });
});
