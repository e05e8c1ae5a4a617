/**
 * A clock that stands still while this process cannot run, for deadlines that others meet by sending it something. A
 * message that came in time must not be late only because nobody read it.
 */
import type { MonotonicClock } from "./monotonic-clock.ts";

export class AwakeClock implements MonotonicClock {
  readonly #clock: MonotonicClock;
  readonly #gapMsMax: number;
  #readAtMs: number;
  #sleptMs = 0;

  /** It must be read more often than every `gapMsMax`. The rest of a longer gap counts as a pause. */
  constructor(clock: MonotonicClock, gapMsMax: number) {
    this.#clock = clock;
    this.#gapMsMax = gapMsMax;
    this.#readAtMs = clock.nowMs();
  }

  nowMs(): number {
    const nowMs = this.#clock.nowMs();
    this.#sleptMs += Math.max(0, nowMs - this.#readAtMs - this.#gapMsMax);
    this.#readAtMs = nowMs;
    return nowMs - this.#sleptMs;
  }

  /** After a pause, it calls back too early by this clock. */
  after(ms: number, callback: () => void): () => void {
    return this.#clock.after(ms, callback);
  }
}
