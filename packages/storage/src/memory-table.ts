/** A table in memory. Everyone can read it, but only transactions can change it. */
import { bytesFromKey, bytesKey } from "@lattice/model";
import { keyBounds } from "./key-bounds.ts";
import { checkRow } from "./row-bounds.ts";
import type { SortedMap } from "./sorted-map.ts";
import type { Range, Row, Table, TableReader } from "./storage.ts";
import type { Transactor } from "./transactor.ts";

/** The rows of a table: a `SortedMap`, or something that reads part of them from elsewhere. */
export type MemoryRows = Pick<
  SortedMap<Uint8Array>,
  "size" | "changeCount" | "get" | "has" | "set" | "delete" | "restore" | "range"
>;

export class MemoryReader implements TableReader {
  protected readonly rows: MemoryRows;
  readonly #assertReadable: () => void;

  constructor(rows: MemoryRows, assertReadable: () => void) {
    this.rows = rows;
    this.#assertReadable = assertReadable;
  }

  get version(): number {
    this.#assertReadable();
    return this.rows.changeCount;
  }

  get(key: Uint8Array): Uint8Array | undefined {
    this.#assertReadable();
    return this.rows.get(bytesKey(key));
  }

  has(key: Uint8Array): boolean {
    this.#assertReadable();
    return this.rows.has(bytesKey(key));
  }

  *range(range: Range = {}): Generator<Row> {
    this.#assertReadable();
    let left = range.limit ?? Infinity;
    if (left <= 0) return;
    for (const [key, value] of this.rows.range(keyBounds(range))) {
      yield [bytesFromKey(key), value];
      if (--left <= 0) return;
      this.#assertReadable();
    }
  }

  count(): number {
    this.#assertReadable();
    return this.rows.size;
  }
}

export class MemoryTable extends MemoryReader implements Table {
  readonly #transactor: Transactor<RowChange>;

  constructor(rows: MemoryRows, transactor: Transactor<RowChange>) {
    super(rows, () => transactor.assertReadable());
    this.#transactor = transactor;
  }

  put(key: Uint8Array, value: Uint8Array): void {
    this.#transactor.assertWritable();
    checkRow(key, value);
    const at = bytesKey(key);
    this.#transactor.record(new RowChange(this.rows, at));
    this.rows.set(at, new Uint8Array(value));
  }

  delete(key: Uint8Array): boolean {
    this.#transactor.assertWritable();
    const at = bytesKey(key);
    if (!this.rows.has(at)) return false;
    this.#transactor.record(new RowChange(this.rows, at));
    return this.rows.delete(at);
  }
}

/** Remembers a row that is about to change. */
export class RowChange {
  readonly target: MemoryRows;
  readonly key: string;
  readonly before: Uint8Array | undefined;

  constructor(target: MemoryRows, key: string) {
    this.target = target;
    this.key = key;
    this.before = target.get(key);
  }

  undo(): void {
    this.target.restore(this.key, this.before);
  }
}
