/**
 * The first rows of one query, in the app's memory. The team's `Follower` loads them, and passes on each
 * change of their table.
 *
 * A slice has exactly the matching rows up to its *edge*, which is the last row that the node sent. So it can place any
 * changed row without asking the node. The edge only marks a point in the order, and stays even if that row changes or
 * is deleted. A slice loads some rows beyond the query's limit, and needs the node again only when too few are left.
 *
 *     empty ── take ──► current ── outdate ──► outdated ── take all rows ──► current
 *       │                  │ grow
 *       └── startFrom ──► short ── take the rows after the edge ──► current
 *
 * `reset` leads back to `empty`. An `empty` slice may have saved rows as a preview, but ignores changes. The others
 * have rows and take changes. The rows of a `short` slice are right, and only too few. Those of an `outdated` slice
 * may be wrong.
 */
import { partitionPoint } from "@lattice/model/internal/partition-point";
import { compareRows, matches, type rowsV1 } from "@lattice/rows/client";
import { SPARE_ROW_COUNT } from "../limits.ts";
import type { People } from "../people/people.ts";
import type { TableSchema } from "../schema/table-schema.ts";
import { isAfterKey, sortKeyOf } from "./sort-key.ts";
import { requestFieldsOf, withDevices, type Selection } from "./selection.ts";
import type { StoredRow } from "./stored-row.ts";

/** The largest limit that a request can carry. */
const REQUEST_LIMIT_MAX = 2 ** 32 - 1;
/** How a request asks for all rows. */
const NO_LIMIT = 0;

/** The rows that a slice had when a page was last open. */
export interface SavedSlice {
  readonly rows: StoredRow[];
  readonly hasMore: boolean;
  /**
   * The position at which the store had exactly these rows, in hex. If it is undefined, they can be shown but
   * not continued.
   */
  readonly position: string | undefined;
}

/** The node's answer to the `query` of a slice. */
export interface QueryResult {
  readonly rows: StoredRow[];
  /** Whether the limit has left rows out. */
  hasMore: boolean;
  /** Whether the rows begin at the query's `after`. Saved rows never do. */
  isContinued?: boolean;
}

export class RowSlice {
  readonly schema: TableSchema;
  /** Whether anybody waits for the rows or shows them. When all slices must load again, such slices load first. */
  readonly isWatched: () => boolean;
  /** The selection as the app gave it, with people as authors. */
  readonly #asked: Selection;
  /** Slices of a table with the same key are parts of one list. */
  readonly #listKey: string;
  /** The selection for the node, with the devices of those people. */
  #selection: Selection;
  #rows: StoredRow[] = [];
  #byId = new Map<string, StoredRow>();
  /** Undefined if the slice has all matching rows. */
  #edge: StoredRow | undefined;
  /** How many rows the next load asks for. It is infinite for a query without a limit. */
  #wantedCount: number;
  #state: "empty" | "outdated" | "short" | "current" = "empty";
  #saved: SavedSlice | undefined;
  #version = 0;

  constructor(schema: TableSchema, selection: Selection, isWatched = (): boolean => false) {
    this.schema = schema;
    this.isWatched = isWatched;
    this.#asked = selection;
    this.#listKey = JSON.stringify([selection.where, selection.orderBy]);
    this.#selection = selection;
    this.#wantedCount = (selection.limit ?? Infinity) + SPARE_ROW_COUNT;
  }

  get selection(): Selection {
    return this.#selection;
  }

  /**
   * Looks up the devices of the people in `$author` conditions. Returns whether the selection has changed, so
   * that a load is due.
   */
  resolve(people: People): boolean {
    const before = JSON.stringify(this.#selection);
    this.#selection = withDevices(this.#asked, people);
    return JSON.stringify(this.#selection) !== before;
  }

  /** The rows in the order of the query. */
  get rows(): readonly StoredRow[] {
    return this.#rows;
  }

  /** Grows when the rows or the edge change. */
  get version(): number {
    return this.#version;
  }

  get isLoaded(): boolean {
    return this.#state !== "empty";
  }

  get needsLoad(): boolean {
    return this.#state !== "current";
  }

  /** Whether the node may have matching rows beyond the edge. */
  get hasMore(): boolean {
    return this.#edge !== undefined;
  }

  /** The query for the next load. */
  get query(): rowsV1.Query {
    const { orderBy, after } = this.selection;
    const edge = this.#state === "short" ? this.#edge : undefined;
    const limit = this.#wantedCount;
    return {
      ...requestFieldsOf(this.schema, this.selection),
      orderBy: [...orderBy],
      // The limit includes the known rows.
      limit: limit > REQUEST_LIMIT_MAX ? NO_LIMIT : limit,
      after: JSON.stringify(edge ? sortKeyOf(edge, orderBy) : after) ?? "",
      knownCount: edge ? this.#rows.length : 0,
    };
  }

  get(id: string): StoredRow | undefined {
    return this.#byId.get(id);
  }

  /** Set while the slice shows the rows that a page has saved before its reload. */
  get saved(): SavedSlice | undefined {
    return this.#saved;
  }

  /** Drops the rows. Until the next load, the slice has only the `saved` ones, if any. */
  reset(saved?: SavedSlice): void {
    // `load` puts the rows in place. It also clears `saved` and makes the slice `current`, so it must come first. Saved
    // rows get no edge yet: `saved.hasMore` counts only if the follower continues from them, and passes it to `load`.
    this.load(saved?.rows ?? [], false);
    this.#saved = saved;
    this.#state = "empty";
  }

  /**
   * Fills a new slice from the one of `others` that has most of its rows, as when an app has raised a limit. It then
   * asks the node only for the rest.
   */
  startFrom(others: Iterable<RowSlice>): void {
    const { orderBy, after } = this.selection;
    let best: { source: RowSlice; start: number; count: number } | undefined;
    for (const source of others) {
      const isRight = source.#state === "current" || source.#state === "short";
      if (!isRight || source.#listKey !== this.#listKey) continue;
      // The source must begin no later than this slice.
      const sourceAfter = source.selection.after;
      if (sourceAfter && isAfterKey((name) => sourceAfter[name], after, orderBy)) continue;
      const rows = source.#rows;
      const start = partitionPoint(0, rows.length, (at) => !this.#isAfterStart(rows[at]!));
      const count = rows.length - start;
      if (count > (best?.count ?? 0)) best = { source, start, count };
    }
    if (best === undefined) return;

    const { source, start, count } = best;
    const isCut = count > this.#wantedCount;
    this.load(source.#rows.slice(start, start + this.#wantedCount), isCut);
    if (!isCut) this.#edge = source.#edge;
    if (this.hasMore && count < this.#wantedCount) this.#state = "short";
  }

  /** Takes the answer to `query`. The changes of the same step must follow, because they correct it. */
  take({ rows, hasMore, isContinued }: QueryResult): void {
    if (isContinued && this.#state === "short") this.#append(rows, hasMore);
    else this.load(rows, hasMore);
  }

  #append(rows: readonly StoredRow[], hasMore: boolean): void {
    for (const row of rows) {
      // A row that has moved beyond the edge is among the changes too, which put it in its new place.
      if (this.#byId.has(row.id)) continue;
      this.#byId.set(row.id, row);
      this.#rows.push(row);
    }
    this.#version += 1;
    this.#edge = hasMore ? rows.at(-1) : undefined;
    this.#state = "current";
  }

  /** Takes over the array, in the order of the selection. `hasMore` says whether the limit has left rows out. */
  load(rows: StoredRow[], hasMore: boolean): void {
    this.#saved = undefined;
    this.#version += 1;
    this.#edge = hasMore ? rows.at(-1) : undefined;
    this.#byId = new Map(rows.map((row) => [row.id, row]));
    this.#rows = rows;
    this.#state = "current";
  }

  /**
   * Asks for a load of all rows, and keeps the rows until then. An `empty` slice needs a load anyway, and must go on ignoring
   * changes.
   */
  outdate(): void {
    if (this.isLoaded) this.#state = "outdated";
  }

  /**
   * Asks for further rows, at least as many as the slice has. A query calls this if it cannot fill its limit,
   * because rows have gone, or fail its `filter` or the schema.
   */
  grow(): void {
    this.#wantedCount = Math.max(this.#wantedCount, 2 * this.#rows.length);
    if (this.#state === "current") this.#state = "short";
  }

  /** Applies the new state of any row of the table. `row` is undefined if it was deleted. */
  change(id: string, row: StoredRow | undefined): void {
    const old = this.#byId.get(id);
    // A row that has not changed arrives as the same object.
    if (old === row || !this.isLoaded) return;
    if (old !== undefined) this.#rows.splice(this.#rows.indexOf(old), 1);
    const isPlaced = row !== undefined && this.place(row, this.#rows);
    // The row was not in the slice and does not enter it, so `version` must stay.
    if (!isPlaced && old === undefined) return;

    if (isPlaced) this.#byId.set(id, row);
    else this.#byId.delete(id);
    this.#version += 1;
    this.#trim();
  }

  /**
   * Rows that arrive before the edge would let a slice grow without bound. So at twice the wanted size, the slice drops
   * the rows beyond that size, and its last row becomes the edge.
   */
  #trim(): void {
    if (this.#rows.length <= 2 * this.#wantedCount) return;
    for (const dropped of this.#rows.splice(this.#wantedCount)) this.#byId.delete(dropped.id);
    this.#edge = this.#rows.at(-1);
  }

  /**
   * Inserts a row into `rows` if it belongs in this slice, and returns whether it does. `rows` is the slice's own list,
   * or a copy in which a query shows the writes that the node has not reported yet.
   */
  place(row: StoredRow, rows: StoredRow[]): boolean {
    if (!this.covers(row)) return false;
    const place = partitionPoint(0, rows.length, (at) => this.#isAfter(row, rows[at]!));
    rows.splice(place, 0, row);
    return true;
  }

  /** Whether a row meets the conditions, and sorts between the start of the selection and the edge. */
  covers(row: StoredRow): boolean {
    if (!matches(this.selection.where, row.read)) return false;
    return this.#isAfterStart(row) && !(this.#edge && this.#isAfter(row, this.#edge));
  }

  #isAfterStart(row: StoredRow): boolean {
    return isAfterKey(row.readToSort, this.selection.after, this.selection.orderBy);
  }

  #isAfter(row: StoredRow, other: StoredRow): boolean {
    return compareRows(this.selection.orderBy, row.readToSort, other.readToSort) > 0;
  }
}
