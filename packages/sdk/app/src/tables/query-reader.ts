/**
 * Computes the snapshots of one live query. It starts with the query's *slice*: the first rows that the node has sent.
 * It adds the app's writes that the node has not reported yet, and leaves out the rows that fail the schema or the
 * query's `filter`. Until the slice is loaded, it may have a *preview* in `saved`: the rows that a page saved when it
 * was last open.
 *
 * This is a hot path: after each change in a team, all of its watched queries are read. So `read` first
 * checks cheaply whether its inputs have changed. If they have, it still reuses each part of the last
 * snapshot that is equal, because frameworks compare by identity.
 */
import type { LatticeError } from "@lattice/model";
import type { Holders } from "../people/holders.ts";
import type { People } from "../people/people.ts";
import type { Follower } from "../reading/follower.ts";
import type { RowSlice } from "../reading/row-slice.ts";
import type { StoredRow } from "../reading/stored-row.ts";
import type { InvalidRow, Row } from "../schema/row-types.ts";
import type { Merged, Overlay } from "../writing/overlay.ts";
import type { ListSnapshot } from "./live-rows.ts";
import type { RowObjects } from "./row-objects.ts";

export type Filter = (row: Row) => boolean;

/** What all queries of a table share. */
export interface ReaderParts {
  readonly follower: Follower;
  readonly people: People;
  readonly holders: Holders;
  readonly overlay: Overlay;
  readonly objects: RowObjects;
}

/** What the last snapshot was computed from. */
interface Inputs {
  readonly slice: RowSlice;
  /** The rows of the slice with the own writes. The overlay returns the same object until they change. */
  readonly merged: Merged;
  readonly wasLoaded: boolean;
  /**
   * Rows show the names of their authors, and who holds a copy of them. So a change of either makes new row
   * objects.
   */
  readonly namesVersion: number;
  readonly haveHoldersChanged: () => boolean;
}

interface Found {
  readonly value: Row[];
  readonly invalid: InvalidRow[];
  /** Whether `value` is the whole answer, and no further rows must be loaded for it. */
  readonly isComplete: boolean;
}

export class QueryReader {
  readonly #parts: ReaderParts;
  readonly #filter: Filter | undefined;
  #last: ListSnapshot = { value: [], invalid: [], isReady: false, error: undefined };
  #inputs: Inputs | undefined;

  constructor(parts: ReaderParts, filter: Filter | undefined) {
    this.#parts = parts;
    this.#filter = filter;
  }

  /**
   * The slice is passed each time, because an unwatched query loses its slice after a while, and gets a new one at its
   * next use.
   */
  read(slice: RowSlice): ListSnapshot {
    const { follower, people, holders, overlay } = this.#parts;
    const merged = overlay.over(slice);
    const { error } = follower;
    if (this.#isUnchanged(merged, error)) return this.#last;

    this.#last = this.#nextSnapshot(slice, merged.rows, error);
    this.#inputs = {
      slice,
      merged,
      wasLoaded: slice.isLoaded,
      namesVersion: people.version,
      haveHoldersChanged: holders.changeTest(merged.rows),
    };
    return this.#last;
  }

  /** The slice needs no check of its own: another slice, a load or a changed row gives another `merged`. */
  #isUnchanged(merged: Merged, error: LatticeError | undefined): boolean {
    const inputs = this.#inputs;
    return (
      merged === inputs?.merged &&
      this.#parts.people.version === inputs.namesVersion &&
      error === this.#last.error &&
      !inputs.haveHoldersChanged()
    );
  }

  #nextSnapshot(slice: RowSlice, rows: readonly StoredRow[], error: LatticeError | undefined): ListSnapshot {
    const staysReady = this.#staysReady(slice);
    const found = this.#find(slice, rows);
    const last = this.#last;

    const isReady = staysReady || found.isComplete;
    // An error ends the preview, whose rows cannot be made current then.
    const isPreview = !isReady && slice.saved !== undefined && error === undefined;
    const shown = isReady || isPreview ? found.value : [];
    const value = areSameRows(last.value, shown) ? last.value : shown;
    // Invalid rows are listed only once the query is ready. They are new objects each time, so their JSON is compared.
    const hasOtherInvalid = isReady && JSON.stringify(found.invalid) !== JSON.stringify(last.invalid);
    const invalid = hasOtherInvalid ? found.invalid : last.invalid;

    const isSame =
      value === last.value &&
      invalid === last.invalid &&
      isReady === last.isReady &&
      isPreview === (last.isPreview ?? false) &&
      error === last.error;
    return isSame ? last : { value, invalid, isReady, error, ...(isPreview && { isPreview }) };
  }

  /**
   * A ready query stays ready while it waits for further rows. But one that nobody watches can lose its
   * slice, or the rows in it, and must then load like a new one.
   */
  #staysReady(slice: RowSlice): boolean {
    const inputs = this.#inputs;
    if (!this.#last.isReady || slice !== inputs?.slice) return false;
    const hasLostRows = inputs.wasLoaded && !slice.isLoaded;
    return !hasLostRows;
  }

  /**
   * Picks the rows to show. If fewer than the limit are left and the node has more, it also asks for a larger
   * slice.
   */
  #find(slice: RowSlice, rows: readonly StoredRow[]): Found {
    const { objects, follower } = this.#parts;
    const filter = this.#filter;
    const { where, limit = Infinity } = slice.selection;
    const value: Row[] = [];
    const invalid: InvalidRow[] = [];
    for (const stored of rows) {
      if (value.length === limit) break;
      // In place of its values, a row that fails the schema has the problem as a string.
      if (typeof stored.values === "string") invalid.push({ id: stored.id, problem: stored.values });
      else if (filter === undefined || filter(objects.of(stored))) value.push(objects.of(stored));
    }

    const isShort = slice.hasMore && value.length < limit;
    // A slice that needs a load has one coming already.
    if (isShort && !slice.needsLoad) {
      slice.grow();
      follower.refresh();
    }

    // A query for one id need not wait for the node if an own write has placed that row. A row of a preview does not
    // count, because it may be outdated.
    const hasOnlyPossibleRow = typeof where["id"] === "string" && rows.length === 1 && !slice.saved;
    return { value, invalid, isComplete: (slice.isLoaded && !isShort) || hasOnlyPossibleRow };
  }
}

export function areSameRows(a: readonly Row[], b: readonly Row[]): boolean {
  return a.length === b.length && a.every((row, at) => row === b[at]);
}
