/**
 * The methods behind an app's trash. A deleted row keeps its values until an erasure, so it can be listed and restored.
 *
 * `Trash` lists the deleted rows of a table. `DeleteHidden` runs when the app empties the trash: deleting a parent only
 * hides the rows below it, and an erasure would keep those unless they are really deleted first.
 */
import type { Head } from "@lattice/kvstore/internal";
import { bytesKey, compareBytes } from "@lattice/model";
import type { QueryContext, StateRange, StateReader } from "@lattice/store";
import type * as v1 from "../gen/lattice/rows/v1/rows.ts";
import { BATCH_ROW_COUNT_MAX, PAGE_COUNT_DEFAULT, REPLY_BYTES_MAX } from "../limits.ts";
import { checkStoredName } from "../names.ts";
import { compareValues } from "../query.ts";
import { Turn } from "../select/turn.ts";
import { REMOVED } from "../state/content.ts";
import { rangeUnder, SEEN_FIELD } from "../state/keys.ts";
import { existenceHeads, rowMessage } from "../state/row-message.ts";
import { scanBatch, type Batch } from "../state/scan.ts";
import { StoredRow } from "../state/stored-row.ts";
import { RowDraft } from "../write/row-draft.ts";
import { submitDrafts, type Context } from "../write/submit.ts";
import { withHidden } from "./hidden.ts";
import type { Hidden } from "./hidden-rows.ts";

/**
 * An app shows the trash without further pages, so the reply may be larger than others. These 3 MiB stay below gRPC's limit of 4 MiB.
 */
const TRASH_BYTES_MAX = 3 * REPLY_BYTES_MAX;

interface Deleted {
  readonly id: string;
  readonly timeMs: number;
}

/**
 * Scans the whole table, because no index has the deleted rows. The reply also names each device's latest deletion,
 * even of a row that it does not list. The app waits until all writers have those before it erases, because an edit
 * that had not seen a deletion would bring the row back without its values. A `limit` of 0 means the default.
 */
export async function trash(
  context: QueryContext<v1.RowsOp>,
  request: v1.TrashRequest,
): Promise<v1.TrashReply> {
  const { table, limit, after } = request;
  checkStoredName(table);
  const { read } = context;
  // A `Turn` adds up the work, and says when to pause so that the node can answer others.
  const turn = new Turn();
  const listed: Deleted[] = [];
  const latestDeletionByDevice = new Map<string, Head>();

  let range: StateRange | undefined = rangeUnder(table);
  while (range !== undefined) {
    const batch: Batch = scanBatch(read, range);
    for (const row of batch.rows) {
      // `whole` reads the entire row, so the cheap test comes first. A row has an `existence` once it was written.
      const isDeleted = !row.exists && row.whole.existence !== undefined;
      if (!isDeleted) continue;
      // The last write to a deleted row is its deletion.
      if (after === undefined ? hasValues(row.whole) : row.id > after)
        listed.push({ id: row.id, timeMs: row.whole.updatedMs });
      // Several devices can delete a row concurrently, and each of those deletions is a head of its existence.
      for (const deletion of existenceHeads(read, row.whole)) keepLatest(latestDeletionByDevice, deletion);
    }
    range = batch.rest;
    if (turn.isOverAfter(batch.cost)) await context.pause?.();
  }

  listed.sort((a, b) => (after === undefined ? b.timeMs - a.timeMs : compareValues(a.id, b.id)));
  const rows = deletedRows(read, { ...request, limit: limit || PAGE_COUNT_DEFAULT }, listed);
  // Only the log has the sequence number of a deletion. So one that a checkpoint covers is left out, and the app does
  // not wait for it. That is a known limit; see docs/internals/rows.md.
  const ops = [...latestDeletionByDevice.values()].flatMap(({ id }) => context.op(id) ?? []);
  return { rows, deletions: ops.map(({ author, seq }) => ({ author, seq })) };
}

/** The id of a write starts with its time, so the greater id is the later write. */
function keepLatest(latestByDevice: Map<string, Head>, write: Head): void {
  const device = bytesKey(write.author);
  const latest = latestByDevice.get(device);
  if (latest === undefined || compareBytes(write.id, latest.id) > 0) latestByDevice.set(device, write);
}

/** Reads the rows again, as many as fit into the reply. The `author` of each is the device that has deleted it. */
function deletedRows(
  read: StateReader,
  { table, limit, after }: v1.TrashRequest,
  found: readonly Deleted[],
): v1.DeletedRow[] {
  const rows: v1.DeletedRow[] = [];
  let bytes = 0;
  for (const { id } of found) {
    if (rows.length === limit) break;
    const stored = new StoredRow(read, { table, id });
    // The row may have been restored or erased during a pause of the scan, or a lens may hide it.
    if (stored.exists || !(after === undefined ? hasValues(stored) : stored.existence)) continue;
    const row = rowMessage(read, stored);
    bytes += row.bytes;
    if (bytes > TRASH_BYTES_MAX && rows.length > 0) break;
    rows.push({ row: row.message, author: stored.existence!.shown.author });
  }
  return rows;
}

/**
 * Whether a row has any value, file or set. The internal set `SEEN_FIELD`, which says which rows a delete hides, does
 * not count, because an erasure leaves that one in place. `fields` also lists removed fields, but `sets` has only sets
 * with elements. Rich texts do not count.
 */
export function hasValues({ fields, sets }: StoredRow): boolean {
  const visibleSetCount = sets.size - (sets.has(SEEN_FIELD) ? 1 : 0);
  return fields.values().some(({ content }) => content !== REMOVED) || visibleSetCount > 0;
}

/** Deletes all rows that deleted parents hide, in batches. Each *relation* names a field that holds a parent's id. */
export async function deleteHidden(
  context: Context,
  { relations }: v1.DeleteHiddenRequest,
): Promise<v1.DeleteHiddenReply> {
  // Children come after their parents in `rows`, so each batch takes the last ones. If a hidden parent were deleted
  // first, its children would show as orphans, and the next batch would not find them.
  const deleteBatch = ({ rows }: Hidden): Promise<readonly RowDraft[]> => {
    const drafts = [...rows].slice(-BATCH_ROW_COUNT_MAX).map((name) => new RowDraft(context.read, name));
    for (const draft of drafts) draft.delete();
    // `submitDrafts` asks for the drafts a second time only if they need a file, and deletions need none.
    return submitDrafts(context, () => drafts);
  };
  for (;;) {
    const deleted = await withHidden(context, relations, deleteBatch);
    if (deleted.length < BATCH_ROW_COUNT_MAX) return {};
    await context.pause?.();
  }
}
