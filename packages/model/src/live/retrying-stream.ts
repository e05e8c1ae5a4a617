/**
 * Keeps the stream behind a live value running: it reads the stream again after it has ended or failed.
 *
 * A store recovers from most errors, for example when it is rebuilt or another tab takes over its node. So
 * each error except `closed` is followed by a retry. One call of `read` is an *attempt*, and only the latest
 * attempt counts: an earlier one has an aborted signal, and its end or error is ignored.
 */
import { LatticeError } from "../errors.ts";
import { later } from "./later.ts";

export interface RetryingStreamOptions {
  /**
   * Reads the stream until `signal` aborts. It is called again at once if it returns, and after `retryMs` if
   * it throws.
   */
  readonly read: (signal: AbortSignal) => Promise<void>;
  /**
   * Gets the error of the latest attempt, and decides whether users see it. It runs at once if `read` throws
   * synchronously.
   */
  readonly onError: (error: LatticeError) => void;
  readonly retryMs: number;
}

export class RetryingStream {
  readonly #options: RetryingStreamOptions;
  #attempt: AbortController | undefined;

  constructor(options: RetryingStreamOptions) {
    this.#options = options;
  }

  /** Aborts the running attempt, if there is one, and calls `read` before it returns. */
  restart(): void {
    this.stop();
    this.#attempt = new AbortController();
    void this.#run(this.#attempt.signal);
  }

  /** Aborts the running attempt. No retry follows until the next `restart`. */
  stop(): void {
    this.#attempt?.abort();
  }

  async #run(signal: AbortSignal): Promise<void> {
    const { read, onError, retryMs } = this.#options;
    const restartIfLatest = (): void => {
      if (!signal.aborted) this.restart();
    };
    try {
      await read(signal);
      restartIfLatest();
    } catch (caught) {
      if (signal.aborted) return;
      const error = LatticeError.from(caught);
      if (error.code !== "closed") later(retryMs, restartIfLatest);
      onError(error);
    }
  }
}
