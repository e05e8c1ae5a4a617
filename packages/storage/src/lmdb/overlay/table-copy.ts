/** The rows that a table has in LMDB, in memory, so that they can be read while the file is closed. */
import type { Range } from "../../storage.ts";
import { NONE } from "./change-buffer.ts";
import { Memtable } from "./memtable.ts";
import type { LmdbRow } from "../row-cursor.ts";

export class TableCopy {
  readonly #rows = new Memtable();

  constructor(rows: Iterable<LmdbRow>) {
    for (const { key, value } of rows) this.#rows.set(key, value);
  }

  get(key: Uint8Array): Uint8Array | undefined {
    const offset = this.#rows.find(key);
    return offset === NONE ? undefined : this.#rows.valueAt(offset);
  }

  has(key: Uint8Array): boolean {
    return this.#rows.find(key) !== NONE;
  }

  count(): number {
    return this.#rows.size;
  }

  /** There are no deletions, so each row has a value. */
  range(range: Range): Generator<LmdbRow> {
    return this.#rows.range(range) as Generator<LmdbRow>;
  }
}
