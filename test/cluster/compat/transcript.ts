/** Values that differ between clusters are masked. */
export interface Exchange {
  /** As a person would type it. */
  readonly asked: string;
  /** Output, errors and exit code, or the answer of a call. */
  readonly answered: string;
}

export type Transcript = readonly Exchange[];
