/** `#platform` in Node: native hashes, signatures, random bytes and timers. browser.ts has the same exports. */
import crypto, { createHash, createPrivateKey, createPublicKey, sign, verify } from "node:crypto";
import zlib from "node:zlib";
import type { NativeEd25519 } from "./native-ed25519.ts";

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

export function sha512(data: Uint8Array): Uint8Array<ArrayBuffer> {
  return new Uint8Array(createHash("sha512").update(data).digest());
}

export function hmacSha256(key: Uint8Array, data: Uint8Array): Uint8Array {
  return plain(crypto.createHmac("sha256", key).update(data).digest());
}

const PKCS8_HEAD = "302e020100300506032b657004220420";
const SPKI_HEAD = "302a300506032b6570032100";

export const nativeEd25519: NativeEd25519 | undefined = {
  signer(seed) {
    const key = createPrivateKey({ key: withHead(PKCS8_HEAD, seed), format: "der", type: "pkcs8" });
    const spki = createPublicKey(key).export({ format: "der", type: "spki" });
    return {
      publicKey: new Uint8Array(spki.subarray(SPKI_HEAD.length / 2)),
      sign: (message) => new Uint8Array(sign(null, message, key)),
    };
  },
  verifier(publicKey) {
    try {
      const key = createPublicKey({ key: withHead(SPKI_HEAD, publicKey), format: "der", type: "spki" });
      return (message, signature) => verify(null, message, key, signature);
    } catch {
      return undefined;
    }
  },
};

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

function withHead(head: string, key: Uint8Array): Buffer {
  return Buffer.concat([Buffer.from(head, "hex"), key]);
}

/** Converts to a Uint8Array, because `slice` of a Buffer returns a view instead of a copy. */
function plain(buffer: Buffer): Uint8Array {
  return new Uint8Array(buffer.buffer, buffer.byteOffset, buffer.length);
}
