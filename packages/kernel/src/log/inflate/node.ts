/** `#inflate` in Node, where zlib is several times as fast as the library. */
import { inflateRawSync } from "node:zlib";
import { PART_BYTES } from "../../base/limits.ts";

interface Inflated {
  readonly buffer: Buffer;
  readonly engine: { readonly bytesWritten: number };
}

/** Undefined unless the bytes are exactly one valid stream, within the limit. */
export function inflateNatively(deflated: Uint8Array, bytesMax: number): Uint8Array | undefined {
  try {
    const options = { info: true, chunkSize: PART_BYTES, maxOutputLength: bytesMax };
    const { buffer, engine } = inflateRawSync(deflated, options) as unknown as Inflated;
    if (engine.bytesWritten !== deflated.length) return undefined;
    // A short result must not keep its whole chunk in memory.
    return buffer.length < 0.9 * PART_BYTES
      ? new Uint8Array(buffer)
      : new Uint8Array(buffer.buffer, buffer.byteOffset, buffer.length);
  } catch {
    return undefined;
  }
}
