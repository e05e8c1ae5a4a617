/** The indexes of a store's tables as one cached value, which follows the writes and is saved. Core; no I/O. */
import { utf8 } from "@lattice/model";
import type { Cache, QueryContext, SavedParts, SavedValue, StateReader } from "@lattice/store";
import type { RowsOp } from "../gen/lattice/rows/v1/rows.ts";
import { COLLATED_UNIT_COUNT_MAX, INDEXED_ELEMENT_COUNT_MAX, INDEXED_UNIT_COUNT_MAX } from "../limits.ts";
import { withoutLenses } from "../state/lens.ts";
import { decodeUtf8 } from "../utf8.ts";
import { SavedIndex, type IndexSummary } from "./saved-index.ts";
import { TableIndex } from "./table-index.ts";

export type IndexContext = Pick<QueryContext<RowsOp>, "read" | "cached">;

type Indexes = Map<string, TableIndex>;

interface Summary {
  readonly format: string;
  readonly tables: readonly (readonly [table: string, index: IndexSummary])[];
}

/** Decoding this many written rows takes about as long as a small write. */
const ROWS_PER_WEIGHT = 16;
/** A folder can move to a machine with another one. */
const BYTE_ORDER = new Uint8Array(Uint16Array.of(1).buffer)[0] === 1 ? "le" : "be";
/** Indexes of another format are not loaded. Raise the first number if the bytes change, or the key of any row. */
const FORMAT = [
  1,
  BYTE_ORDER,
  INDEXED_UNIT_COUNT_MAX,
  COLLATED_UNIT_COUNT_MAX,
  INDEXED_ELEMENT_COUNT_MAX,
].join(" ");

/**
 * The store's indexes, by table. This object only describes the cache. `cached` keeps a separate map for each store,
 * and passes the writes since its last call to `update`.
 */
const indexes: Cache<RowsOp, Indexes> = {
  build: () => new Map(),
  update(byTable, { payload }) {
    for (const { table, id } of payload.rows) byTable.get(table)?.touch(id);
  },
  weightOf,
  saving: { name: "columns", save, load },
};

/**
 * Returns for how many small writes an op counts. A cache that is too many writes behind is built again instead of
 * being updated.
 */
export function weightOf({ payload }: { readonly payload: RowsOp }): number {
  return Math.max(1, payload.rows.length / ROWS_PER_WEIGHT);
}

/** Call it again after each pause, because the index learns of new writes only during this call. */
export function indexOf({ read, cached }: IndexContext, table: string): TableIndex {
  const byTable = cached(indexes);
  const index = byTable.get(table);
  if (index === undefined || index.isMostlyOutdated)
    byTable.set(table, new TableIndex(withoutLenses(read), table));
  return byTable.get(table)!;
}

function* save(byTable: Indexes, parts: SavedParts): Generator<unknown, SavedValue> {
  for (const index of byTable.values()) yield* index.save(parts);
  const tables = [...byTable].flatMap(([table, { summary }]) => (summary ? [[table, summary] as const] : []));
  return {
    summary: utf8(JSON.stringify({ format: FORMAT, tables } satisfies Summary)),
    partNames: tables.flatMap(([, { ids, columns }]) => [ids, ...columns.map(([, part]) => part)]),
  };
}

function load(
  summary: Uint8Array,
  { read, parts }: { read: StateReader; parts: SavedParts },
): Indexes | undefined {
  const { format, tables } = JSON.parse(decodeUtf8(summary)) as Summary;
  if (format !== FORMAT) return undefined;
  return new Map(
    tables.map(([table, saved]) => [table, new TableIndex(read, table, new SavedIndex(saved, parts))]),
  );
}
