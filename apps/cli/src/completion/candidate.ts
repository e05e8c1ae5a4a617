/** A word that completion offers. */
export interface Candidate {
  /** Not quoted. If it ends with "=", a value follows. */
  readonly word: string;
  /** One line; may be empty. */
  readonly help: string;
}
