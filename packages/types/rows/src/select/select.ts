/** Runs searches, with pauses that let the node answer others. */
import type { QueryContext } from "@lattice/store";
import { rowCount } from "../state/catalog.ts";
import type { StoredRow } from "../state/stored-row.ts";
import { Search } from "./search.ts";
import type { Selection } from "./selection.ts";

type Context = Pick<QueryContext<unknown>, "read" | "pause">;

/** Goes on beyond the limit, so that the caller can tell whether there are more rows. Ends early if `signal` is aborted. */
export async function* selectRows(
  context: Context,
  selection: Selection,
  signal?: AbortSignal,
): AsyncIterable<StoredRow> {
  const ids = new Set<string>();
  for (const row of new Search(context.read, selection).rows()) {
    if (signal?.aborted === true) return;
    if (row === undefined) await context.pause?.();
    else if (ids.size < ids.add(row.id).size) yield row;
  }
}

export async function countRows(context: Context, selection: Selection): Promise<number> {
  if (Object.keys(selection.where).length === 0) return rowCount(context.read, selection.table);
  const ids = new Set<string>();
  for (const id of new Search(context.read, selection).ids()) {
    if (id === undefined) await context.pause?.();
    else ids.add(id);
  }
  return ids.size;
}
