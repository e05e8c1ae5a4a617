/**
 * The stream `Watch`, with which people follow a table from the command. Each event has at most one row:
 *
 *   PUT for each row that meets the conditions ─► READY ─► PUT or DELETE for each change ─► …
 *    ▲                                                        │ too much has changed at once
 *    └──────────────────────────── GAP ◄──────────────────────┘
 *
 * After a `GAP`, the caller discards its rows, and gets them all again. A `DELETE` can also mean that a row no longer
 * matches, or that a deleted parent hides it.
 */
import type { Change } from "@lattice/store";
import { ChangeTracker, type Context } from "../follow/change-tracker.ts";
import { WatchEvent, WatchEvent_Kind, type WatchRequest } from "../gen/lattice/rows/v1/rows.ts";
import { hiddenIds, idsIn, withHiddenOf } from "../parents/stored-relations.ts";
import { matches } from "../query.ts";
import { selectRows } from "../select/select.ts";
import { readerOf, type Selection } from "../select/selection.ts";
import { StoredRow } from "../state/stored-row.ts";
import { plainRow } from "./plain-row.ts";
import { selectionForPeople } from "./selection-for-people.ts";

export async function* watch(
  context: Context,
  request: WatchRequest,
  signal: AbortSignal,
): AsyncIterable<WatchEvent> {
  const selection = selectionForPeople(context.read, request);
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
  /** The ids that deleted parents hid at the last look. */
  #hidden: ReadonlySet<string> = new Set();

  constructor(context: Context, selection: Selection) {
    this.#context = context;
    this.#selection = selection;
  }

  async *run(signal: AbortSignal): AsyncGenerator<WatchEvent, "gap" | "ended"> {
    const context = this.#context;
    // The subscription begins before its loop. This controller ends it even if the round ends before that loop.
    const subscription = new AbortController();
    try {
      // Subscribing comes before the first read, so that no write is missed.
      const changes = context.changes(AbortSignal.any([signal, subscription.signal]));
      const tracker = new ChangeTracker(context);
      this.#hidden = await hiddenIds(context, { table: this.#selection.table });
      const selection = { ...this.#selection, hidden: this.#hidden };
      for await (const row of selectRows(context, selection, signal)) yield await this.#putEvent(row);
      // An abort cuts the first read short, so `READY` must not follow.
      if (signal.aborted) return "ended";

      // Others can write during the first read, so the rows that they have touched come again before `READY`.
      const touchedMeanwhile = await this.#touchedIds(tracker);
      if (touchedMeanwhile === undefined) return "gap";
      yield* this.#eventsFor(touchedMeanwhile);
      yield WatchEvent.create({ kind: WatchEvent_Kind.READY });

      for await (const change of changes) {
        // There is a gap if the subscription has dropped changes, or if the tracker finds too many.
        const touched = change.kind === "gap" ? undefined : await this.#touchedIds(tracker, change);
        if (touched === undefined) return "gap";
        yield* this.#eventsFor(touched);
      }
      return "ended";
    } finally {
      subscription.abort();
    }
  }

  /** Includes the rows that a write to a parent has hidden or shown. Undefined if too much has changed. */
  #touchedIds(tracker: ChangeTracker, change?: Change<string>): Promise<Set<string> | undefined> {
    const { table } = this.#selection;
    return withHiddenOf(this.#context, { table }, (all) => {
      const touched = tracker.advance(new Set([table]), change);
      const before = this.#hidden;
      const now = (this.#hidden = idsIn(all, table));
      const flipped =
        now === before ? [] : [...now, ...before].filter((id) => now.has(id) !== before.has(id));
      return touched && new Set([...touched.map(({ id }) => id), ...flipped]);
    });
  }

  async *#eventsFor(touchedIds: Iterable<string>): AsyncIterable<WatchEvent> {
    for (const id of touchedIds) {
      const row = new StoredRow(this.#context.read, { table: this.#selection.table, id });
      if (
        row.exists &&
        !this.#hidden.has(id) &&
        matches(this.#selection.where, readerOf(row, this.#selection))
      ) {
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
