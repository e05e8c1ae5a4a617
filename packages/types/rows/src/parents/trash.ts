/** The methods for deleted rows, and for the rows that they hide. */
import type { Head } from "@lattice/kvstore/internal";
import { bytesKey, compareBytes } from "@lattice/model";
import type { QueryContext, StateRange } from "@lattice/store";
import type * as v1 from "../gen/lattice/rows/v1/rows.ts";
import { BATCH_ROW_COUNT_MAX, PAGE_COUNT_DEFAULT, REPLY_BYTES_MAX } from "../limits.ts";
import { checkStoredName } from "../names.ts";
import { Turn } from "../select/turn.ts";
import { REMOVED } from "../state/content.ts";
import { rangeUnder, SEEN_FIELD } from "../state/keys.ts";
import { existenceHeads, rowMessage } from "../state/row-message.ts";
import { scanBatch, type Batch } from "../state/scan.ts";
import { StoredRow } from "../state/stored-row.ts";
import { RowDraft } from "../write/row-draft.ts";
import { submitDrafts, type Context } from "../write/submit.ts";
import { withHidden } from "./hidden.ts";
import type { Hidden } from "./row-graph.ts";

export async function trash(
  context: QueryContext<v1.RowsOp>,
  { table, limit }: v1.TrashRequest,
): Promise<v1.TrashReply> {
  checkStoredName(table);
  const { read } = context;
  const turn = new Turn();
  const found: { id: string; timeMs: number }[] = [];
  const deletions = new Map<string, Head>();
  for (let range: StateRange | undefined = rangeUnder(table); range !== undefined;) {
    const batch: Batch = scanBatch(read, range);
    for (const row of batch.rows) {
      if (row.exists || row.whole.existence === undefined) continue;
      if (hasValues(row.whole)) found.push({ id: row.id, timeMs: row.whole.updatedMs });
      for (const head of existenceHeads(read, row.whole)) {
        const latest = deletions.get(bytesKey(head.author));
        if (!latest || compareBytes(head.id, latest.id) > 0) deletions.set(bytesKey(head.author), head);
      }
    }
    range = batch.rest;
    if (turn.isOverAfter(batch.cost)) await context.pause?.();
  }
  const rows: v1.DeletedRow[] = [];
  let bytes = 0;
  for (const { id } of found.sort((a, b) => b.timeMs - a.timeMs).slice(0, limit || PAGE_COUNT_DEFAULT)) {
    const stored = new StoredRow(read, { table, id });
    if (stored.exists || !hasValues(stored)) continue;
    const row = rowMessage(read, stored);
    if ((bytes += row.bytes) > 3 * REPLY_BYTES_MAX) break;
    rows.push({ row: row.message, author: stored.existence!.shown.author });
  }
  const ops = [...deletions.values()].flatMap(({ id }) => context.op(id) ?? []);
  return { rows, deletions: ops.map(({ author, seq }) => ({ author, seq })) };
}

/** An erasure leaves none in a deleted row. */
export function hasValues({ fields, sets }: StoredRow): boolean {
  return (
    fields.values().some(({ content }) => content !== REMOVED) || sets.size > Number(sets.has(SEEN_FIELD))
  );
}

/** The lowest rows go first, so no hidden row becomes an orphan in between. */
export async function deleteHidden(
  context: Context,
  { relations }: v1.DeleteHiddenRequest,
): Promise<v1.DeleteHiddenReply> {
  const deleteSome = ({ rows }: Hidden): Promise<readonly RowDraft[]> => {
    const drafts = [...rows].slice(-BATCH_ROW_COUNT_MAX).map((name) => new RowDraft(context.read, name));
    for (const draft of drafts) draft.delete();
    return submitDrafts(context, () => drafts);
  };
  while ((await withHidden(context, relations, deleteSome)).length === BATCH_ROW_COUNT_MAX)
    await context.pause?.();
  return {};
}
