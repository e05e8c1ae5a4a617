/**
 * The live queries of one table. Each shows a slice of rows from the node, with own writes over it, and without the rows that
 * fail the schema or the predicate. Queries that differ only in their predicate share a slice.
 */
import { later } from "@lattice/model/internal/later";
import type { rowsV1 } from "@lattice/rows/client";
import { liveOf, type Listeners, type Live, type LiveSource, type Snapshot } from "@lattice/store/live";
import { LINGER_MS } from "../limits.ts";
import type { Follower } from "../reading/follower.ts";
import { RowSlice, type SavedSlice } from "../reading/row-slice.ts";
import type { Selection } from "../reading/selection.ts";
import { StoredRow } from "../reading/stored-row.ts";
import type { InvalidRow, Row } from "../schema/row-types.ts";
import type { TableSchema } from "../schema/table-schema.ts";
import { Overlay, type Merged, type OwnChange } from "../writing/overlay.ts";
import { InvalidRows } from "./invalid-rows.ts";
import { RowObjects, type RowServices } from "./row-objects.ts";

export interface RowsSnapshot<Value> extends Snapshot<Value> {
  /** Rows that the query would show if they passed the schema. */
  readonly invalid: readonly InvalidRow[];
  /** Set while `value` is not ready, but has what this query showed when a page was last open. */
  readonly isPreview?: true;
}

export interface LiveRows<Value> extends Live<Value, RowsSnapshot<Value>> {
  /**
   * Like `subscribe`, but may also call back without a change. It covers all queries that differ from this one only in their
   * `filter`, so a framework needs no new subscription for a new function.
   */
  readonly watch: (onChange: () => void) => () => void;
}

export interface QueryServices extends RowServices {
  readonly follower: Follower;
  readonly listeners: Listeners;
  /** The saved rows of a query, unless its node has reported a later state. */
  readonly previewOf: (slice: RowSlice) => SavedSlice | undefined;
}

type Filter = ((row: Row) => boolean) | undefined;
type Rows = RowsSnapshot<readonly Row[]>;

/** A slice while it is in use, and a little longer. */
interface Shared {
  readonly slice: RowSlice;
  cancelRelease: () => void;
}

/** What a snapshot was worked out from. */
interface Basis {
  readonly slice: RowSlice;
  readonly merged: Merged;
  readonly isLoaded: boolean;
  readonly namesVersion: number;
  readonly haveHoldersChanged: () => boolean;
}

export class LiveQueries {
  readonly #schema: TableSchema;
  readonly #services: QueryServices;
  readonly #overlay: Overlay;
  readonly #objects: RowObjects;
  readonly #shared = new Map<string, Shared>();
  /** So that a component gets the same object in each render. They are forgotten with their slice. */
  readonly #lives = new Map<string, { rows?: LiveRows<readonly Row[]>; row?: LiveRows<Row | undefined> }>();
  readonly invalid: InvalidRows;

  constructor(schema: TableSchema, services: QueryServices) {
    this.#schema = schema;
    this.#services = services;
    this.#overlay = new Overlay(schema, (id) => services.follower.find(schema, id));
    this.invalid = new InvalidRows(schema);
    this.#objects = new RowObjects(schema, services);
  }

  rows(selection: Selection, filter: Filter): LiveRows<readonly Row[]> {
    if (filter !== undefined) return liveRowsOf(this.#source(selection, filter));
    return (this.#livesOf(selection).rows ??= liveRowsOf(this.#source(selection, undefined)));
  }

  row(selection: Selection): LiveRows<Row | undefined> {
    return (this.#livesOf(selection).row ??= liveRowsOf(firstOf(this.#source(selection, undefined))));
  }

  /** Reads the state of the node now, in a slice of its own. */
  async once(selection: Selection, filter: Filter): Promise<Rows> {
    const { follower, listeners } = this.#services;
    const slice = new RowSlice(this.#schema, selection);
    await new Promise<void>((resolve) => follower.whenCurrent(resolve));
    slice.resolve(this.#services.people);
    slice.watcherCount = 1;
    follower.add(slice);
    try {
      const live = liveOf({
        read: this.#reader(() => slice, filter),
        watch: (onChange) => listeners.add(onChange),
      });
      await live.ready();
      return live.getSnapshot();
    } finally {
      this.#remove(slice);
    }
  }

  get name(): string {
    return this.#schema.name;
  }

  /** For a row that no query has loaded. Undefined if it fails the schema, which is reported unless it is deleted. */
  objectOf(message: rowsV1.Row | undefined): Row | undefined {
    const stored = message && new StoredRow(this.#schema, message);
    if (typeof stored?.values === "string" && stored.message.tips.length > 0) {
      this.invalid.problems.set(stored.id, stored.values);
      this.invalid.noteStep(this.#services.follower);
    }
    return typeof stored?.values === "object" ? this.#objects.of(stored) : undefined;
  }

  /** Shows an own change until the returned function is called. */
  show(own: OwnChange): () => void {
    return this.#overlay.add(own);
  }

  noteRow(id: string, row: StoredRow | undefined): void {
    this.#overlay.rebase(id, row);
    if (typeof row?.values === "string") this.invalid.problems.set(id, row.values);
    else this.invalid.problems.delete(id);
  }

  #livesOf(selection: Selection): { rows?: LiveRows<readonly Row[]>; row?: LiveRows<Row | undefined> } {
    const key = JSON.stringify(selection);
    this.#share(key, selection);
    if (!this.#lives.has(key)) this.#lives.set(key, {});
    return this.#lives.get(key)!;
  }

  #source(selection: Selection, filter: Filter): LiveSource<Rows> {
    const key = JSON.stringify(selection);
    return {
      read: this.#reader(() => this.#share(key, selection).slice, filter),
      watch: (onChange) => {
        const shared = this.#share(key, selection);
        const remove = this.#services.listeners.add(onChange);
        let isWatching = true;
        shared.slice.watcherCount += 1;
        shared.cancelRelease();
        return () => {
          remove();
          if (isWatching && --shared.slice.watcherCount === 0) this.#releaseLater(key, shared);
          isWatching = false;
        };
      },
    };
  }

  /** Loading begins here, so a component need not mount first. */
  #share(key: string, selection: Selection): Shared {
    let shared = this.#shared.get(key);
    if (shared !== undefined) return shared;
    shared = {
      slice: new RowSlice(this.#schema, selection),
      cancelRelease: () => undefined,
    };
    this.#shared.set(key, shared);
    shared.slice.resolve(this.#services.people);
    shared.slice.reset(this.#services.previewOf(shared.slice));
    this.#services.follower.add(shared.slice);
    this.#releaseLater(key, shared);
    return shared;
  }

  #releaseLater(key: string, shared: Shared): void {
    shared.cancelRelease = later(LINGER_MS, () => {
      this.#shared.delete(key);
      this.#lives.delete(key);
      this.#remove(shared.slice);
    });
  }

  #remove(slice: RowSlice): void {
    this.#overlay.forget(slice);
    this.#services.follower.remove(slice);
  }

  /** Returns a function that works the snapshot out again only after a change, and keeps what is equal. */
  #reader(sliceOf: () => RowSlice, filter: Filter): () => Rows {
    const { follower, people, holders } = this.#services;
    let last: Rows = { value: [], invalid: [], isReady: false, error: undefined };
    let basis: Basis | undefined;
    return () => {
      const slice = sliceOf();
      const merged = this.#overlay.over(slice);
      const error = follower.errorOf(slice);
      if (
        merged === basis?.merged &&
        people.version === basis.namesVersion &&
        error === last.error &&
        !basis.haveHoldersChanged()
      )
        return last;
      // A query that nobody watches can lose its slice, or the rows in it.
      const wasReady = last.isReady && slice === basis?.slice && (slice.isLoaded || !basis.isLoaded);
      const found = this.#evaluate(slice, merged.rows, filter);
      const isReady = wasReady || found.isComplete;
      const isPreview = !isReady && slice.saved !== undefined && error === undefined;
      const value = sameOr(last.value, isReady || isPreview ? found.value : []);
      const invalid =
        !isReady || JSON.stringify(found.invalid) === JSON.stringify(last.invalid)
          ? last.invalid
          : found.invalid;
      if (
        value !== last.value ||
        invalid !== last.invalid ||
        isReady !== last.isReady ||
        isPreview !== (last.isPreview ?? false) ||
        error !== last.error
      )
        last = { value, invalid, isReady, error, ...(isPreview && { isPreview }) };
      basis = {
        slice,
        merged,
        isLoaded: slice.isLoaded,
        namesVersion: people.version,
        haveHoldersChanged: holders.changeTest(merged.rows),
      };
      return last;
    };
  }

  /** Asks for more rows if too few are left. */
  #evaluate(
    slice: RowSlice,
    rows: readonly StoredRow[],
    filter: Filter,
  ): { value: Row[]; invalid: InvalidRow[]; isComplete: boolean } {
    const { where, limit = Infinity } = slice.selection;
    const value: Row[] = [];
    const invalid: InvalidRow[] = [];
    for (const stored of rows) {
      if (value.length === limit) break;
      if (typeof stored.values === "string") invalid.push({ id: stored.id, problem: stored.values });
      else if (filter === undefined || filter(this.#objects.of(stored))) value.push(this.#objects.of(stored));
    }
    const isShort = slice.hasMore && value.length < limit;
    if (isShort && !slice.needsLoad) {
      slice.grow();
      this.#services.follower.refresh();
    }
    const isOwnRow = typeof where["id"] === "string" && rows.length === 1 && !slice.saved;
    return { value, invalid, isComplete: (slice.isLoaded && !isShort) || isOwnRow };
  }
}

function liveRowsOf<Value>(source: LiveSource<RowsSnapshot<Value>>): LiveRows<Value> {
  const live = liveOf(source);
  return {
    ...live,
    subscribe(listener) {
      const stop = live.subscribe(listener);
      const first = source.read();
      let isSubscribed = true;
      // A listener hears only of changes, but it must not miss the preview.
      if (first.isPreview) queueMicrotask(() => isSubscribed && source.read() === first && listener(first));
      return () => {
        isSubscribed = false;
        stop();
      };
    },
    watch: (onChange) => source.watch(onChange),
  };
}

function sameOr(before: readonly Row[], now: readonly Row[]): readonly Row[] {
  return before.length === now.length && before.every((row, at) => row === now[at]) ? before : now;
}

function firstOf(source: LiveSource<Rows>): LiveSource<RowsSnapshot<Row | undefined>> {
  let last: readonly [Rows, RowsSnapshot<Row | undefined>] | undefined;
  return {
    watch: (onChange) => source.watch(onChange),
    read() {
      const rows = source.read();
      if (last?.[0] !== rows) last = [rows, { ...rows, value: rows.value[0] }];
      return last[1];
    },
  };
}
