/**
 * Keeps the rows of all live queries of a team at one position of the store, through a single `follow` stream
 * from the node.
 *
 * Each query has a *slice*: its first rows. With a stream for each slice, two lists could show different
 * halves of a transaction. So the one stream is restarted whenever a slice needs rows. The new stream loads
 * those, and continues from the last position for all other slices. Rows that a page has saved as a preview
 * continue from their position in the same way. The stream answers in *steps*, each of which has whole writes
 * and ends with a position.
 *
 *     idle ── refresh ──► starting ── a microtask ──► loading ── the first step ──► following
 *                            ▲                                                         │
 *                            └──────────────────────── refresh ────────────────────────┘
 *
 * An error, or a start without slices, leads to `idle`. `close` leads to `closed`, which is final.
 */
import { fromHex, LatticeError, toHex } from "@lattice/model";
import { later } from "@lattice/model/internal/later";
import { QUERY_COUNT_MAX, type RowsClient, type rowsV1 } from "@lattice/rows/client";
import type { Methods } from "@lattice/store";
import { RETRY_MS } from "../limits.ts";
import type { TableSchema } from "../schema/table-schema.ts";
import { addToStep, emptyStep, type Step, type StreamContext } from "./follow-step.ts";
import type { RowSlice } from "./row-slice.ts";
import { storeClosed } from "./store-closed.ts";
import type { StoredRow } from "./stored-row.ts";

export interface FollowerOptions {
  readonly client: Pick<Methods<RowsClient>, "follow">;
  /** The refs that cascade. With them, the node reports the rows that a deleted parent hides as deleted. */
  readonly relations: rowsV1.Relation[];
  /** The position of the saved rows, in hex. */
  readonly position: string | undefined;
  /**
   * Gets each row that was loaded or has changed, also if no slice has it. `row` is undefined if it was
   * deleted.
   */
  readonly onRow: (table: string, id: string, row: StoredRow | undefined) => void;
  /** Runs after the slices have taken a step, after an error that queries show, and after a start without slices. */
  readonly onStep: () => void;
}

/** In hex, the empty position. It tells the node that the app has no rows to continue from. */
const NO_POSITION = "";

export class Follower {
  readonly #options: FollowerOptions;
  /** Has only the tables with at least one slice. */
  readonly #slicesBySchema = new Map<TableSchema, Set<RowSlice>>();
  #state: "idle" | "starting" | "loading" | "following" | "closed" = "idle";
  #position: string;
  #stream: AbortController | undefined;
  /** The callbacks of `whenCurrent`, oldest first. */
  readonly #waiters: (() => void)[] = [];
  #cancelRetry: (() => void) | undefined;
  #error: LatticeError | undefined;

  constructor(options: FollowerOptions) {
    this.#options = options;
    this.#position = options.position ?? NO_POSITION;
  }

  /** In hex, or empty if there is none. All slices that need no load are at this position. */
  get position(): string {
    return this.#position;
  }

  get slices(): RowSlice[] {
    return [...this.#slicesBySchema.values()].flatMap((slices) => [...slices]);
  }

  /** Set while no slice can be kept current. */
  get error(): LatticeError | undefined {
    return this.#error;
  }

  add(slice: RowSlice): void {
    // Without a stream and other slices, the follower is free to continue from wherever the saved rows are.
    if (this.#state === "idle" && this.#slicesBySchema.size === 0)
      this.#position = slice.saved?.position ?? this.#position;
    this.#loadFromOtherSlices(slice);
    const slices = this.#slicesBySchema.get(slice.schema) ?? new Set<RowSlice>();
    slices.add(slice);
    this.#slicesBySchema.set(slice.schema, slices);
    if (slice.needsLoad) this.refresh();
  }

  /**
   * A query for one id needs no request if a current slice has that row, as when an app opens an item of a
   * list.
   */
  #loadFromOtherSlices(slice: RowSlice): void {
    const { where } = slice.selection;
    const { id } = where;
    if (typeof id !== "string" || Object.keys(where).length !== 1) return;
    const others = [...(this.#slicesBySchema.get(slice.schema) ?? [])];
    const known = others.find((other) => !other.needsLoad && other.get(id))?.get(id);
    if (known !== undefined) slice.load([known], false);
  }

  remove(slice: RowSlice): void {
    const slices = this.#slicesBySchema.get(slice.schema);
    if (slices === undefined || !slices.has(slice)) return;
    slices.delete(slice);
    // The stream reports whole tables, so it need not change while the table has another slice.
    if (slices.size > 0) return;
    // The next stream no longer asks for the changes of this table.
    this.#slicesBySchema.delete(slice.schema);
    this.refresh();
  }

  /** Returns a row that some slice has. */
  find(schema: TableSchema, id: string): StoredRow | undefined {
    for (const slice of this.#slicesBySchema.get(schema) ?? []) {
      const row = slice.get(id);
      if (row !== undefined) return row;
    }
    return undefined;
  }

  /**
   * Calls back when the slices have all writes that the node has now, before `onStep`. A running stream does not say
   * when it has caught up, so this starts a new one, whose first step has all of those. Also calls back after a lasting
   * error.
   */
  whenCurrent(callback: () => void): void {
    if (this.#state === "closed") return callback();
    this.#waiters.push(callback);
    this.refresh();
  }

  /**
   * Restarts the stream in a microtask, so that all queries of one render share a request. A stream that is
   * `loading` is not interrupted, or frequent writes could keep a long query from ever loading. Its first
   * step refreshes if there is still a need.
   */
  refresh(): void {
    if (this.#state !== "idle" && this.#state !== "following") return;
    this.#state = "starting";
    queueMicrotask(() => void this.#run());
  }

  /**
   * Loads all slices again, because the conditions of some have changed. The abort drops the answers that are on their
   * way, which are for the old conditions.
   */
  reload(): void {
    this.#stream?.abort();
    this.#startOver();
  }

  close(error: LatticeError): void {
    this.#state = "closed";
    this.#stream?.abort();
    this.#cancelRetry?.();
    this.#notify(error, this.#waiters.splice(0));
  }

  async #run(): Promise<void> {
    if (this.#state === "closed") return;
    this.#cancelRetry?.();
    this.#stream?.abort();
    // Without slices there is nothing to follow, no rows that a position could describe, and nothing to wait for.
    if (this.#slicesBySchema.size === 0) {
      this.#state = "idle";
      this.#position = NO_POSITION;
      return this.#notify(undefined, this.#waiters.splice(0));
    }

    this.#stream = new AbortController();
    const { signal } = this.#stream;
    this.#state = "loading";
    try {
      await this.#follow(signal);
    } catch (error) {
      // A stream that was aborted has been replaced or closed, so its error means nothing.
      if (!signal.aborted) this.#noteError(LatticeError.from(error));
    }
  }

  /** Reads one stream. It returns only if it is aborted, or has asked for the next stream. */
  async #follow(signal: AbortSignal): Promise<void> {
    let postponed = this.#slicesToPostpone();
    const context = this.#contextOf(postponed);
    const request = {
      tables: [...context.schemas.keys()],
      queries: context.loading.map(({ query }) => query),
      since: fromHex(this.#position) ?? new Uint8Array(0),
      relations: this.#options.relations,
    };
    // The first step is only known to have the writes from before the request, so later waiters need another
    // stream.
    let coveredWaiterCount = this.#waiters.length;
    let step = emptyStep();

    for await (const event of this.#options.client.follow(request, { signal })) {
      if (signal.aborted) return;
      // A *gap* means that too much has changed to report, or that the node does not know the position.
      if (event.isGap) return this.#startOver();
      if (event.isFirst) {
        // The client repeats a broken request by itself, so a first event can come again. Before the first step ends,
        // that only discards the events so far. After it, the position and the queries of the request are outdated.
        if (this.#state !== "loading") return this.refresh();
        step = emptyStep(context.loading);
      }
      addToStep(step, event, context);
      const endsStep = event.position.length > 0;
      if (!endsStep) continue;

      // A postponed slice has rows from before the gap, which must not show beside new ones. So it drops them, and
      // `#endStep` starts the stream that loads it. If it has got a watcher meanwhile, its list must not turn empty, so
      // all slices load again together.
      if (postponed.some(isWatched)) return this.#startOver();
      for (const slice of postponed) slice.reset();
      postponed = [];

      // The order matters: `#applyStep` compares the position of saved rows with the old `#position`.
      this.#applyStep(step, context.schemas);
      this.#position = toHex(event.position);
      this.#endStep(coveredWaiterCount);
      step = emptyStep();
      // Only the first step ends a wait.
      coveredWaiterCount = 0;
    }
    // Without a gap, the node ends the stream only if the store closes.
    throw storeClosed();
  }

  /**
   * When all slices must load again, as after a gap, those that nobody watches wait for a later stream, so that the
   * visible lists come sooner. A slice that has never loaded does not wait: its component may be about to mount. If no
   * slice is watched, none has a reason to wait.
   */
  #slicesToPostpone(): RowSlice[] {
    if (this.#position !== NO_POSITION) return [];
    const { slices } = this;
    return slices.some(isWatched) ? slices.filter((slice) => slice.isLoaded && !isWatched(slice)) : [];
  }

  #contextOf(postponed: readonly RowSlice[]): StreamContext {
    const needsQuery = (slice: RowSlice): boolean =>
      slice.needsLoad && !this.#continuesFromSaved(slice) && !postponed.includes(slice);
    return {
      schemas: new Map([...this.#slicesBySchema.keys()].map((schema) => [schema.storedName, schema])),
      // The slices beyond the limit of a request load with the next stream.
      loading: this.slices.filter(needsQuery).slice(0, QUERY_COUNT_MAX),
      find: (schema, id) => this.find(schema, id),
    };
  }

  /**
   * Rows that were saved at the current position need no query: the changes of the next step make them
   * current.
   */
  #continuesFromSaved(slice: RowSlice): boolean {
    return slice.saved?.position === this.#position;
  }

  /**
   * Loads the results first, because the changes are later than those. Saved rows that can continue count as a result
   * too. `schemas` has the tables whose changes are in the step. A saved slice of a table that was added since the
   * request has missed its changes, and so cannot continue.
   */
  #applyStep({ resultBySlice, changes }: Step, schemas: StreamContext["schemas"]): void {
    for (const slice of this.slices)
      if (this.#continuesFromSaved(slice) && schemas.has(slice.schema.storedName))
        resultBySlice.set(slice, slice.saved!);

    for (const [slice, result] of resultBySlice) {
      slice.take(result);
      for (const row of result.rows) this.#options.onRow(slice.schema.storedName, row.id, row);
    }

    for (const { table, id, row } of changes) {
      for (const slice of this.#slicesBySchema.get(schemas.get(table)!) ?? []) slice.change(id, row);
      this.#options.onRow(table, id, row);
    }
  }

  #endStep(coveredWaiterCount: number): void {
    if (this.#state === "loading") this.#state = "following";

    const { slices } = this;
    // A query shows an own write on top of its slice, until the waiter for that write hides it. A slice without its
    // first rows does not have the write yet, so its query would lose it. Waiters therefore wait for all slices.
    const areAllLoaded = slices.every(({ isLoaded }) => isLoaded);
    const doneWaiters = areAllLoaded ? this.#waiters.splice(0, coveredWaiterCount) : [];

    // `refresh` does nothing while the stream is `loading`, so this checks for each need that may have come up
    // meanwhile. A slice also still needs a load if this stream has left it out.
    const isUnused = this.#slicesBySchema.size === 0;
    if (isUnused || this.#waiters.length > 0 || slices.some(({ needsLoad }) => needsLoad)) this.refresh();
    this.#notify(undefined, doneWaiters);
  }

  /** Forgets the position, and loads all slices again. They show their old rows meanwhile. */
  #startOver(): void {
    this.#position = NO_POSITION;
    for (const slice of this.slices) slice.outdate();
    // The stream has ended, and `refresh` would do nothing in the state `loading`.
    if (this.#state === "loading") this.#state = "following";
    this.refresh();
  }

  /**
   * A store recovers from most errors, such as being rebuilt or archived. So each error except `closed` leads
   * to a retry.
   */
  #noteError(error: LatticeError): void {
    // The next stream is about to begin anyway.
    if (this.#state === "starting") return;
    this.#state = "idle";
    if (error.code !== "closed") this.#cancelRetry = later(RETRY_MS, () => this.refresh());
    // `retry` marks a temporary error. Queries do not show such an error, and waiters keep waiting.
    if (!error.retry) this.#notify(error, this.#waiters.splice(0));
  }

  #notify(error: LatticeError | undefined, waiters: readonly (() => void)[]): void {
    // A repeated error stays the same object, so that the snapshots of queries do not change with each retry.
    if (error?.message !== this.#error?.message) this.#error = error;
    for (const waiter of waiters) waiter();
    this.#options.onStep();
  }
}

function isWatched(slice: RowSlice): boolean {
  return slice.isWatched();
}
