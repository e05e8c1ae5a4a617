/**
 * Takes some writes back, for `store revert`. It gathers what they have done to each row, lets row-revert.ts plan the
 * opposite, and submits that in batches. A row whose earlier file is not available is left as it is, and reported.
 */
import type { RestoredItem, RevertTask } from "@lattice/store";
import type { RowsOp, RowWrite } from "../gen/lattice/rows/v1/rows.ts";
import { BATCH_ROW_COUNT_MAX } from "../limits.ts";
import { RELATIONS_TABLE } from "../parents/relation-rows.ts";
import { rowKey, type RowName } from "../state/keys.ts";
import { StoredRow } from "../state/stored-row.ts";
import { hasTexts } from "../text/document-name.ts";
import { loadEditing } from "../text/load-editing.ts";
import { LeftHidden } from "./left-hidden.ts";
import type { PastSealer } from "./past-sealer.ts";
import { findReferencedRows, type AddedRow } from "./referenced-rows.ts";
import { restoreSome, type Plan, type Task } from "./restore-rows.ts";
import type { RowDraft } from "./row-draft.ts";
import { planRevert, type RevertedWrite } from "./row-revert.ts";
import type { Context } from "./submit.ts";

interface WrittenRow extends RowName {
  /** Latest first. */
  readonly writes: RevertedWrite[];
}

export async function* revertRows(
  context: Context,
  given: RevertTask<RowsOp>,
  sealer?: PastSealer,
): AsyncIterable<RestoredItem[]> {
  const rows = new Map<string, WrittenRow>();
  for (const { id, author, payload } of given.ops) {
    // Without its relation, a hidden row would come back.
    for (const row of payload.rows)
      if (row.table !== RELATIONS_TABLE) writtenRow(rows, row).writes.push({ id, author, row });
    // The caller pauses at each report.
    yield [];
  }

  const editing = hasTexts(context.read) ? await loadEditing() : undefined;
  const task = { context, past: given.past, dryRun: given.dryRun, editing, sealer };
  const all = [...rows.values()].reverse();
  const referenced = yield* referencedAmong(rows, task);
  const leftHidden = new LeftHidden(context, task.past, (name) => rows.has(rowKey(name)));
  const plan = (row: WrittenRow): Plan =>
    leftHidden.checked(planRevert(row.writes, { ...task, isReferenced: referenced.has(rowKey(row)) }));
  for (let at = 0; at < all.length;) {
    const some = all.slice(at, at + BATCH_ROW_COUNT_MAX);
    const { items, doneCount } = await restoreSome(some, task, plan);
    at += doneCount;
    yield items;
  }
}

/** Returns the keys of the added rows that must stay, because other rows refer to them by now. */
function* referencedAmong(
  rows: ReadonlyMap<string, WrittenRow>,
  task: Task,
): Generator<never[], Set<string>> {
  const { past } = task;
  const { read } = task.context;
  const revertedDraftOf = (row: RowName): RowDraft | undefined => {
    const written = rows.get(rowKey(row));
    return written && planRevert(written.writes, { ...task, isReferenced: false }).draft;
  };
  const added: AddedRow[] = [];
  for (const [at, row] of [...rows.values()].entries()) {
    const isAdded = !new StoredRow(past, row).exists && new StoredRow(read, row).exists;
    if (isAdded) added.push({ table: row.table, id: row.id, addedBy: row.writes.at(-1)!.id });
    if (at % BATCH_ROW_COUNT_MAX === 0) yield [];
  }
  return yield* findReferencedRows(added, { read, past, revertedDraftOf });
}

function writtenRow(rows: Map<string, WrittenRow>, { table, id }: RowWrite): WrittenRow {
  const key = rowKey({ table, id });
  if (!rows.has(key)) rows.set(key, { table, id, writes: [] });
  return rows.get(key)!;
}
