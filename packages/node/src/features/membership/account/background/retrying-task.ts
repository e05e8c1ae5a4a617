/** Background work that many events ask for. Runs never overlap, and one that leaves something undone is repeated after a growing pause. */
import type { Clock } from "@lattice/model";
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
  #last: Promise<void> = Promise.resolve();
  #next: Promise<void> | undefined;
  #pauseMs = ACCOUNT_RETRY_MS_MIN;
  #cancelRetry: (() => void) | undefined;

  constructor(options: RetryingTaskOptions) {
    this.#options = options;
  }

  /** Resolves at the end of a run that begins after this call. Never rejects. */
  run(): Promise<void> {
    return (this.#next ??= this.#last = this.#last.then(() => this.#attempt()));
  }

  /** Like `run`, after something has happened that may let the work succeed. */
  runAfresh(): Promise<void> {
    this.#pauseMs = ACCOUNT_RETRY_MS_MIN;
    return this.run();
  }

  /** Like `run`, unless the last run has failed. That may be the current one, whose failure must not start the next. */
  async runUnlessPaused(): Promise<void> {
    await this.#last;
    if (this.#cancelRetry === undefined) await this.run();
  }

  stop(): void {
    this.#stopping.abort();
    this.#cancelRetry?.();
  }

  async #attempt(): Promise<void> {
    const { clock, work, onError } = this.#options;
    const { signal } = this.#stopping;
    this.#cancelRetry?.();
    this.#next = undefined;
    this.#cancelRetry = undefined;
    if (signal.aborted) return;
    const isDone = await work(signal).catch((error: unknown) => void (signal.aborted || onError(error)));
    if (isDone === true) this.#pauseMs = ACCOUNT_RETRY_MS_MIN;
    if (isDone === true || signal.aborted) return;
    this.#cancelRetry = clock.after(this.#pauseMs, () => void this.run());
    this.#pauseMs = Math.min(2 * this.#pauseMs, ACCOUNT_RETRY_MS_MAX);
  }
}
