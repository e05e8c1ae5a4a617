/**
 * A table of the state that maintains a digest of its rows: the sum of SHA-256(key length ‖ key ‖ value
 * length ‖ value) (weaver.md §8). The digest does not depend on the order of writes.
 */
import { equalBytes, sha256, type Hash, type SetSum } from "@lattice/model";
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

  constructor(table: Table, sum: SetSum) {
    this.#table = table;
    this.#sum = sum;
  }

  get(key: Uint8Array): Uint8Array | undefined {
    return this.#table.get(key);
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
    this.replace(key, this.get(key), value);
  }

  delete(key: Uint8Array): boolean {
    const before = this.get(key);
    this.replace(key, before, undefined);
    return before !== undefined;
  }

  /** Changes a row that the caller has read, so `before` must be its stored value. Undefined means no row. */
  replace(key: Uint8Array, before: Uint8Array | undefined, after: Uint8Array | undefined): void {
    if (isSameValue(before, after)) return;
    // This comes first because it throws if the row is too large, and the caller may catch that and continue.
    if (after === undefined) this.#table.delete(key);
    else this.#table.put(key, after);
    if (before !== undefined) this.#sum.remove(rowHash(key, before));
    if (after !== undefined) this.#sum.add(rowHash(key, after));
  }
}

export function isSameValue(a: Uint8Array | undefined, b: Uint8Array | undefined): boolean {
  return a === undefined || b === undefined ? a === b : equalBytes(a, b);
}
