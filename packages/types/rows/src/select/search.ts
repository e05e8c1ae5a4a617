/**
 * The query planner: lists or counts the rows of a query, in the cheapest way that it finds. Core; no I/O.
 *
 * A list takes its *candidates* from the first of these sources that applies:
 *
 *   1. the ids that the query names
 *   2. the texts of a searched field, which are kept in memory, if few rows match there or the order is by id
 *   3. a scan of the table, if the query is ordered by id and has no condition for the index
 *   4. the table's index in memory, or a scan if that index keeps getting dropped
 *
 * A source may offer too many. Each candidate is read from the state and checked against the whole query, so all
 * sources give the same rows. A *cursor*, `selection.after`, is the last row of the previous page.
 *
 * The generators yield undefined when it is time for a pause, during which others can write. A row that changes then
 * may be missing or come twice, but all others come once.
 */
import type { StateRange } from "@lattice/store";
import { INDEXED_CHECK_COUNT_MAX } from "../limits.ts";
import { idProblem } from "../names.ts";
import { orderTermOf } from "../order-term.ts";
import { compareRows, matches, type FieldReader } from "../query.ts";
import { hasWideIds, rowCount } from "../state/catalog.ts";
import { rangeUnder, rowKey } from "../state/keys.ts";
import { scanBatch, type Batch } from "../state/scan.ts";
import { StoredRow } from "../state/stored-row.ts";
import { inOrder } from "./in-order.ts";
import { indexedConditions, indexedSearch, type Match } from "./indexed-search.ts";
import { orderedField, readerOf, type Selection } from "./selection.ts";
import type { IndexContext } from "./table-indexes.ts";
import { textCandidates } from "./text-candidates.ts";
import { Turn, type Steps } from "./turn.ts";

// A *miss* is a candidate that was read in vain, usually because of a condition that the index does not check. After
// `MISS_COUNT_BASE` misses plus `MISS_PART_MAX` of the table's rows, one scan is cheaper than reading further rows one
// by one.
const MISS_COUNT_BASE = 64;
const MISS_PART_MAX = 1 / 32;
/** Reading a row from the state costs as much as passing this many rows in the index. */
const SLOTS_PER_ROW = 64;
// The work for each id and each candidate, besides that of reading the row. `Turn` adds it up to know when to pause.
const ID_COST = 1;
const CANDIDATE_COST = 1 / 4;

export class Search {
  readonly #context: IndexContext;
  readonly #selection: Selection;
  readonly #turn = new Turn();

  constructor(context: IndexContext, selection: Selection) {
    this.#context = context;
    this.#selection = selection;
  }

  /** Yields the rows in the query's order. It does not stop at the limit, which only guides the plan. */
  *rows(): Steps<StoredRow> {
    const context = this.#context;
    const selection = this.#selection;
    const turn = this.#turn;

    const namedIds = this.#namedIds();
    // A single row needs no sorting, unless it must be compared with a cursor.
    if (namedIds?.length === 1 && selection.after === undefined) return yield* this.#readMatching(namedIds);
    if (namedIds !== undefined) return yield* this.#sorted(namedIds);

    const tableSize = rowCount(context.read, selection.table);
    // A request can name any table. This keeps one without rows from getting an index in memory.
    if (tableSize === 0) return;

    const textIds = yield* textCandidates(context, selection, turn);
    if (textIds !== undefined && this.#isCheaperToSort(textIds.size, tableSize))
      return yield* this.#sorted(textIds);

    if (this.#isInOrderOfKeys) return yield* this.#readMatching(this.#scan(this.#rangeAfterCursor));

    const search = yield* indexedSearch(context, selection, { turn, isOrdered: true });
    // `search` is undefined if the index keeps getting dropped. If `textIds` were too many to sort, they still help
    // below: rows that are not among them need not be read.
    const scanAll = (): Steps<FieldReader> => this.#candidatesOf(this.#scan(rangeUnder(selection.table)));
    const candidates = search?.candidates() ?? inOrder(scanAll, selection);
    yield* this.#confirmed(candidates, MISS_COUNT_BASE + tableSize * MISS_PART_MAX, textIds);
  }

  *count(): Steps<never, number> {
    const context = this.#context;
    const selection = this.#selection;
    const turn = this.#turn;

    const tableSize = rowCount(context.read, selection.table);
    // `$or` counts as a condition here. `indexedConditions` leaves it out, so the index is never used to count a query
    // with `$or`.
    const conditionCount = Object.keys(selection.where).length;
    // All hidden rows exist and are of this table, so they can be subtracted.
    if (tableSize === 0 || conditionCount === 0) return tableSize - (selection.hidden?.size ?? 0);

    const ids = this.#namedIds() ?? (yield* textCandidates(context, selection, turn));
    // The index counts without reading the rows, so it must be able to check every condition.
    if (ids === undefined && indexedConditions(selection).length === conditionCount) {
      const search = yield* indexedSearch(context, selection, { turn, isOrdered: false });
      if (search !== undefined) return yield* search.count();
    }

    const matching = ids === undefined ? this.#scan(rangeUnder(selection.table)) : this.#readMatching(ids);
    let count = 0;
    for (const match of matching) {
      if (match === undefined) yield;
      else count += 1;
    }
    return count;
  }

  /**
   * Yields the rows that `count` counts, in no order, for a caller that looks at these fields. Without `fields`, each row
   * is read, as those of a circle must be.
   */
  *matches(fields: readonly string[] | undefined): Steps<Match> {
    const context = this.#context;
    const selection = this.#selection;
    const turn = this.#turn;
    if (rowCount(context.read, selection.table) === 0) return;

    const ids = this.#namedIds() ?? (yield* textCandidates(context, selection, turn));
    const fitsIndex =
      fields !== undefined &&
      fields.length <= INDEXED_CHECK_COUNT_MAX &&
      indexedConditions(selection).length === Object.keys(selection.where).length;
    if (ids === undefined && fitsIndex) {
      const search = yield* indexedSearch(context, selection, { turn, isOrdered: false, fields });
      if (search !== undefined) return yield* search.matches();
    }

    // An order by id keeps each row in its place, so that none comes twice.
    const rows = ids
      ? this.#readMatching(ids)
      : new Search(context, { ...selection, orderBy: ["id"] }).rows();
    for (const row of rows) yield row && { read: readerOf(row, selection) };
  }

  /**
   * Returns the ids to which `id: …` or `id: { in: […] }` limits the query. It drops invalid ones, which no row has,
   * including values that are not texts. Undefined if the query has no such condition.
   */
  #namedIds(): string[] | undefined {
    const { id } = this.#selection.where;
    if (id === undefined) return undefined;
    const named = typeof id === "object" && id !== null ? id.in : [id];
    return named && [...new Set(named as string[])].filter((each) => idProblem(each) === undefined);
  }

  /**
   * Sorting must read every candidate, unless it is by id. The alternative walks the index until it has passed `limit`
   * of them. Both are compared in rows read, and the 1 lets a single candidate always be sorted.
   */
  #isCheaperToSort(candidateCount: number, tableSize: number): boolean {
    const walkedCount = tableSize * Math.min(1, this.#selection.limit / candidateCount);
    return this.#isOrderedById || candidateCount <= 1 + walkedCount / SLOTS_PER_ROW;
  }

  /** Yields the matching rows of these ids in the query's order. An order by id is known without reading the rows. */
  #sorted(ids: Iterable<string>): Steps<StoredRow> {
    const selection = this.#selection;
    if (!this.#isOrderedById) return this.#confirmed(inOrder(() => this.#candidatesOf(ids), selection));

    const cursorId = selection.after?.("id") as string | undefined;
    const isReversed = selection.orderBy[0] === "-id";
    const isAfterCursor = (id: string): boolean =>
      cursorId === undefined || (isReversed ? id < cursorId : id > cursorId);
    const rest = [...ids].filter(isAfterCursor).sort();
    return this.#readMatching(isReversed ? rest.reverse() : rest);
  }

  get #isOrderedById(): boolean {
    const { field, language } = orderTermOf(this.#selection.orderBy[0]!);
    return field === "id" && language === undefined;
  }

  /**
   * Whether a scan of the state gives the query's order, and the index could not skip any row. The keys of the state
   * sort by UTF-8, and queries by UTF-16. The two differ only for ids with letters such as emoji, which the table
   * counts under `WIDE_IDS`.
   */
  get #isInOrderOfKeys(): boolean {
    const { table } = this.#selection;
    return (
      this.#isOrderedById &&
      indexedConditions(this.#selection).length === 0 &&
      !hasWideIds(this.#context.read, table)
    );
  }

  /**
   * The keys that follow the previous page of a query by id. A row can have several keys, so it skips all of the last
   * row's.
   */
  get #rangeAfterCursor(): StateRange {
    const { table, orderBy, after } = this.#selection;
    const ofTable = rangeUnder(table);
    const reverse = orderBy[0] === "-id";
    if (after === undefined) return { ...ofTable, reverse };
    const ofLastRow = rangeUnder(rowKey({ table, id: after("id") as string }));
    return reverse ? { ...ofTable, lt: ofLastRow.gte, reverse } : { ...ofTable, gte: ofLastRow.lt };
  }

  /**
   * Yields the ids of the rows that match. The rows of a batch read their values lazily, and the state may change at
   * each `yield`. So it checks a whole batch first, and passes on only ids.
   */
  *#scan(start: StateRange): Steps<string> {
    const selection = this.#selection;
    let range: StateRange | undefined = start;
    while (range !== undefined) {
      const batch: Batch = scanBatch(this.#context.read, range);
      const found = batch.rows.filter(
        (row) => row.exists && matches(selection.where, readerOf(row, selection)),
      );
      for (const { id } of found) if (selection.hidden?.has(id) !== true) yield id;
      if (this.#turn.isOverAfter(batch.cost)) yield;
      range = batch.rest;
    }
  }

  /**
   * Reads the rows of these ids, and yields those that match. An undefined id is a request for a pause, and is passed
   * on.
   */
  *#readMatching(ids: Iterable<string | undefined>): Steps<StoredRow> {
    for (const id of ids) {
      if (id === undefined) {
        yield;
        continue;
      }
      const row = this.#rowIfMatching(id);
      if (row !== undefined) yield row;
      if (this.#turn.isOverAfter(ID_COST)) yield;
    }
  }

  /**
   * Rows can be large. So while they are sorted, each is only a function that returns its id and the values of the
   * order.
   */
  *#candidatesOf(ids: Iterable<string | undefined>): Steps<FieldReader> {
    const names = ["id", ...this.#selection.orderBy.map(orderedField)];
    for (const row of this.#readMatching(ids)) {
      if (row === undefined) {
        yield;
        continue;
      }
      const read = readerOf(row, this.#selection);
      const values = new Map(names.map((name) => [name, read(name)]));
      // An arrow function would share this scope, and could keep the whole row in memory. A bound method holds only the
      // map.
      yield values.get.bind(values);
    }
  }

  /**
   * Reads the rows of sorted candidates. It yields those that match, and that no write has moved to another place in
   * the order: a row must still compare as equal to its candidate.
   *
   * `knownIds` has all rows that may match, so others need not be read. If it is missing and more than `missCountMax`
   * candidates fail, one scan provides it.
   */
  *#confirmed(
    candidates: Steps<FieldReader>,
    missCountMax = Infinity,
    knownIds?: ReadonlySet<string>,
  ): Steps<StoredRow> {
    const selection = this.#selection;
    let possibleIds = knownIds;
    let missCount = 0;
    for (const candidate of candidates) {
      if (candidate === undefined) {
        yield;
        continue;
      }
      const id = candidate("id") as string;
      if (this.#turn.isOverAfter(CANDIDATE_COST)) yield;
      if (possibleIds?.has(id) === false) continue;

      const row = this.#rowIfMatching(id);
      if (row !== undefined && compareRows(selection.orderBy, readerOf(row, selection), candidate) === 0) {
        yield row;
      } else {
        missCount += 1;
        if (missCount > missCountMax) possibleIds ??= yield* this.#allMatchingIds();
      }
      // The scan or the search in texts has found no row at all, so the remaining candidates need no look.
      if (possibleIds?.size === 0) return;
    }
  }

  *#allMatchingIds(): Steps<never, ReadonlySet<string>> {
    const ids = new Set<string>();
    for (const id of this.#scan(rangeUnder(this.#selection.table))) {
      if (id === undefined) yield;
      else ids.add(id);
    }
    return ids;
  }

  /** `hidden` has the rows that count as deleted because a parent row is. */
  #rowIfMatching(id: string): StoredRow | undefined {
    if (this.#selection.hidden?.has(id) === true) return undefined;
    const row = new StoredRow(this.#context.read, { table: this.#selection.table, id });
    this.#turn.spend(row.cost);
    return row.exists && matches(this.#selection.where, readerOf(row, this.#selection)) ? row : undefined;
  }
}
