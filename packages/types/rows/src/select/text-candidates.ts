/** Finds the candidates of `contains`, `search` and `words`, and keeps the columns of the fields that were searched last. Core; no I/O. */
import type { Cache } from "@lattice/store";
import type { RowsOp } from "../gen/lattice/rows/v1/rows.ts";
import { INDEX_COUNT_MAX, TEXT_COLUMNS_BYTES_MAX } from "../limits.ts";
import { foldForSearch } from "../fold-for-search.ts";
import { alternativesIn, holds, requiredConditions, wordsIn } from "../query.ts";
import { rowCount } from "../state/catalog.ts";
import type { Selection } from "./selection.ts";
import { weightOf, type IndexContext } from "./table-index.ts";
import { TextColumn } from "./text-column.ts";
import type { Steps, Turn } from "./turn.ts";

const FOLDS = { contains: (text: string): string => text.toLowerCase(), search: foldForSearch };

/** With more candidates than so many and this part of the table, a scan is cheaper than reading each. */
const FOUND_COUNT_MIN = 64;
const FOUND_PART_MAX = 1 / 8;

interface Wanted {
  readonly table: string;
  readonly field: string;
  readonly operator: keyof typeof FOLDS;
  readonly part: string;
}

/** The one that was used last comes last. */
const textColumns: Cache<RowsOp, Map<string, TextColumn>> = {
  build: () => new Map(),
  update(columns, { payload }) {
    for (const [name, column] of columns) {
      for (const { table, id } of payload.rows) column.touch(table, id);
      if (column.isWasteful) columns.delete(name);
    }
  },
  weightOf,
};

/** Returns the ids of all rows that meet the conditions, and of some others. Undefined if no column narrows them down. */
export function* textCandidates(
  context: IndexContext,
  selection: Selection,
  turn: Turn,
): Steps<never, ReadonlySet<string> | undefined> {
  const required = longestPart(selection);
  const parts = required
    ? [required]
    : alternativesIn(selection.where)?.map((where) => longestPart({ ...selection, where }));
  if (!parts?.every((part) => part !== undefined)) return undefined;
  let all: Set<string> | undefined;
  for (const part of parts) {
    const found = yield* find(context, part, turn);
    if (found === undefined) return undefined;
    for (const id of all ?? []) found.add(id);
    all = found;
  }
  return all ?? new Set();
}

function* find(
  { read, cached }: IndexContext,
  { table, field, operator, part }: Wanted,
  turn: Turn,
): Steps<never, Set<string> | undefined> {
  const columns = cached(textColumns);
  const name = `${table}\0${field}\0${operator}`;
  const column = columns.get(name) ?? new TextColumn({ read, table, field, fold: FOLDS[operator] });
  columns.delete(name);
  columns.set(name, column);
  try {
    return yield* column.find(part, FOUND_COUNT_MIN + rowCount(read, table) * FOUND_PART_MAX, turn);
  } finally {
    trim(columns);
  }
}

function longestPart({ table, where, defaults }: Selection): Wanted | undefined {
  let best: Wanted | undefined;
  for (const [field, condition] of requiredConditions(where)) {
    // A column lacks the rows for which the default counts.
    if (typeof condition !== "object" || holds(condition, defaults.get(field) ?? null)) continue;
    for (const operator of ["contains", "search"] as const) {
      const words = operator === "search" ? wordsIn(condition?.words ?? "") : [];
      for (const part of [FOLDS[operator](condition?.[operator] ?? ""), ...words])
        if (part.length > (best?.part.length ?? 0)) best = { table, field, operator, part };
    }
  }
  return best;
}

function trim(columns: Map<string, TextColumn>): void {
  let bytes = 0;
  for (const [at, [name, column]] of [...columns].reverse().entries())
    if ((bytes += column.bytes) > TEXT_COLUMNS_BYTES_MAX || at >= INDEX_COUNT_MAX) columns.delete(name);
}
