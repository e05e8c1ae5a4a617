/**
 * Remembers a difference that a reconciliation left, because one side holds something back. As long as both sets stay as they
 * are, examining it again finds and sends the same intentions. So this happens less and less often, but not never, since the
 * peer may have dropped what it held back.
 */
import { equalBytes } from "@lattice/model";

/** The longest pause before a known difference is examined again, as a number of comparisons. */
const PAUSE_MAX = 8;

interface Difference {
  /** The fingerprints of both sides. */
  readonly own: Uint8Array;
  readonly peer: Uint8Array;
  /** Whether this side sends no intentions. When that ends, the same sets must be examined again. */
  readonly isWithholding: boolean;
}

export class KnownDifference {
  #known: Difference | undefined;
  #pause = 0;
  #comparisonsLeft = 0;

  /** To be called when a comparison finds a difference. Returns whether to examine it. */
  isDue(difference: Difference): boolean {
    return !this.#isKnown(difference) || --this.#comparisonsLeft < 0;
  }

  /** To be called when both sides have sent everything they found, and still differ. */
  note(difference: Difference): void {
    this.#pause = this.#isKnown(difference) ? Math.min(2 * this.#pause, PAUSE_MAX) : 1;
    this.#comparisonsLeft = this.#pause;
    this.#known = difference;
  }

  /** Makes the next difference due. */
  forget(): void {
    this.#known = undefined;
  }

  #isKnown({ own, peer, isWithholding }: Difference): boolean {
    const known = this.#known;
    return (
      known?.isWithholding === isWithholding && equalBytes(known.own, own) && equalBytes(known.peer, peer)
    );
  }
}
