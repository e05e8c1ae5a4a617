/**
 * The part of MessagePack that the log and the network need: unsigned integers below 2^53, byte strings,
 * arrays and nil. A general library would be several times slower, and every write uses this code.
 *
 * The encoding is canonical: only the shortest form of a value is valid. For any input, the reader returns a
 * value or throws `corrupt`, and uses no more memory than the input.
 */
import { LatticeError } from "@lattice/model";

const NIL = 0xc0;
const BIN_8 = 0xc4;
const BIN_16 = 0xc5;
const BIN_32 = 0xc6;
const UINT_8 = 0xcc;
const UINT_16 = 0xcd;
const UINT_32 = 0xce;
const UINT_64 = 0xcf;
const FIX_ARRAY = 0x90;
const FIX_ARRAY_MAX = 0x0f;
const FIX_UINT_MAX = 0x7f;
const ARRAY_16 = 0xdc;
const ARRAY_32 = 0xdd;
const U32_COUNT = 2 ** 32;

const FIRST_BYTES = 256;
/** `clear` frees larger buffers. */
const KEPT_BYTES_MAX = 4 << 20;

/** Writes values to a growing buffer. */
export class PackWriter {
  #bytes = Buffer.allocUnsafeSlow(FIRST_BYTES);
  #length = 0;

  get length(): number {
    return this.#length;
  }

  /** A view that is valid until the next write. */
  get written(): Uint8Array {
    return this.#bytes.subarray(0, this.#length);
  }

  clear(): void {
    this.#length = 0;
    if (this.#bytes.length > KEPT_BYTES_MAX) this.#bytes = Buffer.allocUnsafeSlow(FIRST_BYTES);
  }

  truncate(length: number): void {
    this.#length = length;
  }

  /** Returns the position of `count` bytes that the caller fills in through `written`. */
  skip(count: number): number {
    return this.#grow(count);
  }

  nil(): void {
    this.#byte(NIL);
  }

  uint(value: number): void {
    if (!Number.isSafeInteger(value) || value < 0) {
      throw invalid(`${value} is not a whole number from 0 to 2^53 - 1`);
    }
    if (value <= FIX_UINT_MAX) this.#byte(value);
    else if (value <= 0xff) this.#sized(UINT_8, 1, value);
    else if (value <= 0xffff) this.#sized(UINT_16, 2, value);
    else if (value < U32_COUNT) this.#sized(UINT_32, 4, value);
    else this.#uint64(value);
  }

  array(count: number): void {
    if (count <= FIX_ARRAY_MAX) this.#byte(FIX_ARRAY | count);
    else if (count <= 0xffff) this.#sized(ARRAY_16, 2, count);
    else this.#sized(ARRAY_32, 4, count);
  }

  bin(bytes: Uint8Array): void {
    const { length } = bytes;
    if (length >= U32_COUNT) throw invalid(`${length} bytes are too many for one value`);
    if (length <= 0xff) this.#sized(BIN_8, 1, length);
    else if (length <= 0xffff) this.#sized(BIN_16, 2, length);
    else this.#sized(BIN_32, 4, length);
    const at = this.#grow(length);
    this.#bytes.set(bytes, at);
  }

  #byte(value: number): void {
    // This may replace the buffer, so it comes first.
    const at = this.#grow(1);
    this.#bytes[at] = value;
  }

  #sized(tag: number, width: 1 | 2 | 4, value: number): void {
    let at = this.#grow(1 + width);
    const bytes = this.#bytes;
    bytes[at++] = tag;
    if (width === 4) {
      bytes[at++] = value >>> 24;
      bytes[at++] = value >>> 16;
    }
    if (width >= 2) bytes[at++] = value >>> 8;
    bytes[at] = value;
  }

  #uint64(value: number): void {
    const at = this.#grow(9);
    this.#bytes[at] = UINT_64;
    this.#bytes.writeUInt32BE(Math.floor(value / U32_COUNT), at + 1);
    this.#bytes.writeUInt32BE(value % U32_COUNT, at + 5);
  }

  /** Returns the position of the new bytes. */
  #grow(count: number): number {
    const at = this.#length;
    this.#length = at + count;
    if (this.#length > this.#bytes.length) {
      const larger = Buffer.allocUnsafeSlow(Math.max(this.#length, this.#bytes.length * 2));
      larger.set(this.#bytes.subarray(0, at));
      this.#bytes = larger;
    }
    return at;
  }
}

/** Reads values in order. Throws `corrupt` if the next one has another type or not its shortest form. */
export class PackReader {
  readonly #bytes: Uint8Array;
  #at: number;

  constructor(bytes: Uint8Array, start = 0) {
    this.#bytes = bytes;
    this.#at = start;
  }

  get isAtEnd(): boolean {
    return this.#at === this.#bytes.length;
  }

  get position(): number {
    return this.#at;
  }

  /** Throws if there is more input. */
  end(): void {
    if (!this.isAtEnd) throw corrupt(`${this.#bytes.length - this.#at} extra bytes at the end`);
  }

  nil(): void {
    if (this.#byte() !== NIL) throw corrupt("expected nil");
  }

  /** Skips a nil, and returns whether there was one. */
  maybeNil(): boolean {
    const isNil = this.#bytes[this.#at] === NIL;
    if (isNil) this.#at++;
    return isNil;
  }

  uint(): number {
    const tag = this.#byte();
    switch (tag) {
      case UINT_8:
        return this.#sized(1, FIX_UINT_MAX);
      case UINT_16:
        return this.#sized(2, 0xff);
      case UINT_32:
        return this.#sized(4, 0xffff);
      case UINT_64:
        return this.#uint64();
      default:
        if (tag > FIX_UINT_MAX) throw corrupt("expected a number");
        return tag;
    }
  }

  /** Returns the number of elements, which never exceeds the number of remaining bytes. */
  array(expected?: number): number {
    const tag = this.#byte();
    let count: number;
    if (tag === ARRAY_16) count = this.#sized(2, FIX_ARRAY_MAX);
    else if (tag === ARRAY_32) count = this.#sized(4, 0xffff);
    else if (tag >= FIX_ARRAY && tag <= FIX_ARRAY + FIX_ARRAY_MAX) count = tag - FIX_ARRAY;
    else throw corrupt("expected a list");
    if (expected !== undefined && count !== expected)
      throw corrupt(`expected a list of ${expected} values, not ${count}`);
    if (count > this.#bytes.length - this.#at) throw corrupt("a list is incomplete");
    return count;
  }

  /** Returns a view. */
  bin(): Uint8Array {
    const length = this.#binLength();
    const start = this.#skip(length);
    // `subarray` of a Buffer would return a Buffer.
    return new Uint8Array(this.#bytes.buffer as ArrayBuffer, this.#bytes.byteOffset + start, length);
  }

  #binLength(): number {
    switch (this.#byte()) {
      case BIN_8:
        return this.#sized(1, -1);
      case BIN_16:
        return this.#sized(2, 0xff);
      case BIN_32:
        return this.#sized(4, 0xffff);
      default:
        throw corrupt("expected bytes");
    }
  }

  /** Numbers up to `fewerMax` have a shorter form, so they are rejected. */
  #sized(width: 1 | 2 | 4, fewerMax: number): number {
    const start = this.#skip(width);
    let value = 0;
    for (let at = start; at < start + width; at++) value = value * 256 + this.#bytes[at]!;
    if (value <= fewerMax) throw corrupt("a number is not in its shortest form");
    return value;
  }

  #uint64(): number {
    const high = this.#sized(4, 0);
    const value = high * U32_COUNT + this.#sized(4, -1);
    if (value > Number.MAX_SAFE_INTEGER) throw corrupt("a number is 2^53 or more");
    return value;
  }

  #byte(): number {
    return this.#bytes[this.#skip(1)]!;
  }

  /** Returns the position of the skipped bytes. */
  #skip(count: number): number {
    const start = this.#at;
    if (count > this.#bytes.length - start) throw corrupt("a value is incomplete");
    this.#at = start + count;
    return start;
  }
}

export function corrupt(what: string): LatticeError {
  return new LatticeError("corrupt", `invalid MessagePack: ${what}`);
}

export function invalid(what: string): LatticeError {
  return new LatticeError("invalid-argument", what);
}
