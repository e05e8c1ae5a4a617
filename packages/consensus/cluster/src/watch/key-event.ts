/** A position in the history. */
export interface Position {
  readonly revision: number;
  /** Numbers the changes of a revision. */
  readonly sub: number;
}

/** A change of a key, as watchers receive it. */
export interface KeyEvent extends Position {
  readonly key: Uint8Array;
  readonly isDelete: boolean;
  /** The size of its key and value. */
  readonly sizeBytes: number;
  /**
   * The field `events` of a `WatchResponse`, with tag and length. Optionally includes the previous value of
   * the key.
   */
  encoded(withPrevious: boolean): Uint8Array;
}

export function startOf(revision: number): Position {
  return { revision, sub: 0 };
}

export function isBefore(a: Position, b: Position): boolean {
  return a.revision < b.revision || (a.revision === b.revision && a.sub < b.sub);
}
