/** Counts the work of a search, and tells when it is time for a pause. Core; no I/O. */
import { TURN_COST_MAX } from "../limits.ts";

/** Long work yields undefined when it is time for a pause. */
export type Steps<Item, Result = void> = Generator<Item | undefined, Result>;

/** Of looking at a row in memory. */
export const SLOT_COST = 1 / 16;

export class Turn {
  #cost = 0;

  spend(cost: number): void {
    this.#cost += cost;
  }

  isOverAfter(cost: number): boolean {
    if ((this.#cost += cost) < TURN_COST_MAX) return false;
    this.#cost = 0;
    return true;
  }
}
