/**
 * Schedules long reads: only one step runs per turn of the event loop, so that many reads at once do not
 * block other work.
 */
import { setImmediate as nextTurn } from "node:timers/promises";
import { asGrpcError } from "./unary-method.ts";

export class StepTurns {
  #last: Promise<void> = Promise.resolve();

  /** Resolves when the caller may take its next step. */
  next(): Promise<void> {
    this.#last = this.#last.then(() => nextTurn());
    return this.#last;
  }

  /** Runs the steps of a read, unless the signal ends it. */
  async run<T>(steps: Iterator<void, T>, signal: AbortSignal): Promise<T> {
    for (;;) {
      await this.next();
      signal.throwIfAborted();
      const { done, value } = steps.next();
      if (done === true) return value;
    }
  }

  /** Makes each part of an answer in a turn of its own. */
  async *parts(parts: Iterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    try {
      for (const part of parts) {
        yield part;
        await this.next();
      }
    } catch (error) {
      throw asGrpcError(error);
    }
  }
}
