/**
 * The methods with which an admin deletes rows of circles, also from outside. They open nothing: whether a row exists,
 * and which is its parent, is plain to the whole team.
 */
import { bytesKey, LatticeError } from "@lattice/model";
import type { QueryContext } from "@lattice/store";
import type * as v1 from "../gen/lattice/rows/v1/rows.ts";
import { BATCH_ROW_COUNT_MAX } from "../limits.ts";
import { OPEN_NAME_MARK } from "../names.ts";
import { withHidden } from "../parents/hidden.ts";
import type { Hidden } from "../parents/hidden-rows.ts";
import { trash } from "../parents/trash.ts";
import type { RowName } from "../state/keys.ts";
import { RowDraft } from "../write/row-draft.ts";
import { submitDrafts, type Context } from "../write/submit.ts";
import { inOrder } from "../write/when-linked.ts";
import { cachedWithCircleGraphs, relationsAbove } from "./circle-graphs.ts";
import { batchesIn, circleAt, writtenCircleIds } from "./circle-rows.ts";
import { parseOpenName } from "./open-name.ts";
import { circlesOf, OpenTables } from "./open-tables.ts";
import { storedCircleTable } from "./stored-name.ts";

export async function clearCircle(
  context: Context,
  request: v1.ClearCircleRequest,
): Promise<v1.ClearCircleReply> {
  if (context.role === "writer" || context.role === "reader")
    throw new LatticeError("permission-denied", "only admins may clear a circle: ask one");
  const circle = circleAt(await circlesOf(context), request.circle);
  // The writes that were sent earlier come first, so their rows are deleted too.
  await inOrder(context, async () => await context.pause?.());

  for (const names of batchesIn(context.read, circle)) {
    for (let at = 0; at < names.length; at += BATCH_ROW_COUNT_MAX) {
      await deleteRows(context, names.slice(at, at + BATCH_ROW_COUNT_MAX));
      await context.pause?.();
    }
  }
  return {};
}

/** A relation for all circles means one in each circle. */
export async function deleteHiddenInCircles(
  context: Context,
  request: v1.DeleteHiddenRequest,
  deleteHidden: (context: Context, request: v1.DeleteHiddenRequest) => Promise<v1.DeleteHiddenReply>,
): Promise<v1.DeleteHiddenReply> {
  const general = request.relations.filter(({ table }) => isForAllCircles(table));
  const given = request.relations.filter((relation) => !general.includes(relation));
  // A team without encryption has no circles, and can still empty its trash.
  if (context.circles === undefined && general.length > 0)
    return await deleteHidden(context, { relations: given });

  const tables = new OpenTables(await circlesOf(context), context.read);
  const specific = tables.storedRelations(given);
  try {
    // The circles come first, because their rows would show again below a hidden parent that is deleted before them.
    for (const circleId of general.length > 0 ? writtenCircleIds(context.read) : []) {
      const own = general.map(({ table, field, parent }) => ({
        table: inCircle(table, circleId),
        field,
        parent: isForAllCircles(parent) ? inCircle(parent, circleId) : tables.storedName(parent),
      }));
      const ownTables = own.map(({ table }) => table);
      await deleteHiddenIn(context, ownTables, relationsAbove(ownTables, [...own, ...specific]));
    }
    await context.pause?.();
    return await deleteHidden(withGraphsFor(context, specific), { relations: specific });
  } catch (error) {
    throw tables.reworded(error);
  }
}

async function deleteHiddenIn(
  context: Context,
  tables: readonly string[],
  relations: readonly v1.Relation[],
): Promise<void> {
  const deleteBatch = ({ rows }: Hidden): Promise<readonly RowDraft[]> => {
    // Children come after their parents, and must be deleted before them.
    const own = [...rows].filter(({ table }) => tables.includes(table));
    return deleteRows(context, own.slice(-BATCH_ROW_COUNT_MAX));
  };
  for (let count = BATCH_ROW_COUNT_MAX; count === BATCH_ROW_COUNT_MAX;) {
    await context.pause?.();
    count = (await withHidden(withGraphsFor(context, relations), relations, deleteBatch)).length;
  }
}

function deleteRows(context: Context, names: readonly RowName[]): Promise<readonly RowDraft[]> {
  const drafts = names.map((name) => new RowDraft(context.read, name));
  for (const draft of drafts) draft.delete();
  return submitDrafts(context, () => drafts);
}

/** Lists no rows, only the latest deletion of each device in one table of all circles. */
export async function deletionsInAllCircles(
  context: QueryContext<v1.RowsOp>,
  name: string,
): Promise<v1.TrashReply> {
  const latestByDevice = new Map<string, v1.Tip>();
  for (const circleId of writtenCircleIds(context.read)) {
    const { deletions } = await trash(context, { table: inCircle(name, circleId), limit: 1 });
    for (const tip of deletions)
      if (tip.seq > (latestByDevice.get(bytesKey(tip.author))?.seq ?? -1))
        latestByDevice.set(bytesKey(tip.author), tip);
    await context.pause?.();
  }
  return { rows: [], deletions: [...latestByDevice.values()] };
}

export function isForAllCircles(table: string): boolean {
  return table.startsWith(OPEN_NAME_MARK) && parseOpenName(table).address === undefined;
}

function inCircle(nameForAll: string, circleId: Uint8Array): string {
  return storedCircleTable({ ...parseOpenName(nameForAll), circleId });
}

function withGraphsFor(context: Context, relations: readonly v1.Relation[]): Context {
  return { ...context, cached: cachedWithCircleGraphs(context.cached, relations) };
}
