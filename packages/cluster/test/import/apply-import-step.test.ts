import { u64be } from "@lattice/model";
import { expect, it } from "vitest";
import { StagedRow_Kind as Kind, type StagedRow } from "../../src/gen/lattice/cluster/v1/import.ts";
import { encodeLease } from "../../src/restore/etcd-buckets.ts";
import { BEGIN, StepBench, type Action } from "./step-bench.ts";

const LARGEST = Number.MAX_SAFE_INTEGER;

function stage(row: StagedRow): Action {
  return { oneofKind: "stage", stage: { rows: [row] } };
}

function lease(key: number, ttlSeconds: number): Action {
  return stage({
    kind: Kind.LEASE,
    key: u64be(key),
    value: encodeLease({ id: 7n, ttlSeconds, remainingSeconds: 0 }),
  });
}

it.each<[string, Action[]]>([
  ["a revision that cannot grow", [{ oneofKind: "copied", copied: LARGEST }]],
  [
    "a revision of the users that cannot grow",
    [
      { oneofKind: "copied", copied: 1 },
      { oneofKind: "finish", finish: { revision: 1, auth: { isEnabled: false, revision: LARGEST } } },
    ],
  ],
  ["a lease under the id of another", [lease(7, 5), lease(8, 5)]],
  ["a negative TTL", [lease(7, -1)]],
])("a step with %s is refused", (_, actions) => {
  const bench = new StepBench();
  for (const action of [BEGIN, ...actions.slice(0, -1)]) expect(bench.apply(action)).toBe("applied");
  expect(bench.apply(actions.at(-1)!)).toContain("does not fit");
});
