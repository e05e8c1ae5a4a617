/** Runs a transaction that only reads, in steps and at one revision. */
import type { EtcdError, etcdserverpb } from "@lattice/etcd-proto";
import type { RequestReadsOptions } from "./request-reads.ts";
import { RequestReads } from "./request-reads.ts";
import type { Steps } from "../steps.ts";
import { findRefusal, pathOf, refuseRange, txnResponse, walk } from "../write/txn-path.ts";

type Result = etcdserverpb.TxnResponse | EtcdError;

/** Starts again if a compaction removes a revision that it reads. */
export function* readTxn(
  request: etcdserverpb.TxnRequest,
  options: RequestReadsOptions,
  heldBytesMax: number,
): Steps<Result> {
  const { open, pace } = options;
  for (;;) {
    const { revision } = open();
    const path = yield* pathOf({ open, pace, revision }, request);
    if (path === undefined) continue;
    const { compactRevision } = open();
    const refusal = findRefusal(path, (each) => refuseRange({ revision, compactRevision }, each));
    if (refusal !== undefined) return refusal;
    const reads = new RequestReads(options, heldBytesMax);
    const responses = yield* walk(path, pace, (each) => read(each, reads, revision));
    if (responses !== undefined) return txnResponse(path, responses, revision);
  }
}

function* read(
  request: etcdserverpb.RequestOp["request"],
  reads: RequestReads,
  revision: number,
): Steps<etcdserverpb.ResponseOp["response"] | undefined> {
  if (request.oneofKind !== "requestRange") return { oneofKind: undefined };
  const responseRange = yield* reads.range(request.requestRange, revision);
  return responseRange && { oneofKind: "responseRange", responseRange };
}
