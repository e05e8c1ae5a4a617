import { setImmediate as nextTurn } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { etcdserverpb } from "@lattice/etcd-proto";
import type { CallContext, UnaryHandler } from "@lattice/grpc-front";
import { expect, onTestFinished, test } from "vitest";
import { MemberCounts } from "../../src/http/metrics/member-counts.ts";
import { kvService, type KvServiceOptions } from "../../src/services/kv-service.ts";

const { TxnRequest } = etcdserverpb;

/** Collects the transactions that are decoded. A spy would keep them alive. */
function watchDecoding(): WeakRef<object>[] {
  const decoded: WeakRef<object>[] = [];
  const decode = TxnRequest.fromBinary.bind(TxnRequest);
  TxnRequest.fromBinary = (bytes) => {
    const request = decode(bytes);
    decoded.push(new WeakRef(request));
    return request;
  };
  onTestFinished(() => void Reflect.deleteProperty(TxnRequest, "fromBinary"));
  return decoded;
}

function collectGarbage(): void {
  setFlagsFromString("--expose-gc");
  (runInNewContext("gc") as () => void)();
}

test("a transaction that waits for the leader is not kept in its decoded form", async () => {
  const barrier = Promise.withResolvers<void>();
  const options = {
    member: { admit: () => {}, readBarrier: () => barrier.promise },
    counts: new MemberCounts(),
  };
  const methods = new Map(kvService(options as unknown as KvServiceOptions));
  const { handle } = methods.get("/etcdserverpb.KV/Txn") as { handle: UnaryHandler };
  // A nested transaction goes to the generated decoder, which can be watched.
  const nested = { success: [{ request_range: { key: "aw==" } }] };
  const bytes = TxnRequest.toBinary(TxnRequest.fromJson({ success: [{ request_txn: nested }] }));
  const decoded = watchDecoding();
  const answer = handle(bytes, {} as CallContext);
  await nextTurn();
  collectGarbage();
  expect(decoded.map((each) => each.deref())).toEqual([undefined]);
  barrier.reject(new Error("no leader"));
  await expect(answer).rejects.toThrow("no leader");
});
