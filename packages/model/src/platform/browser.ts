/** `#platform` in browsers. Web Crypto is asynchronous, and missing on insecure origins, so hashes are computed here. */
import { hmac } from "@noble/hashes/hmac.js";
import { sha256 as nobleSha256 } from "@noble/hashes/sha2.js";

const FRESH = /* @__PURE__ */ nobleSha256.create();
/** A new hasher costs about as much as a short hash. */
const reused = /* @__PURE__ */ nobleSha256.create();

export function sha256(data: Uint8Array): Uint8Array {
  return FRESH._cloneInto(reused).update(data).digest();
}

export function sha256All(parts: Iterable<Uint8Array>): Uint8Array {
  const hasher = nobleSha256.create();
  for (const part of parts) hasher.update(part);
  return hasher.digest();
}

export function hmacSha256(key: Uint8Array, data: Uint8Array): Uint8Array {
  return hmac(nobleSha256, key, data);
}

/** Only files and clusters use it, so it is short rather than fast. */
export function crc32(data: Uint8Array, before = 0): number {
  let sum = ~before;
  for (const byte of data) {
    sum ^= byte;
    for (let bit = 0; bit < 8; bit++) sum = (sum >>> 1) ^ (sum & 1 ? 0xedb88320 : 0);
  }
  return ~sum >>> 0;
}

/** The limit of one call to `getRandomValues`. */
const RANDOM_BYTES_MAX = 1 << 16;

export function randomBytes(count: number): Uint8Array {
  const bytes = new Uint8Array(count);
  for (let at = 0; at < count; at += RANDOM_BYTES_MAX)
    crypto.getRandomValues(bytes.subarray(at, at + RANDOM_BYTES_MAX));
  return bytes;
}

export function after(ms: number, callback: () => void): () => void {
  if (ms === 0) return nextTurn(callback);
  const timer = setTimeout(callback, ms);
  return () => clearTimeout(timer);
}

const turns = new Map<number, () => void>();
let turnCount = 0;
let channel: InstanceType<typeof MessageChannel> | undefined;

/** Uses a message, because browsers delay timers by up to a minute in hidden tabs. */
function nextTurn(callback: () => void): () => void {
  if (channel === undefined) {
    channel = new MessageChannel();
    channel.port1.addEventListener("message", (event: Event) =>
      runTurn((event as Event & { data: number }).data),
    );
    channel.port1.start();
  }
  const turn = ++turnCount;
  turns.set(turn, callback);
  channel.port2.postMessage(turn);
  return () => void turns.delete(turn);
}

function runTurn(turn: number): void {
  const callback = turns.get(turn);
  turns.delete(turn);
  callback?.();
}
