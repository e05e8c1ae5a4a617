/**
 * Remembers a difference that a reconciliation left, because one side holds something back. As long as both sets stay as they
 * are, examining it again finds and sends the same intentions. So this happens less and less often, but not never, since the
 * peer may have dropped what it held back.
 */
import { equalBytes } from "@lattice/model";

/** The longest pause before a known difference is examined again, as a number of comparisons. */
const PAUSE_MAX = 8;

export class KnownDifference {
  #fingerprints: readonly [own: Uint8Array, peer: Uint8Array] | undefined;
  #pause = 0;
  #comparisonsLeft = 0;

  /** To be called when a comparison finds a difference. Returns whether to examine it. */
  isDue(own: Uint8Array, peer: Uint8Array): boolean {
    return !this.#isKnown(own, peer) || --this.#comparisonsLeft < 0;
  }

  /** To be called when both sides have sent everything they found, and still differ. */
  note(own: Uint8Array, peer: Uint8Array): void {
    this.#pause = this.#isKnown(own, peer) ? Math.min(2 * this.#pause, PAUSE_MAX) : 1;
    this.#comparisonsLeft = this.#pause;
    this.#fingerprints = [own, peer];
  }

  /** Makes the next difference due. */
  forget(): void {
    this.#fingerprints = undefined;
  }

  #isKnown(own: Uint8Array, peer: Uint8Array): boolean {
    return (
      this.#fingerprints !== undefined &&
      equalBytes(this.#fingerprints[0], own) &&
      equalBytes(this.#fingerprints[1], peer)
    );
  }
}
