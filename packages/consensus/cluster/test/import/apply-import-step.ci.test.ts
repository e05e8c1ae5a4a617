import { authpb } from "@lattice/etcd-proto";
import { u64be, utf8, type Hlc } from "@lattice/model";
import { expect, it } from "vitest";
import { StagedRow_Kind as Kind, type StagedRow } from "../../src/gen/lattice/cluster/v1/import.ts";
import { encodeLease } from "../../src/restore/etcd-buckets.ts";
import { encodeStoreRow, STORES_TABLE } from "../../src/store/store-rows.ts";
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

it.each([
  ["user", Kind.USER],
  ["role", Kind.ROLE],
])("a %s needs a name in UTF-8 that equals its key", (noun, kind) => {
  const bench = new StepBench();
  bench.apply(BEGIN);
  // A user and a role that have only a name are encoded alike.
  const send = (key: Uint8Array, name: Uint8Array): string =>
    bench.apply(stage({ kind, key, value: authpb.Role.toBinary({ name, keyPermission: [] }) }));
  expect(send(utf8("é"), utf8("é"))).toBe("applied");
  expect(send(Uint8Array.of(97, 255), Uint8Array.of(97, 255))).toContain(
    `the ${noun} "a\uFFFD" has a name that is not UTF-8`,
  );
  expect(send(utf8("a"), utf8("b"))).toContain(`the ${noun} "a" has a different name in its record`);
});

it.each([
  [0, "applied"],
  [1, "the cluster has data in typed stores"],
])("an import into a cluster whose store has %i ops: %s", (seq, outcome) => {
  const bench = new StepBench();
  const row = encodeStoreRow({
    ...{ name: "notes", id: new Uint8Array(16), type: "test:tally", number: 1 },
    ...{ schema: 1, seq, firstSeq: 1, timestamp: 0n as Hlc, layout: 1 },
  });
  bench.write((_, table) => table(STORES_TABLE).put(utf8("notes"), row));
  expect(bench.apply(BEGIN)).toContain(outcome);
});
