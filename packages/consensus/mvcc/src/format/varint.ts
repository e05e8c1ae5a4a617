/** Protobuf's variable-length integers. */
import { damaged } from "../damaged.ts";

const U32_COUNT = 2 ** 32;

/** For integers from 0 to 2^53 - 1. */
export const VARINT_BYTES_MAX = 8;
/** For signed 64-bit integers. */
export const VARINT64_BYTES_MAX = 10;

/** Returns the position after it. */
export function writeVarint(out: Uint8Array, at: number, value: number): number {
  let rest = value;
  let next = at;
  while (rest >= U32_COUNT / 2) {
    out[next++] = (rest % 0x80) | 0x80;
    rest = Math.floor(rest / 0x80);
  }
  while (rest >= 0x80) {
    out[next++] = (rest & 0x7f) | 0x80;
    rest >>>= 7;
  }
  out[next++] = rest;
  return next;
}

/** Returns the position after it. Negative numbers take ten bytes. */
export function writeVarint64(out: Uint8Array, at: number, value: bigint): number {
  let rest = BigInt.asUintN(64, value);
  let next = at;
  while (rest >= 0x80n) {
    out[next++] = Number(rest & 0x7fn) | 0x80;
    rest >>= 7n;
  }
  out[next++] = Number(rest);
  return next;
}

export function varintBytes(value: number): number {
  let length = 1;
  for (let rest = value; rest >= 0x80; rest = Math.floor(rest / 0x80)) length += 1;
  return length;
}

/** Reads data that this package wrote, with few checks. */
export class VarintReader {
  readonly bytes: Uint8Array;
  at: number;

  constructor(bytes: Uint8Array, at = 0) {
    this.bytes = bytes;
    this.at = at;
  }

  varint(): number {
    const { bytes } = this;
    let byte = bytes[this.at++]!;
    if (byte < 0x80) return byte;
    let value = byte & 0x7f;
    let unit = 0x80;
    do {
      byte = bytes[this.at++]!;
      value += (byte & 0x7f) * unit;
      unit *= 0x80;
    } while (byte >= 0x80);
    return value;
  }

  varint64(): bigint {
    let value = 0n;
    let byte: number;
    let shift = 0n;
    do {
      // The time for a longer one grows with the square of its length.
      if (shift > 63n) throw damaged("a number");
      byte = this.bytes[this.at++]!;
      value |= BigInt(byte & 0x7f) << shift;
      shift += 7n;
    } while (byte >= 0x80);
    return BigInt.asIntN(64, value);
  }

  /** Returns a view. */
  take(length: number): Uint8Array {
    const start = this.at;
    this.at += length;
    return this.bytes.subarray(start, this.at);
  }
}
