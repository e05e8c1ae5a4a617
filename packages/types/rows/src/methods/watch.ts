/**
 * The stream `Watch`, with which people follow a table from the command. Each event has at most one row:
 *
 *   PUT for each row that meets the conditions ─► READY ─► PUT or DELETE for each change ─► …
 *    ▲                                                        │ too much has changed at once
 *    └──────────────────────────── GAP ◄──────────────────────┘
 *
 * After a `GAP`, the caller discards its rows, and gets them all again. A `DELETE` can also mean that a row no longer
 * matches.
 */
import { ChangeTracker, type Context } from "../follow/change-tracker.ts";
import { WatchEvent, WatchEvent_Kind, type WatchRequest } from "../gen/lattice/rows/v1/rows.ts";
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
  while (!signal.aborted) {
    const outcome = yield* new Watcher(context, selection).run(signal);
    if (outcome === "ended") return;
    yield WatchEvent.create({ kind: WatchEvent_Kind.GAP });
    // The next round reads the whole table again, so the node first gets to answer others.
    await context.pause?.();
  }
}

/** One round of the stream, from its first row up to a gap or its end. */
class Watcher {
  readonly #context: Context;
  readonly #selection: Selection;
  /** The rows that the caller has. Only those get a `DELETE`. */
  readonly #sentIds = new Set<string>();

  constructor(context: Context, selection: Selection) {
    this.#context = context;
    this.#selection = selection;
  }

  async *run(signal: AbortSignal): AsyncGenerator<WatchEvent, "gap" | "ended"> {
    const context = this.#context;
    const tables = new Set([this.#selection.table]);
    // The subscription begins before its loop. This controller ends it even if the round ends before that loop.
    const subscription = new AbortController();
    try {
      // Subscribing comes before the first read, so that no write is missed.
      const changes = context.changes(AbortSignal.any([signal, subscription.signal]));
      const tracker = new ChangeTracker(context);
      for await (const row of selectRows(context, this.#selection, signal)) yield await this.#putEvent(row);
      // An abort cuts the first read short, so `READY` must not follow.
      if (signal.aborted) return "ended";

      // Others can write during the first read, so the rows that they have touched come again before `READY`.
      const touchedMeanwhile = tracker.advance(tables);
      if (touchedMeanwhile === undefined) return "gap";
      yield* this.#eventsFor(touchedMeanwhile);
      yield WatchEvent.create({ kind: WatchEvent_Kind.READY });

      for await (const change of changes) {
        // There is a gap if the subscription has dropped changes, or if the tracker finds too many.
        const touched = change.kind === "gap" ? undefined : tracker.advance(tables, change);
        if (touched === undefined) return "gap";
        yield* this.#eventsFor(touched);
      }
      return "ended";
    } finally {
      subscription.abort();
    }
  }

  async *#eventsFor(touched: readonly RowName[]): AsyncIterable<WatchEvent> {
    for (const name of touched) {
      const row = new StoredRow(this.#context.read, name);
      if (row.exists && matches(this.#selection.where, readerOf(row, this.#selection))) {
        yield await this.#putEvent(row);
      } else if (this.#sentIds.has(row.id)) {
        this.#sentIds.delete(row.id);
        yield WatchEvent.create({ kind: WatchEvent_Kind.DELETE, id: row.id });
      }
    }
  }

  /** It is asynchronous because a row with a rich text may first have to load Yjs. */
  async #putEvent(row: StoredRow): Promise<WatchEvent> {
    const { message } = await plainRow(this.#context.read, row);
    const { id, fields, files, conflicts } = message;
    this.#sentIds.add(id);
    return { kind: WatchEvent_Kind.PUT, id, fields, files, conflicted: conflicts.length > 0 };
  }
}
