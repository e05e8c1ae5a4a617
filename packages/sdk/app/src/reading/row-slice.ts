/**
 * The first rows of a query, kept current from the changes of their table.
 *
 * A slice has exactly the matching rows up to its *edge*, the last row that the node sent. So it can place any changed row
 * without asking the node. Only when too few rows are left does it need to be loaded again.
 */
import { compareRows, matches, type rowsV1 } from "@lattice/rows/client";
import { SPARE_ROW_COUNT } from "../limits.ts";
import type { People } from "../people/people.ts";
import type { TableSchema } from "../schema/table-schema.ts";
import { filterOf, needsNewNode, withDevices, type Selection } from "./selection.ts";
import type { StoredRow } from "./stored-row.ts";

/** The largest limit that a request can carry. */
const COUNT_MAX = 2 ** 32 - 1;

/** The rows that a slice had when a page was last open. */
export interface SavedSlice {
  readonly rows: StoredRow[];
  readonly hasMore: boolean;
  /** Where the store had exactly these rows, in hex. Undefined if they may only be shown. */
  readonly position: string | undefined;
}

export class RowSlice {
  readonly schema: TableSchema;
  readonly #asked: Selection;
  #selection: Selection;
  #rows: StoredRow[] = [];
  #byId = new Map<string, StoredRow>();
  /** Undefined if the slice has all matching rows. */
  #edge: StoredRow | undefined;
  #wantedCount: number;
  #state: "empty" | "outdated" | "current" = "empty";
  #saved: SavedSlice | undefined;
  #version = 0;
  watcherCount = 0;

  constructor(schema: TableSchema, selection: Selection) {
    this.schema = schema;
    this.#asked = this.#selection = selection;
    this.#wantedCount = (selection.limit ?? Infinity) + SPARE_ROW_COUNT;
  }

  get selection(): Selection {
    return this.#selection;
  }

  /** Looks up the devices of the authors that it names. Returns whether it now selects other rows. */
  resolve(people: People): boolean {
    const before = JSON.stringify(this.#selection);
    this.#selection = withDevices(this.#asked, people);
    return JSON.stringify(this.#selection) !== before;
  }

  /** In the order of the query. */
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

  get hasMore(): boolean {
    return this.#edge !== undefined;
  }

  get query(): rowsV1.Query {
    const limit = this.#wantedCount > COUNT_MAX ? 0 : this.#wantedCount;
    return { ...filterOf(this.schema, this.selection), orderBy: [...this.selection.orderBy], limit };
  }

  get(id: string): StoredRow | undefined {
    return this.#byId.get(id);
  }

  /** Set while the slice shows a preview. */
  get saved(): SavedSlice | undefined {
    return this.#saved;
  }

  /** Has only the saved rows, or none, until the next load. */
  reset(saved?: SavedSlice): void {
    this.load(saved?.rows ?? [], false);
    this.#saved = saved;
    this.#state = "empty";
  }

  load(rows: StoredRow[], hasMore: boolean): void {
    this.#saved = undefined;
    this.#version += 1;
    this.#edge = hasMore ? rows.at(-1) : undefined;
    this.#byId = new Map(rows.map((row) => [row.id, row]));
    this.#rows = rows;
    this.#state = "current";
  }

  outdate(): void {
    if (this.isLoaded) this.#state = "outdated";
  }

  /** Asks for more rows at the next load. */
  grow(): void {
    this.#wantedCount = Math.max(this.#wantedCount, 2 * this.#rows.length);
    this.outdate();
  }

  /** `row` is undefined if it was deleted. */
  change(id: string, row: StoredRow | undefined): void {
    const old = this.#byId.get(id);
    if (old === row || !this.isLoaded) return;
    if (old !== undefined) this.#rows.splice(this.#rows.indexOf(old), 1);
    if (row !== undefined && this.place(row, this.#rows)) this.#byId.set(id, row);
    else if (!this.#byId.delete(id)) return;
    this.#version += 1;
    if (this.#rows.length <= 2 * this.#wantedCount) return;
    for (const dropped of this.#rows.splice(this.#wantedCount)) this.#byId.delete(dropped.id);
    this.#edge = this.#rows.at(-1);
  }

  /** Inserts a row into a sorted list if it belongs in this slice. Returns whether it does. */
  place(row: StoredRow, rows: StoredRow[]): boolean {
    if (!this.covers(row)) return false;
    let low = 0;
    let high = rows.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#isAfter(row, rows[middle]!)) low = middle + 1;
      else high = middle;
    }
    rows.splice(low, 0, row);
    return true;
  }

  covers(row: StoredRow): boolean {
    return matches(this.selection.where, row.read) && !(this.#edge && this.#isAfter(row, this.#edge));
  }

  #isAfter(row: StoredRow, other: StoredRow): boolean {
    return compareRows(this.selection.orderBy, row.readToSort, other.readToSort) > 0;
  }
}
