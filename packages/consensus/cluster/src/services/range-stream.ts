/** The parts of etcd's RangeStream that differ from Range. */
import { etcdserverpb, EtcdError, GrpcCode } from "@lattice/etcd-proto";
import { LongRange, PART_BYTES_MAX, type RangeResult } from "@lattice/mvcc";
import { encodeRangeStreamResponse } from "../wire/range-response.ts";

const { RangeRequest_SortOrder: Order, RangeRequest_SortTarget: Target } = etcdserverpb;
const NO_HEADER = new Uint8Array();

/** Refuses the same requests as etcd, with its errors. */
export function checkRangeStream(request: etcdserverpb.RangeRequest): void {
  const { sortOrder, sortTarget } = request;
  const isByKey = sortOrder === Order.NONE || (sortOrder === Order.ASCEND && sortTarget === Target.KEY);
  if (!isByKey) throw unsupported("custom sort orders");
  const { minModRevision, maxModRevision, minCreateRevision, maxCreateRevision } = request;
  if ([minModRevision, maxModRevision, minCreateRevision, maxCreateRevision].some((bound) => bound !== 0n))
    throw unsupported("revision filters");
}

/** Yields the encoded messages. Only the last one has the header, `more` and `count`. */
export function* rangeStreamMessages(
  header: Uint8Array,
  result: RangeResult | LongRange,
): Generator<Uint8Array> {
  if (!(result instanceof LongRange)) {
    yield encodeRangeStreamResponse(header, result);
    return;
  }
  for (const part of result.fields(PART_BYTES_MAX))
    yield encodeRangeStreamResponse(NO_HEADER, { fields: [part], more: false, count: 0 });
  yield encodeRangeStreamResponse(header, { fields: [], more: result.more, count: result.count });
}

function unsupported(what: string): EtcdError {
  return new EtcdError(GrpcCode.UNIMPLEMENTED, `RangeStream does not support ${what}`);
}
