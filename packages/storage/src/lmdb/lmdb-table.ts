/**
 * One table of rows in LMDB. Keys in LMDB have at most 1,978 bytes, fewer than the port allows. So longer
 * keys are split into parts: the first is in the table, and the rest in a second database that all tables
 * share.
 *
 *   table      part                    → value         a key of at most KEY_PART_BYTES
 *   table      part ‖ 00               → (empty)       a mark: there are longer keys that begin with `part`
 *   continued  SHA-256(all so far) ‖ part       → value      the rest of such a key, split in the same way
 *   continued  SHA-256(all so far) ‖ part ‖ 00  → (empty)
 *
 * A mark is one byte longer than any part, which distinguishes it from a row. It sorts after the key that it
 * continues and before all keys with another beginning. So a scan that follows each mark yields all keys in
 * order. A lookup needs no scan.
 *
 * Invariants, whenever no transaction is open:
 * 1. A mark exists if and only if there is a row or a mark below it.
 */
import { concatBytes, equalBytes, prefixEnd, sha256, utf8 } from "@lattice/model";
import type { Transaction } from "lmdb";
import { KEY_PART_BYTES } from "../limits.ts";
import type { Bound, LmdbRow, Reading, Span } from "./row-cursor.ts";
import type { Range } from "../storage.ts";
import type { Rows } from "./rows.ts";

/** One level of a scan: the rows whose keys begin with `id`, which stands for `path`. */
interface Level {
  readonly rows: Rows;
  readonly id: Uint8Array;
  readonly path: Uint8Array;
}

/** The database that all tables share. */
export const CONTINUED = "@continued";

const CURRENT: Reading = {};
const NOTHING = new Uint8Array(0);
const MARK = new Uint8Array(1);

/** What the tables of one file share. */
export interface TableSource {
  /** Returns a database by its name. It may be closed before the next call, unless a range is open. */
  rows(name: string): Rows;
  /** Reads the stored `longCount` of a table. */
  longCountOf(name: string): number;
  /** Ends the current read transaction. */
  refresh(): void;
}

export interface LmdbTableOptions {
  readonly name: string;
  readonly source: TableSource;
  /** Holds the unfinished ranges, each of which has a cursor. */
  readonly ranges: Set<Generator<LmdbRow>>;
  /** Reads see the state at the start of this transaction; without one, the current state. */
  readonly transaction?: Transaction;
}

export class LmdbTable {
  readonly #options: LmdbTableOptions;
  readonly #reading: Reading;
  /**
   * The number of rows in `continued` minus the number of marks in `rows`, which corrects LMDB's count of
   * `rows`. It is only valid during a write transaction, because other users of the file change it too.
   */
  longCount = 0;

  constructor(options: LmdbTableOptions) {
    this.#options = options;
    this.#reading = options.transaction ? { transaction: options.transaction } : CURRENT;
  }

  get(key: Uint8Array, into?: Uint8Array): Uint8Array | undefined {
    if (key.length <= KEY_PART_BYTES) return this.#rows.get(key, this.#reading, into);
    return this.#continued.get(this.#lastPart(key), this.#reading);
  }

  has(key: Uint8Array): boolean {
    if (key.length <= KEY_PART_BYTES) return this.#rows.has(key, this.#reading);
    return this.#continued.has(this.#lastPart(key), this.#reading);
  }

  /** Requires a write transaction. */
  put(key: Uint8Array, value: Uint8Array): void {
    if (key.length <= KEY_PART_BYTES) this.#rows.put(key, value);
    else this.#putLong(key, value);
  }

  /** Like `put`, for a key that is greater than all others. */
  append(key: Uint8Array, value: Uint8Array): void {
    if (key.length <= KEY_PART_BYTES) this.#rows.append(key, value);
    else this.#putLong(key, value);
  }

  /** Requires a write transaction. */
  remove(key: Uint8Array): void {
    if (key.length <= KEY_PART_BYTES) this.#rows.remove(key);
    else this.#removeLong(key);
  }

  /** Does not scan the table. */
  count(): number {
    const { name, source } = this.#options;
    return this.#rows.count() + source.longCountOf(name);
  }

  *range(range: Range): Generator<LmdbRow> {
    const lower = range.gte ?? range.gt;
    const upper = range.lte ?? range.lt;
    const span = {
      lower: lower && { key: lower, included: range.gt === undefined },
      upper: upper && { key: upper, included: range.lt === undefined },
      reverse: range.reverse === true,
    };
    const walk = this.#walk(this.#level(NOTHING), span, range.into);
    this.#options.ranges.add(walk);
    try {
      yield* walk;
    } finally {
      this.#options.ranges.delete(walk);
    }
  }

  /** Returns this table as the transaction sees it, without later writes. */
  in(options: Pick<Required<LmdbTableOptions>, "transaction" | "ranges">): LmdbTable {
    return new LmdbTable({ ...this.#options, ...options });
  }

  /** Must be called after an error, because LMDB then refuses all reads in the same transaction. */
  renewView(): void {
    this.#options.source.refresh();
  }

  get #rows(): Rows {
    return this.#options.source.rows(this.#options.name);
  }

  get #continued(): Rows {
    return this.#options.source.rows(CONTINUED);
  }

  #level(path: Uint8Array): Level {
    return path.length === 0
      ? { rows: this.#rows, id: NOTHING, path }
      : { rows: this.#continued, id: this.#idOf(path), path };
  }

  #idOf(path: Uint8Array): Uint8Array {
    // Copies the hash, which may be a Buffer: its `slice`, used in `prefixEnd`, would not copy.
    return new Uint8Array(sha256(concatBytes(utf8(`${this.#options.name}\0`), path)));
  }

  /** Returns the LMDB key for the row of a long key. */
  #lastPart(key: Uint8Array): Uint8Array {
    const cut = lastCut(key);
    return concatBytes(this.#level(key.subarray(0, cut)).id, key.subarray(cut));
  }

  #putLong(key: Uint8Array, value: Uint8Array): void {
    const last = this.#lastPart(key);
    if (!this.#continued.has(last, this.#reading)) {
      this.longCount += 1;
      for (let cut = KEY_PART_BYTES; cut < key.length; cut += KEY_PART_BYTES) this.#addMark(key, cut);
    }
    this.#continued.put(last, value);
  }

  #removeLong(key: Uint8Array): void {
    const last = this.#lastPart(key);
    if (!this.#continued.has(last, this.#reading)) return;
    this.longCount -= 1;
    this.#continued.remove(last);
    for (let cut = lastCut(key); cut > 0 && this.#isEmpty(key.subarray(0, cut)); cut -= KEY_PART_BYTES) {
      const { rows, mark } = this.#mark(key, cut);
      rows.remove(mark);
      if (cut === KEY_PART_BYTES) this.longCount += 1;
    }
  }

  #addMark(key: Uint8Array, cut: number): void {
    const { rows, mark } = this.#mark(key, cut);
    if (rows.has(mark, this.#reading)) return;
    rows.put(mark, NOTHING);
    if (cut === KEY_PART_BYTES) this.longCount -= 1;
  }

  /** Returns the mark for the continuation of `key` after its first `cut` bytes. */
  #mark(key: Uint8Array, cut: number): { rows: Rows; mark: Uint8Array } {
    const { rows, id } = this.#level(key.subarray(0, cut - KEY_PART_BYTES));
    return { rows, mark: concatBytes(id, key.subarray(cut - KEY_PART_BYTES, cut), MARK) };
  }

  #isEmpty(path: Uint8Array): boolean {
    const { rows, id } = this.#level(path);
    const span = { lower: { key: id, included: true }, upper: endOf(id), reverse: false };
    const all = rows.scan(span, this.#reading);
    const first = all.next();
    all.return(undefined);
    return first.done === true;
  }

  *#walk(level: Level, span: Span, into?: Uint8Array): Generator<LmdbRow> {
    const { id, path } = level;
    const lower = span.lower && cutBound(span.lower);
    const upper = span.upper && cutBound(span.upper);
    const within = {
      lower: lower ? { key: concatBytes(id, lower.key), included: lower.included } : beginOf(id),
      upper: upper ? { key: concatBytes(id, upper.key), included: upper.included } : endOf(id),
      reverse: span.reverse,
    };
    for (const row of level.rows.scan(within, this.#reading, into)) {
      const isMark = row.key.length > id.length + KEY_PART_BYTES;
      if (!isMark && id.length === 0) yield row;
      else if (!isMark) yield { key: concatBytes(path, row.key.subarray(id.length)), value: row.value };
      else {
        const part = row.key.subarray(id.length, -MARK.length);
        yield* this.#walk(this.#level(concatBytes(path, part)), {
          lower: boundBelow(span.lower, part),
          upper: boundBelow(span.upper, part),
          reverse: span.reverse,
        });
      }
    }
  }
}

/** Releases the cursors of unfinished ranges. Must be called before their transaction or LMDB is closed. */
export function endRanges(ranges: ReadonlySet<Generator<LmdbRow>>): void {
  for (const range of ranges) range.return(undefined);
}

/** Returns where the last part of a long key begins. */
function lastCut(key: Uint8Array): number {
  return key.length - 1 - ((key.length - 1) % KEY_PART_BYTES);
}

/** Returns a bound for this level: for a long key the mark of its first part, below which the rest applies. */
function cutBound(bound: Bound): Bound {
  if (bound.key.length <= KEY_PART_BYTES) return bound;
  return { key: concatBytes(bound.key.subarray(0, KEY_PART_BYTES), MARK), included: true };
}

function boundBelow(bound: Bound | undefined, part: Uint8Array): Bound | undefined {
  if (!bound || bound.key.length <= KEY_PART_BYTES) return undefined;
  if (!equalBytes(bound.key.subarray(0, KEY_PART_BYTES), part)) return undefined;
  return { key: bound.key.subarray(KEY_PART_BYTES), included: bound.included };
}

function beginOf(id: Uint8Array): Bound | undefined {
  return id.length === 0 ? undefined : { key: id, included: true };
}

function endOf(id: Uint8Array): Bound | undefined {
  const end = prefixEnd(id);
  return end && { key: end, included: false };
}
