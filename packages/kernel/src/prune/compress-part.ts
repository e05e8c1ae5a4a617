/** Compresses a part of a snapshot; log/expand-part.ts has the format. Core. */
import { deflateSync } from "fflate";
import { LENGTH_BYTES } from "../log/expand-part.ts";

const PADDED_BYTES_MIN = 1 << 10;

export function compressPart(plain: Uint8Array): Uint8Array {
  const deflated = deflateSync(plain);
  const part = new Uint8Array(padded(LENGTH_BYTES + deflated.length));
  new DataView(part.buffer).setUint32(0, deflated.length);
  part.set(deflated, LENGTH_BYTES);
  return part;
}

/** A keeper sees the size, which depends on the content. So it keeps only its first five bits, which adds up to a sixteenth. */
function padded(bytes: number): number {
  const step = Math.max(PADDED_BYTES_MIN, 2 ** (Math.floor(Math.log2(bytes)) - 4));
  return Math.ceil(bytes / step) * step;
}
