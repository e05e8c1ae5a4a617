/**
 * Finds the rows that deleted parents hide, for queries, streams and copies. A *relation* says that a field holds the
 * id of a parent row. Deleting a parent writes only that row, and readers then treat the rows below it as deleted too.
 *
 * An app names the relations in each request, and other programs get the stored ones; see stored-relations.ts. For each
 * list of relations, the store keeps a `RowGraph` in memory, which does the work.
 */
import { LatticeError } from "@lattice/model";
import type { Cache, QueryContext, StateReader } from "@lattice/store";
import type { Relation, RowsOp } from "../gen/lattice/rows/v1/rows.ts";
import { isObject, parseJson } from "../json.ts";
import { GRAPH_COUNT_MAX, RELATION_COUNT_MAX } from "../limits.ts";
import { checkFieldName, checkStoredName } from "../names.ts";
import type { Selection } from "../select/selection.ts";
import { weightOf } from "../select/table-indexes.ts";
import type { RowName } from "../state/keys.ts";
import { withoutLenses } from "../state/lens.ts";
import { isHidden, type Hidden } from "./hidden-rows.ts";
import { RowGraph } from "./row-graph.ts";
import { loadGraphs, saveGraphs, type Graphs } from "./saved-graphs.ts";

type Context = Pick<QueryContext<RowsOp>, "read" | "cached" | "pause">;

/**
 * The result without relations. A stream appends the digest to each position from which its caller can resume. This
 * digest is empty, so it adds nothing.
 */
const NOTHING_HIDDEN: Hidden = {
  rows: new Set(),
  ids: new Map(),
  digest: new Uint8Array(),
  orphans: new Map(),
};

/**
 * A graph can be dropped during a pause, because other graphs take its place or too much was written. `withHidden` then
 * starts a new one, and might never end. So it pauses only while it builds this many graphs, and builds the next one
 * without a pause.
 */
export const PAUSED_GRAPH_COUNT_MAX = 2;

/**
 * The store's graphs. This object only describes the cache, and `cached` keeps a separate map for each store.
 * `weightOf` tells the store when it is cheaper to drop them than to pass each write to `update`.
 */
export const graphs: Cache<RowsOp, Graphs> = {
  build: () => new Map(),
  update(all, { payload }) {
    for (const graph of all.values()) for (const row of payload.rows) graph.touch(row);
  },
  weightOf,
  saving: { name: "hidden", save: saveGraphs, load: loadGraphs },
};

/**
 * Returns a query that leaves out the rows that are hidden now. The query keeps that set, even if a write hides other
 * rows during its pauses.
 */
export function withoutHidden(
  context: Context,
  selection: Selection,
  relations: readonly Relation[],
): Promise<Selection> {
  return withHidden(context, relations, ({ ids }) => ({ ...selection, hidden: ids.get(selection.table) }));
}

/**
 * Finds the hidden rows, with pauses, and passes them to `use`. It takes a callback so that no `await`, and so no
 * write, comes between the result and its use. Relations that can change during a pause come from a function.
 */
export async function withHidden<Result>(
  context: Context,
  given: readonly Relation[] | (() => readonly Relation[]),
  use: (hidden: Hidden) => Result | Promise<Result>,
): Promise<Result> {
  const startedGraphs = new Set<RowGraph>();
  for (;;) {
    const relations = typeof given === "function" ? given() : given;
    if (relations.length === 0) return await use(NOTHING_HIDDEN);
    const graph = graphOf(context, relations);
    const hidden = graph.hidden();
    if (hidden !== undefined) return await use(hidden);

    startedGraphs.add(graph);
    if (startedGraphs.size <= PAUSED_GRAPH_COUNT_MAX) await context.pause?.();
  }
}

/** Finds the hidden rows for a copy of the store. It neither pauses nor keeps the graph. */
export function hiddenIn(read: StateReader, relations: readonly Relation[]): Hidden {
  return new RowGraph(read, checked(relations)).hiddenAtOnce();
}

/** An app gives a copy its relations as JSON. */
export function parseRelations(json: string): readonly Relation[] {
  const relations = parseJson(json, "the relations");
  if (!Array.isArray(relations) || !relations.every(isObject))
    throw new LatticeError("invalid-argument", "the relations must be an array of objects");
  return checked(relations as unknown as Relation[]);
}

/**
 * Returns the store's graph for these relations. Call it again after each pause, because the graph learns of new writes
 * only during a call of `cached`.
 */
export function graphOf({ read, cached }: Context, relations: readonly Relation[]): RowGraph {
  const all = cached(graphs);
  const key = JSON.stringify(relations);
  const graph = all.get(key) ?? new RowGraph(withoutLenses(read), checked(relations));

  // A map keeps the order of insertion. So this moves the graph to the end, and drops the one that was used longest
  // ago.
  all.delete(key);
  all.set(key, graph);
  if (all.size > GRAPH_COUNT_MAX) all.delete(all.keys().next().value!);
  return graph;
}

/** Returns the rows that are hidden in only one of two results. */
export function hiddenInOnlyOne(a: Hidden, b: Hidden): RowName[] {
  return a === b ? [] : [...a.rows, ...b.rows].filter((row) => isHidden(a, row) !== isHidden(b, row));
}

/**
 * Checks a list once, before its graph is made. The error uses the words of apps, in which a relation is a ref that
 * cascades.
 */
function checked(relations: readonly Relation[]): readonly Relation[] {
  if (relations.length > RELATION_COUNT_MAX)
    throw new LatticeError("too-large", `at most ${RELATION_COUNT_MAX} refs may cascade`);
  for (const { table, field, parent } of relations) {
    checkStoredName(table);
    checkStoredName(parent);
    checkFieldName(field);
  }
  return relations;
}
