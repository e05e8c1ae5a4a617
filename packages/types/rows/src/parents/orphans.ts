/**
 * The stream `FollowOrphans`, with which an app shows the rows that have lost their parent.
 *
 * Each of the request's *relations* names a field that holds the id of a parent row. A deleted parent hides the child
 * rows whose latest writes the deleting device had seen. An *orphan* is a child row that stays visible, such as a card
 * that somebody added offline to a column that was deleted meanwhile. A row whose parent was never written is an orphan
 * too, and so is one that is its own ancestor.
 *
 * The stream sends the whole list at the start, and again whenever it may have changed.
 */
import type { StateReader } from "@lattice/store";
import type { Context } from "../follow/change-tracker.ts";
import type { FollowOrphansRequest, Orphan, OrphanList } from "../gen/lattice/rows/v1/rows.ts";
import { EVENT_ROW_COUNT_MAX, REPLY_BYTES_MAX } from "../limits.ts";
import { rowMessage } from "../state/row-message.ts";
import { passesLens, StoredRow } from "../state/stored-row.ts";
import { withHidden } from "./hidden.ts";
import type { Hidden } from "./hidden-rows.ts";
import { hasValues } from "./trash.ts";

export async function* followOrphans(
  context: Context,
  { relations }: FollowOrphansRequest,
  signal: AbortSignal,
): AsyncIterable<OrphanList> {
  // Despite its name, `Hidden` also has the orphans. It stays the same object until a write touches a hidden row, an
  // orphan or a missing parent, or makes a row one of these. So `===` shows that nothing has changed.
  let lastSent: Hidden | undefined;
  const listIfChanged = (hidden: Hidden): OrphanList[] => {
    if (hidden === lastSent) return [];
    lastSent = hidden;
    return [listOf(context.read, hidden)];
  };

  // The caller may stop without aborting `signal`, even before the loop. This controller then ends the subscription.
  const subscription = new AbortController();
  try {
    // Subscribing comes before the first list, so that no write is missed.
    const changes = context.changes(AbortSignal.any([signal, subscription.signal]));
    yield* await withHidden(context, relations, listIfChanged);
    for await (const { kind } of changes) {
      // In a circle, a gap also means that other rows may show.
      if (kind === "gap") lastSent = undefined;
      yield* await withHidden(context, relations, listIfChanged);
    }
  } finally {
    subscription.abort();
  }
}

/** Lists the first orphans that fit into an event, and at least one. `count` includes those that do not fit. */
function listOf(read: StateReader, hidden: Hidden): OrphanList {
  const shown = [...hidden.orphans].filter(([name]) => passesLens(read, name));
  const orphans: Orphan[] = [];
  let bytes = 0;
  for (const [name, parentName] of shown) {
    const row = rowMessage(read, new StoredRow(read, name));
    // A deleted parent keeps its values until an erasure, so an app can say which one the row has lost.
    const storedParent = new StoredRow(read, parentName);
    const isInCycle = storedParent.exists;
    const parent = !isInCycle && hasValues(storedParent) ? rowMessage(read, storedParent) : undefined;

    bytes += row.bytes + (parent?.bytes ?? 0);
    const isTooLarge = orphans.length > 0 && bytes > REPLY_BYTES_MAX;
    if (orphans.length === EVENT_ROW_COUNT_MAX || isTooLarge) break;

    orphans.push({
      table: name.table,
      row: row.message,
      parentTable: parentName.table,
      parentId: parentName.id,
      isInCycle,
      ...(parent && { parent: parent.message }),
    });
  }
  return { orphans, count: shown.length };
}
