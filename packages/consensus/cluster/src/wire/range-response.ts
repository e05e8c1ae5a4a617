/** Encodes a `RangeResponse` from key-values that are already encoded. */
import { LongRange, PART_BYTES_MAX, varintBytes, writeVarint, type RangeResult } from "@lattice/mvcc";

const RANGE_RESPONSE = 0x0a;
const MORE = 0x18;
const COUNT = 0x20;
const NOTHING = new Uint8Array(0);
/** The usual case: one key. */
const ONE = Uint8Array.of(COUNT, 1);

/** `header` includes its tag and length. */
export function encodeRangeResponse(header: Uint8Array, result: Omit<RangeResult, "revision">): Uint8Array {
  const end = endOf(result);
  const out = Buffer.allocUnsafe(header.length + bytesOf(result.fields) + end.length);
  out.set(header);
  let at = header.length;
  for (const part of result.fields) {
    out.set(part, at);
    at += part.length;
  }
  out.set(end, at);
  return out;
}

/** Wraps such a response in a `RangeStreamResponse`. */
export function encodeRangeStreamResponse(
  header: Uint8Array,
  part: Omit<RangeResult, "revision">,
): Uint8Array {
  const response = encodeRangeResponse(header, part);
  const start = new Uint8Array(1 + varintBytes(response.length));
  start[0] = RANGE_RESPONSE;
  writeVarint(start, 1, response.length);
  return Buffer.concat([start, response]);
}

/** Returns the same message in parts, without copying the key-values. */
export function rangeResponseParts(
  header: Uint8Array,
  result: RangeResult | LongRange,
): { readonly length: number; readonly parts: Iterable<Uint8Array> } {
  const end = endOf(result);
  const isLong = result instanceof LongRange;
  const fieldBytes = isLong ? result.fieldBytes : bytesOf(result.fields);
  const fields = isLong ? result.fields(PART_BYTES_MAX) : result.fields;
  return { length: header.length + fieldBytes + end.length, parts: between(header, fields, end) };
}

function bytesOf(parts: readonly Uint8Array[]): number {
  return parts.reduce((sum, { length }) => sum + length, 0);
}

function* between(start: Uint8Array, parts: Iterable<Uint8Array>, end: Uint8Array): Generator<Uint8Array> {
  yield start;
  yield* parts;
  yield end;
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
