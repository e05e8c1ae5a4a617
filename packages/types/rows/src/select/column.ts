/** The values that the rows of a table have in one field, in memory, and their order. Core; no I/O. */
import type { StateRange } from "@lattice/store";
import { INDEXED_ELEMENT_COUNT_MAX, INDEXED_UNIT_COUNT_MAX } from "../limits.ts";
import { compareValues, type Condition, type Json } from "../query.ts";
import type { StoredRow } from "../state/stored-row.ts";

/** Places in the order of a column. */
export type Span = readonly [from: number, to: number];

/** Stands for an object, or for a large array. */
const LARGE: Json = Object.freeze({});
const SORT_STEP_COUNT = 2048;

/** What a column keeps of a value. Keys sort as their values do, but several values can share one. */
export function keyOf(value: Json): Json {
  // A slice would keep the whole text in memory.
  if (typeof value === "string")
    return isExact(value) ? value : structuredClone(value.slice(0, INDEXED_UNIT_COUNT_MAX));
  if (typeof value !== "object" || value === null) return value;
  const isSmall =
    Array.isArray(value) &&
    value.length <= INDEXED_ELEMENT_COUNT_MAX &&
    (value as Json[]).every((each) => typeof each !== "object" && isExact(each));
  return isSmall ? value : LARGE;
}

/** Whether a key is its value. */
export function isExact(key: Json): boolean {
  return typeof key === "string" ? key.length < INDEXED_UNIT_COUNT_MAX : key !== LARGE;
}

/** Whether the rows that meet a condition lie in few spans. */
export function isNarrow(condition: Condition): boolean {
  if (typeof condition !== "object" || condition === null) return true;
  const { in: among, gt, gte, lt, lte } = condition;
  return (among ?? gt ?? gte ?? lt ?? lte) !== undefined;
}

export class Column {
  readonly field: string;
  readonly #fallback: Json;
  /** By slot. The table's index appends to it. */
  readonly #ids: readonly string[];
  readonly keys: Json[] = [];
  /** The rows whose keys it has yet to get. */
  unread: StateRange | undefined;
  /** The first slots, by key and id. It is replaced and never changed, so a search can keep it across a pause. */
  order: Int32Array = new Int32Array();
  /** Whether each slot in the order has a higher id than the slot before it. */
  #hasRisingIds = true;

  /** `fallback` counts for the rows that lack the field. */
  constructor(options: { field: string; fallback: Json; ids: readonly string[]; unread: StateRange }) {
    this.field = options.field;
    this.#fallback = options.fallback;
    this.#ids = options.ids;
    this.unread = options.unread;
  }

  keyIn(row: Pick<StoredRow, "value">): Json {
    const value = row.value(this.field);
    return keyOf(value === undefined ? this.#fallback : value);
  }

  set(slot: number, key: Json): void {
    // A gap would turn the array into a slow dictionary.
    while (this.keys.length < slot) this.keys.push(null);
    this.keys[slot] = key;
  }

  /** Adds some of the slots that the order lacks, and returns their number. */
  sortSome(): number {
    const old = this.order;
    const length = Math.min(SORT_STEP_COUNT, this.#ids.length - old.length);
    if (length === 0) return 0;
    // A slot that has ended before its row was read has no key.
    while (this.keys.length < this.#ids.length) this.keys.push(null);
    const order = new Int32Array(old.length + length);
    let from = 0;
    let count = 0;
    for (const run of this.#runsOf(old.length, length)) {
      const to = this.#placeOf(run[0]!, from);
      if (to > from) order.set(old.subarray(from, to), from + count);
      order.set(run, to + count);
      from = to;
      count += run.length;
    }
    order.set(old.subarray(from), from + length);
    this.order = order;
    return length;
  }

  /** In order, and without overlaps. They have all slots that meet a narrow condition, and perhaps others. */
  spansOf(condition: Condition): Span[] {
    const {
      in: among,
      gt,
      gte,
      lt,
      lte,
    } = typeof condition === "object" && condition !== null ? condition : { in: [condition] };
    if (among !== undefined)
      return [...new Set(among.map(keyOf))].sort(compareValues).map((key) => this.spanOf(key));
    const lower = gt ?? gte;
    const upper = lt ?? lte;
    const isNumber = typeof (lower ?? upper) === "number";
    const [from] = this.spanOf(lower === undefined ? (isNumber ? -Infinity : "") : keyOf(lower));
    const to = upper === undefined ? this.spanOf(isNumber ? "" : LARGE)[0] : this.spanOf(keyOf(upper))[1];
    return [[from, Math.max(from, to)]];
  }

  /** The slots with this key. With an id, only that of this row. */
  spanOf(key: Json, id?: string): Span {
    const orderOf = (slot: number): number =>
      compareValues(this.keys[slot]!, key) || (id === undefined ? 0 : compareValues(this.#ids[slot]!, id));
    const from = firstWhere(this.order, (slot) => orderOf(slot) >= 0, 0);
    return [from, firstWhere(this.order, (slot) => orderOf(slot) > 0, from)];
  }

  /**
   * Sorts new slots into runs, within which no other slot belongs. A scan adds slots in the order of their ids, and most fields
   * have few values. So usually only the distinct keys need sorting.
   */
  #runsOf(first: number, length: number): number[][] {
    const slots = Array.from({ length }, (_, at) => first + at);
    const ids = this.#ids;
    this.#hasRisingIds &&= slots.every((slot) => slot === 0 || ids[slot - 1]! < ids[slot]!);
    if (!this.#hasRisingIds) return slots.sort((a, b) => this.#compare(a, b)).map((slot) => [slot]);
    // Arrays and objects all sort the same.
    const runs = Map.groupBy(slots, (slot) => (Array.isArray(this.keys[slot]) ? LARGE : this.keys[slot]!));
    return [...runs.keys()].sort(compareValues).map((key) => runs.get(key)!);
  }

  #placeOf(slot: number, from: number): number {
    return firstWhere(this.order, (other) => this.#compare(other, slot) > 0, from);
  }

  #compare(a: number, b: number): number {
    return compareValues(this.keys[a]!, this.keys[b]!) || compareValues(this.#ids[a]!, this.#ids[b]!);
  }
}

/** `holds` must be true from some place on. */
function firstWhere(order: Int32Array, holds: (slot: number) => boolean, from: number): number {
  let low = from;
  let high = order.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (holds(order[middle]!)) high = middle;
    else low = middle + 1;
  }
  return low;
}
