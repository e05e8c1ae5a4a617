/**
 * The stream `FollowTotals`, which gives an app live counts and sums by group, such as the number of cards in each
 * column. The first step has all groups, and each later one those that have changed.
 *
 * A row that fails the app's schema must not count, and only the app can run that. So the request says which values are
 * certainly *accepted*. A row with another value is *unchecked*: it is in no total, and the app gets that value instead.
 */
import type { Context } from "../follow/change-tracker.ts";
import { followTable } from "../follow/follow-table.ts";
import type { TotalsEvent, TotalsRequest } from "../gen/lattice/rows/v1/rows.ts";
import { checkFieldName } from "../names.ts";
import { withoutHidden } from "../parents/hidden.ts";
import { matches, type FieldReader } from "../query.ts";
import { selectRows } from "../select/select.ts";
import { BUILT_IN_FIELDS, readerOf, selectionOf } from "../select/selection.ts";
import { countAccepted } from "./count-accepted.ts";
import { fieldChecksOf, type FieldCheck } from "./field-check.ts";
import { Tally } from "./tally.ts";
import { TotalsPacker } from "./totals-packer.ts";

export async function* followTotals(
  context: Context,
  request: TotalsRequest,
  signal: AbortSignal,
): AsyncIterable<TotalsEvent> {
  const selection = selectionOf(request);
  const checks = fieldChecksOf(request.accepted);
  if (request.isCount === true) {
    const visible = await withoutHidden(context, selection, request.relations);
    return yield* countAccepted(context, visible, { checks, signal });
  }

  const totals = new CheckedTotals(request, checks);
  yield* followTable(
    context,
    {
      table: selection.table,
      relations: request.relations,
      gap: { isFirst: false, totals: [], more: false, isGap: true },
      async load(hidden) {
        for await (const row of selectRows(context, { ...selection, hidden }, signal))
          totals.set(row.id, readerOf(row, selection));
      },
      update(row, isVisible) {
        const read = readerOf(row, selection);
        if (isVisible && matches(selection.where, read)) totals.set(row.id, read);
        else totals.delete(row.id);
      },
      events: (isFirst) => totals.takeEvents(isFirst),
    },
    signal,
  );
}

/** Each matching row is either in the tally or unchecked. */
class CheckedTotals {
  readonly #checks: readonly FieldCheck[];
  readonly #talliedFields: readonly string[];
  readonly #tally: Tally;
  readonly #uncheckedIds = new Set<string>();
  /** The entries of `unchecked` for the next step. */
  readonly #entryById = new Map<string, string>();

  constructor(request: TotalsRequest, checks: readonly FieldCheck[]) {
    // `by` names the field to group by, and `sum` the one to add up. Each is empty if it is not given. Built-in names
    // such as `id` and `$author` are allowed here, but `checkFieldName` would refuse them.
    this.#talliedFields = [request.by, request.sum].filter((name) => name !== "");
    for (const name of this.#talliedFields) if (!BUILT_IN_FIELDS.includes(name)) checkFieldName(name);
    this.#checks = checks;
    this.#tally = new Tally(request);
  }

  set(id: string, read: FieldReader): void {
    const doubtful = this.#checks.filter((check) => !check.accepts(read(check.field)));
    if (doubtful.length === 0) {
      this.#endUnchecked(id);
      return this.#tally.set(id, read);
    }
    const fields = doubtful.map(({ field }) => field);
    const values = Object.fromEntries([...fields, ...this.#talliedFields].map((name) => [name, read(name)]));
    this.#tally.delete(id);
    this.#uncheckedIds.add(id);
    this.#entryById.set(id, JSON.stringify([id, values, fields]));
  }

  delete(id: string): void {
    this.#tally.delete(id);
    this.#endUnchecked(id);
  }

  *takeEvents(isFirst: boolean): Iterable<TotalsEvent> {
    const packer = new TotalsPacker(isFirst);
    for (const entries of [this.#tally.takeChanges(), this.#entryById.values()]) {
      for (const entry of entries) {
        const full = packer.add(entry);
        if (full) yield full;
      }
    }
    this.#entryById.clear();
    yield* packer.end();
  }

  #endUnchecked(id: string): void {
    if (this.#uncheckedIds.delete(id)) this.#entryById.set(id, JSON.stringify([id]));
  }
}
