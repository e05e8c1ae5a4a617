/**
 * etcd's checks of key requests that do not depend on the stored keys, in etcd's order and with its errors.
 * They throw an `EtcdError`.
 */
import { etcdserverpb, EtcdError, type EtcdErrorName } from "@lattice/etcd-proto";
import { TXN_OPS_MAX } from "../limits.ts";
import { mayPutTwice } from "./put-twice.ts";

type TxnRequest = etcdserverpb.TxnRequest;
type RequestOp = etcdserverpb.RequestOp;

/** Decoding and applying are recursive, and must not overflow the stack of any member. */
const TXN_DEPTH_MAX = TXN_OPS_MAX;
const SORT_ORDER_MAX = etcdserverpb.RangeRequest_SortOrder.DESCEND;
const SORT_TARGET_MAX = etcdserverpb.RangeRequest_SortTarget.VALUE;

export function checkRange({ key, sortOrder, sortTarget }: etcdserverpb.RangeRequest): void {
  if (key.length === 0) refuse("emptyKey");
  const isKnown = isWithin(sortOrder, SORT_ORDER_MAX) && isWithin(sortTarget, SORT_TARGET_MAX);
  if (!isKnown) refuse("invalidSortOption");
}

export function checkPut(request: etcdserverpb.PutRequest): void {
  const { key, value, lease, ignoreValue, ignoreLease } = request;
  if (key.length === 0) refuse("emptyKey");
  if (ignoreValue && value.length > 0) refuse("valueProvided");
  if (ignoreLease && lease !== 0n) refuse("leaseProvided");
}

export function checkDeleteRange({ key }: etcdserverpb.DeleteRangeRequest): void {
  if (key.length === 0) refuse("emptyKey");
}

export function checkTxn(request: TxnRequest, opsMax: number = TXN_OPS_MAX): void {
  checkShape(request, opsMax, 0);
  if (mayPutTwice(request)) refuse("duplicateKey");
}

/** Whether the transaction changes nothing, so that it need not go through the log. */
export function isReadOnly({ success, failure }: TxnRequest): boolean {
  return success.every(isReadOnlyOp) && failure.every(isReadOnlyOp);
}

/** Whether the transaction only reads, and accepts data from this member that may be out of date. */
export function isSerializable(request: TxnRequest): boolean {
  return isReadOnly(request) && readsOf(request).every(({ serializable }) => serializable);
}

/** Whether any branch of the transaction needs space. */
export function hasPut({ success, failure }: TxnRequest): boolean {
  return success.some(isPutting) || failure.some(isPutting);
}

function isPutting({ request }: RequestOp): boolean {
  if (request.oneofKind === "requestTxn") return hasPut(request.requestTxn);
  return request.oneofKind === "requestPut";
}

function isReadOnlyOp({ request }: RequestOp): boolean {
  if (request.oneofKind === "requestTxn") return isReadOnly(request.requestTxn);
  return request.oneofKind === "requestRange";
}

function readsOf({ success, failure }: TxnRequest): etcdserverpb.RangeRequest[] {
  return [...success, ...failure].flatMap(({ request }) => {
    if (request.oneofKind === "requestRange") return [request.requestRange];
    return request.oneofKind === "requestTxn" ? readsOf(request.requestTxn) : [];
  });
}

/**
 * Nested transactions share the limit: each may have as many operations as the transactions around it leave.
 */
function checkShape({ compare, success, failure }: TxnRequest, opsMax: number, depth: number): void {
  const count = Math.max(compare.length, success.length, failure.length);
  if (count > opsMax || depth > TXN_DEPTH_MAX) refuse("tooManyOps");
  for (const { key } of compare) if (key.length === 0) refuse("emptyKey");
  for (const op of success) checkOp(op, opsMax - count, depth);
  for (const op of failure) checkOp(op, opsMax - count, depth);
}

function checkOp({ request }: RequestOp, opsLeft: number, depth: number): void {
  switch (request.oneofKind) {
    case "requestRange":
      checkRange(request.requestRange);
      return;
    case "requestPut":
      checkPut(request.requestPut);
      return;
    case "requestDeleteRange":
      checkDeleteRange(request.requestDeleteRange);
      return;
    case "requestTxn":
      checkShape(request.requestTxn, opsLeft, depth + 1);
      return;
    case undefined:
      // etcd's error for an empty operation.
      refuse("keyNotFound");
  }
}

function isWithin(value: number, max: number): boolean {
  return value >= 0 && value <= max;
}

function refuse(name: EtcdErrorName): never {
  throw EtcdError.of(name);
}
