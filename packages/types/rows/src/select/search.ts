/**
 * Finds the rows of a query, in its order. Core; no I/O.
 *
 * If a short probe shows that few rows meet one of the conditions, it reads and sorts those. Otherwise it walks the index of
 * the first order field. The indexes only choose which rows to read: query.ts decides about each.
 *
 * It yields undefined when it is time for a pause. A row that changes meanwhile may be missing or come twice, but all others
 * come once.
 */
import type { StateReader } from "@lattice/store";
import { TURN_COST_MAX } from "../limits.ts";
import { compareRows, holds, matches, type FieldReader } from "../query.ts";
import { rowCount } from "../state/catalog.ts";
import { encodeUnits, isCut, RANK, sortKey } from "../state/sort-key.ts";
import { StoredRow } from "../state/stored-row.ts";
import {
  ALL_VALUES,
  FieldIndex,
  overlap,
  spanOf,
  type Entry,
  type Narrowing,
  type Span,
} from "./field-index.ts";
import { orderedField, readerOf, type Selection } from "./selection.ts";

type Found = Iterable<StoredRow | undefined>;

/** A condition that only rows in its spans can meet. */
interface Filter extends Narrowing {
  readonly field: string;
  readonly index: FieldIndex;
}

/** A row that waits to be sorted. A large one is dropped and read again. */
interface Ranked {
  readonly order: FieldReader;
  readonly take: () => StoredRow | undefined;
}

const PROBE_COUNT_MAX = 2000;
/** With more keys, reading the row is cheaper than looking each up. */
const LOOKUP_COUNT_MAX = 8;
const SORT_STEP_COUNT = 1000;
const KEPT_WEIGHT_MAX = 8 << 10;

export class Search {
  readonly #read: StateReader;
  readonly #selection: Selection;
  readonly #rowCount: number;
  readonly #filters: Filter[] = [];
  /** The first order field. */
  readonly #field: string;
  readonly #isReversed: boolean;
  #cost = 0;

  constructor(read: StateReader, selection: Selection) {
    const { table, where, orderBy } = selection;
    this.#read = read;
    this.#selection = selection;
    this.#rowCount = rowCount(read, table);
    this.#field = orderedField(orderBy[0]!);
    this.#isReversed = this.#field !== orderBy[0];
    for (const [field, condition] of Object.entries(where)) {
      const index = this.#index(field);
      const narrowing = this.#takesMissing(field, index) ? undefined : index.narrow(condition);
      if (narrowing !== undefined) this.#filters.push({ ...narrowing, field, index });
    }
  }

  *rows(): Found {
    const few = yield* this.#probe();
    yield* few === undefined ? this.#walk() : this.#sorted(few);
  }

  /** Yields the ids of the rows, in no order. It reads no row if the indexes can tell. */
  *ids(): Iterable<string | undefined> {
    const conditions = Object.values(this.#selection.where);
    const isPlain = conditions.every((condition) => typeof condition !== "object" || condition === null);
    const isExact =
      isPlain &&
      this.#filters.length === conditions.length &&
      !this.#filters.some(({ keys }) => isCut(keys![0]!));
    const [first, ...others] = this.#filters;
    const few = yield* this.#probe();
    const ids = few ?? idsOf((first?.index ?? this.#index("id")).entries(first?.spans ?? [ALL_VALUES]));
    for (const id of ids) {
      if (
        isExact ? this.#passes(id, few === undefined ? others : this.#filters) : this.#match(id) !== undefined
      )
        yield id;
      if (this.#isPauseDue()) yield undefined;
    }
  }

  /** Returns the ids of the narrowest filter, if reading them all is cheaper than a walk. */
  *#probe(): Generator<undefined, Iterable<string> | undefined> {
    const { limit } = this.#selection;
    // A walk passes limit × rows ÷ matches keys, and a row costs as much as eight of them.
    let countMax = Math.min(PROBE_COUNT_MAX, Math.sqrt((limit * (this.#rowCount + 1)) / 8));
    let fewest: Set<string> | undefined;
    for (const { index, spans } of this.#filters) {
      const ids = new Set<string>();
      for (const { id } of index.entries(spans)) {
        if (ids.add(id).size > countMax) break;
        if (this.#isPauseDue()) yield undefined;
      }
      if (ids.size <= countMax) [fewest, countMax] = [ids, ids.size];
    }
    return fewest;
  }

  /** The rows that lack the field belong between the others, at the key of its default. */
  *#walk(): Found {
    const index = this.#index(this.#field);
    const own = this.#filters.find(
      ({ field, spans }) => field === this.#field && spans[0]?.[0][0] !== RANK.element,
    );
    const spans = overlap(own?.spans ?? [ALL_VALUES], this.#rest());
    if (!this.#takesMissing(this.#field, index)) return yield* this.#walkSpans(index, spans);
    const key = sortKey(this.#selection.defaults.get(this.#field) ?? null);
    const [gte, lt] = spanOf(key);
    const sides = [overlap(spans, [ALL_VALUES[0], gte]), overlap(spans, [lt, ALL_VALUES[1]])];
    if (this.#isReversed) sides.reverse();
    yield* this.#walkSpans(index, sides[0]!);
    if (overlap(spans, [gte, lt]).length > 0) yield* this.#walkDefault(index, key);
    yield* this.#walkSpans(index, sides[1]!);
  }

  *#walkSpans(index: FieldIndex, spans: readonly Span[]): Found {
    let group: { readonly key: string; readonly ids: string[] } | undefined;
    for (const { key, id } of index.entries(spans, this.#isReversed)) {
      if (group !== undefined && group.key !== key) {
        yield* this.#sorted(group.ids, group.key);
        group = undefined;
      }
      if (this.#isOrderedById(key)) yield* this.#unsorted([id], key);
      else {
        (group ??= { key, ids: [] }).ids.push(id);
        if (this.#isPauseDue()) yield undefined;
      }
    }
    if (group !== undefined) yield* this.#sorted(group.ids, group.key);
  }

  /** Only the index of ids has the rows that lack the field. If they are rare, the other rows are ruled out unread. */
  *#walkDefault(index: FieldIndex, key: string): Found {
    const { limit, after } = this.#selection;
    const others = new Set<string>();
    if (!this.#isOrderedById(key) || index.missingCount < 8 * limit) {
      for (const entry of index.entries([ALL_VALUES])) {
        if (entry.key !== key) others.add(entry.id);
        if (this.#isPauseDue()) yield undefined;
      }
    }
    const isResumed = after !== undefined && this.#isOrderedById(key) && this.#keyOf(after) === key;
    const span = isResumed ? this.#beyond(sortKey(after("id")!), after("id") as string) : ALL_VALUES;
    const ids: string[] = [];
    for (const { id } of this.#index("id").entries([span], this.#isReversed)) {
      if (this.#isPauseDue()) yield undefined;
      if (others.has(id)) continue;
      if (this.#isOrderedById(key)) yield* this.#unsorted([id], key);
      else ids.push(id);
    }
    yield* this.#sorted(ids, key);
  }

  *#unsorted(ids: Iterable<string>, key: string | undefined, after = this.#selection.after): Found {
    for (const id of ids) {
      const row = this.#match(id);
      const read = row && readerOf(row, this.#selection);
      const isHere = read !== undefined && (key === undefined || this.#keyOf(read) === key);
      if (isHere && (after === undefined || compareRows(this.#selection.orderBy, read, after) > 0)) yield row;
      if (this.#isPauseDue()) yield undefined;
    }
  }

  /** Keeps only the rows that the caller will probably take, and passes over the ids again if it takes more. */
  *#sorted(ids: Iterable<string>, key?: string): Found {
    const { orderBy, limit } = this.#selection;
    const count = limit + 1;
    for (let { after } = this.#selection; ;) {
      let best: Ranked[] = [];
      const trim = (): Ranked[] =>
        best.sort((a, b) => compareRows(orderBy, a.order, b.order)).slice(0, count);
      let addedCount = 0;
      for (const row of this.#unsorted(ids, key, after)) {
        if (row === undefined) yield undefined;
        else {
          best.push(this.#ranked(row));
          if (++addedCount % Math.min(SORT_STEP_COUNT, count) === 0) best = trim();
        }
      }
      best = trim();
      for (const { take } of best) {
        const row = take();
        if (row !== undefined) yield row;
      }
      if (best.length < count) return;
      after = best.at(-1)!.order;
    }
  }

  #ranked(row: StoredRow): Ranked {
    const read = readerOf(row, this.#selection);
    const values = new Map(
      ["id", ...this.#selection.orderBy.map(orderedField)].map((name) => [name, read(name)]),
    );
    const order: FieldReader = values.get.bind(values);
    return { order, take: row.weight <= KEPT_WEIGHT_MAX ? keeping(row) : this.#rereading(row.id, order) };
  }

  #rereading(id: string, order: FieldReader): Ranked["take"] {
    return () => {
      const row = this.#match(id);
      return row && compareRows(this.#selection.orderBy, readerOf(row, this.#selection), order) === 0
        ? row
        : undefined;
    };
  }

  #match(id: string): StoredRow | undefined {
    if (!this.#passes(id)) return undefined;
    const row = new StoredRow(this.#read, { table: this.#selection.table, id });
    this.#cost += row.cost;
    return row.exists && matches(this.#selection.where, readerOf(row, this.#selection)) ? row : undefined;
  }

  /** The entries of one value lie close together, and the rows do not. */
  #passes(id: string, filters: readonly Filter[] = this.#filters): boolean {
    this.#cost += filters.length;
    return filters.every(
      ({ index, keys }) =>
        keys === undefined || keys.length > LOOKUP_COUNT_MAX || keys.some((key) => index.has(key, id)),
    );
  }

  /** The entries of the order field that may come after the cursor. */
  #rest(): Span {
    const { after } = this.#selection;
    if (after === undefined) return ALL_VALUES;
    const key = this.#keyOf(after);
    if (this.#isOrderedById(key)) return this.#beyond(key, after("id") as string);
    return this.#isReversed ? [ALL_VALUES[0], spanOf(key)[1]] : [spanOf(key)[0], ALL_VALUES[1]];
  }

  #beyond(key: string, id: string): Span {
    const entry = `${key}\0${encodeUnits(id)}`;
    return this.#isReversed ? [ALL_VALUES[0], entry] : [`${entry}\0`, ALL_VALUES[1]];
  }

  /** Whether the rows with this key are in the order of their ids, as in the index. */
  #isOrderedById(key: string): boolean {
    return this.#field === "id" || (this.#selection.orderBy.length === 1 && !isCut(key));
  }

  #keyOf(read: FieldReader): string {
    return sortKey(read(this.#field) ?? null);
  }

  #takesMissing(field: string, { missingCount }: FieldIndex): boolean {
    const { where, defaults } = this.#selection;
    return (
      missingCount > 0 && (!Object.hasOwn(where, field) || holds(where[field]!, defaults.get(field) ?? null))
    );
  }

  #index(field: string): FieldIndex {
    return new FieldIndex(this.#read, { table: this.#selection.table, field });
  }

  /** Counts one key. */
  #isPauseDue(): boolean {
    if (++this.#cost < TURN_COST_MAX) return false;
    this.#cost = 0;
    return true;
  }
}

function keeping(row: StoredRow): Ranked["take"] {
  return () => row;
}

function* idsOf(entries: Iterable<Entry>): Iterable<string> {
  for (const { id } of entries) yield id;
}
