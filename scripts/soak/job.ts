/** The case of a world whose search has failed without naming a seed. */
export const WHOLE_SEARCH = "search";

/** The unit that soak runs and records. */
export interface Job {
  readonly kind: "tests" | "trial" | "world";
  /** The folder of the tests, the trial of the packages, or the world. */
  readonly name: string;
  /** The seed of the tests, or the first one of a search. */
  readonly seed: number;
  /** Test files, the trial, or the one seed of a world to repeat. Without any, a world is searched. */
  readonly cases: readonly string[];
}

export interface JobResult {
  /** `stopped`: the run ended before the job did. */
  readonly result: "passed" | "failed" | "stopped";
  /** The cases to repeat. */
  readonly failed: readonly string[];
  /** How many seeds a search has tried. */
  readonly seedCount?: number;
  /** The events, and pairs of events, that a search has not met. */
  readonly gaps?: readonly string[];
}
