/** One database of an LMDB file: keys of up to 1,978 bytes, in order. */
import type { Database, RootDatabase } from "lmdb";
import { copyOf, ROW_OPTIONS, RowCursor, type LmdbRow, type Span, type Reading } from "./row-cursor.ts";

export type Root = RootDatabase<Uint8Array, Uint8Array>;

/** It must only be written in `transactionSync`. See `TableReader.get` for `into`. */
export interface Rows {
  get(key: Uint8Array, reading?: Reading, into?: Uint8Array): Uint8Array | undefined;
  has(key: Uint8Array, reading?: Reading): boolean;
  scan(span: Span, reading?: Reading, into?: Uint8Array): Generator<LmdbRow, void>;
  /** The latest rows, whatever transaction is open. */
  count(): number;
  put(key: Uint8Array, value: Uint8Array): void;
  /** The key must be greater than all others. This fills pages completely. */
  append(key: Uint8Array, value: Uint8Array): void;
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

export class PlainRows implements Rows {
  readonly #database: Binding;

  /** Creates the database if it does not exist. */
  constructor(root: Root, name: string) {
    this.#database = root.openDB<Uint8Array, Uint8Array>({ name, ...ROW_OPTIONS });
  }

  get(key: Uint8Array, reading?: Reading, into?: Uint8Array): Uint8Array | undefined {
    const shared = this.peek(key, reading);
    return shared && copyOf(shared, into);
  }

  /** Returns a view of a buffer that the next read overwrites. */
  peek(key: Uint8Array, reading?: Reading): Uint8Array | undefined {
    return key.length === 0 ? undefined : this.#database.getBinaryFast(key, reading);
  }

  has(key: Uint8Array, reading?: Reading): boolean {
    return this.peek(key, reading) !== undefined;
  }

  *scan(span: Span, reading?: Reading, into?: Uint8Array): Generator<LmdbRow, void> {
    const cursor = this.cursor(span, reading);
    try {
      while (cursor.next()) yield { key: cursor.key, value: copyOf(cursor.value, into) };
    } finally {
      cursor.close();
    }
  }

  cursor(span: Span, reading?: Reading): RowCursor {
    return new RowCursor(this.#database, span, reading);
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
