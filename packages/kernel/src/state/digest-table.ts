/**
 * A table of the state that maintains a digest of its rows: the sum of SHA-256(key length ‖ key ‖ value
 * length ‖ value) (weaver.md §8). The digest does not depend on the order of writes.
 */
import { copyBytes, defined, equalBytes, sha256, type Hash, type SetSum } from "@lattice/model";
import type { StateRange, StateTable } from "@lattice/store";
import type { Table } from "@lattice/storage";

/** Reused, because every row is hashed. */
const HASH_INPUT = new Uint8Array(16 << 10);

export function rowHash(key: Uint8Array, value: Uint8Array): Hash {
  const length = 8 + key.length + value.length;
  const out = length <= HASH_INPUT.length ? HASH_INPUT.subarray(0, length) : new Uint8Array(length);
  writeU32be(out, key.length, 0);
  out.set(key, 4);
  writeU32be(out, value.length, 4 + key.length);
  out.set(value, 8 + key.length);
  return sha256(out);
}

function writeU32be(out: Uint8Array, value: number, offset: number): void {
  out[offset] = value >>> 24;
  out[offset + 1] = value >>> 16;
  out[offset + 2] = value >>> 8;
  out[offset + 3] = value;
}

export class DigestTable implements StateTable {
  readonly #table: Table;
  readonly #sum: SetSum;
  /** Caches the row that was read last, because most writes follow a read of the same row. */
  #lastKey: Uint8Array | undefined;
  #lastValue: Uint8Array | undefined;

  constructor(table: Table, sum: SetSum) {
    this.#table = table;
    this.#sum = sum;
  }

  get(key: Uint8Array): Uint8Array | undefined {
    if (this.#lastKey === undefined || !equalBytes(this.#lastKey, key)) {
      this.#lastValue = this.#table.get(key);
      // The caller may reuse its array for the next row.
      this.#lastKey = copyBytes(key);
    }
    return this.#lastValue;
  }

  has(key: Uint8Array): boolean {
    return this.#table.has(key);
  }

  range(range?: StateRange) {
    return this.#table.range(range);
  }

  count(): number {
    return this.#sum.count;
  }

  put(key: Uint8Array, value: Uint8Array): void {
    const before = this.get(key);
    if (before !== undefined && equalBytes(before, value)) return;
    // This comes first because it throws if the row is too large, and the caller may catch that and continue.
    this.#table.put(key, value);
    if (before !== undefined) this.#sum.remove(rowHash(key, before));
    this.#sum.add(rowHash(key, value));
    this.#noteChange();
  }

  delete(key: Uint8Array): boolean {
    const before = this.get(key);
    if (before === undefined) return false;
    this.#sum.remove(rowHash(key, before));
    this.#noteChange();
    return this.#table.delete(key);
  }

  /** Called on each change with the previous value. Neither array changes afterwards. */
  protected onChange(_key: Uint8Array, _before: Uint8Array | undefined): void {}

  #noteChange(): void {
    this.onChange(defined(this.#lastKey, "a row is read before it changes"), this.#lastValue);
    this.#lastKey = undefined;
  }
}
