/** `#platform` in Node: native hashes, random bytes and timers. browser.ts has the same exports. */
import crypto, { createHash } from "node:crypto";
import zlib from "node:zlib";

// These are not imported by name, because old Node versions lack them. The import would fail before
// need-node.ts could report the required version.
const { hash: nodeHash } = crypto;
export const crc32: (data: Uint8Array, before?: number) => number = zlib.crc32;

const SHA256_BYTES = 32;

export function sha256(data: Uint8Array): Uint8Array {
  // A string and a small array of our own cost a fifth of the buffer that Node would create.
  const text = nodeHash("sha256", data, "binary");
  const hash = new Uint8Array(SHA256_BYTES);
  for (let at = 0; at < SHA256_BYTES; at++) hash[at] = text.charCodeAt(at);
  return hash;
}

export function sha256All(parts: Iterable<Uint8Array>): Uint8Array {
  const hasher = createHash("sha256");
  for (const part of parts) hasher.update(part);
  return plain(hasher.digest());
}

export function hmacSha256(key: Uint8Array, data: Uint8Array): Uint8Array {
  return plain(crypto.createHmac("sha256", key).update(data).digest());
}

export function randomBytes(count: number): Uint8Array {
  return new Uint8Array(crypto.randomBytes(count));
}

/** The timer does not keep the process running. */
export function after(ms: number, callback: () => void): () => void {
  if (ms === 0) {
    const turn = setImmediate(callback);
    return () => clearImmediate(turn);
  }
  const timer = setTimeout(callback, ms);
  timer.unref();
  return () => clearTimeout(timer);
}

/** Converts to a Uint8Array, because `slice` of a Buffer returns a view instead of a copy. */
function plain(buffer: Buffer): Uint8Array {
  return new Uint8Array(buffer.buffer, buffer.byteOffset, buffer.length);
}
