/**
 * `FollowTotals` with `is_count`: counts the matching rows, and sends the values that the caller may not accept. The
 * caller subtracts the rows that fail.
 *
 * It takes the cheapest proof for each field:
 *
 *   1. the catalog, if it shows only kinds that are accepted whole, such as strings for any text. No row is read.
 *   2. the field's column in the table's index, for limits and lists of values
 *   3. the row, if the column has only the start of a value
 */
import type { StateReader } from "@lattice/store";
import type { Context } from "../follow/change-tracker.ts";
import type { TotalsEvent } from "../gen/lattice/rows/v1/rows.ts";
import { isExact } from "../select/column.ts";
import type { Match } from "../select/indexed-search.ts";
import { Search } from "../select/search.ts";
import { countRows } from "../select/select.ts";
import type { Selection } from "../select/selection.ts";
import { kindsOf, rowCount } from "../state/catalog.ts";
import type { RowReader } from "../state/lens.ts";
import type { FieldCheck } from "./field-check.ts";
import { TotalsPacker } from "./totals-packer.ts";
import { UncheckedValues } from "./unchecked-values.ts";

/** A field that the catalog does not prove. */
interface Doubt {
  readonly check: FieldCheck;
  /** A column has null both for that value and for a missing one. This is true if each such row is accepted. */
  readonly acceptsNullKey: boolean;
}

export async function* countAccepted(
  context: Context,
  selection: Selection,
  { checks, signal }: { readonly checks: readonly FieldCheck[]; readonly signal: AbortSignal },
): AsyncIterable<TotalsEvent> {
  const read: RowReader = context.read;
  // The catalog and the index know neither the sealed values of a circle, nor which of its rows show.
  const isSealed = read.lensOf?.(selection.table) !== undefined;
  const doubts = checks.flatMap((check) =>
    isSealed ? { check, acceptsNullKey: false } : (doubtOf(read, selection.table, check) ?? []),
  );

  const packer = new TotalsPacker(true);
  let count = 0;
  if (doubts.length === 0 && !isSealed) {
    count = await countRows(context, selection);
  } else {
    const unchecked = new UncheckedValues();
    const fields = doubts.map(({ check }) => check.field);
    for (const match of new Search(context, selection).matches(isSealed ? undefined : fields)) {
      if (match === undefined) {
        await context.pause?.();
        if (signal.aborted) return;
        continue;
      }
      count += 1;
      for (const doubt of doubts) noteIfUnchecked(match, doubt, unchecked);
      if (unchecked.isFull) yield* packed(unchecked, packer);
    }
    yield* packed(unchecked, packer);
  }
  const full = packer.add({ key: "null", count, sum: 0 });
  if (full) yield full;
  yield* packer.end();
}

function doubtOf(read: StateReader, table: string, check: FieldCheck): Doubt | undefined {
  // A row with a file or a rich text in the field has no value there.
  const kinds = [...kindsOf(read, table, check.field)].filter(([kind]) => kind !== "file" && kind !== "text");
  const isInAllRows = kinds.reduce((sum, [, count]) => sum + count, 0) === rowCount(read, table);
  const acceptsMissing = isInAllRows || check.accepts(undefined);
  const doubtful = kinds.map(([kind]) => kind).filter((kind) => !check.acceptsKind(kind));
  if (acceptsMissing && doubtful.length === 0) return undefined;
  return { check, acceptsNullKey: acceptsMissing && !doubtful.includes("null") };
}

function noteIfUnchecked(
  { keyOf, read }: Match,
  { check, acceptsNullKey }: Doubt,
  unchecked: UncheckedValues,
): void {
  const key = keyOf?.(check.field);
  if (key !== undefined && (key === null ? acceptsNullKey : check.acceptsKey(key))) return;
  const value = key !== undefined && key !== null && isExact(key) ? key : read(check.field);
  if (!check.accepts(value)) unchecked.add(read("id") as string, check.field, value);
}

function packed(unchecked: UncheckedValues, packer: TotalsPacker): TotalsEvent[] {
  return unchecked.take().flatMap((entry) => packer.add(entry) ?? []);
}
