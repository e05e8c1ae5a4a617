import { RETRY_MS_MAX, RETRY_MS_MIN } from "../limits.ts";

/** Runs a task on request, one run at a time and with a pause after each. Requests that come meanwhile share the next run. */
export class Pacer {
  readonly #task: () => Promise<number>;
  #isWanted = false;
  #isUrgent = false;
  #isRunning = false;
  #pause: ReturnType<typeof setTimeout> | undefined;

  /** The task returns the length of its pause in milliseconds, and never throws. */
  constructor(task: () => Promise<number>) {
    this.#task = task;
  }

  request(): void {
    this.#isWanted = true;
    if (this.#isRunning || this.#pause !== undefined) return;
    this.#isRunning = true;
    // The edits of one turn share a run.
    queueMicrotask(() => void this.#run());
  }

  /** Requests a run without the pause before it. */
  hurry(): void {
    this.#endPause();
    this.#isUrgent = true;
    this.request();
  }

  async #run(): Promise<void> {
    this.#isWanted = this.#isUrgent = false;
    const pauseMs = await this.#task();
    this.#isRunning = false;
    const resume = (): void => {
      this.#endPause();
      if (this.#isWanted) this.request();
    };
    if (this.#isUrgent || pauseMs === 0) resume();
    else this.#pause = setTimeout(resume, pauseMs);
  }

  #endPause(): void {
    clearTimeout(this.#pause);
    this.#pause = undefined;
  }
}

export function retryMs(failureCount: number): number {
  return Math.min(RETRY_MS_MAX, RETRY_MS_MIN * 2 ** (failureCount - 1));
}
