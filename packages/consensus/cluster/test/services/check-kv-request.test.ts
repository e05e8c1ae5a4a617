/** Compares the checks before a proposal with recorded answers of etcd 3.4.23. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { EtcdError, EtcdErrors, etcdserverpb } from "@lattice/etcd-proto";
import { equalBytes, utf8 } from "@lattice/model";
import { isInRange, keyRange } from "@lattice/mvcc";
import fc from "fast-check";
import { expect, it } from "vitest";
import { checkPut, checkTxn } from "../../src/services/check-kv-request.ts";

interface Recorded {
  readonly name: string;
  /** In base64. */
  readonly request: string;
  readonly error?: readonly [code: number, text: string];
}

const DUPLICATE = EtcdErrors.duplicateKey[1];

/** The errors that do not depend on the stored keys. */
const STATIC: ReadonlySet<string> = new Set(
  (["duplicateKey", "valueProvided", "leaseProvided"] as const).map((name) => EtcdErrors[name][1]),
);

it("refuses the puts and transactions that etcd refused, and no others without a conflict", () => {
  const file = join(import.meta.dirname, "../../../mvcc/test/vectors/etcd-3.4.jsonl");
  const recorded = readFileSync(file, "utf8").trimEnd().split("\n");
  let refusedCount = 0;
  for (const [index, line] of recorded.entries()) {
    const { name, request, error } = JSON.parse(line) as Recorded;
    const bytes = Buffer.from(request, "base64");
    const isMissed = name === "Txn" && hasConflict(etcdserverpb.TxnRequest.fromBinary(bytes));
    const missed = isMissed ? DUPLICATE : undefined;
    const expected = error !== undefined && STATIC.has(error[1]) ? error[1] : missed;
    const found = refusal(() => {
      if (name === "Put") checkPut(etcdserverpb.PutRequest.fromBinary(bytes));
      if (name === "Txn") checkTxn(etcdserverpb.TxnRequest.fromBinary(bytes));
    });
    expect({ index, found }).toEqual({ index, found: expected });
    if (expected !== undefined) refusedCount += 1;
  }
  expect(refusedCount).toBeGreaterThan(50);
});

it("refuses a transaction exactly if one of its executions changes a key that it puts again", () => {
  const key = fc.constantFrom(..."abcdefgh").map(utf8);
  const { txn } = fc.letrec<{ txn: etcdserverpb.TxnRequest; op: etcdserverpb.RequestOp }>((tie) => {
    const ops = fc.array(tie("op"), { maxLength: 2 });
    const rangeEnd = fc.constantFrom("", "", "c", "\0").map(utf8);
    const request = fc.oneof(
      { maxDepth: 2 },
      fc.record({ oneofKind: fc.constant("requestPut" as const), requestPut: fc.record({ key }) }),
      fc.record({
        oneofKind: fc.constant("requestDeleteRange" as const),
        requestDeleteRange: fc.record({ key, rangeEnd }),
      }),
      fc.record({ oneofKind: fc.constant("requestTxn" as const), requestTxn: tie("txn") }),
    );
    return {
      txn: fc.record({ compare: fc.constant([]), success: ops, failure: ops }),
      op: fc.record({ request }) as fc.Arbitrary<etcdserverpb.RequestOp>,
    };
  });
  const property = fc.property(txn, (request) => {
    expect(refusal(() => checkTxn(request))).toBe(hasConflict(request) ? DUPLICATE : undefined);
  });
  fc.assert(property, { numRuns: 2_000 });
});

type Op = etcdserverpb.RequestOp["request"];

/** Tries every execution. */
function hasConflict(txn: etcdserverpb.TxnRequest): boolean {
  return executionsOf(txn).some((ops) =>
    ops.some(
      (op, at) =>
        op.oneofKind === "requestPut" &&
        ops.toSpliced(at, 1).some((other) => changes(other, op.requestPut.key)),
    ),
  );
}

function executionsOf({ success, failure }: etcdserverpb.TxnRequest): Op[][] {
  return [success, failure].flatMap((branch) => {
    let executions: Op[][] = [[]];
    for (const { request } of branch) {
      const endings = request.oneofKind === "requestTxn" ? executionsOf(request.requestTxn) : [[request]];
      executions = executions.flatMap((start) => endings.map((ending) => start.concat(ending)));
    }
    return executions;
  });
}

function changes(op: Op, key: Uint8Array): boolean {
  if (op.oneofKind === "requestPut") return equalBytes(op.requestPut.key, key);
  return op.oneofKind === "requestDeleteRange" && isInRange(keyRange(op.requestDeleteRange), key);
}

function refusal(check: () => void): string | undefined {
  try {
    check();
    return undefined;
  } catch (error) {
    expect(error).toBeInstanceOf(EtcdError);
    return (error as EtcdError).message;
  }
}

it("limits the nesting of transactions, however many operations are allowed", () => {
  const nested = (depth: number): etcdserverpb.TxnRequest => ({
    compare: [],
    success: depth === 0 ? [] : [{ request: { oneofKind: "requestTxn", requestTxn: nested(depth - 1) } }],
    failure: [],
  });
  for (const opsMax of [128, 100_000]) {
    expect(refusal(() => checkTxn(nested(128), opsMax))).toBeUndefined();
    expect(refusal(() => checkTxn(nested(129), opsMax))).toBe(EtcdErrors.tooManyOps[1]);
  }
});
