/**
 * Lets any number of callers wait for the same condition with only a few runs of the work. Callers that find no room share
 * the next run. So each gets a run that began after its call, and that covers all that it has written.
 */
import { LatticeError, raceSignal } from "@lattice/model";
import { SHARED_WAIT_RUN_COUNT_MAX } from "../../limits.ts";

interface Run {
  readonly outcome: PromiseWithResolvers<void>;
  /** Aborts when the last caller has gone. */
  readonly abandoned: AbortController;
  callerCount: number;
}

export class SharedWait {
  readonly #work: (signal: AbortSignal) => Promise<void>;
  #runningCount = 0;
  #next: Run | undefined;

  constructor(work: (signal: AbortSignal) => Promise<void>) {
    this.#work = work;
  }

  async wait(signal?: AbortSignal): Promise<void> {
    const run = (this.#next ??= {
      outcome: Promise.withResolvers<void>(),
      abandoned: new AbortController(),
      callerCount: 0,
    });
    run.callerCount += 1;
    this.#startNext();
    try {
      await raceSignal(run.outcome.promise, { signal, errorOf: (reason) => LatticeError.from(reason) });
    } finally {
      run.callerCount -= 1;
      if (run.callerCount === 0) this.#abandon(run);
    }
  }

  #startNext(): void {
    const run = this.#next;
    if (run === undefined || this.#runningCount === SHARED_WAIT_RUN_COUNT_MAX) return;
    this.#next = undefined;
    this.#runningCount += 1;
    void this.#work(run.abandoned.signal)
      .then(run.outcome.resolve, run.outcome.reject)
      .then(() => {
        this.#runningCount -= 1;
        this.#startNext();
      });
  }

  #abandon(run: Run): void {
    if (this.#next === run) this.#next = undefined;
    run.abandoned.abort();
  }
}
