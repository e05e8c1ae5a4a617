import { steadyNow, type Clock } from "@lattice/model";
import { pause } from "@lattice/model/internal/waiting";
import { TURN_MS, TURN_STEP_COUNT } from "./limits.ts";

/** Spreads the steps of long work over turns of the event loop, so that the node answers meanwhile. Driver. */
export class Pacer {
  readonly #clock: Clock;
  readonly #signal: AbortSignal | undefined;
  #sinceMs: number;
  /** The first pause always waits, because the caller may have used up the turn. */
  #stepCount: number = TURN_STEP_COUNT;

  constructor(clock: Clock, signal?: AbortSignal) {
    this.#clock = clock;
    this.#signal = signal;
    this.#sinceMs = steadyNow(clock);
  }

  /** Must be awaited between steps. Lets other work run if that is due. Throws if the work was cancelled. */
  async pause(): Promise<void> {
    this.#stepCount += 1;
    if (this.#stepCount >= TURN_STEP_COUNT || steadyNow(this.#clock) - this.#sinceMs >= TURN_MS) {
      await pause(this.#clock, 0);
      this.#sinceMs = steadyNow(this.#clock);
      this.#stepCount = 0;
    }
    this.#signal?.throwIfAborted();
  }
}
