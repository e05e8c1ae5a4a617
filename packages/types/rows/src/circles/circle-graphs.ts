/**
 * Keeps the graphs of parents and children for relations that name circles. A person may have a list of relations for
 * each of many circles, and those must not push out the graphs of ordinary tables. They are not saved. Core; no I/O.
 */
import type { Cache, QueryContext } from "@lattice/store";
import type { Relation, RowsOp } from "../gen/lattice/rows/v1/rows.ts";
import { LINKED_CIRCLE_COUNT_MAX } from "../limits.ts";
import { isCircleTable } from "../names.ts";
import { graphs } from "../parents/hidden.ts";
import type { Graphs } from "../parents/saved-graphs.ts";
import { weightOf } from "../select/table-indexes.ts";

type Cached = QueryContext<RowsOp>["cached"];

/** Names the pool for graphs with children in several circles, or in ordinary tables. They may be large, so they share it. */
const MIXED = "";

/** By the start of a circle's table names, with the most recently used pool last. */
const pools: Cache<RowsOp, Map<string, Graphs>> = {
  build: () => new Map(),
  update(all, op) {
    for (const pool of all.values()) graphs.update!(pool, op);
  },
  weightOf,
};

/** Returns a `cached` that has a pool of its own in place of the store's graphs, if these stored relations need one. */
export function cachedWithCircleGraphs(cached: Cached, relations: readonly Relation[]): Cached {
  if (!relations.some(({ table, parent }) => isCircleTable(table) || isCircleTable(parent))) return cached;
  const owners = new Set(relations.map(({ table }) => (isCircleTable(table) ? table.split(":")[0]! : MIXED)));
  const owner = owners.size === 1 ? [...owners][0]! : MIXED;
  return <Value>(cache: Cache<RowsOp, Value>): Value =>
    (cache as object) === graphs ? (poolOf(cached(pools), owner) as Value) : cached(cache);
}

function poolOf(all: Map<string, Graphs>, owner: string): Graphs {
  const pool = all.get(owner) ?? new Map();
  all.delete(owner);
  all.set(owner, pool);
  if (all.size > LINKED_CIRCLE_COUNT_MAX) all.delete(all.keys().next().value!);
  return pool;
}

/** Returns the relations that can hide rows of these tables. Without the others, the graph of a circle is small. */
export function relationsAbove(tables: readonly string[], relations: readonly Relation[]): Relation[] {
  // The loop also visits what it adds to the set.
  const above = new Set(tables);
  for (const each of above) for (const { table, parent } of relations) if (table === each) above.add(parent);
  return relations.filter(({ table }) => above.has(table));
}
