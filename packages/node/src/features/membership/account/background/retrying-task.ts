/**
 * Background work of an account that many events ask for, such as fetching its teams.
 *
 * Runs never overlap, and all requests that arrive during one run share the next. A run that fails, or leaves something
 * undone, is retried after a pause, which doubles each time. The task is *paused* while it waits for that retry.
 */
import type { Clock } from "@lattice/model";
import { backOffMs } from "@lattice/model/internal/waiting";
import { ACCOUNT_RETRY_MS_MAX, ACCOUNT_RETRY_MS_MIN } from "../../../../limits.ts";

interface RetryingTaskOptions {
  readonly clock: Clock;
  readonly onError: (error: unknown) => void;
  /** Resolves with whether all is done. */
  readonly work: (signal: AbortSignal) => Promise<boolean>;
}

export class RetryingTask {
  readonly #options: RetryingTaskOptions;
  readonly #stopping = new AbortController();
  /** The run that was asked for last. It may be queued, running or over. */
  #latestRun: Promise<void> = Promise.resolve();
  /** Whether `#latestRun` has yet to begin, so that further requests can share it. */
  #isQueued = false;
  #retryCount = 0;
  /** Set while the task is paused. */
  #cancelRetry: (() => void) | undefined;

  constructor(options: RetryingTaskOptions) {
    this.#options = options;
  }

  /** Ends a pause early. Resolves at the end of a run that begins after this call, and never rejects. */
  run(): Promise<void> {
    if (!this.#isQueued) {
      this.#isQueued = true;
      this.#latestRun = this.#latestRun.then(() => this.#attempt());
    }
    return this.#latestRun;
  }

  /**
   * Like `run`, but also returns to the shortest pause. Call it after something has happened that may let the work
   * succeed.
   */
  runAfresh(): Promise<void> {
    this.#retryCount = 0;
    return this.run();
  }

  /**
   * Like `run`, but does nothing during a pause, so that frequent events cannot defeat it. It first waits for the
   * current run, which may fail and begin one.
   */
  async runUnlessPaused(): Promise<void> {
    await this.#latestRun;
    if (this.#cancelRetry === undefined) await this.run();
  }

  stop(): void {
    this.#stopping.abort();
    this.#cancelRetry?.();
  }

  async #attempt(): Promise<void> {
    const { work, onError } = this.#options;
    const { signal } = this.#stopping;
    // From here on, a request needs another run, because this one may miss what has caused it.
    this.#isQueued = false;
    this.#cancelRetry?.();
    this.#cancelRetry = undefined;
    if (signal.aborted) return;

    const isDone = await work(signal).catch((error: unknown) => {
      // After `stop`, an error most likely comes from the abort itself.
      if (!signal.aborted) onError(error);
      return false;
    });
    if (isDone) this.#retryCount = 0;
    else if (!signal.aborted) this.#pause();
  }

  #pause(): void {
    const pauseMs = backOffMs(this.#retryCount, { minMs: ACCOUNT_RETRY_MS_MIN, maxMs: ACCOUNT_RETRY_MS_MAX });
    this.#cancelRetry = this.#options.clock.after(pauseMs, () => void this.run());
    this.#retryCount++;
  }
}
