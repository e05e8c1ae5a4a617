/**
 * Narrows down the rows of a query that searches in texts, with the operator `contains`, `search` or `words`.
 * Core; no I/O.
 *
 * For the fields that were searched last, the store keeps a `TextColumn` in memory. It has the texts of all rows,
 * *folded* as the operator compares them: in lower case, and for `search` and `words` also without accents. This file
 * picks one piece of text that every matching row must have, and looks for it there. The caller then checks each row
 * against the whole query.
 */
import { foldForSearch } from "@lattice/model/internal/fold-for-search";
import type { Cache } from "@lattice/store";
import type { RowsOp } from "../gen/lattice/rows/v1/rows.ts";
import { INDEX_COUNT_MAX, TEXT_COLUMNS_BYTES_MAX } from "../limits.ts";
import { alternativesIn, holds, requiredConditions, wordsIn } from "../query.ts";
import { rowCount } from "../state/catalog.ts";
import { withoutLenses } from "../state/lens.ts";
import type { Selection } from "./selection.ts";
import { weightOf, type IndexContext } from "./table-indexes.ts";
import { TextColumn } from "./text-column.ts";
import type { Steps, Turn } from "./turn.ts";

/** `words` folds as `search` does, so the two share their columns. */
const FOLDS = { contains: (text: string): string => text.toLowerCase(), search: foldForSearch };

// With more candidates than `CANDIDATE_COUNT_BASE` plus `CANDIDATE_PART_MAX` of the table's rows, one scan is cheaper
// than reading each.
const CANDIDATE_COUNT_BASE = 64;
const CANDIDATE_PART_MAX = 1 / 8;

/** A piece of text to look for in a field. */
interface Needle {
  readonly table: string;
  readonly field: string;
  readonly operator: keyof typeof FOLDS;
  /** It is folded, and not empty. */
  readonly text: string;
}

/**
 * The store's columns, by table, field and operator, with the most recently used one last. This object only describes
 * the cache, and `cached` keeps a separate map for each store. `weightOf` tells the store when it is cheaper to drop
 * them than to pass each write to `update`.
 */
const textColumns: Cache<RowsOp, Map<string, TextColumn>> = {
  build: () => new Map(),
  update(columns, { payload }) {
    for (const [name, column] of columns) {
      for (const { table, id } of payload.rows) column.touch(table, id);
      if (column.needsRebuild) columns.delete(name);
    }
  },
  weightOf,
};

/**
 * Returns the ids of all rows that meet the conditions, and of some others. Undefined if no column narrows them down.
 * It yields when `turn`, which adds up the work, says that it is time to pause and let the node answer others.
 */
export function* textCandidates(
  context: IndexContext,
  selection: Selection,
  turn: Turn,
): Steps<never, ReadonlySet<string> | undefined> {
  const needles = needlesOf(selection);
  if (needles === undefined) return undefined;

  let union: Set<string> | undefined;
  for (const needle of needles) {
    const found = yield* find(context, needle, turn);
    if (found === undefined) return undefined;
    // Adding to the newest set saves a copy when there is only one needle.
    for (const id of union ?? []) found.add(id);
    union = found;
  }
  // An empty `$or` has no needles, and matches no row.
  return union ?? new Set();
}

/**
 * Returns needles of which every matching row has at least one, or undefined if the query gives no such list. One
 * needle from a condition outside `$or` is enough. Otherwise every alternative of `$or` must give one.
 */
function needlesOf(selection: Selection): Needle[] | undefined {
  const required = longestNeedle(selection);
  if (required !== undefined) return [required];
  const needles = alternativesIn(selection.where)?.map((where) => longestNeedle({ ...selection, where }));
  return needles?.every((needle) => needle !== undefined) ? needles : undefined;
}

/** The longest needle probably finds the fewest rows. */
function longestNeedle({ table, where, defaults }: Selection): Needle | undefined {
  let longest: Needle | undefined;
  for (const [field, condition] of requiredConditions(where)) {
    if (typeof condition !== "object" || condition === null) continue;
    // A column has only the rows with a text in the field. So it cannot help if a row without the field would match.
    if (holds(condition, defaults.get(field) ?? null)) continue;

    for (const operator of ["contains", "search"] as const) {
      const words = operator === "search" ? wordsIn(condition.words ?? "") : [];
      // An operator that is not given becomes an empty text, which is never the longest.
      for (const text of [FOLDS[operator](condition[operator] ?? ""), ...words])
        if (text.length > (longest?.text.length ?? 0)) longest = { table, field, operator, text };
    }
  }
  return longest;
}

/**
 * Returns undefined if the column finds too many rows, or cannot hold all texts. A column learns of new writes only
 * during a call of `cached`, which this function makes once, at its start. So it may miss a row that changes during a
 * pause, as any search may.
 */
function* find(
  { read, cached }: IndexContext,
  { table, field, operator, text }: Needle,
  turn: Turn,
): Steps<never, Set<string> | undefined> {
  const columns = cached(textColumns);
  const name = `${table}\0${field}\0${operator}`;
  const column =
    columns.get(name) ?? new TextColumn({ read: withoutLenses(read), table, field, fold: FOLDS[operator] });
  // A map keeps the order of insertion, so this moves the column to the end.
  columns.delete(name);
  columns.set(name, column);

  try {
    const countMax = CANDIDATE_COUNT_BASE + rowCount(read, table) * CANDIDATE_PART_MAX;
    return yield* column.find(text, countMax, turn);
  } finally {
    // A column grows while it is searched, also if the caller stops early.
    dropLeastRecentlyUsed(columns);
  }
}

/**
 * Keeps the columns that were used last, as far as they fit into the limits of the store. Their number has the same
 * limit as the columns of a table's index.
 */
function dropLeastRecentlyUsed(columns: Map<string, TextColumn>): void {
  let bytes = 0;
  let count = 0;
  for (const [name, column] of [...columns].reverse()) {
    bytes += column.bytes;
    count += 1;
    if (bytes > TEXT_COLUMNS_BYTES_MAX || count > INDEX_COUNT_MAX) columns.delete(name);
  }
}
