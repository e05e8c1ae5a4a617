/** Byte strings: comparison, concatenation and text forms. */

/** Node's internal function, because creating a Buffer would cost more than the conversion. */
const latin1Slice = (
  globalThis as {
    Buffer?: { prototype: { latin1Slice?: (this: Uint8Array, start: number, end: number) => string } };
  }
).Buffer?.prototype.latin1Slice;
/** False in browsers, even if a page brings an imitation. */
const hasBuffer = latin1Slice !== undefined;

/** Compares two byte strings for sorting. */
export function compareBytes(a: Uint8Array, b: Uint8Array): number {
  const common = Math.min(a.length, b.length, LOOP_BYTES);
  // Ids and keys usually differ early, and a native call costs as much as comparing dozens of bytes.
  for (let at = 0; at < common; at++) {
    const difference = a[at]! - b[at]!;
    if (difference !== 0) return difference;
  }
  return common < LOOP_BYTES ? a.length - b.length : compareLong(a, b);
}

function compareLong(a: Uint8Array, b: Uint8Array): number {
  if (hasBuffer) return Buffer.compare(a, b);
  const common = Math.min(a.length, b.length);
  for (let at = 0; at < common; at++) if (a[at] !== b[at]) return a[at]! - b[at]!;
  return a.length - b.length;
}

const LOOP_BYTES = 48;

export function equalBytes(a: Uint8Array, b: Uint8Array): boolean {
  if (a === b) return true;
  if (a.length !== b.length) return false;
  if (a.length > LOOP_BYTES) return compareLong(a, b) === 0;
  for (let at = 0; at < a.length; at++) if (a[at] !== b[at]) return false;
  return true;
}

/**
 * V8 keeps arrays up to this size on its own heap. Their `buffer` and `subarray` move them out of it, which costs as much as a
 * buffer of their own, so hot paths avoid both.
 */
const HEAP_BYTES_MAX = 64;
/** Longer arrays have a buffer of their own. */
const SHARED_BYTES_MAX = 2048;
const SLAB_BYTES = 32 << 10;
let slab = new ArrayBuffer(0);
let slabUsed = 0;

/**
 * Returns an array of zeros. Short ones share a buffer, because a buffer of its own costs each of them more than a microsecond.
 * The buffer stays in memory as long as any of them, so this is for bytes that are written or sent soon.
 */
export function newBytes(length: number): Uint8Array {
  if (length <= HEAP_BYTES_MAX || length > SHARED_BYTES_MAX) return new Uint8Array(length);
  if (slabUsed + length > slab.byteLength) {
    slab = new ArrayBuffer(SLAB_BYTES);
    // Sending one array to another thread must not take the bytes of the others. Browsers have no such mark.
    // oxlint-disable-next-line no-restricted-properties
    globalThis.process?.getBuiltinModule?.("node:worker_threads").markAsUntransferable(slab);
    slabUsed = 0;
  }
  const out = new Uint8Array(slab, slabUsed, length);
  slabUsed += length;
  return out;
}

export function concatBytes(...parts: readonly Uint8Array[]): Uint8Array {
  let length = 0;
  for (const part of parts) length += part.length;
  const out = newBytes(length);
  let at = 0;
  for (const part of parts) {
    out.set(part, at);
    at += part.length;
  }
  return out;
}

/** Returns a copy; see `newBytes`. */
export function copyBytes(bytes: Uint8Array): Uint8Array {
  const out = newBytes(bytes.length);
  out.set(bytes);
  return out;
}

/** The two digits of each byte, for browsers, which have no `Buffer`. */
const HEX_PAIRS = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, "0"));

export function toHex(bytes: Uint8Array): string {
  if (hasBuffer) return Buffer.from(bytes).toString("hex");
  let text = "";
  for (const byte of bytes) text += HEX_PAIRS[byte]!;
  return text;
}

/** Returns undefined unless the text is an even number of hex digits. */
export function fromHex(text: string): Uint8Array | undefined {
  if (text.length % 2 !== 0 || !/^[0-9a-fA-F]*$/.test(text)) return undefined;
  if (hasBuffer) return new Uint8Array(Buffer.from(text, "hex"));
  return Uint8Array.from(text.match(/../g) ?? [], (pair) => parseInt(pair, 16));
}

/** Converts a byte string to a unique `Map` key. Keys sort like the byte strings. */
export function bytesKey(bytes: Uint8Array): string {
  const { length } = bytes;
  if (length > HEAP_BYTES_MAX) return latin1Slice?.call(bytes, 0, length) ?? longKey(bytes);
  // The native function would move a short array out of the heap.
  const codes = CODES[length]!;
  for (let at = 0; at < length; at++) codes[at] = bytes[at]!;
  return String.fromCharCode.apply(undefined, codes);
}

const CODES = Array.from({ length: HEAP_BYTES_MAX + 1 }, (_, length) => [...new Uint8Array(length)]);

/** Converts in parts, because the number of arguments is limited. */
function longKey(bytes: Uint8Array): string {
  let key = "";
  for (let at = 0; at < bytes.length; at += KEY_PART_BYTES)
    key += String.fromCharCode.apply(
      undefined,
      bytes.subarray(at, at + KEY_PART_BYTES) as unknown as number[],
    );
  return key;
}

const KEY_PART_BYTES = 4096;

/** The inverse of `bytesKey`. */
export function bytesFromKey(key: string): Uint8Array {
  if (key.length <= HEAP_BYTES_MAX || !hasBuffer) return charCodes(key);
  const buffer = Buffer.from(key, "latin1");
  return new Uint8Array(buffer.buffer, buffer.byteOffset, buffer.length);
}

const ENCODER = new TextEncoder();
const SHORT_ASCII = /^\p{ASCII}{0,64}$/u;

export function utf8(text: string): Uint8Array {
  return SHORT_ASCII.test(text) ? charCodes(text) : ENCODER.encode(text);
}

function charCodes(text: string): Uint8Array {
  const out = new Uint8Array(text.length);
  for (let at = 0; at < text.length; at++) out[at] = text.charCodeAt(at);
  return out;
}

/** Encodes an unsigned 64-bit number in big-endian order, so that the bytes sort like the number. */
export function u64be(value: number | bigint): Uint8Array {
  const out = new Uint8Array(8);
  writeU64be(out, value, 0);
  return out;
}

/** Like `u64be`, but writes to an existing array. */
export function writeU64be(out: Uint8Array, value: number | bigint, offset: number): void {
  if (typeof value === "bigint") U64.setBigUint64(0, value);
  else {
    U64.setUint32(0, Math.floor(value / 2 ** 32));
    U64.setUint32(4, value >>> 0);
  }
  for (let at = 0; at < 8; at++) out[offset + at] = U64.getUint8(at);
}

export function readU64be(bytes: Uint8Array, offset = 0): bigint {
  if (offset < 0 || offset + 8 > bytes.length) throw new RangeError("a 64-bit number needs 8 bytes");
  for (let at = 0; at < 8; at++) U64.setUint8(at, bytes[offset + at]!);
  return U64.getBigUint64(0);
}

const U64 = new DataView(new ArrayBuffer(8));

/** Reads a sequence number or count. These stay below 2^53 in this project. */
export function readSeqBe(bytes: Uint8Array, offset = 0): number {
  let value = 0;
  for (let at = offset; at < offset + 8; at++) value = value * 256 + (bytes[at] ?? 0);
  return value;
}

/** Returns the least byte string greater than all that start with `prefix`; undefined if there is none. */
export function prefixEnd(prefix: Uint8Array): Uint8Array | undefined {
  const out = new Uint8Array(prefix);
  for (let at = out.length - 1; at >= 0; at--) {
    if (out[at] !== 0xff) {
      out[at]! += 1;
      return out.subarray(0, at + 1);
    }
  }
  return undefined;
}
