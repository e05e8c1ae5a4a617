/**
 * The index of one table: a column for each field that queries have lately needed. Core; no I/O.
 *
 * It is kept in memory, because one scan builds it, and on disk each checkpoint would have to write it again. Writes do not
 * touch it: the next query reads the rows that they have changed.
 *
 * Each row has a *slot*, its place in all columns. A row whose keys change gets a new one, so a search that has paused still
 * sees the keys from its start.
 */
import type { Cache, QueryContext, StateReader } from "@lattice/store";
import type { RowsOp } from "../gen/lattice/rows/v1/rows.ts";
import { INDEX_COUNT_MAX } from "../limits.ts";
import type { Json } from "../query.ts";
import { rangeUnder } from "../state/keys.ts";
import { scanBatch } from "../state/scan.ts";
import { StoredRow } from "../state/stored-row.ts";
import { Column } from "./column.ts";
import { Slots } from "./slots.ts";

export type IndexContext = Pick<QueryContext<RowsOp>, "read" | "cached">;

const REREAD_STEP_COUNT = 64;
/** With so many more ended slots than rows, the index starts again. */
const ENDED_COUNT_MAX = 4096;
/** Decoding this many written rows takes about as long as a small write. */
const ROWS_PER_WEIGHT = 16;

const indexes: Cache<RowsOp, Map<string, TableIndex>> = {
  build: () => new Map(),
  update(byTable, { payload }) {
    for (const { table, id } of payload.rows) byTable.get(table)?.touch(id);
  },
  weightOf,
};

export function weightOf({ payload }: { readonly payload: RowsOp }): number {
  return Math.max(1, payload.rows.length / ROWS_PER_WEIGHT);
}

/** Ask again after each pause, because only that tells the index of new writes. */
export function indexOf({ read, cached }: IndexContext, table: string): TableIndex {
  const byTable = cached(indexes);
  if (byTable.get(table)?.isWasteful !== false) byTable.set(table, new TableIndex(read, table));
  return byTable.get(table)!;
}

export class TableIndex {
  readonly #read: StateReader;
  readonly #table: string;
  readonly slots: Slots = new Slots();
  readonly #touched = new Set<string>();
  /** The one that was used last comes last. */
  readonly #columns = new Map<string, Column>();

  constructor(read: StateReader, table: string) {
    this.#read = read;
    this.#table = table;
  }

  get isWasteful(): boolean {
    const { ids, endedCount } = this.slots;
    return endedCount + this.#touched.size > ids.length - endedCount + ENDED_COUNT_MAX;
  }

  touch(id: string): void {
    this.#touched.add(id);
  }

  column(field: string, fallback: Json): Column {
    const name = `${field}\0${JSON.stringify(fallback)}`;
    const column =
      this.#columns.get(name) ??
      new Column({ field, fallback, ids: this.slots.ids, unread: rangeUnder(this.#table) });
    this.#columns.delete(name);
    this.#columns.set(name, column);
    if (this.#columns.size > INDEX_COUNT_MAX) this.#columns.delete(this.#columns.keys().next().value!);
    return column;
  }

  /** Does some of the work that brings these columns up to date. Returns its cost, which is 0 if there is none left. */
  fillSome(columns: readonly Column[]): number {
    if (this.#touched.size > 0) return this.#rereadSome();
    const range = columns.find(({ unread }) => unread)?.unread;
    if (range === undefined) return 0;
    const filled = columns.filter(({ unread }) => unread !== undefined && unread.gt === range.gt);
    const batch = scanBatch(this.#read, range);
    for (const row of batch.rows) {
      if (!row.exists) continue;
      const { id } = row;
      const slot = this.slots.find(id) ?? this.slots.add(id);
      for (const column of filled) column.set(slot, column.keyIn(row));
    }
    for (const column of filled) column.unread = batch.rest;
    return 1 + batch.cost * (1 + filled.length / 2);
  }

  #rereadSome(): number {
    const columns = [...this.#columns.values()];
    let cost = 0;
    for (const id of this.#touched.values().take(REREAD_STEP_COUNT).toArray()) {
      const row = new StoredRow(this.#read, { table: this.#table, id });
      const keys = row.exists ? columns.map((column) => column.keyIn(row)) : undefined;
      const slot = this.slots.find(id);
      this.#touched.delete(id);
      cost += row.cost;
      if (slot !== undefined && keys?.every((key, at) => key === columns[at]!.keys[slot]) === true) continue;
      if (slot !== undefined) this.slots.end(slot);
      if (keys === undefined) continue;
      const next = this.slots.add(id);
      for (const [at, column] of columns.entries()) column.set(next, keys[at]!);
    }
    return cost;
  }
}
