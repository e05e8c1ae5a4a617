import { describe, expect, it } from "vitest";
import { checkHistory, type Operation } from "@lattice/check";
import { powerset } from "../src/models/powerset.ts";

/** A die: a roll gives any number from 1 to 6, which reads then show. */
const die = powerset<number, "roll" | "read", number>({
  init: () => [1],
  step(state, op, result) {
    if (op === "roll") return [1, 2, 3, 4, 5, 6];
    return result === undefined || result === state ? [state] : [];
  },
  equals: (a, b) => a === b,
  hash: (state, hasher) => void hasher.number(state),
  describeOperation: (op, result) => `${op} ${result}`,
  describeState: String,
});

function history(
  ...steps: readonly (readonly ["roll" | "read", number])[]
): Operation<"roll" | "read", number>[] {
  return steps.map(([op, result], at) => ({
    client: 0,
    op,
    result,
    calledAt: 2 * at,
    returnedAt: 2 * at + 1,
  }));
}

describe("a nondeterministic object", () => {
  it("can be in any state that no result has excluded", () => {
    expect(checkHistory(die, history(["roll", 0], ["read", 4])).verdict).toBe("linearizable");
    expect(checkHistory(die, history(["roll", 0], ["read", 7])).verdict).toBe("violation");
  });

  it("is in the state that a read returned", () => {
    expect(checkHistory(die, history(["roll", 0], ["read", 4], ["read", 4])).verdict).toBe("linearizable");
    expect(checkHistory(die, history(["roll", 0], ["read", 4], ["read", 5])).verdict).toBe("violation");
    expect(checkHistory(die, history(["roll", 0], ["read", 4], ["roll", 0], ["read", 5])).verdict).toBe(
      "linearizable",
    );
  });

  it("describes all its possible states", () => {
    const states = die.step(die.init(), "roll", 0)!;
    expect(die.describeState(states)).toBe("1 or 2 or 3 or 4 or 5 or 6");
  });
});
