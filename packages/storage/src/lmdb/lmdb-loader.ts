/**
 * Fills a new LMDB file with checksums, for a program that has nothing else to do. Transactions go straight to the
 * file, without an overlay or another thread, and the disk is asked to keep them only once, at the end.
 */
import { existsSync } from "node:fs";
import { dirname } from "node:path";
import { assert, compareBytes, copyBytes, LatticeError } from "@lattice/model";
import { system } from "@lattice/system";
import { makeDirectory } from "../durable-files.ts";
import { checkBounds } from "../key-bounds.ts";
import { SPARE_MAP_BYTES } from "../limits.ts";
import { checkRow } from "../row-bounds.ts";
import type { Range, Row, StorageSize, Table, TableReader } from "../storage.ts";
import { noAddressSpace } from "./fault.ts";
import { LmdbFile } from "./lmdb-file.ts";
import type { LmdbStorageOptions } from "./lmdb-storage-options.ts";
import type { LmdbTable } from "./lmdb-table.ts";

export class LmdbLoader implements AsyncDisposable {
  readonly #file: LmdbFile;
  readonly #tables = new Map<string, LoadedTable>();

  constructor({ path, tables }: Pick<LmdbStorageOptions, "path" | "tables">) {
    assert(!existsSync(path), "only a new file is loaded");
    makeDirectory(dirname(path));
    this.#file = LmdbFile.open({ path, tables, sync: false, checksums: true });
    for (const [name, table] of this.#file.tables) this.#tables.set(name, new LoadedTable(table));
  }

  table(name: string): TableReader {
    return this.#table(name);
  }

  /** Its writes stay in memory until it ends. If it throws, discard the file. */
  transaction<T>(body: (table: (name: string) => Table) => T): T {
    const file = this.#file;
    if (!file.canGrowBy(SPARE_MAP_BYTES / 2)) throw noAddressSpace(file.path);
    let result: T | undefined;
    file.write(0, () => (result = body((name) => this.#table(name))));
    return result as T;
  }

  size(): StorageSize {
    return this.#file.size;
  }

  /** Makes the file durable. Before that, a crash may leave anything. */
  finish(): void {
    this.#file.sync();
    system.sync(dirname(this.#file.path));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#file.close();
  }

  #table(name: string): LoadedTable {
    const table = this.#tables.get(name);
    if (!table) throw new LatticeError("internal", `${this.#file.path} was opened without a table ${name}`);
    return table;
  }
}

class LoadedTable implements Table {
  readonly #rows: LmdbTable;
  /** No key is greater. Keys that come in order need no search, and fill their pages. */
  #greatest: Uint8Array = new Uint8Array();

  constructor(rows: LmdbTable) {
    this.#rows = rows;
  }

  get(key: Uint8Array): Uint8Array | undefined {
    return this.#isBeyond(key) ? undefined : this.#rows.get(key);
  }

  has(key: Uint8Array): boolean {
    return this.#rows.has(key);
  }

  *range(range: Range = {}): Generator<Row> {
    checkBounds(range);
    let left = range.limit ?? Infinity;
    for (const { key, value } of this.#rows.range(range)) {
      if (left-- <= 0) return;
      yield [key, value];
    }
  }

  count(): number {
    return this.#rows.count();
  }

  put(key: Uint8Array, value: Uint8Array): void {
    checkRow(key, value);
    if (!this.#isBeyond(key)) return this.#rows.put(key, value);
    this.#rows.append(key, value);
    this.#greatest = copyBytes(key);
  }

  delete(key: Uint8Array): boolean {
    const existed = this.has(key);
    if (existed) this.#rows.remove(key);
    return existed;
  }

  #isBeyond(key: Uint8Array): boolean {
    return compareBytes(key, this.#greatest) > 0;
  }
}
