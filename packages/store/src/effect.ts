/** One thing that an operation does, for people. `describe` of a store type returns these; the node adds author and time. */
export interface Effect {
  /** A verb in the past tense, such as "added", "changed" or "deleted". The subject follows it. */
  readonly action: string;
  /** The data that it changes, such as a key. People filter by the start of it. */
  readonly subject: Uint8Array | string;
  /** The parts of it that change, such as the fields of a row. */
  readonly parts?: readonly string[];
}
