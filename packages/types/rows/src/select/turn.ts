/**
 * Tells long work, such as a scan of a large table, when to pause so that the node can answer others. Core; no I/O.
 *
 * A *turn* is the work between two pauses. It is measured by estimates, called *costs*, and not by a clock. So a query
 * pauses at the same points in every run of a simulation. Reading one small entry of the state in a scan costs 1.
 */
import { TURN_COST_MAX } from "../limits.ts";

/**
 * Long work as a synchronous generator. It yields its items, and undefined when it is time for a pause. Its caller then
 * waits.
 */
export type Steps<Item, Result = void> = Generator<Item | undefined, Result>;

/** The cost of looking at one *slot*, which is a row's place in an index in memory. */
export const SLOT_COST = 1 / 16;

export class Turn {
  #cost = 0;

  /** Counts work in a place that cannot pause. The next `isOverAfter` includes it. */
  spend(cost: number): void {
    this.#cost += cost;
  }

  /** Counts work, and returns whether the caller should pause now. If so, the next turn begins. */
  isOverAfter(cost: number): boolean {
    this.#cost += cost;
    if (this.#cost < TURN_COST_MAX) return false;
    this.#cost = 0;
    return true;
  }
}
