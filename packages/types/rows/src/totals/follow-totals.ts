/** The stream `FollowTotals`. As in `Follow`, the rows that writes touch during the first count are read again at its end. */
import type { Change } from "@lattice/store";
import { ChangeTracker, type Context } from "../follow/change-tracker.ts";
import type { TotalsEvent, TotalsRequest } from "../gen/lattice/rows/v1/rows.ts";
import { ENTRY_WEIGHT, REPLY_BYTES_MAX, STEP_ROW_COUNT_MAX } from "../limits.ts";
import { checkFieldName } from "../names.ts";
import { hiddenInOnlyOne, isHidden, withHidden } from "../parents/hidden.ts";
import { matches } from "../query.ts";
import { selectRows } from "../select/select.ts";
import { BUILT_IN_FIELDS, readerOf, selectionOf } from "../select/selection.ts";
import { StoredRow } from "../state/stored-row.ts";
import { Tally } from "./tally.ts";

export async function* followTotals(
  context: Context,
  request: TotalsRequest,
  signal: AbortSignal,
): AsyncIterable<TotalsEvent> {
  const selection = selectionOf(request);
  for (const name of [request.by, request.sum])
    if (name !== "" && !BUILT_IN_FIELDS.includes(name)) checkFieldName(name);
  const tables = new Set([selection.table]);
  const tally = new Tally(request);
  const left = new AbortController();
  const gap = { ...emptyEvent(false), isGap: true };
  try {
    const changes = context.changes(AbortSignal.any([signal, left.signal]));
    const tracker = new ChangeTracker(context);
    let known = await withHidden(context, request.relations, (hidden) => hidden);
    const recount = (change?: Change<string>): Promise<boolean> =>
      withHidden(context, request.relations, (hidden) => {
        const written = tracker.advance(tables, change);
        const others = hiddenInOnlyOne(known, hidden).filter(({ table }) => tables.has(table));
        if (written === undefined || others.length > STEP_ROW_COUNT_MAX) return false;
        known = hidden;
        for (const name of [...written, ...others]) {
          const row = new StoredRow(context.read, name);
          const read = readerOf(row, selection);
          const counts = row.exists && !isHidden(hidden, name) && matches(selection.where, read);
          tally.set(row.id, counts ? read : undefined);
        }
        return true;
      });
    const visible = { ...selection, hidden: known.ids.get(selection.table) };
    for await (const row of selectRows(context, visible, signal)) tally.set(row.id, readerOf(row, selection));
    if (signal.aborted) return;
    if (!(await recount())) return yield gap;
    yield* stepOf(tally, true);
    for await (const change of changes) {
      if (change.kind === "gap" || !(await recount(change))) return yield gap;
      yield* stepOf(tally, false);
    }
  } finally {
    left.abort();
  }
}

function* stepOf(tally: Tally, isFirst: boolean): Iterable<TotalsEvent> {
  let event = emptyEvent(isFirst);
  let bytes = 0;
  for (const total of tally.takeChanges()) {
    if (bytes > REPLY_BYTES_MAX) {
      yield { ...event, more: true };
      event = emptyEvent(false);
      bytes = 0;
    }
    event.totals.push(total);
    bytes += ENTRY_WEIGHT + 3 * total.key.length;
  }
  if (isFirst || bytes > 0) yield event;
}

function emptyEvent(isFirst: boolean): TotalsEvent {
  return { isFirst, totals: [], more: false, isGap: false };
}
