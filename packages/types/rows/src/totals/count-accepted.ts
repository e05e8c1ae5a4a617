/**
 * `FollowTotals` with `is_count`: counts the rows whose values the caller certainly accepts, and sends it the others.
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
import type { Json } from "../query.ts";
import { isExact } from "../select/column.ts";
import type { Match } from "../select/indexed-search.ts";
import { Search } from "../select/search.ts";
import { countRows } from "../select/select.ts";
import type { Selection } from "../select/selection.ts";
import { kindsOf, rowCount } from "../state/catalog.ts";
import type { RowReader } from "../state/lens.ts";
import type { FieldCheck } from "./field-check.ts";
import { TotalsPacker } from "./totals-packer.ts";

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
    const fields = doubts.map(({ check }) => check.field);
    for (const match of new Search(context, selection).matches(isSealed ? undefined : fields)) {
      if (signal.aborted) return;
      if (match === undefined) {
        await context.pause?.();
        continue;
      }
      const entry = uncheckedEntryOf(match, doubts);
      if (entry === undefined) count += 1;
      const full = entry === undefined ? undefined : packer.add(entry);
      if (full) yield full;
    }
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

/** Undefined if the row is accepted. */
function uncheckedEntryOf({ keyOf, read }: Match, doubts: readonly Doubt[]): string | undefined {
  let values: Record<string, Json | undefined> | undefined;
  for (const { check, acceptsNullKey } of doubts) {
    const key = keyOf?.(check.field);
    if (key !== undefined && (key === null ? acceptsNullKey : check.acceptsKey(key))) continue;
    const value = key !== undefined && key !== null && isExact(key) ? key : read(check.field);
    if (!check.accepts(value)) (values ??= {})[check.field] = value;
  }
  return values && JSON.stringify([read("id"), values, Object.keys(values)]);
}
