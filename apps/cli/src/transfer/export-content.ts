/** What an export writes, as a stream of parts. */

export interface Part {
  readonly data: Uint8Array;
  /** The number of writes, keys or rows up to and including this part. */
  readonly count: number;
  /** The child stores and files that a signed export lacks, because this node cannot get them, or the keys that a plain one cannot hold. */
  readonly missing?: readonly string[];
}

export interface Content {
  readonly parts: AsyncIterable<Part>;
  /** What the parts count, for the summary. */
  readonly nouns: readonly [one: string, many?: string];
}
