/**
 * The one timer with which `Connector` waits for its next dial. A *peering* is its state for one store and one
 * peer, and has a pause after each failure. The timer fires when the first pause ends among the peerings that need
 * a dial.
 */
import { steadyNow, type Clock } from "@lattice/model";
import { FAULT_PAUSE_MS, PEERINGS_PER_MS, REDIAL_MS_MAX } from "../limits.ts";
import type { Peering } from "./peering.ts";
import type { Peerings } from "./peerings.ts";

export class DialTimer {
  readonly #clock: Clock;
  readonly #peerings: Peerings;
  readonly #onDue: () => void;
  #timer: { readonly atMs: number; readonly cancel: () => void } | undefined;
  #isClosed = false;

  constructor(clock: Clock, peerings: Peerings, onDue: () => void) {
    this.#clock = clock;
    this.#peerings = peerings;
    this.#onDue = onDue;
  }

  /** Returns zero or less if the peer may be dialed. A longer wait than any pause means that the clock was set back, and counts as over. */
  waitMs({ notBeforeMs }: Peering): number {
    const waitMs = notBeforeMs - this.#clock.now();
    return waitMs <= Math.max(REDIAL_MS_MAX, FAULT_PAUSE_MS) ? waitMs : 0;
  }

  /** Sets the timer again, from all peerings. */
  reset(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    let inMs = Infinity;
    for (const peering of this.#peerings.all())
      if (this.#peerings.needsDial(peering)) inMs = Math.min(inMs, this.waitMs(peering));
    if (inMs < Infinity) this.#fireWithin(inMs);
  }

  /** Moves the timer forward if this peering needs that. */
  include(peering: Peering): void {
    if (this.#peerings.needsDial(peering)) this.#fireWithin(this.waitMs(peering));
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
  }

  /** An evaluation looks at all peerings, so with many of them, several dials share one. */
  #fireWithin(waitMs: number): void {
    const inMs = Math.min(
      REDIAL_MS_MAX,
      Math.max(1, waitMs, Math.floor(this.#peerings.size / PEERINGS_PER_MS)),
    );
    const atMs = steadyNow(this.#clock) + inMs;
    if (this.#isClosed || (this.#timer !== undefined && this.#timer.atMs <= atMs)) return;
    this.#timer?.cancel();
    this.#timer = { atMs, cancel: this.#clock.after(inMs, this.#onDue) };
  }
}
