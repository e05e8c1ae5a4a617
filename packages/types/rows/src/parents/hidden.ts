/**
 * Finds the rows that deleted parents hide. The reader names the relations: if they were stored, any writer could add one, and
 * hide the rows of a table with a write rule.
 */
import { LatticeError } from "@lattice/model";
import type { Cache, QueryContext, StateReader } from "@lattice/store";
import type { Relation, RowsOp } from "../gen/lattice/rows/v1/rows.ts";
import { isObject, parseJson } from "../json.ts";
import { GRAPH_COUNT_MAX, RELATION_COUNT_MAX } from "../limits.ts";
import { checkFieldName, checkStoredName } from "../names.ts";
import type { Selection } from "../select/selection.ts";
import { weightOf } from "../select/table-index.ts";
import type { RowName } from "../state/keys.ts";
import { RowGraph, type Hidden } from "./row-graph.ts";

type Context = Pick<QueryContext<RowsOp>, "read" | "cached" | "pause">;

const NONE: Hidden = { rows: new Set(), ids: new Map(), digest: new Uint8Array(), orphans: new Map() };

const graphs: Cache<RowsOp, Map<string, RowGraph>> = {
  build: () => new Map(),
  update(all, { payload }) {
    for (const graph of all.values()) for (const row of payload.rows) graph.touch(row);
  },
  weightOf,
};

export function withoutHidden(
  context: Context,
  selection: Selection,
  relations: readonly Relation[],
): Promise<Selection> {
  return withHidden(context, relations, ({ ids }) => ({ ...selection, hidden: ids.get(selection.table) }));
}

/** No write comes between the result and the call of `use`. */
export async function withHidden<Result>(
  context: Context,
  relations: readonly Relation[],
  use: (hidden: Hidden) => Result | Promise<Result>,
): Promise<Result> {
  if (relations.length === 0) return await use(NONE);
  const met = new Set<RowGraph>();
  for (;;) {
    const graph = graphOf(context, relations);
    const hidden = graph.hidden();
    if (hidden !== undefined) return await use(hidden);
    // A graph that keeps getting lost during the pauses would never be complete.
    if (met.add(graph).size <= 2) await context.pause?.();
  }
}

/** For a copy, which has the relations as JSON. It does not pause. */
export function hiddenIn(read: StateReader, json: string): Hidden {
  const relations = parseJson(json, "the relations");
  if (!Array.isArray(relations) || !relations.every(isObject))
    throw new LatticeError("invalid-argument", "the relations must be an array of objects");
  const graph = new RowGraph(read, checked(relations as unknown as Relation[]));
  for (;;) {
    const hidden = graph.hidden();
    if (hidden !== undefined) return hidden;
  }
}

/** Ask again after each pause, because only that tells the graph of new writes. */
export function graphOf({ read, cached }: Context, relations: readonly Relation[]): RowGraph {
  const all = cached(graphs);
  const key = JSON.stringify(relations);
  const graph = all.get(key) ?? new RowGraph(read, checked(relations));
  all.delete(key);
  if (all.set(key, graph).size > GRAPH_COUNT_MAX) all.delete(all.keys().next().value!);
  return graph;
}

export function isHidden({ ids }: Hidden, { table, id }: RowName): boolean {
  return ids.get(table)?.has(id) === true;
}

/** The rows that only one of the two has. */
export function differing(a: Hidden, b: Hidden): RowName[] {
  return a === b ? [] : [...a.rows, ...b.rows].filter((row) => isHidden(a, row) !== isHidden(b, row));
}

function checked(relations: readonly Relation[]): readonly Relation[] {
  if (relations.length > RELATION_COUNT_MAX)
    throw new LatticeError("too-large", `at most ${RELATION_COUNT_MAX} refs may cascade`);
  for (const { table, field, parent } of relations) {
    [table, parent].forEach(checkStoredName);
    checkFieldName(field);
  }
  return relations;
}
