import { checkHistory, registerModel, type RegisterOp, type RegisterResult } from "@lattice/check";
import { describe, expect, it } from "vitest";
import type { RaftPlan } from "../src/raft/action.ts";
import type { ToldOp } from "../src/raft/clients.ts";
import { makeRaftPlan } from "../src/raft/make-raft-plan.ts";
import { simulateRaft } from "../src/raft/simulate-raft.ts";
import { seedOf, seedsFrom } from "../src/seed.ts";

const planOf = (seed: number): RaftPlan => makeRaftPlan(seedOf(BigInt(seed)));

describe("a simulated cluster", () => {
  it("behaves the same for equal seeds and differently for others", () => {
    const [first, again, other] = [7, 7, 8].map((seed) => simulateRaft(planOf(seed)));
    expect(again).toEqual(first);
    expect(other!.traceHash).not.toBe(first!.traceHash);
  });
});

describe("the history of its clients", () => {
  const histories = [...seedsFrom(seedOf(1n), 30)].map((seed) => {
    const { actions, ...rest } = makeRaftPlan(seed);
    // With several concurrent writes at a time, the search would take too long.
    const single = actions.map((action) => (action.kind === "write" ? { ...action, count: 1 } : action));
    const plan = { ...rest, actions: single, untilMs: 4000 };
    return operationsOf(simulateRaft(plan, { keepsHistory: true }).history);
  });

  it("is linearizable according to a general checker", () => {
    expect(histories.flat().length).toBeGreaterThan(1000);
    const verdicts = histories.map((history) => checkHistory(registerModel, history).verdict);
    expect(verdicts.filter((verdict) => verdict !== "linearizable")).toEqual([]);
  });

  it("is no longer linearizable if the last read returns the initial value", () => {
    const verdicts = histories.map((history) => {
      const read = history.findLastIndex(({ op }) => op.type === "read");
      const falsified = history.map((each, at) => (at === read ? { ...each, result: null } : each));
      // Proving a violation requires all orders, and some histories have too many.
      return checkHistory(registerModel, falsified, { stepsMax: 200_000 }).verdict;
    });
    expect(verdicts.filter((verdict) => verdict === "linearizable")).toEqual([]);
    expect(verdicts.filter((verdict) => verdict === "violation").length).toBeGreaterThan(15);
  });
});

/**
 * Leaves out writes that have an unknown outcome and were never read. They make no difference, but slow down
 * the search.
 */
function operationsOf(told: readonly ToldOp[]) {
  const shown = new Set(told.map(({ kind, value }) => (kind === "read" ? value : undefined)));
  const known = told.filter(({ value, returnedAt }) => returnedAt !== undefined || shown.has(value));
  return known.map(({ kind, value, calledAt, returnedAt }, client) => {
    const text = value === 0 ? null : String(value);
    const op: RegisterOp = kind === "read" ? { type: "read" } : { type: "write", value: text };
    const answer: RegisterResult = kind === "read" ? text : null;
    return { client, op, result: returnedAt === undefined ? undefined : answer, calledAt, returnedAt };
  });
}
