/**
 * The signal of one call. It aborts with any of its parents or after a timeout, until the call ends.
 *
 * `AbortSignal.any` and `AbortSignal.timeout` would leak: Node keeps them and their listeners until the
 * parent is collected or the time is over, and libp2p does not remove its listeners.
 */
import { unref } from "./unref.ts";

interface CancellationOptions {
  readonly parents?: readonly (AbortSignal | undefined)[];
  readonly timeoutMs?: number;
}

export class Cancellation implements Disposable {
  readonly #controller = new AbortController();
  readonly #parents: readonly AbortSignal[];
  #timer: NodeJS.Timeout | undefined;
  readonly #onAbort = (event: Event): void => this.abort((event.target as AbortSignal).reason);

  constructor({ parents = [], timeoutMs }: CancellationOptions) {
    this.#parents = parents.filter((parent) => parent !== undefined);
    for (const parent of this.#parents) {
      if (parent.aborted) this.abort(parent.reason);
      else parent.addEventListener("abort", this.#onAbort);
    }
    if (timeoutMs !== undefined) this.restart(timeoutMs);
  }

  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  restart(timeoutMs: number): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(
      () => this.abort(new DOMException("the operation timed out", "TimeoutError")),
      timeoutMs,
    );
    unref(this.#timer);
  }

  abort(reason?: unknown): void {
    this.#controller.abort(reason);
  }

  /** Detaches the signal from its parents and the timeout. */
  [Symbol.dispose](): void {
    clearTimeout(this.#timer);
    for (const parent of this.#parents) parent.removeEventListener("abort", this.#onAbort);
  }
}
