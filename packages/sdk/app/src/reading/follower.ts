/**
 * Keeps the slices of all queries of a team at one position of the store, through a single stream.
 *
 * With a stream for each query, two lists could show different halves of a transaction. So the stream is started again
 * whenever a slice needs rows: it loads those, and continues from the last position for all others. Saved rows
 * continue from their position in the same way, and count as loaded once the node has said what has changed since.
 *
 * If the node runs in a tab of an older release, only the slices that need a newer one fail, until a newer tab leads.
 */
import { fromHex, LatticeError, toHex } from "@lattice/model";
import { later } from "@lattice/model/internal/later";
import { QUERY_COUNT_MAX, rowsV1, type RowsClient } from "@lattice/rows/client";
import type { Methods } from "@lattice/store";
import { RETRY_MS } from "../limits.ts";
import type { TableSchema } from "../schema/table-schema.ts";
import type { RowSlice } from "./row-slice.ts";
import { storeClosed } from "./store-closed.ts";
import { StoredRow } from "./stored-row.ts";

export interface FollowerOptions {
  readonly client: Pick<Methods<RowsClient>, "follow" | "followRelated">;
  readonly relations: rowsV1.Relation[];
  /** The position of the saved rows, in hex. */
  readonly position: string | undefined;
  /** Gets each row that was loaded or has changed, also if no slice has it. */
  readonly onRow: (table: string, id: string, row: StoredRow | undefined) => void;
  readonly onStep: () => void;
}

interface Step {
  readonly results: Map<RowSlice, { rows: StoredRow[]; hasMore: boolean }>;
  readonly changes: [table: string, id: string, row: StoredRow | undefined][];
}

const NOWHERE = "";

export class Follower {
  readonly #options: FollowerOptions;
  readonly #slices = new Map<TableSchema, Set<RowSlice>>();
  #position: string;
  #stream: AbortController | undefined;
  /** A stream is not interrupted before its first step, or frequent writes could keep a long query from ever loading. */
  #state: "idle" | "starting" | "loading" | "following" | "closed" = "idle";
  #waiters: (() => void)[] = [];
  #cancelRetry: (() => void) | undefined;
  #error: LatticeError | undefined;
  /** Set while the node lacks `followRelated`. */
  #refusal: LatticeError | undefined;

  constructor(options: FollowerOptions) {
    this.#options = options;
    this.#position = options.position ?? NOWHERE;
  }

  /** In hex. All slices that need no load are at this position. */
  get position(): string {
    return this.#position;
  }

  get error(): LatticeError | undefined {
    return this.#error;
  }

  errorOf(slice: RowSlice): LatticeError | undefined {
    return this.#error ?? (this.#refusal && slice.needsNewNode ? this.#refusal : undefined);
  }

  add(slice: RowSlice): void {
    const { id } = slice.selection.where;
    const isById = typeof id === "string" && Object.keys(slice.selection.where).length === 1;
    const others = isById ? [...(this.#slices.get(slice.schema) ?? [])] : [];
    const known = others.find((other) => !other.needsLoad && other.get(id as string))?.get(id as string);
    if (known !== undefined) slice.load([known], false);
    this.#slices.set(slice.schema, (this.#slices.get(slice.schema) ?? new Set<RowSlice>()).add(slice));
    if (slice.needsLoad) this.refresh();
  }

  remove(slice: RowSlice): void {
    const slices = this.#slices.get(slice.schema);
    if (slices?.delete(slice) !== true || slices.size > 0) return;
    this.#slices.delete(slice.schema);
    this.refresh();
  }

  /** Returns a row that some slice has. */
  find(schema: TableSchema, id: string): StoredRow | undefined {
    for (const slice of this.#slices.get(schema) ?? []) {
      const row = slice.get(id);
      if (row !== undefined) return row;
    }
    return undefined;
  }

  /** Calls back when the slices have all writes that the node has now, before `onStep`. Also calls back after an error. */
  whenCurrent(callback: () => void): void {
    if (this.#state === "closed") return callback();
    this.#waiters.push(callback);
    this.refresh();
  }

  /** Starts the stream again soon. */
  refresh(): void {
    if (this.#state !== "idle" && this.#state !== "following") return;
    this.#state = "starting";
    queueMicrotask(() => void this.#run());
  }

  /** Loads all slices again, and drops the answers that are on their way. */
  reload(): void {
    this.#stream?.abort();
    this.#startOver();
  }

  close(error: LatticeError): void {
    this.#state = "closed";
    this.#stream?.abort();
    this.#cancelRetry?.();
    this.#tell(error, this.#waiters.splice(0));
  }

  async #run(): Promise<void> {
    if (this.#state === "closed") return;
    this.#cancelRetry?.();
    this.#stream?.abort();
    if (this.#slices.size === 0) {
      this.#state = "idle";
      this.#position = NOWHERE;
      return this.#tell(undefined, this.#waiters.splice(0));
    }
    const { signal } = (this.#stream = new AbortController());
    this.#state = "loading";
    try {
      if (this.#options.relations.length > 0 || this.slices.some(({ needsNewNode }) => needsNewNode))
        await this.#followRelated(signal);
      else await this.#follow("follow", signal);
    } catch (error) {
      if (!signal.aborted) this.#noteBreak(LatticeError.from(error));
    }
  }

  async #followRelated(signal: AbortSignal): Promise<void> {
    try {
      await this.#follow("followRelated", signal);
    } catch (caught) {
      const error = LatticeError.from(caught);
      if (error.code !== "unimplemented" || signal.aborted) throw error;
      if (this.#state !== "loading") return this.refresh();
      this.#refusal ??= error;
      for (const slice of this.slices)
        if (slice.needsNewNode && (slice.isLoaded || slice.saved)) slice.reset();
      await this.#follow("follow", signal, { isRefused: true });
    }
  }

  async #follow(
    method: keyof FollowerOptions["client"],
    signal: AbortSignal,
    { isRefused = false } = {},
  ): Promise<void> {
    const schemas = new Map([...this.#slices.keys()].map((schema) => [schema.storedName, schema]));
    const deferred = this.#deferred();
    const loading = this.#served(isRefused)
      .filter(
        (slice) => slice.needsLoad && slice.saved?.position !== this.#position && !deferred.includes(slice),
      )
      .slice(0, QUERY_COUNT_MAX);
    const request = {
      tables: [...schemas.keys()],
      queries: loading.map(({ query }) => query),
      since: fromHex(this.#position) ?? new Uint8Array(0),
      relations: isRefused ? [] : this.#options.relations,
    };
    let waiterCount = this.#waiters.length;
    let step: Step = { results: new Map(), changes: [] };
    for await (const event of this.#options.client[method](request, { signal })) {
      if (signal.aborted) return;
      if (event.isGap) return this.#startOver();
      // The client has repeated the request, whose position and queries are outdated by now.
      if (event.isFirst && this.#state !== "loading") return this.refresh();
      if (event.isFirst)
        step = {
          results: new Map(loading.map((slice) => [slice, { rows: [], hasMore: false }])),
          changes: [],
        };
      for (const { query, rows, hasMore } of event.results) {
        const result = step.results.get(loading[query]!)!;
        for (const row of rows) result.rows.push(this.#rowOf(loading[query]!.schema, row));
        result.hasMore = hasMore;
      }
      for (const { table, rows, deleted } of event.changes) {
        for (const row of rows) step.changes.push([table, row.id, this.#rowOf(schemas.get(table)!, row)]);
        for (const id of deleted) step.changes.push([table, id, undefined]);
      }
      if (event.position.length === 0) continue;
      // Old rows must not show beside new ones.
      if (deferred.some(isWatched)) return this.#startOver();
      for (const slice of deferred.splice(0)) slice.reset();
      if (!isRefused) this.#refusal = undefined;
      this.#apply(step, schemas);
      this.#position = toHex(event.position);
      this.#endStep(waiterCount);
      step = { results: new Map(), changes: [] };
      waiterCount = 0;
    }
    throw storeClosed();
  }

  #served(isRefused: boolean = this.#refusal !== undefined): RowSlice[] {
    return this.slices.filter((slice) => !(isRefused && slice.needsNewNode));
  }

  /** After a gap, the slices that nobody watches load after the others. */
  #deferred(): RowSlice[] {
    const slices = this.#position === NOWHERE ? this.slices : [];
    return slices.some(isWatched) ? slices.filter((slice) => slice.isLoaded && !isWatched(slice)) : [];
  }

  /** An unchanged row stays the same object. */
  #rowOf(schema: TableSchema, message: rowsV1.Row): StoredRow {
    const known = this.find(schema, message.id);
    return known !== undefined && rowsV1.Row.equals(known.message, message)
      ? known
      : new StoredRow(schema, message);
  }

  #apply({ results, changes }: Step, schemas: ReadonlyMap<string, TableSchema>): void {
    for (const slice of this.#served())
      if (slice.saved?.position === this.#position && schemas.has(slice.schema.storedName))
        results.set(slice, slice.saved);
    for (const [slice, { rows, hasMore }] of results) {
      slice.load(rows, hasMore);
      for (const row of rows) this.#options.onRow(slice.schema.storedName, row.id, row);
    }
    for (const [table, id, row] of changes) {
      for (const slice of this.#slices.get(schemas.get(table)!) ?? []) slice.change(id, row);
      this.#options.onRow(table, id, row);
    }
  }

  #endStep(waiterCount: number): void {
    // The stream does not show whether a newer tab has taken over between the refusal and the first step.
    if (this.#state === "loading" && this.#refusal) this.#cancelRetry = later(RETRY_MS, () => this.refresh());
    if (this.#state === "loading") this.#state = "following";
    const slices = this.#served();
    // A slice without its first rows may be showing an own write, which must stay until that slice has it too.
    const done = slices.every(({ isLoaded }) => isLoaded) ? this.#waiters.splice(0, waiterCount) : [];
    if (this.#slices.size === 0 || this.#waiters.length > 0 || slices.some(({ needsLoad }) => needsLoad))
      this.refresh();
    this.#tell(undefined, done);
  }

  #startOver(): void {
    this.#position = NOWHERE;
    for (const slice of this.slices) slice.outdate();
    if (this.#state === "loading") this.#state = "following";
    this.refresh();
  }

  /** A store can come back from most errors, such as being rebuilt or archived. */
  #noteBreak(error: LatticeError): void {
    if (this.#state === "starting") return;
    this.#state = "idle";
    if (error.code !== "closed") this.#cancelRetry = later(RETRY_MS, () => this.refresh());
    if (!error.retry) this.#tell(error, this.#waiters.splice(0));
  }

  #tell(error: LatticeError | undefined, waiters: readonly (() => void)[]): void {
    if (error?.message !== this.#error?.message) this.#error = error;
    for (const waiter of waiters) waiter();
    this.#options.onStep();
  }

  get slices(): RowSlice[] {
    return [...this.#slices.values()].flatMap((slices) => [...slices]);
  }
}

function isWatched({ watcherCount }: RowSlice): boolean {
  return watcherCount > 0;
}
