/** `#inflate` in Node, where zlib is several times as fast as the library. browser.ts has the same export. */
import { inflateRawSync } from "node:zlib";
import { EXPANDED_PART_BYTES_MAX, PART_BYTES } from "../../base/limits.ts";
import { inflate as inflateAnywhere } from "./browser.ts";

interface Inflated {
  readonly buffer: Buffer;
  readonly engine: { readonly bytesWritten: number };
}

/** The library decides on all that is not exactly one valid stream, so that nodes and pages agree. */
export function inflate(deflated: Uint8Array): Uint8Array {
  try {
    const options = { info: true, chunkSize: PART_BYTES, maxOutputLength: EXPANDED_PART_BYTES_MAX };
    const { buffer, engine } = inflateRawSync(deflated, options) as unknown as Inflated;
    // A short result must not keep its whole chunk in memory.
    if (engine.bytesWritten === deflated.length)
      return buffer.length < 0.9 * PART_BYTES
        ? new Uint8Array(buffer)
        : new Uint8Array(buffer.buffer, buffer.byteOffset, buffer.length);
  } catch {
    // The library throws its own error.
  }
  return inflateAnywhere(deflated);
}
