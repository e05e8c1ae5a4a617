/**
 * Reads a compressed part of a snapshot. Core.
 *
 *   length u32 ‖ that many bytes of raw DEFLATE (RFC 1951) ‖ zeros
 */
import { inflate } from "./inflate/inflate.ts";

export const LENGTH_BYTES = 4;

/** Throws if the part is malformed, or expands beyond the limit. */
export function expandPart(part: Uint8Array): Uint8Array {
  const end = LENGTH_BYTES + new DataView(part.buffer, part.byteOffset, part.length).getUint32(0);
  if (end > part.length) throw new RangeError("the part is cut off");
  return inflate(part.subarray(LENGTH_BYTES, end));
}
