/**
 * Tracks which segments contain which entries, to find those that can be removed. Everything else is repeated
 * at the start of the next segment (see start.ts).
 *
 * Invariant: spans are in the order of segments, without gaps, and `first` never decreases. A segment
 * contains the entries from its `first` up to that of the next one, and the last segment those up to the end
 * of the log.
 */
import { minIndex, plus, type LogIndex } from "@lattice/raft";

interface Span {
  readonly segment: number;
  first: LogIndex;
}

export class SegmentSpans {
  readonly #spans: Span[] = [];

  begin(segment: number, last: LogIndex): void {
    this.#spans.push({ segment, first: plus(last, 1) });
  }

  /** The entries after `kept` were replaced by those in the newest segment. */
  keep(kept: LogIndex): void {
    for (let at = this.#spans.length - 1; at >= 0 && this.#spans[at]!.first > kept + 1; at--) {
      this.#spans[at]!.first = minIndex(this.#spans[at]!.first, plus(kept, 1));
    }
  }

  /**
   * Removes and returns the oldest segments without entries after the base. It stops at the first one that is
   * needed, so that there are no gaps.
   */
  takeDead(base: LogIndex): number[] {
    const needed = this.#spans.findIndex((_, at) => {
      const next = this.#spans[at + 1];
      return next === undefined || next.first > base + 1;
    });
    return this.#spans.splice(0, Math.max(0, needed)).map(({ segment }) => segment);
  }
}
