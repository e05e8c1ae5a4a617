/**
 * Finds the candidates of a query in the index of its table. Core; no I/O.
 *
 * If few rows meet one of the conditions, it sorts those. Otherwise it walks the order of the first field, and sorts only the
 * rows that are equal in that.
 */
import { INDEXED_CONDITION_COUNT_MAX } from "../limits.ts";
import {
  compareRows,
  compareValues,
  holds,
  requiredConditions,
  type Condition,
  type FieldReader,
  type Json,
} from "../query.ts";
import { StoredRow } from "../state/stored-row.ts";
import { isExact, isNarrow, keyOf, type Column, type Span } from "./column.ts";
import { inOrder } from "./in-order.ts";
import { orderedField, readerOf, type Selection } from "./selection.ts";
import { indexOf, type IndexContext, type TableIndex } from "./table-index.ts";
import { SLOT_COST, type Steps, type Turn } from "./turn.ts";

interface Filter {
  readonly column: Column;
  readonly holds: (value: Json) => boolean;
}

/** Some slots of a column, in its order at the start of the search. */
interface Stretch {
  readonly column: Column;
  readonly order: Int32Array;
  readonly spans: readonly Span[];
}

/** Of sorting one row, in an index or in a search. */
const SORT_COST = 1 / 2;
const BUILD_COUNT_MAX = 2;

/** An index keeps only the start of a long text, so it does not help to search in texts. */
export function indexedConditions({ where }: Selection): [field: string, condition: Condition][] {
  const isOfText = (condition: Condition): boolean =>
    !isNarrow(condition) &&
    Object.keys(condition!).every((name) => ["contains", "search", "words"].includes(name));
  return requiredConditions(where)
    .filter(([, condition]) => !isOfText(condition))
    .slice(0, INDEXED_CONDITION_COUNT_MAX);
}

/**
 * Brings the index up to date. Without `isOrdered`, the search can only count. Returns undefined if its columns keep getting
 * lost meanwhile, to other searches or to cut writes.
 */
export function* indexedSearch(
  context: IndexContext,
  selection: Selection,
  { turn, isOrdered }: { readonly turn: Turn; readonly isOrdered: boolean },
): Steps<never, IndexedSearch | undefined> {
  const conditions = indexedConditions(selection);
  const ordered = isOrdered ? selection.orderBy.map(orderedField) : [];
  const sorted = [
    ...ordered.slice(0, 1),
    ...conditions.flatMap(([field, each]) => (isNarrow(each) ? field : [])),
  ];
  const met = new Set<Column>();
  for (; ; yield) {
    const index = indexOf(context, selection.table);
    const columns = new Map(
      [...ordered, ...conditions.map(([field]) => field)].map((field) => [
        field,
        index.column(field, selection.defaults.get(field) ?? null),
      ]),
    );
    for (const column of columns.values()) met.add(column);
    if (met.size > columns.size * BUILD_COUNT_MAX) return undefined;
    const sortSome = (): number => sorted.reduce((sum, field) => sum || columns.get(field)!.sortSome(), 0);
    let cost: number;
    do cost = index.fillSome([...columns.values()]) || sortSome() * SORT_COST;
    while (cost > 0 && !turn.isOverAfter(cost));
    if (cost === 0) return new IndexedSearch({ context, selection, turn, index, columns });
  }
}

interface IndexedSearchOptions {
  readonly context: IndexContext;
  readonly selection: Selection;
  readonly turn: Turn;
  readonly index: TableIndex;
  readonly columns: ReadonlyMap<string, Column>;
}

class IndexedSearch {
  readonly #options: IndexedSearchOptions;
  readonly #slotCount: number;
  readonly #endedCount: number;
  readonly #filters: Filter[] = [];
  /** Of the narrow conditions, the shortest first. */
  readonly #stretches: Stretch[] = [];

  constructor(options: IndexedSearchOptions) {
    const { index, columns, selection } = options;
    this.#options = options;
    this.#slotCount = index.slots.ids.length;
    this.#endedCount = index.slots.endedCount;
    for (const [field, condition] of indexedConditions(selection)) {
      const column = columns.get(field)!;
      this.#filters.push({ column, holds: testOf(condition) });
      if (isNarrow(condition))
        this.#stretches.push({ column, order: column.order, spans: column.spansOf(condition) });
    }
    this.#stretches.sort((a, b) => lengthOf(a) - lengthOf(b));
  }

  /** Of the rows that meet the indexed conditions. */
  *count(): Steps<never, number> {
    const { order, spans = [[0, this.#slotCount] as const] } = this.#stretches[0] ?? {};
    let count = 0;
    for (const [from, to] of spans) {
      for (let at = from; at < to; at++) {
        if (this.#passes(order === undefined ? at : order[at]!)) count += 1;
        if (this.#options.turn.isOverAfter(SLOT_COST)) yield;
      }
    }
    return count;
  }

  /** Yields the id and the order fields of those rows, in order. */
  candidates(): Steps<FieldReader> {
    const { selection, columns } = this.#options;
    const column = columns.get(orderedField(selection.orderBy[0]!))!;
    const [shortest] = this.#stretches;
    // A walk passes limit × rows ÷ matches slots, and sorting one costs as much as passing eight.
    const countMax = Math.sqrt((Math.min(selection.limit, this.#slotCount / 32) * this.#slotCount) / 8);
    if (shortest !== undefined && shortest.column !== column && lengthOf(shortest) <= countMax)
      return this.#sorted(shortest);
    const { order } = column;
    const spans = this.#stretches.find((each) => each.column === column)?.spans ?? [[0, order.length]];
    const [first, last] = this.#rest(column);
    return this.#walk({
      column,
      order,
      spans: spans.map(([from, to]) => [Math.max(from, first), Math.min(to, last)]),
    });
  }

  *#walk({ column, order, spans }: Stretch): Steps<FieldReader> {
    const { selection, turn } = this.#options;
    const { orderBy, after } = selection;
    const step = this.#isReversed ? -1 : 1;
    for (const [from, to] of step > 0 ? spans : spans.toReversed()) {
      for (let at = step > 0 ? from : to - 1; at >= from && at < to; at += step) {
        const key = column.keys[order[at]!]!;
        if (!this.#isOrderedById(key)) {
          const start = at;
          const isEqual = (next: number): boolean =>
            next >= from && next < to && compareValues(column.keys[order[next]!]!, key) === 0;
          while (isEqual(at + step)) at += step;
          yield* this.#sorted({ column, order, spans: [[Math.min(start, at), Math.max(start, at) + 1]] });
        } else if (this.#passes(order[at]!)) {
          const read = this.#readerOf(order[at]!);
          if (after === undefined || compareRows(orderBy, read, after) > 0) yield read;
        }
        if (turn.isOverAfter(SLOT_COST)) yield;
      }
    }
  }

  #sorted(stretch: Stretch): Steps<FieldReader> {
    return inOrder(() => this.#readers(stretch), this.#options.selection);
  }

  *#readers({ order, spans }: Stretch): Steps<FieldReader> {
    for (const [from, to] of spans) {
      for (let at = from; at < to; at++) {
        const passes = this.#passes(order[at]!);
        if (passes) yield this.#readerOf(order[at]!);
        if (this.#options.turn.isOverAfter(passes ? SORT_COST : SLOT_COST)) yield;
      }
    }
  }

  /** The slots that may come after the cursor. */
  #rest(column: Column): Span {
    const { after } = this.#options.selection;
    if (after === undefined) return [0, Infinity];
    const key = keyOf(after(column.field) ?? null);
    const [from, to] = column.spanOf(key, this.#isOrderedById(key) ? (after("id") as string) : undefined);
    return this.#isReversed ? [0, to] : [from, Infinity];
  }

  #passes(slot: number): boolean {
    if (!this.#options.index.slots.wasCurrent(slot, this.#endedCount)) return false;
    for (const filter of this.#filters) if (!filter.holds(this.#valueOf(filter.column, slot))) return false;
    return this.#options.selection.hidden?.has(this.#options.index.slots.ids[slot]!) !== true;
  }

  #readerOf(slot: number): FieldReader {
    const { index, columns } = this.#options;
    let whole: Map<string, Json> | undefined;
    return (name) => {
      if (name === "id") return index.slots.ids[slot];
      const column = columns.get(name)!;
      // Arrays and objects all sort the same.
      if (typeof column.keys[slot] !== "string" || isExact(column.keys[slot])) return column.keys[slot];
      whole ??= new Map();
      if (!whole.has(name)) whole.set(name, this.#valueOf(column, slot));
      return whole.get(name);
    };
  }

  #valueOf({ keys, field }: Column, slot: number): Json {
    if (isExact(keys[slot]!)) return keys[slot]!;
    const { context, selection, index, turn } = this.#options;
    const row = new StoredRow(context.read, { table: selection.table, id: index.slots.ids[slot]! });
    turn.spend(row.cost);
    const value = row.exists ? (readerOf(row, selection)(field) ?? null) : null;
    // A row that has changed during a pause must not leave its place.
    return compareValues(keyOf(value), keys[slot]!) === 0 ? value : keys[slot]!;
  }

  /** Whether the rows with this key are in the order of their ids, as in the column. */
  #isOrderedById(key: Json): boolean {
    return this.#options.selection.orderBy.length === 1 && (typeof key !== "string" || isExact(key));
  }

  get #isReversed(): boolean {
    return this.#options.selection.orderBy[0]!.startsWith("-");
  }
}

function lengthOf({ spans }: Stretch): number {
  return spans.reduce((sum, [from, to]) => sum + to - from, 0);
}

function testOf(condition: Condition): Filter["holds"] {
  if (typeof condition !== "object" || condition?.in === undefined) return (value) => holds(condition, value);
  const { in: all, ...others } = condition;
  const among = new Set<Json>(all);
  return (value) => among.has(value) && holds(others, value);
}
