/**
 * The live queries of one table: which of them are loaded, and for how long.
 *
 * A query's *selection* is its conditions, order and limit, which the node evaluates. Its *slice* has the first rows of
 * that selection, and the team's `Follower` keeps it current. Queries with equal selections share a slice, even if
 * their `filter` functions differ. A slice begins to load when a query is made, or with a `filter` when it is first
 * used, so a component need not mount first. It is dropped when it has had no watcher for `LINGER_MS`. So a query
 * with a higher limit finds the slice of the last one, and starts with its rows.
 *
 * The class also owns what the table's queries share: the row objects, the list of *invalid* rows, which fail the app's
 * schema, and the *overlay*, which shows this device's writes before the node has reported them.
 */
import { Watchers } from "@lattice/model/internal/watchers";
import type { rowsV1 } from "@lattice/rows/client";
import { liveOf, type Listeners, type LiveSource } from "@lattice/store/live";
import { LINGER_MS } from "../limits.ts";
import type { Follower } from "../reading/follower.ts";
import { RowSlice, type SavedSlice } from "../reading/row-slice.ts";
import type { Selection } from "../reading/selection.ts";
import { StoredRow } from "../reading/stored-row.ts";
import type { Row } from "../schema/row-types.ts";
import type { TableSchema } from "../schema/table-schema.ts";
import { Overlay, type OwnChange } from "../writing/overlay.ts";
import { InvalidRows } from "./invalid-rows.ts";
import { firstRowOf, liveRowsOf, type ListSnapshot, type LiveRows } from "./live-rows.ts";
import { QueryReader, type Filter, type ReaderParts } from "./query-reader.ts";
import { RowObjects, type RowServices } from "./row-objects.ts";

export interface QueryServices extends RowServices {
  readonly follower: Follower;
  /**
   * All queries of a team share these. They are notified of any change, and each query then checks whether it
   * is affected.
   */
  readonly listeners: Listeners;
  /**
   * Returns the *preview* of a slice: the rows that the page saved for it when it was last open. Undefined if there are
   * none, or if they may be too old.
   */
  readonly previewOf?: (slice: RowSlice) => SavedSlice | undefined;
  /** Like `previewOf`, for a read that shows nothing before it is current. */
  readonly savedListOf?: (slice: RowSlice) => SavedSlice | undefined;
  /** Runs before the follower drops a slice. */
  readonly onSliceEnd?: (slice: RowSlice, isLive: boolean) => void;
}

interface SharedSlice {
  readonly slice: RowSlice;
  readonly watchers: Watchers;
  /**
   * The live values without a `filter` are kept here, so that a component gets the same object in each
   * render.
   */
  liveList?: LiveRows<readonly Row[]>;
  liveRow?: LiveRows<Row | undefined>;
}

export class LiveQueries {
  readonly invalid: InvalidRows;
  readonly #schema: TableSchema;
  readonly #services: QueryServices;
  readonly #overlay: Overlay;
  readonly #objects: RowObjects;
  readonly #readerParts: ReaderParts;
  /** The key is the JSON of the selection. */
  readonly #sharedByKey = new Map<string, SharedSlice>();

  constructor(schema: TableSchema, services: QueryServices) {
    const { follower, people, holders } = services;
    this.#schema = schema;
    this.#services = services;
    this.#overlay = new Overlay(schema, (id) => follower.find(schema, id));
    this.invalid = new InvalidRows(schema);
    this.#objects = new RowObjects(schema, services);
    this.#readerParts = { follower, people, holders, overlay: this.#overlay, objects: this.#objects };
  }

  /** The name of the table in the app's schema. */
  get name(): string {
    return this.#schema.name;
  }

  rows(selection: Selection, filter: Filter | undefined): LiveRows<readonly Row[]> {
    // A `filter` is usually a new function in each render, so such a query shares only its slice.
    if (filter !== undefined) return liveRowsOf(this.#sourceOf(selection, filter));
    const shared = this.#share(JSON.stringify(selection), selection);
    shared.liveList ??= liveRowsOf(this.#sourceOf(selection));
    return shared.liveList;
  }

  /** Follows the first row of the selection. */
  row(selection: Selection): LiveRows<Row | undefined> {
    const shared = this.#share(JSON.stringify(selection), selection);
    shared.liveRow ??= liveRowsOf(firstRowOf(this.#sourceOf(selection)));
    return shared.liveRow;
  }

  /**
   * Reads the rows that the node has now. It uses a slice of its own, which does not linger. Saved rows only spare
   * the node a query: the slice is not ready until the changes since then have arrived.
   */
  async once(selection: Selection, filter: Filter | undefined): Promise<ListSnapshot> {
    const { follower, listeners, people, savedListOf } = this.#services;
    // The slice always counts as watched, because the caller waits for it. The follower may postpone unwatched ones.
    const slice = new RowSlice(this.#schema, selection, () => true);
    // `follower.add` may fill the new slice from other slices without asking the node, so those must be current first.
    await new Promise<void>((resolve) => follower.whenCurrent(resolve));
    slice.resolve(people);
    slice.reset(savedListOf?.(slice));
    follower.add(slice);
    try {
      const reader = new QueryReader(this.#readerParts, filter);
      const live = liveOf({ read: () => reader.read(slice), watch: (onChange) => listeners.add(onChange) });
      await live.ready();
      return live.getSnapshot();
    } finally {
      this.#remove(slice, { isLive: false });
    }
  }

  /**
   * Makes the object for a row that does not come from a query, such as a row in the trash. Returns undefined if the
   * row fails the schema. Such a row is added to the invalid rows, except a deleted one, which no query would show.
   */
  objectOf(message: rowsV1.Row | undefined): Row | undefined {
    if (message === undefined) return undefined;
    const stored = new StoredRow(this.#schema, message);
    if (typeof stored.values !== "string") return this.#objects.of(stored);

    // The node sends a deleted row without tips.
    const isDeleted = message.tips.length === 0;
    if (!isDeleted) this.noteInvalid(new Map([[stored.id, stored.values]]));
    return undefined;
  }

  /** Adds invalid rows that no query has met, such as those that a count has left out. The keys are their ids. */
  noteInvalid(problems: ReadonlyMap<string, string>): void {
    if (problems.size === 0) return;
    for (const [id, problem] of problems) this.invalid.problems.set(id, problem);
    // This makes the follower track the rows, so that each leaves the list when it is repaired or deleted.
    this.invalid.noteStep(this.#services.follower);
  }

  /** Shows an own change in all queries, until the returned function is called. */
  show(own: OwnChange): () => void {
    return this.#overlay.add(own);
  }

  /** The follower calls this for each row that the node has sent. `row` is undefined if it was deleted. */
  noteRow(id: string, row: StoredRow | undefined): void {
    this.#overlay.rebase(id, row);
    // In place of its values, a row that fails the schema has the problem as a string.
    if (typeof row?.values === "string") this.invalid.problems.set(id, row.values);
    else this.invalid.problems.delete(id);
  }

  /**
   * An app may keep a query beyond the release of its slice. So each use looks the slice up again, which may
   * load a new one.
   */
  #sourceOf(selection: Selection, filter?: Filter): LiveSource<ListSnapshot> {
    const key = JSON.stringify(selection);
    const reader = new QueryReader(this.#readerParts, filter);
    return {
      read: () => reader.read(this.#share(key, selection).slice),
      watch: (onChange) => {
        const { watchers } = this.#share(key, selection);
        const removeListener = this.#services.listeners.add(onChange);
        return watchers.add(removeListener);
      },
    };
  }

  #share(key: string, selection: Selection): SharedSlice {
    return this.#sharedByKey.get(key) ?? this.#load(key, selection);
  }

  /** Creates the slice of a selection, and has the follower load it. */
  #load(key: string, selection: Selection): SharedSlice {
    const { follower, people, previewOf } = this.#services;
    const slice = new RowSlice(this.#schema, selection, () => watchers.count > 0);
    const watchers: Watchers = new Watchers({
      lingerMs: LINGER_MS,
      release: () => {
        this.#sharedByKey.delete(key);
        this.#remove(slice, { isLive: true });
      },
    });
    const shared = { slice, watchers };
    this.#sharedByKey.set(key, shared);

    slice.resolve(people);
    // The preview is looked up by the selection, so it comes after `resolve`, which adds the devices of the people that
    // a condition on `$author` names.
    slice.reset(previewOf?.(slice));
    if (!slice.saved) slice.startFrom(Array.from(this.#sharedByKey.values(), (each) => each.slice));
    const isStarted = slice.isLoaded;
    follower.add(slice);
    // A slice that got all its rows from another needs no request. But a page saves its preview only when the node
    // answers, so without a request the preview would lack this query.
    if (isStarted) follower.refresh();
    // A query that is read may never get a watcher, and its slice must be dropped then too.
    watchers.linger();
    return shared;
  }

  #remove(slice: RowSlice, { isLive }: { readonly isLive: boolean }): void {
    this.#services.onSliceEnd?.(slice, isLive);
    this.#overlay.forget(slice);
    this.#services.follower.remove(slice);
  }
}
