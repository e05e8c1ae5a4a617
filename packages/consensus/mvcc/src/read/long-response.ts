/**
 * Responses whose key-values do not fit in memory. Their field for key-values is empty, and `long` has them
 * instead.
 */
import type { etcdserverpb } from "@lattice/etcd-proto";
import type { LongRange } from "./long-range.ts";

/** Part of a `RangeResponse`, `PutResponse` or `DeleteRangeResponse`. */
export interface MaybeLong {
  readonly long?: LongRange;
}

/** Takes any response, and looks into those of transactions. */
export function isLongResponse(response: object): boolean {
  const { long, responses = [] } = response as MaybeLong & Partial<etcdserverpb.TxnResponse>;
  return long !== undefined || responses.some(isLongOperation);
}

function isLongOperation({ response }: etcdserverpb.ResponseOp): boolean {
  const { oneofKind } = response;
  return oneofKind !== undefined && isLongResponse(Reflect.get(response, oneofKind) as object);
}
