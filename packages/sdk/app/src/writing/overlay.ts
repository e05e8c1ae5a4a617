/**
 * Lays this device's changes over the rows of one table, so that live queries show them before the node has reported
 * them.
 *
 * Each query has a *slice*: its first rows, in order, as the node has sent them. The overlay never changes a slice.
 * `over` returns a copy in which each changed row is replaced, moved, added or left out.
 *
 * A change stays until the slices are known to contain it. For a moment it can therefore lie over a row that has it
 * already. That is harmless, because a change gives the same values when it is repeated.
 */
import type { RowSlice } from "../reading/row-slice.ts";
import type { StoredRow } from "../reading/stored-row.ts";
import type { TableSchema } from "../schema/table-schema.ts";
import { changedRow, type OwnChange } from "./changed-row.ts";

export type { OwnChange };

/** A row that has own changes. */
interface Entry {
  /** The oldest first. */
  changes: OwnChange[];
  /**
   * The row as the node has last sent it. It is kept here too, because an earlier own write can take it out of all
   * slices.
   */
  base: StoredRow | undefined;
  /**
   * Caches the base with the changes applied. `shown` is undefined until that is computed. `shown.row` is undefined if
   * the result is that there is no row to show.
   */
  shown: { readonly row: StoredRow | undefined } | undefined;
}

/**
 * The rows of a slice with the own changes. It stays the same object until they change, so callers compare it by
 * identity.
 */
export interface Merged {
  readonly rows: StoredRow[];
  /** The ids of those `rows` that have own changes. */
  readonly placed: Set<string>;
  /** The `version` of the slice that the rows come from. */
  readonly sliceVersion: number;
}

export class Overlay {
  readonly #schema: TableSchema;
  readonly #findBase: (id: string) => StoredRow | undefined;
  readonly #entryById = new Map<string, Entry>();
  /** Caches the results of `over`. `add` updates them in place, so that each of many writes moves only its own row. */
  readonly #mergedBySlice = new Map<RowSlice, Merged>();
  /**
   * The rows that have lost a change or got another base. The next `over` drops the cached results that they concern.
   * So a row that is outdated several times in between is computed only once.
   */
  readonly #outdatedIds = new Set<string>();

  /** `findBase` returns a row as the node has last sent it, if any slice has it. */
  constructor(schema: TableSchema, findBase: (id: string) => StoredRow | undefined) {
    this.#schema = schema;
    this.#findBase = findBase;
  }

  /** Returns the rows of a slice as they are after the own changes. */
  over(slice: RowSlice): Merged {
    if (this.#outdatedIds.size > 0) this.#dropOutdated();
    const cached = this.#mergedBySlice.get(slice);
    if (cached?.sliceVersion === slice.version) return cached;

    const unchangedRows = slice.rows.filter(({ id }) => !this.#entryById.has(id));
    const merged: Merged = { rows: unchangedRows, placed: new Set(), sliceVersion: slice.version };
    for (const id of this.#entryById.keys()) placeRow(this.#shownRow(id), slice, merged);
    this.#mergedBySlice.set(slice, merged);
    return merged;
  }

  /** Drops the cached result for a slice, as when its query has ended. */
  forget(slice: RowSlice): void {
    this.#mergedBySlice.delete(slice);
  }

  /** Shows a change, and returns a function that takes it away again. */
  add(own: OwnChange): () => void {
    const { id } = own.change;
    const entry = this.#entryById.get(id) ?? { changes: [], base: this.#findBase(id), shown: undefined };
    this.#entryById.set(id, entry);
    entry.changes.push(own);
    // Applying only the new change saves repeating all earlier ones.
    if (entry.shown !== undefined) entry.shown = { row: changedRow(this.#schema, entry.shown.row, own) };
    this.#updateCachedResults(id);

    return () => {
      entry.changes = entry.changes.filter((each) => each !== own);
      this.#outdate(id, entry);
      if (entry.changes.length === 0) this.#entryById.delete(id);
    };
  }

  /** Takes a new state of a row from the node. The own changes then apply to that state. */
  rebase(id: string, base: StoredRow | undefined): void {
    const entry = this.#entryById.get(id);
    if (entry === undefined || entry.base === base) return;
    entry.base = base;
    this.#outdate(id, entry);
  }

  #updateCachedResults(id: string): void {
    if (this.#mergedBySlice.size === 0) return;
    const shown = this.#shownRow(id);
    for (const [slice, merged] of this.#mergedBySlice) {
      const wasListed = removeRow(id, slice, merged);
      const isListed = placeRow(shown, slice, merged);
      // The new object tells the query that its rows have changed.
      if (wasListed || isListed) this.#mergedBySlice.set(slice, { ...merged });
    }
  }

  #outdate(id: string, entry: Entry): void {
    entry.shown = undefined;
    // Without cached results there is nothing to drop, and the set would only grow while nobody calls `over`.
    if (this.#mergedBySlice.size > 0) this.#outdatedIds.add(id);
  }

  #dropOutdated(): void {
    for (const id of this.#outdatedIds) {
      const shown = this.#shownRow(id);
      for (const [slice, { placed }] of this.#mergedBySlice) {
        // A result is affected if it may list the row now, or if the row now belongs in it.
        const mayBeListed = placed.has(id) || slice.get(id) !== undefined;
        if (mayBeListed || (shown !== undefined && slice.covers(shown))) this.forget(slice);
      }
    }
    this.#outdatedIds.clear();
  }

  /** Returns a row after its own changes. Undefined if it has none, is deleted, or is not loaded. */
  #shownRow(id: string): StoredRow | undefined {
    const entry = this.#entryById.get(id);
    if (entry === undefined) return undefined;

    // A slice can get the row without a call of `rebase`, as from a page's saved rows. If no slice has it, the old base
    // stays, because the row may only have left them.
    const base = this.#findBase(id);
    if (base !== undefined) this.rebase(id, base);
    entry.shown ??= {
      row: entry.changes.reduce((row, own) => changedRow(this.#schema, row, own), entry.base),
    };
    return entry.shown.row;
  }
}

/** Inserts a changed row at its place in the order, if it belongs in the slice. Returns whether it does. */
function placeRow(row: StoredRow | undefined, slice: RowSlice, { rows, placed }: Merged): boolean {
  if (row === undefined) return false;
  const isPlaced = slice.place(row, rows);
  if (isPlaced) placed.add(row.id);
  return isPlaced;
}

/** Returns whether the row was there. The two lookups by id spare most slices the scan of their rows. */
function removeRow(id: string, slice: RowSlice, { rows, placed }: Merged): boolean {
  const wasPlaced = placed.delete(id);
  if (!wasPlaced && slice.get(id) === undefined) return false;

  const at = rows.findIndex((row) => row.id === id);
  if (at >= 0) rows.splice(at, 1);
  return at >= 0;
}
