/**
 * The first rows of one query, in the app's memory. The team's `Follower` loads them, and passes on each
 * change of their table.
 *
 * A slice has exactly the matching rows up to its *edge*, which is the last row that the node sent. So it can place any
 * changed row without asking the node. The edge only marks a place in the order, and stays even if that row changes or
 * is deleted. A slice loads some rows beyond the query's limit, and must load again only when too few are left.
 *
 *     empty ── load ──► current ── outdate, grow ──► outdated ── load ──► current
 *
 * `reset` leads back to `empty`. An `empty` slice may have saved rows as a preview, but ignores changes. An
 * `outdated` slice still has its rows and takes changes, while it waits for a load.
 */
import { partitionPoint } from "@lattice/model/internal/partition-point";
import { compareRows, matches, type rowsV1 } from "@lattice/rows/client";
import { SPARE_ROW_COUNT } from "../limits.ts";
import type { People } from "../people/people.ts";
import type { TableSchema } from "../schema/table-schema.ts";
import { needsNewNode, requestFieldsOf, sortsByLanguage, withDevices, type Selection } from "./selection.ts";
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

export class RowSlice {
  readonly schema: TableSchema;
  /** Whether anybody waits for the rows or shows them. When all slices must load again, such slices load first. */
  readonly isWatched: () => boolean;
  /** The selection as the app gave it, with people as authors. */
  readonly #asked: Selection;
  /** The selection for the node, with the devices of those people. */
  #selection: Selection;
  #rows: StoredRow[] = [];
  #byId = new Map<string, StoredRow>();
  /** Undefined if the slice has all matching rows. */
  #edge: StoredRow | undefined;
  /** How many rows the next load asks for. It is infinite for a query without a limit. */
  #wantedCount: number;
  #state: "empty" | "outdated" | "current" = "empty";
  #saved: SavedSlice | undefined;
  #version = 0;
  /** Whether the slice loads all matching rows and sorts them, because the node cannot. */
  #sortsByItself = false;

  constructor(schema: TableSchema, selection: Selection, isWatched = (): boolean => false) {
    this.schema = schema;
    this.isWatched = isWatched;
    this.#asked = selection;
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

  /** Whether a node of release 0.4 would refuse the query, or answer it wrongly. */
  get needsNewNode(): boolean {
    return needsNewNode(this.schema, this.#asked);
  }

  /** Whether the node may have matching rows beyond the edge. */
  get hasMore(): boolean {
    return this.#edge !== undefined;
  }

  /** The query for the next load. */
  get query(): rowsV1.Query {
    const fields = requestFieldsOf(this.schema, this.selection);
    if (this.#sortsByItself) return { ...fields, orderBy: [], limit: NO_LIMIT };
    const limit = this.#wantedCount > REQUEST_LIMIT_MAX ? NO_LIMIT : this.#wantedCount;
    return { ...fields, orderBy: [...this.selection.orderBy], limit };
  }

  /** Stops asking the node for an order by a language. Returns whether that changes the query. */
  takeOverSorting(): boolean {
    if (this.#sortsByItself || !sortsByLanguage(this.selection)) return false;
    this.#sortsByItself = true;
    return true;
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

  /** Takes over the array, in the order of `query`. `hasMore` says whether the limit has left rows out. */
  load(rows: StoredRow[], hasMore: boolean): void {
    if (this.#sortsByItself) rows.sort((a, b) => this.#compare(a, b));
    this.#saved = undefined;
    this.#version += 1;
    this.#edge = hasMore ? rows.at(-1) : undefined;
    this.#byId = new Map(rows.map((row) => [row.id, row]));
    this.#rows = rows;
    this.#state = "current";
  }

  /**
   * Asks for a load, and keeps the rows until then. An `empty` slice needs a load anyway, and must go on ignoring
   * changes.
   */
  outdate(): void {
    if (this.isLoaded) this.#state = "outdated";
  }

  /**
   * Asks for a load with at least twice as many rows as the slice has. A query calls this if it cannot fill its limit,
   * because rows have gone, or fail its `filter` or the schema.
   */
  grow(): void {
    this.#wantedCount = Math.max(this.#wantedCount, 2 * this.#rows.length);
    this.outdate();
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

  /** Whether a row meets the conditions, and does not sort after the edge. */
  covers(row: StoredRow): boolean {
    return matches(this.selection.where, row.read) && !(this.#edge && this.#isAfter(row, this.#edge));
  }

  #isAfter(row: StoredRow, other: StoredRow): boolean {
    return this.#compare(row, other) > 0;
  }

  #compare(a: StoredRow, b: StoredRow): number {
    return compareRows(this.selection.orderBy, a.readToSort, b.readToSort);
  }
}
