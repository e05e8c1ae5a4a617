/**
 * Collects what the cells of a file show about the ways in which it may be spelled, the *candidates*. A cell that some
 * candidates explain speaks against the others.
 *
 * One such cell may be chance: `1.234` for 1234 is a German spelling, or else somebody's edit. So it takes two of them
 * to rule a candidate out, or one that the candidate cannot read at all.
 */

/** How a candidate takes a cell: as the value that the export showed, as another value, or not at all. */
export type Fit = "same" | "other" | "unreadable";

const DOUBT: Readonly<Record<Fit, number>> = { same: 0, other: 1, unreadable: 2 };
const RULING_DOUBT = 2;

export class Evidence<Candidate> {
  readonly #keyOf: (candidate: Candidate) => unknown;
  readonly #doubts = new Map<unknown, number>();
  readonly #disproved = new Set<unknown>();

  /** Candidates with the same key share their evidence. */
  constructor(keyOf: (candidate: Candidate) => unknown = (candidate) => candidate) {
    this.#keyOf = keyOf;
  }

  add(fits: ReadonlyMap<Candidate, Fit>): void {
    for (const [candidate, fit] of fits) {
      const key = this.#keyOf(candidate);
      this.#doubts.set(key, (this.#doubts.get(key) ?? 0) + DOUBT[fit]);
      if (fit === "unreadable") this.#disproved.add(key);
    }
  }

  allows(candidate: Candidate): boolean {
    return (this.#doubts.get(this.#keyOf(candidate)) ?? 0) < RULING_DOUBT;
  }

  /** Whether the candidate cannot read some cell at all, which no edit explains. */
  disproves(candidate: Candidate): boolean {
    return this.#disproved.has(this.#keyOf(candidate));
  }
}

/**
 * Returns the candidates that remain. The best evidence comes first. Evidence that allows no candidate contradicts
 * itself or the better one, so weaker evidence must not decide either.
 */
export function narrow<Candidate>(
  candidates: readonly Candidate[],
  sources: readonly Evidence<Candidate>[],
): readonly Candidate[] {
  let remaining = candidates;
  for (const source of sources) {
    const allowed = remaining.filter((candidate) => source.allows(candidate));
    if (allowed.length === 0) break;
    remaining = allowed;
  }
  return remaining;
}

/** Returns the candidates that pass the test, or all of them if none does. */
export function prefer<Candidate>(
  candidates: readonly Candidate[],
  test: (candidate: Candidate) => boolean,
): readonly Candidate[] {
  return candidates.some(test) ? candidates.filter(test) : candidates;
}
