/**
 * The values that the rows of a table have in one field, in memory, and their order. Queries filter and sort by it
 * without reading the rows. Core; no I/O.
 *
 * A *slot* is the number of a row in the index of its table. For each slot, a column keeps a *key*: the value, or a
 * shortened form if that is large. `order` lists the slots sorted by key, and then by id. For example:
 *
 *   ids    "a"  "b"  "c"
 *   keys    7    2    7
 *   order   1    0    2     so the rows with the key 7 are in the interval { from: 1, to: 3 }
 *
 * A column for an order by a language sorts texts by its rules, and keeps as much of them as those compare. It serves
 * only that order, and no condition.
 *
 * The table's index fills in the keys. Sorting is done on demand, in steps between which a search can pause. A
 * query for few rows first sorts only the *head* of the order; see column-head.ts.
 */
import { partitionPoint } from "@lattice/model/internal/partition-point";
import type { StateRange } from "@lattice/store";
import { COLLATED_UNIT_COUNT_MAX, INDEXED_ELEMENT_COUNT_MAX, INDEXED_UNIT_COUNT_MAX } from "../limits.ts";
import type { OrderTerm } from "../order-term.ts";
import { compareValues, type Condition, type Json, type Operators } from "../query.ts";
import { valuesOf, type ScannedRow } from "../state/scan.ts";
import type { StoredRow } from "../state/stored-row.ts";
import { HEAD_PART, headOf, type ColumnHead } from "./column-head.ts";
import type { IdList } from "./id-list.ts";
import { orderOf, rankKeys, type RankedKeys } from "./ranked-keys.ts";
import { pick, type Compare, type Work } from "./sorted-places.ts";

/** Positions in the order of a column, from `from` up to, but without, `to`. */
export interface Interval {
  readonly from: number;
  readonly to: number;
}

export interface ColumnOptions {
  readonly field: string;
  /** The value that counts for the rows that lack the field. */
  readonly fallback: Json;
  readonly compareTexts?: OrderTerm["compareTexts"];
  readonly ids: IdList;
  readonly unread: StateRange;
}

/** What a query needs of an order. */
export interface OrderNeed {
  readonly isReversed: boolean;
  readonly limit: number;
}

/** The key of any object, and of an array that is too large to keep. `isExact` recognizes it by its identity. */
const LARGE: Json = Object.freeze({});
const SLOTS_PER_SORT_STEP = 2048;
/** Merging one slot into an order is as much work as this many items in a step of the first sort. */
const ITEMS_PER_SLOT = 8;

// Values sort as null, booleans, numbers, texts, and then arrays and objects, which are all equal.
const LOWEST_NUMBER = -Infinity;
const LOWEST_TEXT = "";

/** What a column keeps of a value. Keys sort as their values do, but several values can share one. */
export function keyOf(value: Json): Json {
  if (typeof value === "string") return startOf(value, INDEXED_UNIT_COUNT_MAX);
  if (typeof value !== "object" || value === null) return value;
  // A short, flat array is kept whole, so that the operator `has` need not read the row.
  const isSmallArray =
    Array.isArray(value) &&
    value.length <= INDEXED_ELEMENT_COUNT_MAX &&
    (value as Json[]).every((each) => typeof each !== "object" && isExact(each));
  return isSmallArray ? value : LARGE;
}

function startOf(text: string, unitCount: number): string {
  // The engine would let a slice share, and so keep alive, the memory of the whole text. `structuredClone` copies it.
  return text.length <= unitCount ? text : structuredClone(text.slice(0, unitCount));
}

/** Whether a key is certainly the whole value. A text of the full length may have been shortened. */
export function isExact(key: Json): boolean {
  return typeof key === "string" ? key.length < INDEXED_UNIT_COUNT_MAX : key !== LARGE;
}

/**
 * Whether a condition names values or bounds, so that the rows which meet it lie in a few intervals of the order. A
 * plain value means "equal".
 */
export function isNarrow(condition: Condition): boolean {
  if (typeof condition !== "object" || condition === null) return true;
  const { in: among, gt, gte, lt, lte } = condition;
  return (among ?? gt ?? gte ?? lt ?? lte) !== undefined;
}

export class Column {
  readonly field: string;
  readonly #fallback: Json;
  readonly #compareTexts: OrderTerm["compareTexts"];
  /** The id of each slot. The table's index shares this list with all its columns, and appends to it. */
  readonly #ids: IdList;
  /** The key of each slot. Once it is filled in, it stays, because a row whose value changes gets a new slot. */
  keys: Json[] = [];
  /** The part of the table that the index has yet to scan for this column. Undefined when that is done. */
  unread: StateRange | undefined;
  /**
   * The slots that are sorted so far: always those with the lowest numbers. The array is replaced and never changed, so
   * a paused search can keep it.
   */
  order: Int32Array = new Int32Array();
  /** While it is in progress. */
  #firstSort: Work<Int32Array> | undefined;
  /**
   * By `isReversed`, while the order is not sorted. Each end gets only one head, or "none" if that would be too large. If it
   * does not serve a search, the whole order is sorted.
   */
  readonly #heads = new Map<boolean, ColumnHead | "none">();
  /** Those that are in progress, likewise. */
  readonly #headSorts = new Map<boolean, Work<ColumnHead | undefined>>();

  constructor(options: ColumnOptions) {
    this.field = options.field;
    this.#fallback = options.fallback;
    this.#compareTexts = options.compareTexts;
    this.#ids = options.ids;
    this.unread = options.unread;
  }

  /** Fills a new column with the saved keys of the first slots, whose ids must rise. */
  load(saved: RankedKeys): void {
    const { codes } = saved;
    // This shortens long ids, and gives back to `LARGE` the identity that it has lost in JSON.
    const values = saved.values.map((key) => this.keyOf(key));
    this.keys = pick(values, codes);
    this.unread = undefined;
    this.takeOrder({ values, codes });
  }

  /** Sorts the first slots, whose ids must rise, by the ranks of their keys as they are saved. */
  takeOrder(ranked: RankedKeys): void {
    // The rules of a language differ between engines, so its order is never saved.
    if (this.#compareTexts === undefined) this.#setFirstOrder(orderOf(ranked, compareValues));
  }

  /** A stored null is a value, so only a missing field gets the fallback. */
  keyIn(row: Pick<StoredRow, "value">): Json {
    const value = row.value(this.field);
    return this.keyOf(value === undefined ? this.#fallback : value);
  }

  /** Like `keyIn`, for many rows of one batch. */
  keysIn(rows: readonly ScannedRow[]): Json[] {
    const unitCountMax = this.#compareTexts ? COLLATED_UNIT_COUNT_MAX : INDEXED_UNIT_COUNT_MAX;
    const values = valuesOf(rows, this.field, unitCountMax);
    return values.map((value) => this.keyOf(value === undefined ? this.#fallback : value));
  }

  keyOf(value: Json): Json {
    if (this.#compareTexts === undefined || typeof value !== "string") return keyOf(value);
    return startOf(value, COLLATED_UNIT_COUNT_MAX);
  }

  /** Whether a key has all of its value that the order compares. */
  decidesOrder(key: Json): boolean {
    return this.#compareTexts !== undefined || typeof key !== "string" || isExact(key);
  }

  compareKeys(a: Json, b: Json): number {
    return compareValues(a, b, this.#compareTexts);
  }

  set(slot: number, key: Json): void {
    // For speed, this fills the slots before it: a gap would make the engine turn the array into a slow dictionary.
    while (this.keys.length < slot) this.keys.push(null);
    this.keys[slot] = key;
  }

  /**
   * Does a step of sorting. Returns its work as a number of slots, which is 0 once the order is complete. The first
   * `risingCount` slots must have rising ids, as they do after a scan.
   */
  sortSome(risingCount: number): number {
    this.#fillMissingKeys();
    if (this.order.length > 0 || risingCount === 0) return this.#mergeSome();

    this.#firstSort ??= this.#sortFirst(risingCount);
    const step = this.#firstSort.next();
    if (step.done !== true) return step.value / ITEMS_PER_SLOT;
    this.#setFirstOrder(step.value);
    return this.order.length / ITEMS_PER_SLOT;
  }

  /** Like `sortSome`, but it also returns 0 once there is a `headAt` the query's end, which will probably be enough. */
  sortSomeFor({ isReversed, limit }: OrderNeed, risingCount: number): number {
    const slotCount = this.#ids.length;
    // The size of a head is only an estimate, so the limit must be well below it.
    const isHeadEnough = 2 * limit <= slotCount * HEAD_PART;
    if (!isHeadEnough || this.order.length > 0) return this.sortSome(risingCount);
    if (this.#heads.has(isReversed)) return this.headAt(isReversed) ? 0 : this.sortSome(risingCount);

    this.#fillMissingKeys();
    const compareSlots = this.#compare.bind(this);
    const work =
      this.#headSorts.get(isReversed) ??
      headOf(this.keys, { isReversed, slotCount, compareKeys: this.#keyComparer, compareSlots });
    this.#headSorts.set(isReversed, work);
    const step = work.next();
    if (step.done !== true) return step.value / ITEMS_PER_SLOT;
    this.#headSorts.delete(isReversed);
    this.#heads.set(isReversed, step.value ?? "none");
    return 1;
  }

  /** Undefined unless that end has a head which knows all slots. */
  headAt(isReversed: boolean): ColumnHead | undefined {
    const head = this.#heads.get(isReversed);
    return head !== "none" && head?.slotCount === this.#ids.length ? head : undefined;
  }

  /** Whether a search has put off the sort of the whole order. */
  get isSortPostponed(): boolean {
    return this.#heads.size > 0;
  }

  /**
   * Returns where the slots that meet a narrow condition are, in order and without overlaps. The intervals may have
   * other slots too. For example, `gt` includes its bound, because a longer text can have the same key.
   */
  intervalsOf(condition: Condition): Interval[] {
    const operators: Operators =
      typeof condition === "object" && condition !== null ? condition : { in: [condition] };
    if (operators.in !== undefined) {
      // Long texts can share a key, and its interval must come only once.
      const keys = [...new Set(operators.in.map(keyOf))].sort(compareValues);
      return keys.map((key) => this.intervalOf(key));
    }

    // A range takes only values of the type of its bound. So an open end stops where that type does. If one side has
    // two bounds, either will do, because the caller checks each slot.
    const lower = operators.gt ?? operators.gte;
    const upper = operators.lt ?? operators.lte;
    const isOfNumbers = typeof (lower ?? upper) === "number";
    const lowestOfType = isOfNumbers ? LOWEST_NUMBER : LOWEST_TEXT;
    const lowestOfNextType = isOfNumbers ? LOWEST_TEXT : LARGE;
    const { from } = this.intervalOf(lower === undefined ? lowestOfType : keyOf(lower));
    const to =
      upper === undefined ? this.intervalOf(lowestOfNextType).from : this.intervalOf(keyOf(upper)).to;
    // If the lower bound is above the upper one, the interval is empty.
    return [{ from, to: Math.max(from, to) }];
  }

  /**
   * Returns where the slots with this key are, or would be. With an id, it returns only those of that row, which can
   * have several because old slots stay.
   */
  intervalOf(key: Json, id?: string): Interval {
    const sideOf = (slot: number): number =>
      this.compareKeys(this.keys[slot]!, key) ||
      (id === undefined ? 0 : compareValues(this.#ids.at(slot), id));
    const from = firstWhere(this.order, (slot) => sideOf(slot) >= 0, 0);
    return { from, to: firstWhere(this.order, (slot) => sideOf(slot) > 0, from) };
  }

  /**
   * A slot has no key if its row changed or was deleted before this column was filled. It gets null, only so that it can
   * be sorted. Searches skip such a slot.
   */
  #fillMissingKeys(): void {
    while (this.keys.length < this.#ids.length) this.keys.push(null);
  }

  /** `rankKeys` recognizes `compareValues`, for which it has a faster way. */
  get #keyComparer(): Compare<Json> {
    return this.#compareTexts ? this.compareKeys.bind(this) : compareValues;
  }

  /** These slots are in the order of their ids already, so only their keys need comparing. */
  *#sortFirst(count: number): Work<Int32Array> {
    const compare = this.#keyComparer;
    return orderOf(yield* rankKeys(this.keys.slice(0, count), compare), compare);
  }

  #setFirstOrder(order: Int32Array): void {
    this.order = order;
    this.#firstSort = undefined;
    this.#heads.clear();
    this.#headSorts.clear();
  }

  /** Merges some of the slots that the order lacks into it, and returns their number. */
  #mergeSome(): number {
    const old = this.order;
    const newCount = Math.min(SLOTS_PER_SORT_STEP, this.#ids.length - old.length);
    if (newCount === 0) return 0;
    const slots = Array.from({ length: newCount }, (_, at) => old.length + at);

    // For each new slot, copy the old ones that come before it.
    const order = new Int32Array(old.length + newCount);
    let oldCopied = 0;
    for (const [newCopied, slot] of slots.sort((a, b) => this.#compare(a, b)).entries()) {
      const position = this.#placeOf(slot, oldCopied);
      // The test only saves creating an empty view.
      if (position > oldCopied) order.set(old.subarray(oldCopied, position), oldCopied + newCopied);
      order[position + newCopied] = slot;
      oldCopied = position;
    }
    order.set(old.subarray(oldCopied), oldCopied + newCount);
    this.order = order;
    return newCount;
  }

  /** The position in the order at which a new slot belongs. It is not before `from`. */
  #placeOf(slot: number, from: number): number {
    return firstWhere(this.order, (other) => this.#compare(other, slot) > 0, from);
  }

  #compare(a: number, b: number): number {
    return this.compareKeys(this.keys[a]!, this.keys[b]!) || compareValues(this.#ids.at(a), this.#ids.at(b));
  }
}

/**
 * Returns the first position in `order`, from `from` on, at whose slot `holds` is true. It must be true at all later
 * positions too.
 */
function firstWhere(order: Int32Array, holds: (slot: number) => boolean, from: number): number {
  return partitionPoint(from, order.length, (place) => !holds(order[place]!));
}
