/**
 * Plans a transaction. Before anything changes, all conditions are evaluated, including those of nested
 * transactions. Then all operations on the chosen path are checked: first the puts, then the reads.
 */
import { EtcdError, type etcdserverpb } from "@lattice/etcd-proto";
import { holds, type Comparing } from "./compare.ts";
import type { Reading } from "../read/reading.ts";
import { responseHeader } from "../response-header.ts";
import type { Pace, Steps } from "../steps.ts";

type Request = etcdserverpb.RequestOp["request"];
type Response = etcdserverpb.ResponseOp["response"];

export interface TxnPath {
  readonly succeeded: boolean;
  readonly steps: readonly TxnStep[];
}

interface TxnStep {
  readonly request: Request;
  /** Set for a nested transaction. */
  readonly path: TxnPath | undefined;
}

/** Returns undefined if the revision is compacted meanwhile. */
export function* pathOf(comparing: Comparing, request: etcdserverpb.TxnRequest): Steps<TxnPath | undefined> {
  let succeeded: boolean | undefined = true;
  for (const compare of request.compare) succeeded &&= yield* holds(comparing, compare);
  if (succeeded === undefined) return undefined;
  const steps: TxnStep[] = [];
  for (const { request: each } of succeeded ? request.success : request.failure) {
    const isNested = each.oneofKind === "requestTxn";
    const path = isNested ? yield* pathOf(comparing, each.requestTxn) : undefined;
    if (isNested && path === undefined) return undefined;
    steps.push({ request: each, path });
  }
  return { succeeded, steps };
}

/** Includes those of nested transactions. */
export function* operationsOf({ steps }: TxnPath): Generator<Request> {
  for (const { request, path } of steps) {
    if (path === undefined) yield request;
    else yield* operationsOf(path);
  }
}

export function findRefusal(
  { steps }: TxnPath,
  refuse: (request: Request) => EtcdError | undefined,
): EtcdError | undefined {
  for (const { request, path } of steps) {
    const refusal = path === undefined ? refuse(request) : findRefusal(path, refuse);
    if (refusal !== undefined) return refusal;
  }
  return undefined;
}

/**
 * Checks a read within a transaction. Unlike in a single read, a revision below the compacted one is refused
 * even if it is negative.
 */
export function refuseRange(
  reading: Pick<Reading, "revision" | "compactRevision">,
  request: Request,
): EtcdError | undefined {
  if (request.oneofKind !== "requestRange") return undefined;
  const { revision } = request.requestRange;
  if (revision === 0n) return undefined;
  if (revision > BigInt(reading.revision)) return EtcdError.of("futureRev");
  return revision < BigInt(reading.compactRevision) ? EtcdError.of("compacted") : undefined;
}

/** `perform` executes everything except nested transactions. If it returns undefined, so does this. */
export function* walk(
  { steps }: TxnPath,
  pace: Pace,
  perform: (request: Request) => Steps<Response | undefined>,
): Steps<etcdserverpb.ResponseOp[] | undefined> {
  const responses: etcdserverpb.ResponseOp[] = [];
  for (const { request, path } of steps) {
    if (pace.takePause()) yield;
    let response: Response | undefined;
    if (path === undefined) response = yield* perform(request);
    else {
      const nested = yield* walk(path, pace, perform);
      // Like in etcd, the response of a nested transaction has no revision.
      response = nested && { oneofKind: "responseTxn", responseTxn: txnResponse(path, nested, 0) };
    }
    if (response === undefined) return undefined;
    responses.push({ response });
  }
  return responses;
}

export function txnResponse(
  { succeeded }: TxnPath,
  responses: etcdserverpb.ResponseOp[],
  revision: number,
): etcdserverpb.TxnResponse {
  return { header: responseHeader(revision), succeeded, responses };
}
