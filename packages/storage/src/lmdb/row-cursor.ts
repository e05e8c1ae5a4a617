/** Steps through the rows of a database. It copies keys, and leaves values in the binding's buffer. */
import { compareBytes, copyBytes, newBytes } from "@lattice/model";
import type { Database, Transaction } from "lmdb";

export interface LmdbRow {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

export interface Bound {
  readonly key: Uint8Array;
  readonly included: boolean;
}

export interface Span {
  readonly lower: Bound | undefined;
  readonly upper: Bound | undefined;
  readonly reverse: boolean;
}

/** Options for reads in LMDB. */
export interface Reading {
  readonly transaction?: Transaction;
}

const NOTHING = new Uint8Array(0);
/** Up to this size, a loop is faster than a native copy. */
const LOOP_BYTES = 64;

const unchanged = (value: Uint8Array): Uint8Array => value;
/** The argument of the current `RowCursor.next`, which the binding cannot pass on. */
let expectedKey: Uint8Array | undefined;

/** Every database must be opened with these. The binding would allocate a Buffer for each key and value. */
export const ROW_OPTIONS = {
  encoding: "binary",
  encoder: { encode: unchanged, decode: unchanged },
  keyEncoder: { writeKey, readKey },
} as const;

export class RowCursor {
  key: Uint8Array = NOTHING;
  /** The next read of any database overwrites it. Use `copyOf` to keep it. */
  value: Uint8Array = NOTHING;
  readonly #rows: Iterator<LmdbRow> | undefined;
  /** A first key to leave out. */
  #excluded: Uint8Array | undefined;

  /** Missing bounds are passed as `undefined`. If they were omitted, the binding would use the key 00 as a bound, and exclude it in reverse. */
  constructor(database: Database<Uint8Array, Uint8Array>, span: Span, reading: Reading | undefined) {
    const { lower, upper, reverse } = span;
    if (upper?.key.length === 0) return;
    const [from, to] = reverse ? [upper, lower] : [lower, upper];
    const range = { start: orNone(from), end: orNone(to), inclusiveEnd: to?.included === true, reverse };
    this.#rows = database.getRange({ ...range, ...reading })[Symbol.iterator]();
    if (from?.included === false) this.#excluded = from.key;
  }

  /** Returns false at the end. If the key equals `expected`, it becomes that very array, which saves a copy. */
  next(expected?: Uint8Array): boolean {
    expectedKey = expected;
    const row = this.#rows?.next();
    if (row === undefined || row.done === true) return false;
    this.key = row.value.key;
    this.value = row.value.value;
    const excluded = this.#excluded;
    this.#excluded = undefined;
    return excluded === undefined || compareBytes(this.key, excluded) !== 0 || this.next(expected);
  }

  close(): void {
    this.#rows?.return?.();
  }
}

/** Copies a value by its `length`, which the binding overrides and the copy constructor would ignore. */
export function copyOf(shared: Uint8Array, into?: Uint8Array): Uint8Array {
  const { length } = shared;
  if (length <= LOOP_BYTES) return copyPart(shared, 0, length);
  const value = new Uint8Array(shared.buffer, shared.byteOffset, length);
  if (into === undefined || length > into.length) return copyBytes(value);
  into.set(value);
  return into.subarray(0, length);
}

function writeKey(key: Uint8Array, target: Uint8Array, start: number): number {
  target.set(key, start);
  return start + key.length;
}

function readKey(source: Uint8Array, start: number, end: number): Uint8Array {
  const expected = expectedKey;
  if (expected?.length !== end - start) return copyPart(source, start, end);
  for (let at = start; at < end; at++)
    if (source[at] !== expected[at - start]) return copyPart(source, start, end);
  return expected;
}

function copyPart(source: Uint8Array, start: number, end: number): Uint8Array {
  const copy = newBytes(end - start);
  if (copy.length > LOOP_BYTES) copy.set(source.subarray(start, end));
  else for (let at = start; at < end; at++) copy[at - start] = source[at]!;
  return copy;
}

function orNone(bound: Bound | undefined): Uint8Array | undefined {
  return bound && bound.key.length > 0 ? bound.key : undefined;
}
