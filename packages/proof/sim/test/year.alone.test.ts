import { describe, expect, it } from "vitest";
import { seedOf } from "../src/seed.ts";
import { simulateYear } from "../src/year/simulate-year.ts";

describe("an ordinary year", () => {
  it("breaks no rule, and gives the same result every time", async () => {
    const actions = [{ atMs: 0, kind: "remove", pick: 1 }] as const;
    const plan = { seed: seedOf(1n), actions, untilMs: 0, hasNews: true };
    const first = await simulateYear(plan);
    expect(first.violation).toBeUndefined();
    expect(first.counts.get("rows found")).toBeGreaterThan(0);
    expect(first.counts.get("news: rows unread")).toBeGreaterThan(0);
    expect((await simulateYear(plan)).traceHash).toBe(first.traceHash);
  });
});

describe("a heedless year", () => {
  it("loses none of the rows that people have written before they leave or sign out", async () => {
    const kinds = ["write", "leave", "join", "write", "signOut"] as const;
    const actions = kinds.map((kind, pick) => ({ atMs: 0, kind, pick }));
    const { violation, counts } = await simulateYear({
      seed: seedOf(1n),
      actions,
      untilMs: 0,
      isHeedless: true,
    });

    expect(violation).toBeUndefined();
    expect(counts.get("teams of heedless people")).toBe(1);
    expect(counts.get("done leave")).toBe(1);
    expect(counts.get("done signOut")).toBe(1);
  });
});
