/** Live values that the node works out, such as totals. Equal calls share one, while it is in use and a little longer. */
import { LatticeError } from "@lattice/model";
import { later } from "@lattice/model/internal/later";
import type { RowsClient } from "@lattice/rows/client";
import type { Methods } from "@lattice/store";
import { Listeners, liveOf, type Live, type Snapshot } from "@lattice/store/live";
import { LINGER_MS, RETRY_MS } from "../limits.ts";
import { storeClosed } from "./store-closed.ts";

interface Read<Value> {
  /** The same for calls that can share a value. */
  readonly key: string;
  readonly empty: Value;
}

export interface Streamed<Value> extends Read<Value> {
  /** Shows values until `signal` aborts. It is called again if it returns, and after a pause if it throws. */
  readonly run: (show: (value: Value) => void, signal: AbortSignal) => Promise<void>;
}

export interface Refreshed<Value> extends Read<Value> {
  /** The stored names of all tables that the value depends on. */
  readonly tables: readonly string[];
  /** May return `last` if nothing has changed. */
  readonly load: (options: { readonly signal: AbortSignal; readonly last: Value }) => Promise<Value>;
}

interface Shared {
  readonly read: Streamed<unknown>;
  readonly live: Live<unknown>;
  readonly listeners: Listeners;
  snapshot: Snapshot<unknown>;
  watcherCount: number;
  /** They wait for the next answer. */
  readonly waiters: (() => void)[];
  running?: AbortController;
  cancelRelease?: () => void;
}

export class LiveReads {
  readonly #client: Pick<Methods<RowsClient>, "follow">;
  readonly #closed: AbortSignal;
  readonly #shared = new Map<string, Shared>();

  constructor(client: Pick<Methods<RowsClient>, "follow">, closed: AbortSignal) {
    this.#client = client;
    this.#closed = closed;
    closed.addEventListener("abort", () => this.restart());
  }

  streamed<Value>(read: Streamed<Value>): Live<Value> {
    return this.#share(read).live as Live<Value>;
  }

  /** Loads the value again after its tables have changed, with one call at a time. */
  refreshed<Value>({ key, empty, tables, load }: Refreshed<Value>): Live<Value> {
    let last = empty;
    const run: Streamed<Value>["run"] = (show, signal) =>
      new Promise((resolve, reject) => {
        let loading = Promise.resolve();
        let isQueued = false;
        const refresh = async (): Promise<void> => {
          isQueued = false;
          if (!signal.aborted) show((last = await load({ signal, last })));
        };
        const follow = async (): Promise<void> => {
          for await (const event of this.#client.follow({ tables: [...tables] }, { signal })) {
            if (event.isGap) return await loading;
            if (event.position.length === 0 || isQueued) continue;
            loading = loading.then(refresh).catch(reject);
            isQueued = true;
          }
          throw storeClosed();
        };
        follow().then(resolve, reject);
      });
    return this.streamed({ key, empty, run });
  }

  /** Works all values out again. Each shows its last state meanwhile. */
  restart(): void {
    for (const shared of this.#shared.values()) void this.#run(shared);
  }

  /** Resolves when all values have the writes that the node has now, or an error. It works each out again. */
  async settled(): Promise<void> {
    const waits = Array.from(this.#shared.values(), (shared) =>
      new Promise<void>((resolve) => shared.waiters.push(resolve)).then(this.#watch(shared, () => undefined)),
    );
    this.restart();
    await Promise.all(waits);
  }

  /** Loading begins here, so a component need not mount first. */
  #share(read: Streamed<unknown>): Shared {
    const known = this.#shared.get(read.key);
    if (known !== undefined) return known;
    const shared: Shared = {
      read,
      live: liveOf({
        read: () => this.#share(read).snapshot,
        watch: (onChange) => this.#watch(this.#share(read), onChange),
      }),
      listeners: new Listeners(),
      snapshot: { value: read.empty, isReady: false, error: undefined },
      watcherCount: 0,
      waiters: [],
    };
    this.#shared.set(read.key, shared);
    this.#releaseLater(shared);
    void this.#run(shared);
    return shared;
  }

  #watch(shared: Shared, onChange: () => void): () => void {
    const remove = shared.listeners.add(onChange);
    let isWatching = true;
    shared.watcherCount += 1;
    shared.cancelRelease?.();
    return () => {
      remove();
      if (isWatching && --shared.watcherCount === 0) this.#releaseLater(shared);
      isWatching = false;
    };
  }

  #releaseLater(shared: Shared): void {
    shared.cancelRelease = later(LINGER_MS, () => {
      this.#shared.delete(shared.read.key);
      shared.running?.abort();
    });
  }

  async #run(shared: Shared): Promise<void> {
    shared.running?.abort();
    const { signal } = (shared.running = new AbortController());
    const again = (): void => void (signal.aborted || this.#run(shared));
    const tell = (next: Snapshot<unknown>): void => {
      if (signal.aborted) return;
      for (const waiter of shared.waiters.splice(0)) waiter();
      const { value, isReady, error } = shared.snapshot;
      const isSame =
        next.value === value && next.isReady === isReady && next.error?.message === error?.message;
      if (isSame) return;
      shared.snapshot = next;
      shared.listeners.notify();
    };
    try {
      this.#closed.throwIfAborted();
      await shared.read.run((value) => tell({ value, isReady: true, error: undefined }), signal);
      again();
    } catch (thrown) {
      const error = LatticeError.from(thrown);
      if (!error.retry) tell({ ...shared.snapshot, error });
      if (error.code !== "closed" && !signal.aborted) later(RETRY_MS, again);
    }
  }
}
