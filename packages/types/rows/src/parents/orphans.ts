/** The stream `FollowOrphans`. */
import type { StateReader } from "@lattice/store";
import type { Context } from "../follow/change-tracker.ts";
import type { FollowOrphansRequest, Orphan, OrphanList } from "../gen/lattice/rows/v1/rows.ts";
import { EVENT_ROW_COUNT_MAX, REPLY_BYTES_MAX } from "../limits.ts";
import { rowMessage } from "../state/row-message.ts";
import { StoredRow } from "../state/stored-row.ts";
import { withHidden } from "./hidden.ts";
import type { Hidden } from "./row-graph.ts";
import { hasValues } from "./trash.ts";

export async function* followOrphans(
  context: Context,
  { relations }: FollowOrphansRequest,
  signal: AbortSignal,
): AsyncIterable<OrphanList> {
  let last: Hidden | undefined;
  const news = (hidden: Hidden): OrphanList[] =>
    hidden === last ? [] : [listOf(context.read, (last = hidden))];
  const left = new AbortController();
  try {
    const changes = context.changes(AbortSignal.any([signal, left.signal]));
    yield* await withHidden(context, relations, news);
    for await (const _ of changes) yield* await withHidden(context, relations, news);
  } finally {
    left.abort();
  }
}

function listOf(read: StateReader, hidden: Hidden): OrphanList {
  const orphans: Orphan[] = [];
  let bytes = 0;
  for (const [name, above] of hidden.orphans) {
    const row = rowMessage(read, new StoredRow(read, name));
    const stored = new StoredRow(read, above);
    const parent = hasValues(stored) ? rowMessage(read, stored) : undefined;
    bytes += row.bytes + (parent?.bytes ?? 0);
    if (orphans.length === EVENT_ROW_COUNT_MAX || (orphans.length > 0 && bytes > REPLY_BYTES_MAX)) break;
    orphans.push({
      table: name.table,
      row: row.message,
      parentTable: above.table,
      parentId: above.id,
      ...(parent && { parent: parent.message }),
    });
  }
  return { orphans, count: hidden.orphans.size };
}
