import { inflateNatively } from "#inflate";
import { concatBytes } from "@lattice/model";
import { Inflate } from "fflate";
import { EXPANDED_PART_BYTES_MAX } from "../../base/limits.ts";

/** DEFLATE expands a thousandfold at most, so this bounds how far a part can exceed the limit. */
const STEP_BYTES = 8 << 10;

/** The library decides on all that is not exactly one valid stream, so that all platforms agree. */
export function inflate(deflated: Uint8Array): Uint8Array {
  const inflated = inflateNatively(deflated, EXPANDED_PART_BYTES_MAX);
  // In a page this is always undefined, so the bundlers of apps would warn of a `??` here.
  if (inflated !== undefined) return inflated;
  return inflateAnywhere(deflated);
}

export function inflateAnywhere(deflated: Uint8Array): Uint8Array {
  const pieces: Uint8Array[] = [];
  let bytes = 0;
  const stream = new Inflate((piece) => {
    if ((bytes += piece.length) > EXPANDED_PART_BYTES_MAX) throw new RangeError("the part is too large");
    pieces.push(piece);
  });
  for (let at = 0; at < deflated.length; at += STEP_BYTES)
    stream.push(deflated.subarray(at, at + STEP_BYTES), at + STEP_BYTES >= deflated.length);
  return concatBytes(...pieces);
}
