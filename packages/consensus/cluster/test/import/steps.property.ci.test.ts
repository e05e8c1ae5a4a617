/** No sequence of steps makes `apply` throw or hang, or leaves a state in which later requests do. */
import { authpb, etcdserverpb, mvccpb } from "@lattice/etcd-proto";
import { concatBytes, u64be, utf8 } from "@lattice/model";
import fc from "fast-check";
import { expect, it } from "vitest";
import { effort } from "../../../../../test/harness/effort.ts";
import {
  StagedRow_Kind as Kind,
  type Change,
  type StagedRow,
} from "../../src/gen/lattice/cluster/v1/import.ts";
import { encodeLease } from "../../src/restore/etcd-buckets.ts";
import { ALL_KEYS } from "../restore/sample-data.ts";
import { BEGIN, StepBench, type Action } from "./step-bench.ts";

const RUNS = effort(500, 3_000);
const NAMES = [utf8("a"), utf8("root"), utf8("x".repeat(4_096))];

const number = fc.oneof(
  { weight: 3, arbitrary: fc.nat(6) },
  fc.constantFrom(2 ** 32, 2 ** 52, 3 * 2 ** 51, 3 * 2 ** 51 + 1, 2 ** 53 - 2, 2 ** 53 - 1),
);
const name = fc.constantFrom(...NAMES, Uint8Array.of(255), new Uint8Array());
const id = fc.constantFrom(0n, 7n, -1n, -(2n ** 63n));
/** A field that overrides an earlier one, with a varint of any length. */
const field = fc
  .tuple(
    fc.constantFrom(0x0a, 0x10, 0x18, 0x20, 0x2a, 0x30),
    fc.constantFrom(0, 7, 9, 150),
    fc.constantFrom(0x80, 0xff),
  )
  .map(([tag, length, byte]) => Uint8Array.of(tag, ...new Uint8Array(length).fill(byte), 1));
const change = fc
  .record({
    ...{ main: number, key: name, lease: id, version: number, isDelete: fc.boolean() },
    sub: fc.constantFrom(0, 0, 1, 2 ** 32 - 2, 2 ** 32 - 1),
    extra: fc.oneof(fc.constant(new Uint8Array()), field),
  })
  .map(({ main, sub, isDelete, key, lease, version, extra }): Change => {
    const put = { createRevision: 2n, modRevision: BigInt(main), version: BigInt(version), lease };
    const keyValue = mvccpb.KeyValue.toBinary(mvccpb.KeyValue.create({ key, ...(!isDelete && put) }));
    return { main, sub, isDelete, keyValue: concatBytes(keyValue, extra) };
  });
const row = fc.oneof(
  fc.tuple(id, fc.constantFrom(-1, 0, 5, 9e9, 2 ** 62)).map(([each, ttlSeconds]): StagedRow => {
    const value = encodeLease({ id: each, ttlSeconds, remainingSeconds: 0 });
    return { kind: Kind.LEASE, key: u64be(BigInt.asUintN(64, each)), value };
  }),
  fc.tuple(name, fc.constantFrom("a", "", "x".repeat(5_000))).map(([key, role]): StagedRow => {
    const value = authpb.User.toBinary(authpb.User.create({ name: key, roles: [role] }));
    return { kind: Kind.USER, key, value };
  }),
  name.map((key): StagedRow => ({
    kind: Kind.ROLE,
    key,
    value: authpb.Role.toBinary({ name: key, keyPermission: [] }),
  })),
  fc.record({ kind: fc.nat(4), key: name, value: fc.uint8Array({ maxLength: 6 }) }),
);
const action = fc.oneof(
  fc.constantFrom<Action>({ oneofKind: "erase", erase: {} }, { oneofKind: "cancel", cancel: {} }),
  {
    weight: 5,
    arbitrary: fc
      .record({ changes: fc.array(change, { minLength: 1, maxLength: 2 }), endsRevision: fc.boolean() })
      .map((changes): Action => ({ oneofKind: "changes", changes })),
  },
  number.map((copied): Action => ({ oneofKind: "copied", copied })),
  number.map((compact): Action => ({ oneofKind: "compact", compact })),
  row.map((each): Action => ({ oneofKind: "stage", stage: { rows: [each] } })),
);
const auth = fc.record({ isEnabled: fc.boolean(), revision: number });

it("any steps leave a state that can be read and written", () => {
  const property = fc.property(fc.array(action, { maxLength: 30, size: "max" }), auth, (actions, users) => {
    const bench = new StepBench();
    for (const each of [BEGIN, ...actions]) bench.apply(each);
    bench.apply({ oneofKind: "copied", copied: bench.keys.revision });
    bench.apply({
      oneofKind: "finish",
      finish: { revision: (bench.state.next?.main ?? 1) - 1, auth: users },
    });
    use(bench);
    expect([bench.keys.revision, bench.auth.revision + 1].every(Number.isSafeInteger)).toBe(true);
  });
  fc.assert(property, { numRuns: RUNS });
});

function use(bench: StepBench): void {
  for (const user of bench.auth.userNames()) expect(bench.auth.permissionsOf(user)).toBeDefined();
  bench.keys.range(etcdserverpb.RangeRequest.create(ALL_KEYS));
  bench.keys.hash(0);
  bench.write((keys) => {
    keys.sweep(100);
    for (const key of NAMES) keys.put(etcdserverpb.PutRequest.create({ key, prevKv: true }));
    keys.revokeLease({ id: 7n });
    keys.deleteRange({ ...ALL_KEYS, prevKv: true });
    keys.compact({ revision: BigInt(keys.revision) });
    keys.sweep(100);
  });
}
