/** Turns a stream of whole values into a live value. */
import { LatticeError } from "@lattice/model";
import { later } from "@lattice/model/internal/later";
import { Listeners, type LiveSource, type Snapshot } from "@lattice/store/live";
import { LINGER_MS, RETRY_MS } from "../limits.ts";
import { storeClosed } from "./store-closed.ts";

export interface WatchedOptions<Value> {
  readonly empty: Value;
  readonly stream: (signal: AbortSignal) => AsyncIterable<Value>;
  /** Its reason becomes the error. */
  readonly closed: AbortSignal;
}

/** The stream runs while anybody watches, and a little longer. */
export class Watched<Value> implements LiveSource<Snapshot<Value>> {
  readonly #options: WatchedOptions<Value>;
  readonly #listeners = new Listeners();
  #snapshot: Snapshot<Value>;
  #watcherCount = 0;
  #running: AbortController | undefined;
  #cancelStop: (() => void) | undefined;
  /** `refreshing`: the stream was started again after `refresh`. `outdated`: there was another `refresh` since. */
  #age: "current" | "refreshing" | "outdated" = "current";
  /** The snapshot came from `refresh`, so an outdated value must not replace it. */
  #isAhead = false;

  constructor(options: WatchedOptions<Value>) {
    this.#options = options;
    this.#snapshot = { value: options.empty, isReady: false, error: undefined };
    options.closed.addEventListener("abort", () => {
      this.#running?.abort();
      this.#set({ ...this.#snapshot, error: LatticeError.from(options.closed.reason) });
    });
  }

  read(): Snapshot<Value> {
    return this.#snapshot;
  }

  /** Whether the value was worked out after the last `refresh`. */
  get isCurrent(): boolean {
    return this.#snapshot.isReady && this.#age === "current";
  }

  /** A stream reports changes a little late. This gets a value that is known to include all that has happened so far. */
  refresh(meanwhile?: Value): void {
    if (this.#running === undefined) return;
    this.#isAhead ||= meanwhile !== undefined;
    if (meanwhile !== undefined) this.#set({ ...this.#snapshot, value: meanwhile });
    if (this.#age === "current") this.#restart();
    else this.#age = "outdated";
  }

  watch(onChange: () => void): () => void {
    const remove = this.#listeners.add(onChange);
    let isWatching = true;
    this.#watcherCount += 1;
    this.#cancelStop?.();
    if (this.#running === undefined) void this.#run((this.#running = new AbortController()).signal);
    return () => {
      remove();
      if (isWatching && --this.#watcherCount === 0) this.#cancelStop = later(LINGER_MS, () => this.#stop());
      isWatching = false;
    };
  }

  #restart(): void {
    this.#age = "refreshing";
    this.#running?.abort();
    void this.#run((this.#running = new AbortController()).signal);
  }

  #stop(): void {
    this.#age = "current";
    this.#running?.abort();
    this.#running = undefined;
    // The next reader must not take the last value for the current one.
    if (!this.#options.closed.aborted)
      this.#set({ value: this.#options.empty, isReady: false, error: undefined });
  }

  async #run(signal: AbortSignal): Promise<void> {
    const isOver = (): boolean => signal.aborted || this.#options.closed.aborted;
    if (isOver()) return;
    try {
      for await (const value of this.#options.stream(signal)) {
        if (isOver()) return;
        if (this.#age === "outdated") this.#restart();
        else {
          this.#age = "current";
          this.#isAhead = false;
        }
        if (!this.#isAhead) this.#set({ value, isReady: true, error: undefined });
      }
      throw storeClosed();
    } catch (caught) {
      if (isOver()) return;
      const error = LatticeError.from(caught);
      if (error.code !== "closed") later(RETRY_MS, () => void this.#run(signal));
      // The owner of a folder may keep it for good.
      const isShown = !error.retry || (error.code === "in-use" && !this.#snapshot.isReady);
      if (isShown && error.message !== this.#snapshot.error?.message) this.#set({ ...this.#snapshot, error });
    }
  }

  #set(snapshot: Snapshot<Value>): void {
    this.#snapshot = snapshot;
    this.#listeners.notify();
  }
}
