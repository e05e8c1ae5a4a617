import { defined } from "@lattice/model";
import { describe, expect, it } from "vitest";
import { findViolation, simulate, type Workload } from "../src/index.ts";
import { makePlan } from "../src/plan/make-plan.ts";
import { type Plan } from "../src/plan/action.ts";
import { seedOf } from "../src/seed.ts";
import { shippedWorkloads as workloads } from "../src/workloads/shipped.ts";

const planOf = (seed: bigint) => makePlan({ seed: seedOf(seed), workloadCount: workloads.length });

describe("a simulation", () => {
  it("depends only on its plan, which can be converted to JSON and back", async () => {
    const first = await simulate({ plan: planOf(3n), workloads });
    const again = await simulate({
      plan: JSON.parse(JSON.stringify(planOf(3n))) as Plan,
      workloads,
      keepsTimeline: true,
    });
    expect(first.violation).toBeUndefined();
    expect(again.traceHash).toBe(first.traceHash);
    expect(again.stepCount).toBe(first.stepCount);
  });

  it("differs for different seeds", async () => {
    const hashes = new Set<string>();
    for (const seed of [11n, 12n, 14n])
      hashes.add((await simulate({ plan: planOf(seed), workloads })).traceHash);
    expect(hashes.size).toBe(3);
  });

  it("finds a broken invariant that the node catches", async () => {
    const apply = (): never => defined<never>(undefined, "a rule holds");
    const broken = workloads.map((each) => ({ ...each, type: { ...each.type, apply } }));
    const { violation } = await simulate({ plan: planOf(3n), workloads: broken });
    expect(violation?.message).toMatch(/^invariant: .*a rule holds/);
  });

  it("finds a store type whose states do not converge, and explains it with a few actions", async () => {
    const found = await findViolation({ workloads: workloads.map(forgetful), seeds: 30, from: "3" });
    expect(found!.plan.actions.length).toBeLessThan(20);
    expect(found!.lines.at(-1)).toContain("VIOLATION");
  });
});

/** Ignores some operations depending on the number of rows, and so on their order. */
function forgetful(workload: Workload): Workload {
  const { type } = workload;
  const apply: typeof type.apply = (tx, op) => {
    const rowCount = tx.table(type.tables[0]!).count();
    return rowCount % 3 === 2 && op.hash[0]! < 128 ? [] : type.apply(tx, op);
  };
  return { ...workload, type: { ...type, apply } };
}
