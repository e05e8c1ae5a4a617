/**
 * Reads a compressed part of a snapshot. Core.
 *
 *   length u32 ‖ that many bytes of raw DEFLATE (RFC 1951) ‖ zeros
 */
import { concatBytes } from "@lattice/model";
import { Inflate } from "fflate";
import { EXPANDED_PART_BYTES_MAX } from "../base/limits.ts";

export const LENGTH_BYTES = 4;
/** DEFLATE expands a thousandfold at most, so this bounds how far a part can exceed the limit. */
const STEP_BYTES = 8 << 10;

/** Throws if the part is malformed, or expands beyond the limit. */
export function expandPart(part: Uint8Array): Uint8Array {
  const end = LENGTH_BYTES + new DataView(part.buffer, part.byteOffset, part.length).getUint32(0);
  if (end > part.length) throw new RangeError("the part is cut off");
  const pieces: Uint8Array[] = [];
  let bytes = 0;
  const inflate = new Inflate((piece) => {
    if ((bytes += piece.length) > EXPANDED_PART_BYTES_MAX) throw new RangeError("the part is too large");
    pieces.push(piece);
  });
  for (let at = LENGTH_BYTES; at < end; at += STEP_BYTES)
    inflate.push(part.subarray(at, Math.min(end, at + STEP_BYTES)), at + STEP_BYTES >= end);
  return concatBytes(...pieces);
}
