/**
 * One live value that the node computes, such as a total or the trash of a table, with its stream and its
 * watchers.
 *
 * `LiveReads` keeps one of these for all equal calls. It loads from `start` on, even without a watcher, so
 * that a component need not mount first. It ends when it has had no watcher for `LINGER_MS`, and is not used
 * again after that.
 */
import type { LatticeError } from "@lattice/model";
import { RetryingStream } from "@lattice/model/internal/retrying-stream";
import { Watchers } from "@lattice/model/internal/watchers";
import { Listeners, type Snapshot } from "@lattice/store/live";
import { LINGER_MS, RETRY_MS } from "../limits.ts";

export interface StreamedRead<Value> {
  /** Calls with the same key share one value. */
  readonly key: string;
  /** The value until `run` has shown one. */
  readonly empty: Value;
  /**
   * Shows values until `signal` aborts. It is called again at once if it returns, and after a pause if it
   * throws.
   */
  readonly run: (show: (value: Value) => void, signal: AbortSignal) => Promise<void>;
}

export class SharedRead<Value> {
  readonly #listeners = new Listeners();
  readonly #watchers: Watchers;
  readonly #stream: RetryingStream;
  /** Resolves the promises of `nextAnswer`. */
  readonly #waiters: (() => void)[] = [];
  #snapshot: Snapshot<Value>;

  /** `closed` aborts when the team closes. `onRelease` runs when the value ends. */
  constructor(read: StreamedRead<Value>, closed: AbortSignal, onRelease: () => void) {
    this.#snapshot = { value: read.empty, isReady: false, error: undefined };
    this.#stream = new RetryingStream({
      // This function is not `async`, so it throws synchronously if the team is closed. The snapshot then has that
      // error as soon as `restart` returns.
      read: (signal) => {
        closed.throwIfAborted();
        return read.run((value) => this.#noteValue(value, signal), signal);
      },
      onError: (error) => this.#noteError(error),
      retryMs: RETRY_MS,
    });
    this.#watchers = new Watchers({
      lingerMs: LINGER_MS,
      release: () => {
        // `LiveReads` forgets this value, so that the next equal call gets a new one.
        onRelease();
        this.#stream.stop();
      },
    });
  }

  get snapshot(): Snapshot<Value> {
    return this.#snapshot;
  }

  start(): void {
    // This starts the time to the release, in case no watcher ever comes. The first watcher cancels it.
    this.#watchers.linger();
    this.#stream.restart();
  }

  /** Has the node compute the value again. The last snapshot stays meanwhile. */
  restart(): void {
    this.#stream.restart();
  }

  watch(onChange: () => void): () => void {
    const removeListener = this.#listeners.add(onChange);
    return this.#watchers.add(removeListener);
  }

  /**
   * Resolves at the next value or lasting error, even if it changes nothing. The wait counts as a watcher, so
   * no release ends it.
   */
  nextAnswer(): Promise<void> {
    const answered = new Promise<void>((resolve) => this.#waiters.push(resolve));
    const stopWatching = this.#watchers.add();
    return answered.then(stopWatching);
  }

  /** A run that was restarted or stopped may still show a value, which is outdated. */
  #noteValue(value: Value, signal: AbortSignal): void {
    if (!signal.aborted) this.#publish({ value, isReady: true, error: undefined });
  }

  /**
   * Watchers do not see a temporary error, which has `retry`, because the stream is retried. After a lasting one, the
   * snapshot keeps its last value.
   */
  #noteError(error: LatticeError): void {
    if (!error.retry) this.#publish({ ...this.#snapshot, error });
  }

  #publish(next: Snapshot<Value>): void {
    for (const waiter of this.#waiters.splice(0)) waiter();
    const { value, isReady, error } = this.#snapshot;
    // Errors are compared by their messages, because each retry makes a new object.
    const isSame = next.value === value && next.isReady === isReady && next.error?.message === error?.message;
    if (isSame) return;
    this.#snapshot = next;
    this.#listeners.notify();
  }
}
