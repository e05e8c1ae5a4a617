/**
 * A snapshot of an LMDB file. It is a read transaction, so it costs nothing except that LMDB cannot reuse the
 * pages that it sees.
 *
 * Invariant: nothing reads with a finished transaction. The binding does not check this.
 */
import { LatticeError, toHex } from "@lattice/model";
import type { Transaction } from "lmdb";
import { checkBounds } from "../key-bounds.ts";
import type { Range, Row, StorageView, TableReader } from "../storage.ts";
import type { LmdbFile } from "./lmdb-file.ts";
import { endRanges, type LmdbTable } from "./lmdb-table.ts";
import type { LmdbRow } from "./row-cursor.ts";

export interface LmdbViewOptions {
  readonly file: LmdbFile;
  /** Called once when the view is closed. */
  readonly onClose: (view: LmdbView) => void;
}

export class LmdbView implements StorageView {
  readonly #options: LmdbViewOptions;
  readonly #transaction: Transaction;
  readonly #tables = new Map<string, ViewTable>();
  readonly #ranges = new Set<Generator<LmdbRow>>();
  #isClosed = false;

  constructor(options: LmdbViewOptions) {
    this.#options = options;
    const { file } = options;
    this.#transaction = file.read();
    const reading = { transaction: this.#transaction, ranges: this.#ranges };
    try {
      for (const [name, table] of file.tables)
        this.#tables.set(name, new ViewTable({ view: this, file, name, table: table.in(reading) }));
    } catch (error) {
      this.#transaction.done();
      throw file.faultOf(error);
    }
  }

  table(name: string): TableReader {
    this.assertOpen();
    const table = this.#tables.get(name);
    if (!table)
      throw new LatticeError("internal", `${this.#options.file.path} was opened without a table ${name}`);
    return table;
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    endRanges(this.#ranges);
    this.#transaction.done();
    this.#options.onClose(this);
  }

  [Symbol.dispose](): void {
    this.close();
  }

  assertOpen(): void {
    if (this.#isClosed) throw new LatticeError("closed", "the view of the storage is closed");
    const { damage } = this.#options.file;
    if (damage !== undefined) throw damage;
  }
}

interface ViewTableOptions {
  readonly view: LmdbView;
  readonly file: LmdbFile;
  readonly name: string;
  readonly table: LmdbTable;
}

class ViewTable implements TableReader {
  readonly #options: ViewTableOptions;
  readonly #rows: LmdbTable;
  readonly #count: number;

  constructor(options: ViewTableOptions) {
    this.#options = options;
    this.#rows = options.table;
    // LMDB counts the latest rows, and only now are these the rows of the transaction.
    this.#count = options.table.count();
  }

  get(key: Uint8Array, into?: Uint8Array): Uint8Array | undefined {
    return this.#read(key, () => this.#rows.get(key, into));
  }

  has(key: Uint8Array): boolean {
    return this.#read(key, () => this.#rows.has(key));
  }

  *range(range: Range = {}): Generator<Row> {
    this.#options.view.assertOpen();
    checkBounds(range);
    let left = range.limit ?? Infinity;
    if (left <= 0) return;
    let last: Uint8Array | undefined;
    try {
      for (const { key, value } of this.#rows.range(range)) {
        last = key;
        yield [key, value];
        if (--left <= 0) return;
        this.#options.view.assertOpen();
      }
    } catch (error) {
      throw this.#fault(error, last);
    }
  }

  count(): number {
    this.#options.view.assertOpen();
    return this.#count;
  }

  #read<T>(key: Uint8Array, body: () => T): T {
    this.#options.view.assertOpen();
    try {
      return body();
    } catch (error) {
      throw this.#fault(error, key);
    }
  }

  #fault(error: unknown, key: Uint8Array | undefined): Error {
    const { file, name } = this.#options;
    const where = `table ${name}${key ? `, at key ${toHex(key.subarray(0, 64))}` : ""}`;
    return file.faultOf(error, where);
  }
}
