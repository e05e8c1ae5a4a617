/**
 * A database with a second one beside it, which has the same keys (decision 8):
 *
 *   @sums/‹name›   key → CRC-32 of the value u32 | its length u32, both little-endian
 *
 * Every read asks both. They share no page, so damage to a value, a key or a page makes them disagree, also about a row
 * that seems to be missing.
 */
import { crc32, equalBytes } from "@lattice/model";
import { mismatch } from "./fault.ts";
import type { LmdbRow, PlainRows, Reading, Rows, Span } from "./rows.ts";

export const SUMS_PREFIX = "@sums/";

const SUM_BYTES = 8;
const scratch = new Uint8Array(SUM_BYTES);
const scratchView = new DataView(scratch.buffer);

export class CheckedRows implements Rows {
  readonly #rows: PlainRows;
  readonly #sums: PlainRows;
  /** By how much writes have changed the size of all keys and values. The owner resets it. */
  grownBytes = 0;

  constructor(rows: PlainRows, sums: PlainRows) {
    this.#rows = rows;
    this.#sums = sums;
  }

  get(key: Uint8Array, reading?: Reading): Uint8Array | undefined {
    const value = this.#rows.get(key, reading);
    const sum = this.#sums.peek(key, reading);
    if (value === undefined ? sum !== undefined : sum === undefined || !isSumOf(sum, value)) throw mismatch();
    return value;
  }

  has(key: Uint8Array, reading?: Reading): boolean {
    const isPresent = this.#rows.has(key, reading);
    if (isPresent !== this.#sums.has(key, reading)) throw mismatch();
    return isPresent;
  }

  *scan(span: Span, reading?: Reading): Generator<LmdbRow, void> {
    const sums = this.#sums.scan(span, reading);
    try {
      for (const row of this.#rows.scan(span, reading)) {
        if (!isMatch(row, sums.next().value ?? undefined)) throw mismatch();
        yield row;
      }
      if (sums.next().done !== true) throw mismatch();
    } finally {
      sums.return();
    }
  }

  count(): number {
    const count = this.#rows.count();
    if (count !== this.#sums.count()) throw mismatch();
    return count;
  }

  put(key: Uint8Array, value: Uint8Array): void {
    this.grownBytes += key.length + value.length - this.#bytesOf(key);
    this.#rows.put(key, value);
    this.#sums.put(key, sumOf(value));
  }

  remove(key: Uint8Array): void {
    this.grownBytes -= this.#bytesOf(key);
    this.#rows.remove(key);
    this.#sums.remove(key);
  }

  #bytesOf(key: Uint8Array): number {
    const sum = this.#sums.peek(key);
    return sum === undefined ? 0 : key.length + readU32(sum, 4);
  }
}

/** Returns a view that the next call overwrites. */
export function sumOf(value: Uint8Array): Uint8Array {
  scratchView.setUint32(0, crc32(value), true);
  scratchView.setUint32(4, value.length, true);
  return scratch;
}

/** Whether `sum` is the row of the second database that belongs to `row`. */
export function isMatch(row: LmdbRow, sum: LmdbRow | undefined): boolean {
  return sum !== undefined && equalBytes(row.key, sum.key) && isSumOf(sum.value, row.value);
}

function isSumOf(sum: Uint8Array, value: Uint8Array): boolean {
  return sum.length === SUM_BYTES && readU32(sum, 4) === value.length && readU32(sum, 0) === crc32(value);
}

function readU32(bytes: Uint8Array, at: number): number {
  return (bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24)) >>> 0;
}
