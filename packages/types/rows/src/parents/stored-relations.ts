/**
 * Decides which rows count as deleted for the programs that know no schema: the command, a node's page, exports, copies
 * and the other clients of the methods for people. They get the relations that an admin's app has stored, and so agree
 * with that app. Core; no I/O.
 */
import { LatticeError } from "@lattice/model";
import type { QueryContext, StateRange, StateReader } from "@lattice/store";
import type { Relation, RowsOp } from "../gen/lattice/rows/v1/rows.ts";
import { RELATION_COUNT_MAX } from "../limits.ts";
import { isCircleTable, tableProblem } from "../names.ts";
import { labelOf, splitName } from "../rules.ts";
import { rowCount } from "../state/catalog.ts";
import { rangeUnder, rowKey, type RowName } from "../state/keys.ts";
import { withoutLenses } from "../state/lens.ts";
import { scanBatch, type Batch } from "../state/scan.ts";
import { StoredRow } from "../state/stored-row.ts";
import { graphOf, graphs, withHidden } from "./hidden.ts";
import { isHidden, parentsOf, type Hidden } from "./hidden-rows.ts";
import { inCircleOf, relationIn, RELATIONS_TABLE } from "./relation-rows.ts";

type Context = Pick<QueryContext<RowsOp>, "read" | "cached" | "pause">;

export interface Subject {
  /** Empty: all tables outside circles. */
  readonly table: string;
  /** These count besides the stored ones. With them, an app's export is right before an admin has opened that app. */
  readonly relations?: readonly Relation[];
}

const NO_IDS: ReadonlySet<string> = new Set();

/** Returns the ids of the table's hidden rows. */
export function hiddenIds(context: Context, subject: Subject): Promise<ReadonlySet<string>> {
  return withHiddenOf(context, subject, (hidden) => idsIn(hidden, subject.table));
}

export function idsIn({ ids }: Hidden, table: string): ReadonlySet<string> {
  return ids.get(table) ?? NO_IDS;
}

/** Like `withHidden`. The result is complete only for the subject's table. */
export function withHiddenOf<Result>(
  context: Context,
  subject: Subject,
  use: (hidden: Hidden) => Result | Promise<Result>,
): Promise<Result> {
  return withHidden(context, () => relationsThatHide(context, subject), use);
}

/**
 * Throws `not-found` for a hidden row, which any write would bring back as an orphan. It does not pause, so call it
 * within or after `withHiddenOf`.
 */
export function assertNotHidden(context: Context, row: RowName): void {
  const parent = hidingParentOf(context, row);
  if (parent !== undefined) throw hiddenError(row, parent);
}

export function hiddenError(row: RowName, parent: RowName): LatticeError {
  return new LatticeError(
    "not-found",
    `${labelOf(row)} is deleted with ${labelOf(parent)}: restore that first`,
  );
}

/** Returns the deleted row above a hidden one, or undefined if the row is not hidden. It does not pause. */
export function hidingParentOf(context: Context, row: RowName): RowName | undefined {
  const relations = relationsThatHide(context, { table: row.table });
  if (relations.length === 0) return undefined;
  const hidden = graphOf(context, relations).hiddenAtOnce();
  if (!isHidden(hidden, row)) return undefined;

  const read = withoutLenses(context.read);
  // The loop also visits what it adds to the map, and so walks up through the hidden ancestors, each once.
  const reached = new Map([[rowKey(row), row]]);
  for (const name of reached.values()) {
    const stored = new StoredRow(read, name);
    if (!stored.exists && stored.existence !== undefined) return name;
    if (!isHidden(hidden, name)) continue;
    for (const parent of parentsOf(stored, name.table, relations)) reached.set(rowKey(parent), parent);
  }
  return undefined;
}

/** A table without a parent has no hidden rows, and so spares its reader the graph. */
function relationsThatHide(context: Context, subject: Subject): readonly Relation[] {
  const relations = relationsFor(context, subject);
  return subject.table === "" || relations.some(({ table }) => table === subject.table) ? relations : [];
}

/** Returns the relations for a write of these rows. A request that names none gets the stored ones. */
export function namedOrStored(context: Context, named: Relation[], rows: readonly RowName[]): Relation[] {
  if (named.length > 0) return named;
  // One table of each circle is enough to find the relations of that circle.
  const tableByOwner = new Map(rows.map(({ table }) => [isCircleTable(table) && table.split(":")[0], table]));
  return [...tableByOwner.values()].flatMap((table) => relationsFor(context, { table }));
}

/** Returns all relations of the team's tables, or of the circle that has the subject's table. */
export function relationsFor(context: Context, subject: Subject): readonly Relation[] {
  const relations = storedRelations(context.read, subject);
  if (relations.length === 0) return relations;
  // The store keeps a graph for each list. If an app has one for the same relations in another order, they share it.
  const texts = relations.map(textOf).sort().join("\n");
  const lists = Array.from(context.cached(graphs).values(), (graph) => graph.relations);
  return lists.findLast((list) => list.map(textOf).sort().join("\n") === texts) ?? relations;
}

/** Like `relationsFor`, without the store's cache. */
export function storedRelations(read: StateReader, { table, relations: named = [] }: Subject): Relation[] {
  const isInCircle = isCircleTable(table);
  const stored = readRelations(withoutLenses(read), isInCircle);
  const all = [...named, ...(isInCircle ? inCircleOf(table, stored) : stored).filter(hasValidNames)];
  return [...new Map(all.map((relation) => [textOf(relation), relation])).values()];
}

function readRelations(read: StateReader, isForCircles: boolean): Relation[] {
  const relations: Relation[] = [];
  let range: StateRange | undefined =
    rowCount(read, RELATIONS_TABLE) > 0 ? rangeUnder(RELATIONS_TABLE) : undefined;
  while (range !== undefined && relations.length < RELATION_COUNT_MAX) {
    const batch: Batch = scanBatch(read, range);
    for (const { whole: row } of batch.rows.filter(({ exists }) => exists))
      for (const field of row.fields.keys()) {
        const found = relationIn(row.id, field, row.value(field));
        if (found?.isInCircles === isForCircles) relations.push(found.relation);
      }
    range = batch.rest;
  }
  return relations.slice(0, RELATION_COUNT_MAX);
}

/** An invalid relation is ignored, because it would otherwise make every query fail. */
function hasValidNames({ table, parent }: Relation): boolean {
  return [table, parent].every((each) => tableProblem(splitName(each).name) === undefined);
}

function textOf({ table, field, parent }: Relation): string {
  return `${table}\0${field}\0${parent}`;
}
