/** The stream `Watch`: the rows that meet some conditions, then their changes, one row in each event. */
import { WatchEvent, WatchEvent_Kind, type WatchRequest } from "../gen/lattice/rows/v1/rows.ts";
import { ChangeTracker, type Context } from "../follow/change-tracker.ts";
import { matches } from "../query.ts";
import { selectRows } from "../select/select.ts";
import { readerOf, selectionOf, type Selection } from "../select/selection.ts";
import type { RowName } from "../state/keys.ts";
import { StoredRow } from "../state/stored-row.ts";
import { assertSelectable } from "./known-names.ts";
import { plainRow } from "./plain-row.ts";

export async function* watch(
  context: Context,
  request: WatchRequest,
  signal: AbortSignal,
): AsyncIterable<WatchEvent> {
  const selection = selectionOf(request);
  assertSelectable(context.read, selection);
  const tables = new Set([selection.table]);
  while (!signal.aborted) {
    const left = new AbortController();
    try {
      const changes = context.changes(AbortSignal.any([signal, left.signal]));
      const tracker = new ChangeTracker(context);
      const watcher = new Watcher(context, selection);
      for await (const row of selectRows(context, selection, signal)) yield await watcher.put(row);
      if (signal.aborted) return;
      let touched = tracker.advance(tables);
      if (touched !== undefined) {
        yield* watcher.tell(touched);
        yield WatchEvent.create({ kind: WatchEvent_Kind.READY });
        for await (const change of changes) {
          touched = change.kind === "gap" ? undefined : tracker.advance(tables, change);
          if (touched === undefined) break;
          yield* watcher.tell(touched);
        }
      }
      if (touched !== undefined) return;
    } finally {
      left.abort();
    }
    yield WatchEvent.create({ kind: WatchEvent_Kind.GAP });
    await context.pause?.();
  }
}

/** Remembers which rows the caller has. */
class Watcher {
  readonly #context: Context;
  readonly #selection: Selection;
  readonly #ids = new Set<string>();

  constructor(context: Context, selection: Selection) {
    this.#context = context;
    this.#selection = selection;
  }

  async put(row: StoredRow): Promise<WatchEvent> {
    const { id, fields, files, conflicts } = (await plainRow(this.#context.read, row)).message;
    this.#ids.add(id);
    return { kind: WatchEvent_Kind.PUT, id, fields, files, conflicted: conflicts.length > 0 };
  }

  async *tell(touched: readonly RowName[]): AsyncIterable<WatchEvent> {
    for (const name of touched) {
      const row = new StoredRow(this.#context.read, name);
      if (row.exists && matches(this.#selection.where, readerOf(row, this.#selection)))
        yield await this.put(row);
      else if (this.#ids.delete(row.id))
        yield WatchEvent.create({ kind: WatchEvent_Kind.DELETE, id: row.id });
    }
  }
}
