/**
 * Finds the rows of a query, in its order. Core; no I/O.
 *
 * The candidates come from the ids that the query names, from a column of texts, from a scan, or from the index. query.ts then
 * decides about each. A row that changes during a pause may be missing or come twice, but all others come once.
 */
import type { StateRange } from "@lattice/store";
import { idProblem } from "../names.ts";
import { compareRows, matches, type FieldReader } from "../query.ts";
import { kindsOf, rowCount, WIDE_IDS } from "../state/catalog.ts";
import { rangeUnder, rowKey } from "../state/keys.ts";
import { scanBatch, type Batch } from "../state/scan.ts";
import { StoredRow } from "../state/stored-row.ts";
import { inOrder } from "./in-order.ts";
import { indexedConditions, indexedSearch } from "./indexed-search.ts";
import { orderedField, readerOf, type Selection } from "./selection.ts";
import type { IndexContext } from "./table-index.ts";
import { textCandidates } from "./text-candidates.ts";
import { Turn, type Steps } from "./turn.ts";

/** After reading this part of a table in vain, row by row, a search scans it. */
const MISSED_PART_MAX = 1 / 32;
const MISSED_COUNT_MIN = 64;
/** Reading a row costs as much as passing this many in the index. */
const SLOTS_PER_ROW = 64;

export class Search {
  readonly #context: IndexContext;
  readonly #selection: Selection;
  readonly #turn = new Turn();

  constructor(context: IndexContext, selection: Selection) {
    this.#context = context;
    this.#selection = selection;
  }

  *rows(): Steps<StoredRow> {
    const context = this.#context;
    const selection = this.#selection;
    const turn = this.#turn;
    const ids = this.#namedIds();
    if (ids?.length === 1 && selection.after === undefined) return yield* this.#read(ids);
    if (ids !== undefined) return yield* this.#sorted(ids);
    const count = rowCount(context.read, selection.table);
    if (count === 0) return;
    const found = yield* textCandidates(context, selection, turn);
    if (found !== undefined && this.#isFew(found.size, count)) return yield* this.#sorted(found);
    if (this.#isInOrderOfKeys) return yield* this.#read(this.#scan(this.#rest));
    const search = yield* indexedSearch(context, selection, { turn, isOrdered: true });
    const scanned = (): Steps<FieldReader> => this.#ordersOf(this.#scan(rangeUnder(selection.table)));
    yield* this.#confirmed(
      search?.candidates() ?? inOrder(scanned, selection),
      MISSED_COUNT_MIN + count * MISSED_PART_MAX,
      found,
    );
  }

  *count(): Steps<never, number> {
    const context = this.#context;
    const selection = this.#selection;
    const turn = this.#turn;
    const all = rowCount(context.read, selection.table);
    const { length } = Object.keys(selection.where);
    if (all === 0 || length === 0) return all - (selection.hidden?.size ?? 0);
    const ids = this.#namedIds() ?? (yield* textCandidates(context, selection, turn));
    const isIndexed = ids === undefined && indexedConditions(selection).length === length;
    const search = isIndexed
      ? yield* indexedSearch(context, selection, { turn, isOrdered: false })
      : undefined;
    if (search !== undefined) return yield* search.count();
    let count = 0;
    for (const found of ids === undefined ? this.#scan(rangeUnder(selection.table)) : this.#read(ids)) {
      if (found === undefined) yield;
      else count += 1;
    }
    return count;
  }

  #namedIds(): string[] | undefined {
    const { id } = this.#selection.where;
    const named = typeof id === "object" && id !== null ? id.in : id === undefined ? undefined : [id];
    return named && [...new Set(named as string[])].filter((each) => idProblem(each) === undefined);
  }

  /** Whether sorting the candidates is cheaper than walking the index until it has passed enough of them. */
  #isFew(foundCount: number, count: number): boolean {
    const passedCount = count * Math.min(1, this.#selection.limit / foundCount);
    return this.#isById || foundCount <= 1 + passedCount / SLOTS_PER_ROW;
  }

  #sorted(ids: Iterable<string>): Steps<StoredRow> {
    const selection = this.#selection;
    if (!this.#isById) return this.#confirmed(inOrder(() => this.#ordersOf(ids), selection));
    const last = selection.after?.("id") as string | undefined;
    const isReversed = selection.orderBy[0] !== "id";
    const rest = [...ids].filter((id) => last === undefined || (isReversed ? id < last : id > last)).sort();
    return this.#read(isReversed ? rest.reverse() : rest);
  }

  get #isById(): boolean {
    return orderedField(this.#selection.orderBy[0]!) === "id";
  }

  get #isInOrderOfKeys(): boolean {
    const { table } = this.#selection;
    return (
      this.#isById &&
      indexedConditions(this.#selection).length === 0 &&
      kindsOf(this.#context.read, table, WIDE_IDS).size === 0
    );
  }

  /** The keys after the cursor. */
  get #rest(): StateRange {
    const { table, orderBy, after } = this.#selection;
    const all = rangeUnder(table);
    const reverse = orderBy[0] !== "id";
    if (after === undefined) return { ...all, reverse };
    const last = rangeUnder(rowKey({ table, id: after("id") as string }));
    return reverse ? { ...all, lt: last.gte, reverse } : { ...all, gte: last.lt };
  }

  /** Yields the ids of the rows that meet the conditions. */
  *#scan(start: StateRange): Steps<string> {
    const selection = this.#selection;
    for (let range: StateRange | undefined = start; range !== undefined;) {
      const batch: Batch = scanBatch(this.#context.read, range);
      const found = batch.rows.filter(
        (row) => row.exists && matches(selection.where, readerOf(row, selection)),
      );
      for (const { id } of found) if (selection.hidden?.has(id) !== true) yield id;
      if (this.#turn.isOverAfter(batch.cost)) yield;
      range = batch.rest;
    }
  }

  *#read(ids: Iterable<string | undefined>): Steps<StoredRow> {
    for (const id of ids) {
      const row = id === undefined ? undefined : this.#match(id);
      if (row !== undefined) yield row;
      if (id === undefined || this.#turn.isOverAfter(1)) yield;
    }
  }

  /** Keeps only the values that decide the order, because rows can be large. */
  *#ordersOf(ids: Iterable<string | undefined>): Steps<FieldReader> {
    const names = ["id", ...this.#selection.orderBy.map(orderedField)];
    for (const row of this.#read(ids)) {
      const read = row && readerOf(row, this.#selection);
      const values = read && new Map(names.map((name) => [name, read(name)]));
      yield values?.get.bind(values);
    }
  }

  /** Yields the rows of the candidates that meet all conditions, and still have their place. Only those in `among` can. */
  *#confirmed(
    candidates: Steps<FieldReader>,
    missedCountMax = Infinity,
    among?: ReadonlySet<string>,
  ): Steps<StoredRow> {
    const selection = this.#selection;
    let missedCount = 0;
    let scanned = among;
    for (const candidate of candidates) {
      const id = candidate?.("id") as string | undefined;
      if (id === undefined || this.#turn.isOverAfter(1 / 4)) yield;
      if (id === undefined || scanned?.has(id) === false) continue;
      const row = this.#match(id);
      if (row !== undefined && compareRows(selection.orderBy, readerOf(row, selection), candidate!) === 0)
        yield row;
      else if (++missedCount > missedCountMax) scanned ??= yield* this.#allIds();
      if (scanned?.size === 0) return;
    }
  }

  *#allIds(): Steps<never, ReadonlySet<string>> {
    const ids = new Set<string>();
    for (const id of this.#scan(rangeUnder(this.#selection.table))) {
      if (id === undefined) yield;
      else ids.add(id);
    }
    return ids;
  }

  #match(id: string): StoredRow | undefined {
    if (this.#selection.hidden?.has(id) === true) return undefined;
    const row = new StoredRow(this.#context.read, { table: this.#selection.table, id });
    this.#turn.spend(row.cost);
    return row.exists && matches(this.#selection.where, readerOf(row, this.#selection)) ? row : undefined;
  }
}
