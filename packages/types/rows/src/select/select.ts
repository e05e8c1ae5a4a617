/**
 * Runs a query for the methods that list, count or follow rows.
 *
 * `Search` finds the rows. It is synchronous, and yields undefined after each stretch of work. The functions here turn
 * that into a real pause, so that a long query does not keep the node from answering others. A context without `pause`
 * cannot be interrupted, and the work then simply goes on.
 */
import type { QueryContext } from "@lattice/store";
import type { RowsOp } from "../gen/lattice/rows/v1/rows.ts";
import type { StoredRow } from "../state/stored-row.ts";
import { Search } from "./search.ts";
import type { Selection } from "./selection.ts";

type Context = Pick<QueryContext<RowsOp>, "read" | "cached" | "pause">;

/**
 * Goes on beyond the limit, so that the caller can tell whether there are more rows. Ends early if `signal` is aborted.
 */
export async function* selectRows(
  context: Context,
  selection: Selection,
  signal?: AbortSignal,
): AsyncIterable<StoredRow> {
  // A search can find a row twice, if a write moves it in the order during a pause.
  const yieldedIds = new Set<string>();
  for (const row of new Search(context, selection).rows()) {
    if (signal?.aborted === true) return;
    if (row === undefined) await context.pause?.();
    else if (!yieldedIds.has(row.id)) {
      yieldedIds.add(row.id);
      yield row;
    }
  }
}

export async function countRows(context: Context, selection: Selection): Promise<number> {
  // The count is the generator's return value, which `for…of` would drop.
  const counting = new Search(context, selection).count();
  for (;;) {
    const step = counting.next();
    if (step.done === true) return step.value;
    await context.pause?.();
  }
}
