/**
 * Keeps the indexes of a store type in step with its state. Core.
 *
 * `meta` records the cursor at which the indexes were last up to date. A program that does not know the
 * indexes moves only the projection's cursor. If the two differ, the indexes are rebuilt in steps before
 * anything else is projected.
 */
import { equalBytes, utf8 } from "@lattice/model";
import type { Table, TableReader } from "@lattice/storage";
import type { StoreType } from "@lattice/store";
import { AppTx } from "./app-tx.ts";
import type { PendingSums } from "./pending-sums.ts";
import { RowRemover } from "../base/row-remover.ts";
import { indexTables, META_TABLE } from "../base/tables.ts";

const INDEXED_KEY = utf8("indexed");

/** The progress of a rebuild. */
interface Filling {
  readonly after: Uint8Array | undefined;
}

export class IndexUpdater {
  readonly #type: StoreType;
  readonly #oldRows: RowRemover;
  /** Undefined while the indexes are up to date. */
  #filling: Filling | undefined;

  /** `cursor` is the stored row; undefined for an empty state. */
  constructor(type: StoreType, meta: TableReader, cursor: Uint8Array | undefined) {
    this.#type = type;
    this.#oldRows = new RowRemover(indexTables(type));
    if (type.indexes === undefined || cursor === undefined) return;
    const indexed = meta.get(INDEXED_KEY);
    if (indexed === undefined || !equalBytes(indexed, cursor)) this.#filling = { after: undefined };
  }

  get isBehind(): boolean {
    return this.#filling !== undefined;
  }

  /** Runs one step of a rebuild for the state at `cursor`. Pass the result to `noteFilled` after the commit. */
  fill(table: (name: string) => Table, sums: PendingSums, cursor: Uint8Array): Filling | undefined {
    const after = this.#filling?.after;
    if (after === undefined) {
      for (const name of indexTables(this.#type)) sums.reset(name);
      if (this.#oldRows.step(table)) return { after };
    }
    const tx = new AppTx(table, sums, this.#type);
    const next = this.#type.indexes?.fill(tx, after);
    tx.finish();
    if (next !== undefined) return { after: next };
    table(META_TABLE).put(INDEXED_KEY, cursor);
    return undefined;
  }

  noteFilled(filling: Filling | undefined): void {
    this.#filling = filling;
  }

  /** To be called when all rows are removed. `apply` then writes the indexes again. */
  startOver(): void {
    this.#filling = undefined;
  }

  /** To be called when rows are added without `apply`. */
  markOutdated(meta: Table): void {
    meta.delete(INDEXED_KEY);
    if (this.#type.indexes !== undefined) this.#filling = { after: undefined };
  }

  /** To be called with every new cursor. Marks the indexes as up to date, unless a rebuild is unfinished. */
  mark(meta: Table, cursor: Uint8Array): void {
    if (this.#type.indexes !== undefined && !this.isBehind) meta.put(INDEXED_KEY, cursor);
  }
}
