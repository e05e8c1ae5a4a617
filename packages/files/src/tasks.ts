import type { StoreHost } from "./store-host.ts";
import { Timer } from "./timers.ts";

/**
 * The one way to start work on the files of a store that nobody waits for. The store may fail or close during any
 * `await`, and an error that nobody catches would end the process.
 */
export class Tasks {
  readonly #host: StoreHost;
  readonly #closing: AbortSignal;

  constructor(host: StoreHost, closing: AbortSignal) {
    this.#host = host;
    this.#closing = closing;
  }

  /** Returns a timer that starts the work. It stops when the files close. */
  timer(name: string, work: () => unknown): Timer {
    const timer = new Timer(this.#host.clock, () => this.start(name, work));
    this.#closing.addEventListener("abort", () => timer.stop());
    return timer;
  }

  /** Calls `work` at once, unless the files have closed, and logs its error. */
  start(name: string, work: () => unknown): void {
    const run = async (): Promise<unknown> => work();
    if (!this.#closing.aborted) run().catch(this.#host.logged(name));
  }
}
