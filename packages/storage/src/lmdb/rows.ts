/** One database of an LMDB file: keys of up to 1,978 bytes, in order. */
import { compareBytes, copyBytes } from "@lattice/model";
import type { Database, RootDatabase, Transaction } from "lmdb";

export type Root = RootDatabase<Uint8Array, Uint8Array>;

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

/** It must only be written in `transactionSync`. */
export interface Rows {
  get(key: Uint8Array, reading?: Reading): Uint8Array | undefined;
  has(key: Uint8Array, reading?: Reading): boolean;
  scan(span: Span, reading?: Reading): Generator<LmdbRow, void>;
  /** The latest rows, whatever transaction is open. */
  count(): number;
  put(key: Uint8Array, value: Uint8Array): void;
  remove(key: Uint8Array): void;
}

/** These fields are missing in the binding's types. */
export interface TreeStats {
  readonly entryCount: number;
  readonly treeBranchPageCount: number;
  readonly treeLeafPageCount: number;
  readonly overflowPages: number;
}

interface Binding extends Database<Uint8Array, Uint8Array> {
  /** The second parameter is missing in the binding's types. */
  getBinaryFast(id: Uint8Array, reading?: Reading): Buffer | undefined;
}

export const EVERYTHING: Span = { lower: undefined, upper: undefined, reverse: false };

/** The encoder makes ranges yield plain arrays. The binding would allocate a Buffer for each value, whose `slice` does not copy. */
const OPTIONS = {
  encoding: "binary",
  keyEncoding: "binary",
  encoder: { encode: (value: Uint8Array): Uint8Array => value, decode: copyOf },
} as const;

/** Up to this size, a loop is faster than a native copy. */
const LOOP_BYTES = 64;

export class PlainRows implements Rows {
  readonly #database: Binding;

  /** Creates the database if it does not exist. */
  constructor(root: Root, name: string) {
    this.#database = root.openDB<Uint8Array, Uint8Array>({ name, ...OPTIONS });
  }

  get(key: Uint8Array, reading?: Reading): Uint8Array | undefined {
    const shared = this.peek(key, reading);
    return shared && copyOf(shared);
  }

  /** Returns a view of a buffer that the next read overwrites. */
  peek(key: Uint8Array, reading?: Reading): Uint8Array | undefined {
    return key.length === 0 ? undefined : this.#database.getBinaryFast(key, reading);
  }

  has(key: Uint8Array, reading?: Reading): boolean {
    return this.peek(key, reading) !== undefined;
  }

  /** Missing bounds are passed as `undefined`. If they were omitted, the binding would use the key 00 as a bound, and exclude it in reverse. */
  *scan(span: Span, reading?: Reading): Generator<LmdbRow, void> {
    const from = span.reverse ? span.upper : span.lower;
    const to = span.reverse ? span.lower : span.upper;
    if (span.upper?.key.length === 0) return;
    const cursor = this.#database
      .getRange({
        start: orNone(from),
        end: orNone(to),
        inclusiveEnd: to?.included === true,
        reverse: span.reverse,
        ...reading,
      })
      [Symbol.iterator]();
    try {
      let at = cursor.next();
      if (!at.done && from && !from.included && compareBytes(at.value.key, from.key) === 0)
        at = cursor.next();
      for (; !at.done; at = cursor.next()) yield { key: copyOf(at.value.key), value: at.value.value };
    } finally {
      cursor.return?.();
    }
  }

  count(): number {
    return this.#stats.entryCount;
  }

  get pageCount(): number {
    return pagesOf(this.#stats);
  }

  put(key: Uint8Array, value: Uint8Array): void {
    this.#database.putSync(key, value);
  }

  /** The key must be greater than all others. This fills pages completely. */
  append(key: Uint8Array, value: Uint8Array): void {
    this.#database.putSync(key, value, { append: true });
  }

  remove(key: Uint8Array): void {
    this.#database.removeSync(key);
  }

  clear(): void {
    this.#database.clearSync();
  }

  get #stats(): TreeStats {
    return this.#database.getStats() as TreeStats;
  }
}

export function pagesOf({ treeBranchPageCount, treeLeafPageCount, overflowPages }: TreeStats): number {
  return treeBranchPageCount + treeLeafPageCount + overflowPages;
}

function orNone(bound: Bound | undefined): Uint8Array | undefined {
  return bound && bound.key.length > 0 ? bound.key : undefined;
}

/** Copies a value by its `length`, which the binding overrides and the copy constructor would ignore. */
function copyOf(shared: Uint8Array): Uint8Array {
  const { length } = shared;
  if (length > LOOP_BYTES) return copyBytes(new Uint8Array(shared.buffer, shared.byteOffset, length));
  const copy = new Uint8Array(length);
  for (let at = 0; at < length; at++) copy[at] = shared[at]!;
  return copy;
}
