/** The hooks for `store restore` and `store revert`. They add the code for circles only if the store has rows of one. */
import { utf8 } from "@lattice/model";
import type { RestoredItem, RestoreTask, RevertTask, StateReader } from "@lattice/store";
import { loadCircles } from "../circles/seam.ts";
import type { RowsOp } from "../gen/lattice/rows/v1/rows.ts";
import { isCircleTable } from "../names.ts";
import { CELLS, rangeUnder, rowNameOf } from "../state/keys.ts";
import { decodeUtf8 } from "../utf8.ts";
import { restoreRows } from "./restore-rows.ts";
import { revertRows } from "./revert-rows.ts";
import type { Context } from "./submit.ts";

export async function* restorePast(context: Context, task: RestoreTask): AsyncIterable<RestoredItem[]> {
  if (![context.read, task.past].some(hasCircleTable)) return yield* restoreRows(context, task);
  yield* (await loadCircles()).restore(context, task, restoreRows);
}

export async function* revertPast(context: Context, task: RevertTask<RowsOp>): AsyncIterable<RestoredItem[]> {
  if (![context.read, task.past].some(hasCircleTable)) return yield* revertRows(context, task);
  yield* (await loadCircles()).revert(context, task, revertRows);
}

/** Also true if all its rows are deleted. */
function hasCircleTable(read: StateReader): boolean {
  for (let gte = utf8("$"); ;) {
    const [first] = read.table(CELLS).range({ gte, lt: utf8("%"), limit: 1 });
    if (first === undefined) return false;
    const { table } = rowNameOf(decodeUtf8(first[0]));
    if (isCircleTable(table)) return true;
    gte = rangeUnder(table).lt;
  }
}
