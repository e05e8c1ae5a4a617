/** The queries for requests that name circles. Each takes the ordinary method last. */
import { LatticeError } from "@lattice/model";
import type { QueryContext } from "@lattice/store";
import type * as v1 from "../gen/lattice/rows/v1/rows.ts";
import { REPLY_BYTES_MAX } from "../limits.ts";
import { withoutHidden } from "../parents/hidden.ts";
import { countRows, selectRows } from "../select/select.ts";
import { selectionOf } from "../select/selection.ts";
import { byteCount } from "../utf8.ts";
import { deletionsInAllCircles, isForAllCircles } from "./all-circles.ts";
import { circlesOf, OpenTables } from "./open-tables.ts";

type Context = QueryContext<v1.RowsOp>;
type Query<Request, Reply> = (context: Context, request: Request) => Promise<Reply>;

/** An index would count hidden rows too, so this opens each row that matches. */
export function countInCircles<Request extends v1.CountRequest | v1.TotalsRequest>(
  context: Context,
  request: Request,
  _count: Query<Request, v1.CountReply>,
): Promise<v1.CountReply> {
  return withTables(context, async (tables) => {
    const query = tables.storedQuery({ ...request, by: "", sum: "" });
    const relations = tables.storedRelationsAbove(
      query.table,
      "relations" in request ? request.relations : [],
    );
    const opened = tables.contextFor(context);
    const selection = await withoutHidden(opened, selectionOf(query), relations);
    const circle = tables.find(query.table)?.circle;
    if (circle === undefined) return { count: await countRows(opened, selection) };

    let count = 0;
    if (circle.isInside()) for await (const _row of selectRows(opened, selection)) count += 1;
    return { count };
  });
}

export function dumpInCircles(
  context: Context,
  request: v1.DumpRequest,
  dump: Query<v1.DumpRequest, v1.DumpReply>,
): Promise<v1.DumpReply> {
  return withTables(context, (tables) => {
    if (request.where !== "")
      throw new LatticeError("invalid-argument", "a dump of sealed rows takes no conditions: give ids");
    const table = tables.storedName(request.table);
    return dump(tables.contextFor(context), { ...request, table });
  });
}

/** Its `deletions` include those of hidden rows, because an erasure must wait for them too. */
export function trashInCircles(
  context: Context,
  request: v1.TrashRequest,
  trash: Query<v1.TrashRequest, v1.TrashReply>,
): Promise<v1.TrashReply> {
  if (isForAllCircles(request.table)) return deletionsInAllCircles(context, request.table);
  return withTables(context, (tables) => {
    const table = tables.storedName(request.table);
    return trash(tables.contextFor(context), { ...request, table });
  });
}

export function activityInCircles(
  context: Context,
  request: v1.ActivityRequest,
  activity: Query<v1.ActivityRequest, v1.ActivityReply>,
): Promise<v1.ActivityReply> {
  return withTables(context, async (tables) => {
    const stored = request.tables.map((table) => tables.storedName(table));
    const reply = await activity(tables.contextFor(context), { ...request, tables: stored });

    // An open name can be long, so the names get a limit of their own.
    const entries: v1.ActivityEntry[] = [];
    let bytes = 0;
    for (const entry of reply.entries) {
      const table = tables.openName(entry.table);
      bytes += byteCount(table);
      if (bytes > 2 * REPLY_BYTES_MAX) return { entries, end: "limit" };
      entries.push({ ...entry, table });
    }
    return { ...reply, entries };
  });
}

async function withTables<Reply>(
  context: Context,
  run: (tables: OpenTables) => Promise<Reply>,
): Promise<Reply> {
  const tables = new OpenTables(await circlesOf(context), context.read);
  try {
    return await run(tables);
  } catch (error) {
    throw tables.reworded(error);
  }
}
