import { describe, expect, it } from "vitest";
import { countTests, failuresIn, tellCounts } from "../../scripts/tiers/test-counts.ts";

function report(results: readonly { status: string; tests: readonly string[] }[]): string {
  const tests = results.flatMap((result) => result.tests);
  const count = (status: string): number => tests.filter((test) => test === status).length;
  return JSON.stringify({
    numPassedTests: count("passed"),
    numFailedTests: count("failed"),
    numPendingTests: count("pending"),
    numTodoTests: count("todo"),
    testResults: results.map(({ status, tests: own }) => ({
      status,
      assertionResults: own.map((test) => ({ status: test })),
    })),
  });
}

describe("the last line of verify", () => {
  it("counts passed, failed and skipped tests", () => {
    const text = report([
      { status: "failed", tests: ["passed", "failed", "pending"] },
      { status: "passed", tests: ["passed", "todo"] },
    ]);
    expect(tellCounts(countTests(text, false))).toBe("2 passed, 1 failed, 2 skipped");
  });

  it("omits counts of zero, except for failures", () => {
    expect(tellCounts(countTests(report([{ status: "passed", tests: ["passed"] }]), true))).toBe(
      "1 passed, 0 failed",
    );
  });

  it("counts a file that cannot be loaded as one failure", () => {
    const text = report([
      { status: "failed", tests: [] },
      { status: "passed", tests: ["passed"] },
    ]);
    expect(tellCounts(countTests(text, false))).toBe("1 passed, 1 failed");
  });

  it("always shows a failure if the run has failed", () => {
    expect(tellCounts(countTests(report([{ status: "passed", tests: ["passed"] }]), false))).toBe(
      "1 passed, 1 failed",
    );
    expect(tellCounts(countTests(undefined, false))).toBe("0 passed, 1 failed");
  });
});

it("the end of verify names each failed test and file", () => {
  const failed = { status: "failed", fullName: "a sum is right", failureMessages: ["no\n  at x\n  at y"] };
  const testResults = [
    { name: "/repo/a.test.ts", status: "failed", assertionResults: [{ status: "passed" }, failed] },
    {
      name: "/repo/b.test.ts",
      status: "failed",
      message: `join ${"a".repeat(400)}: refused`,
      assertionResults: [],
    },
    { name: "/repo/c.test.ts", status: "passed", assertionResults: [{ status: "passed" }] },
  ];
  expect(failuresIn(JSON.stringify({ testResults }), "/repo")).toEqual([
    "a.test.ts > a sum is right: no at x",
    `b.test.ts: join ${"a".repeat(20)}…: refused`,
  ]);
});
