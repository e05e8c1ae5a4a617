/** Runs searches, with pauses that let the node answer others. */
import type { QueryContext } from "@lattice/store";
import type { RowsOp } from "../gen/lattice/rows/v1/rows.ts";
import type { StoredRow } from "../state/stored-row.ts";
import { Search } from "./search.ts";
import type { Selection } from "./selection.ts";

type Context = Pick<QueryContext<RowsOp>, "read" | "cached" | "pause">;

/** Goes on beyond the limit, so that the caller can tell whether there are more rows. Ends early if `signal` is aborted. */
export async function* selectRows(
  context: Context,
  selection: Selection,
  signal?: AbortSignal,
): AsyncIterable<StoredRow> {
  const ids = new Set<string>();
  for (const row of new Search(context, selection).rows()) {
    if (signal?.aborted === true) return;
    if (row === undefined) await context.pause?.();
    else if (ids.size < ids.add(row.id).size) yield row;
  }
}

export async function countRows(context: Context, selection: Selection): Promise<number> {
  const counting = new Search(context, selection).count();
  for (let step = counting.next(); ; step = counting.next()) {
    if (step.done === true) return step.value;
    await context.pause?.();
  }
}
