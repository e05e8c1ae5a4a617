/** Encodes a `RangeResponse` from key-values that are already encoded. */
import { varintBytes, writeVarint, type LongRange, type RangeResult } from "@lattice/mvcc";

const RANGE_RESPONSE = 0x0a;
const KVS = 0x12;
const MORE = 0x18;
const COUNT = 0x20;
const NOTHING = new Uint8Array(0);
/** The usual case: one key. */
const ONE = Uint8Array.of(COUNT, 1);

/** `header` includes its tag and length. */
export function encodeRangeResponse(header: Uint8Array, result: RangeResult): Uint8Array {
  return joined(header, result.keyValues, endOf(result));
}

/** Wraps such a response in a `RangeStreamResponse`. */
export function encodeRangeStreamResponse(
  header: Uint8Array,
  part: Pick<RangeResult, "keyValues" | "more" | "count">,
): Uint8Array {
  const response = joined(header, part.keyValues, endOf(part));
  const start = new Uint8Array(1 + varintBytes(response.length));
  start[0] = RANGE_RESPONSE;
  writeVarint(start, 1, response.length);
  return Buffer.concat([start, response]);
}

export function longRangeResponseBytes(header: Uint8Array, range: LongRange): number {
  return header.length + range.fieldBytes + endOf(range).length;
}

/** Yields the same message in parts, each with about `partBytes` of key-values. */
export function* encodeLongRangeResponse(
  header: Uint8Array,
  range: LongRange,
  partBytes: number,
): Generator<Uint8Array> {
  yield header;
  yield* range.fields(partBytes);
  yield endOf(range);
}

function joined(start: Uint8Array, keyValues: readonly Uint8Array[], end: Uint8Array): Uint8Array {
  let length = start.length + end.length;
  for (const { length: bytes } of keyValues) length += 1 + varintBytes(bytes) + bytes;
  const out = Buffer.allocUnsafe(length);
  out.set(start);
  let at = start.length;
  for (const keyValue of keyValues) {
    out[at] = KVS;
    at = writeVarint(out, at + 1, keyValue.length);
    out.set(keyValue, at);
    at += keyValue.length;
  }
  out.set(end, at);
  return out;
}

/** The fields after the key-values. */
function endOf({ more, count }: Pick<RangeResult, "more" | "count">): Uint8Array {
  if (!more && count <= 1) return count === 0 ? NOTHING : ONE;
  const end = new Uint8Array(2 + 1 + varintBytes(count));
  let at = 0;
  if (more) {
    end.set([MORE, 1]);
    at = 2;
  }
  if (count > 0) {
    end[at] = COUNT;
    at = writeVarint(end, at + 1, count);
  }
  return end.subarray(0, at);
}
