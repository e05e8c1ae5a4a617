/**
 * Estimates how far a peer's clock is ahead of this node's, from the times that the peer sends.
 *
 * An answer can be in transit for a while, which makes the peer's clock seem behind. So the estimate is the
 * smallest offset that fits the facts: a slow connection is not a wrong clock.
 */
import { steadyNow, type Clock } from "@lattice/model";
import { CLOCK_SET_MS } from "./limits.ts";

export class PeerClock {
  readonly #clock: Clock;
  /** When this node asked, by a clock that nobody can set. The peer read its clock after that. */
  #askedMs: number | undefined;
  #aheadMs: number | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#askedMs = steadyNow(clock);
  }

  /** This node's time, as sent to the peer. */
  get ownMs(): number {
    return Math.max(0, Math.floor(this.#clock.now()));
  }

  noteAsked(): void {
    this.#askedMs ??= steadyNow(this.#clock);
  }

  /** Returns the offset, given the time in the peer's answer. Negative if the peer's clock is behind. */
  aheadMs(peerMs: number): number {
    const leastMs = peerMs - this.#clock.now();
    const mostMs = leastMs + Math.max(0, steadyNow(this.#clock) - (this.#askedMs ?? Infinity));
    this.#askedMs = undefined;
    this.#aheadMs = Math.min(mostMs, Math.max(leastMs, 0));
    return this.#aheadMs;
  }

  /**
   * Whether one of the two clocks was probably set since the last answer, so that this node should ask again.
   * `peerMs` comes with a question, whose time in transit is unknown.
   */
  seemsSet(peerMs: number): boolean {
    if (this.#aheadMs === undefined) return false;
    return Math.abs(peerMs - this.#clock.now() - this.#aheadMs) >= CLOCK_SET_MS;
  }
}
