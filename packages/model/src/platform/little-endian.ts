/** Unsigned little-endian numbers in byte strings, without the cost of a `DataView` for each. Callers check the bounds. */

const U64 = new DataView(new ArrayBuffer(8));

export function readU32le(bytes: Uint8Array, at: number): number {
  return (bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24)) >>> 0;
}

export function writeU32le(out: Uint8Array, value: number, at: number): void {
  out[at] = value;
  out[at + 1] = value >>> 8;
  out[at + 2] = value >>> 16;
  out[at + 3] = value >>> 24;
}

export function readU64le(bytes: Uint8Array, at: number): bigint {
  U64.setUint32(4, readU32le(bytes, at));
  U64.setUint32(0, readU32le(bytes, at + 4));
  return U64.getBigUint64(0);
}

export function writeU64le(out: Uint8Array, value: number | bigint, at: number): void {
  U64.setBigUint64(0, BigInt(value));
  writeU32le(out, U64.getUint32(4), at);
  writeU32le(out, U64.getUint32(0), at + 4);
}
