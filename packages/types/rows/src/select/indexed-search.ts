/**
 * Counts or lists the candidates of a query with the index of its table, which is in memory. A *candidate* is a row
 * that meets the conditions which the index checks. The caller checks it against the whole query. Core; no I/O.
 *
 * The index gives each row a *slot*, and has a *column* for each field. A column keeps a *key* for each slot, and the
 * slots in the order of their keys. A key is the value, unless that is large: then it is shortened and not *exact*, and
 * the row must be read. A condition is *narrow* if it names values or bounds, so that its rows lie in a few intervals
 * of that order.
 *
 * There are two plans for a list. If few rows meet one narrow condition, it sorts those. Otherwise it walks along the
 * order of the first field in `orderBy`, and sorts only the rows that have equal keys there. A new column may
 * have only the *head* of its order. The search then sorts the rest when the walk gets there.
 *
 * The generators yield undefined when it is time for a pause. Writes can happen then, but they change no key: the slot
 * of a changed or deleted row *ends*, and a changed row gets a new one. So a search goes on with the slots and orders
 * from its start. A *cost* is an estimate of work, which a `Turn` adds up to know when to pause.
 */
import { INDEXED_CONDITION_COUNT_MAX } from "../limits.ts";
import { orderTermOf } from "../order-term.ts";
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
import type { ColumnHead } from "./column-head.ts";
import { isExact, isNarrow, keyOf, type Column, type Interval } from "./column.ts";
import { inOrder } from "./in-order.ts";
import { orderedField, readerOf, type Selection } from "./selection.ts";
import type { TableIndex } from "./table-index.ts";
import { indexOf, type IndexContext } from "./table-indexes.ts";
import { SLOT_COST, type Steps, type Turn } from "./turn.ts";

interface Filter {
  readonly column: Column;
  readonly holds: (value: Json) => boolean;
}

/** A row that meets a query. It is valid only until the search goes on. */
export interface Match {
  /** Set if the index has found the row. It does not read the row, and knows the fields that the search was given. */
  readonly keyOf?: (field: string) => Json;
  readonly read: FieldReader;
}

interface SearchNeeds {
  readonly turn: Turn;
  readonly isOrdered: boolean;
  /** The fields whose keys `matches` must know. */
  readonly fields?: readonly string[];
}

/** Some slots of a column. */
interface ColumnPart {
  readonly column: Column;
  /** The column's order at the start of the search. Other searches may give the column a longer one during a pause. */
  readonly order: Int32Array;
  readonly intervals: readonly Interval[];
}

/** The work of sorting one row, in an index or in a search. */
const SORT_COST = 1 / 2;
/** A pause can drop a column, which is then built again. A search gives up beyond this many builds per column. */
const BUILD_COUNT_MAX = 2;
/**
 * When a plan is chosen, the limit of a query counts as at most this part of the table. A walk passes each slot only
 * once, however high the limit is, and the formula in `#isCheaperToSort` ignores that. Without this cap, a query
 * without a limit would always sort. With it, a query sorts only if at most a sixteenth of the table matches. The exact
 * number affects only speed.
 */
const LIMIT_PART_MAX = 1 / 32;

const EVERYWHERE: Interval = { from: 0, to: Infinity };

const TEXT_OPERATORS = ["contains", "search", "words"];

/**
 * Returns the conditions that the index checks. Searches in texts are left out, because the index keeps only the start
 * of a long text. Each condition needs a column, and a table keeps only a limited number. So this takes only the first
 * few, or a query would drop its own columns. The caller checks the rest.
 */
export function indexedConditions({ where }: Selection): [field: string, condition: Condition][] {
  return requiredConditions(where)
    .filter(([, condition]) => !onlySearchesText(condition))
    .slice(0, INDEXED_CONDITION_COUNT_MAX);
}

function onlySearchesText(condition: Condition): boolean {
  // A plain value is narrow, so only an object of operators gets to the second test.
  return !isNarrow(condition) && Object.keys(condition!).every((name) => TEXT_OPERATORS.includes(name));
}

/**
 * Brings the columns that a query needs up to date, and returns its search. Without `isOrdered`, the search can only
 * count.
 *
 * During a pause, columns can be dropped: by searches for other fields, or because a revocation has changed the past.
 * If that keeps happening, this returns undefined, and the caller must scan the table.
 */
export function* indexedSearch(
  context: IndexContext,
  selection: Selection,
  { turn, isOrdered, fields = [] }: SearchNeeds,
): Steps<never, IndexedSearch | undefined> {
  const conditions = indexedConditions(selection);
  const orderFields = isOrdered ? selection.orderBy.map(orderedField) : [];
  const neededFields = [...orderFields, ...conditions.map(([field]) => field), ...fields];
  // The other columns are only looked up by slot, so they need no order.
  const narrowFields = conditions.filter(([, condition]) => isNarrow(condition)).map(([field]) => field);
  const firstTerm = isOrdered ? orderTermOf(selection.orderBy[0]!) : undefined;
  const orderNeed = { isReversed: firstTerm?.isReversed === true, limit: selection.limit };
  const fallbackOf = (field: string): Json => selection.defaults.get(field) ?? null;

  // A dropped column comes back as a new object, so the size of this set counts the builds.
  const startedColumns = new Set<Column>();
  for (;;) {
    // The index learns of the writes during a pause only in this call, so it is inside the loop.
    const index = indexOf(context, selection.table);
    const columns = new Map(neededFields.map((field) => [field, index.column(field, fallbackOf(field))]));
    const orderColumn = firstTerm && index.column(firstTerm.field, fallbackOf(firstTerm.field), firstTerm);
    const narrowColumns = narrowFields.map((field) => columns.get(field)!);
    const allColumns = [...new Set(orderColumn ? [...columns.values(), orderColumn] : columns.values())];
    for (const column of allColumns) startedColumns.add(column);
    if (startedColumns.size > allColumns.length * BUILD_COUNT_MAX) return undefined;

    let cost: number;
    do {
      // Each returns 0 if it has nothing left to do, so all columns are filled before one is sorted.
      cost =
        index.fillSome(allColumns) ||
        sortSome(index, narrowColumns) ||
        (orderColumn?.sortSomeFor(orderNeed, index.slots.sortedCount) ?? 0) * SORT_COST;
      if (cost === 0) return new IndexedSearch({ context, selection, turn, index, columns, orderColumn });
    } while (!turn.isOverAfter(cost));
    yield;
  }
}

/** Does one step for the first column that is not yet sorted, and returns its cost. */
function sortSome({ slots }: TableIndex, columns: readonly Column[]): number {
  for (const column of columns) {
    const sortedCount = column.sortSome(slots.sortedCount);
    if (sortedCount > 0) return sortedCount * SORT_COST;
  }
  return 0;
}

interface IndexedSearchOptions {
  readonly context: IndexContext;
  readonly selection: Selection;
  readonly turn: Turn;
  readonly index: TableIndex;
  /** By field. */
  readonly columns: ReadonlyMap<string, Column>;
  /** The column that is sorted by the first term of the order. Unless that has a language, it is one of `columns`. */
  readonly orderColumn: Column | undefined;
}

class IndexedSearch {
  readonly #options: IndexedSearchOptions;
  // Slots are only added and ended, and each end has a number. So these two counts say which slots were current at the
  // start of the search.
  readonly #slotCount: number;
  readonly #endedCount: number;
  readonly #filters: Filter[] = [];
  /** For each narrow condition, the part of its column that may meet it. The smallest comes first. */
  readonly #narrowParts: ColumnPart[] = [];

  constructor(options: IndexedSearchOptions) {
    const { index, columns, selection } = options;
    this.#options = options;
    this.#slotCount = index.slots.ids.length;
    this.#endedCount = index.slots.endedCount;
    for (const [field, condition] of indexedConditions(selection)) {
      const column = columns.get(field)!;
      this.#filters.push({ column, holds: testOf(condition) });
      if (isNarrow(condition))
        this.#narrowParts.push({ column, order: column.order, intervals: column.intervalsOf(condition) });
    }
    this.#narrowParts.sort((a, b) => sizeOf(a) - sizeOf(b));
  }

  /**
   * Counts the rows that meet the indexed conditions. Without a narrow one, it looks at all slots, which needs no
   * order.
   */
  *count(): Steps<never, number> {
    const { order, intervals } = this.#smallestPart;
    let count = 0;
    for (const { from, to } of intervals) {
      for (let at = from; at < to; at++) {
        if (this.#passes(order === undefined ? at : order[at]!)) count += 1;
        if (this.#options.turn.isOverAfter(SLOT_COST)) yield;
      }
    }
    return count;
  }

  /** Yields the rows that `count` counts. For speed, all are the same object. */
  *matches(): Steps<Match> {
    const { context, selection, index, columns, turn } = this.#options;
    let slot = 0;
    let row: StoredRow | undefined;
    const match: Match = {
      keyOf: (field) => columns.get(field)!.keys[slot]!,
      read(name) {
        const id = index.slots.ids.at(slot);
        if (name === "id") return id;
        if (row === undefined) {
          row = new StoredRow(context.read, { table: selection.table, id });
          turn.spend(row.cost);
        }
        return row.exists ? readerOf(row, selection)(name) : undefined;
      },
    };

    const { order, intervals } = this.#smallestPart;
    for (const { from, to } of intervals) {
      for (let at = from; at < to; at++) {
        slot = order === undefined ? at : order[at]!;
        row = undefined;
        if (this.#passes(slot)) yield match;
        if (turn.isOverAfter(SLOT_COST)) yield;
      }
    }
  }

  /** Without an order, the intervals are of the slots themselves. */
  get #smallestPart(): { readonly order?: Int32Array; readonly intervals: readonly Interval[] } {
    return this.#narrowParts[0] ?? { intervals: [{ from: 0, to: this.#slotCount }] };
  }

  /**
   * Yields the rows that meet the indexed conditions, in the query's order. Each has only its id and the fields of that
   * order.
   */
  candidates(): Steps<FieldReader> {
    const column = this.#options.orderColumn!;
    const [smallest] = this.#narrowParts;
    // If the smallest part is in the order's own column, it is sorted already, and the walk below takes just that part.
    if (smallest !== undefined && smallest.column !== column && this.#isCheaperToSort(sizeOf(smallest)))
      return this.#sorted(smallest);

    const head = column.order.length < this.#slotCount ? column.headAt(this.#isReversed) : undefined;
    return head === undefined ? this.#walkOrder(column, EVERYWHERE) : this.#walkFromHead(column, head);
  }

  *#walkFromHead(column: Column, { order, lastKey }: ColumnHead): Steps<FieldReader> {
    const { index, turn } = this.#options;
    yield* this.#walk({ column, order, intervals: [{ from: 0, to: order.length }] });

    while (column.order.length < this.#slotCount) if (turn.isOverAfter(sortSome(index, [column]))) yield;
    const { from, to } = column.intervalOf(lastKey);
    yield* this.#walkOrder(column, this.#isReversed ? { from: 0, to: from } : { from: to, to: Infinity });
  }

  /** The walk also leaves out what a narrow condition on its own column excludes, and what earlier pages have had. */
  #walkOrder(column: Column, within: Interval): Steps<FieldReader> {
    const { order } = column;
    const ownPart = this.#narrowParts.find((each) => each.column === column);
    const allowed = ownPart?.intervals ?? [{ from: 0, to: order.length }];
    const rest = this.#intervalAfterCursor(column);
    const intervals = allowed.map(({ from, to }) => ({
      from: Math.max(from, rest.from, within.from),
      to: Math.min(to, rest.to, within.to),
    }));
    return this.#walk({ column, order, intervals });
  }

  /**
   * To find `limit` matches, a walk passes about (limit × slots ÷ matches) slots. Sorting handles each match. The
   * square root is the number of matches at which both cost the same.
   */
  #isCheaperToSort(matchCount: number): boolean {
    const limit = Math.min(this.#options.selection.limit, this.#slotCount * LIMIT_PART_MAX);
    return matchCount <= Math.sqrt((limit * this.#slotCount * SLOT_COST) / SORT_COST);
  }

  *#walk({ column, order, intervals }: ColumnPart): Steps<FieldReader> {
    const { selection, turn } = this.#options;
    const { orderBy, after } = selection;
    const isReversed = this.#isReversed;
    const step = isReversed ? -1 : 1;
    const intervalsInOrder = isReversed ? intervals.toReversed() : intervals;
    for (const { from, to } of intervalsInOrder) {
      for (let at = isReversed ? to - 1 : from; at >= from && at < to; at += step) {
        const key = column.keys[order[at]!]!;
        if (!this.#isOrderedById(column, key)) {
          // The column does not know the order of the rows with this key. So go to the last of them, and sort them all.
          // Going there only compares keys, so it does not pause.
          const start = at;
          const hasSameKey = (next: number): boolean =>
            next >= from && next < to && column.compareKeys(column.keys[order[next]!]!, key) === 0;
          while (hasSameKey(at + step)) at += step;
          const ties = { from: Math.min(start, at), to: Math.max(start, at) + 1 };
          yield* this.#sorted({ column, order, intervals: [ties] });
        } else if (this.#passes(order[at]!)) {
          const candidate = this.#candidateOf(order[at]!);
          // `after` is the last row of the previous page, as a function that returns its values.
          if (after === undefined || compareRows(orderBy, candidate, after) > 0) yield candidate;
        }
        if (turn.isOverAfter(SLOT_COST)) yield;
      }
    }
  }

  /** `inOrder` also leaves out the rows of earlier pages. */
  #sorted(part: ColumnPart): Steps<FieldReader> {
    return inOrder(() => this.#unsorted(part), this.#options.selection);
  }

  *#unsorted({ order, intervals }: ColumnPart): Steps<FieldReader> {
    for (const { from, to } of intervals) {
      for (let at = from; at < to; at++) {
        const passes = this.#passes(order[at]!);
        if (passes) yield this.#candidateOf(order[at]!);
        if (this.#options.turn.isOverAfter(passes ? SORT_COST : SLOT_COST)) yield;
      }
    }
  }

  /**
   * The positions that may follow the previous page. They include its last row, which later comparisons leave out. The
   * caller clips `Infinity`.
   */
  #intervalAfterCursor(column: Column): Interval {
    const { after } = this.#options.selection;
    if (after === undefined) return EVERYWHERE;
    const key = column.keyOf(after(column.field) ?? null);
    const id = this.#isOrderedById(column, key) ? (after("id") as string) : undefined;
    const { from, to } = column.intervalOf(key, id);
    return this.#isReversed ? { from: 0, to } : { from, to: Infinity };
  }

  /**
   * Whether a slot was current at the start, meets the indexed conditions, and is not hidden by a deleted parent row.
   */
  #passes(slot: number): boolean {
    // An order that was sorted after the start can have later slots.
    if (slot >= this.#slotCount) return false;
    if (!this.#options.index.slots.wasCurrent(slot, this.#endedCount)) return false;
    for (const filter of this.#filters) if (!filter.holds(this.#valueOf(filter.column, slot))) return false;
    return this.#options.selection.hidden?.has(this.#options.index.slots.ids.at(slot)) !== true;
  }

  #candidateOf(slot: number): FieldReader {
    const { index, columns } = this.#options;
    // Sorting asks for a value many times, so a long text is read from its row only once.
    let longTexts: Map<string, Json> | undefined;
    return (name) => {
      if (name === "id") return index.slots.ids.at(slot);
      const column = columns.get(name)!;
      // Arrays and objects all sort the same, so only a shortened text needs its row.
      const key = column.keys[slot];
      if (typeof key !== "string" || isExact(key)) return key;
      longTexts ??= new Map();
      if (!longTexts.has(name)) longTexts.set(name, this.#valueOf(column, slot));
      return longTexts.get(name);
    };
  }

  /** Returns the whole value, for which it reads the row unless the key is exact. */
  #valueOf({ keys, field }: Column, slot: number): Json {
    const key = keys[slot]!;
    if (isExact(key)) return key;
    const { context, selection, index, turn } = this.#options;
    const row = new StoredRow(context.read, { table: selection.table, id: index.slots.ids.at(slot) });
    turn.spend(row.cost);
    const value = row.exists ? (readerOf(row, selection)(field) ?? null) : null;
    // The row may have changed during a pause. It must not leave its place in the order, so its old key then counts.
    // For a list, the caller checks the row again.
    return compareValues(keyOf(value), key) === 0 ? value : key;
  }

  /**
   * Whether the query orders the rows with this key by id, as the column does. It does not if it sorts by a further
   * field, or if the key is a shortened text, whose rest decides.
   */
  #isOrderedById(column: Column, key: Json): boolean {
    return this.#options.selection.orderBy.length === 1 && column.decidesOrder(key);
  }

  get #isReversed(): boolean {
    return this.#options.selection.orderBy[0]!.startsWith("-");
  }
}

function sizeOf({ intervals }: ColumnPart): number {
  return intervals.reduce((sum, { from, to }) => sum + to - from, 0);
}

/**
 * Gives the same answers as `holds`. For speed, it looks up the values of `in`, of which there can be thousands, in a
 * set.
 */
function testOf(condition: Condition): Filter["holds"] {
  if (typeof condition !== "object" || condition?.in === undefined) return (value) => holds(condition, value);
  const { in: values, ...otherOperators } = condition;
  const among = new Set<Json>(values);
  return (value) => among.has(value) && holds(otherOperators, value);
}
