/** The messages of the service `lattice.logstore.v1.LogStore` that the page uses. */

export interface LogEntry {
  readonly content: Uint8Array;
  readonly timeMs: bigint;
  readonly author: Uint8Array;
  readonly hash: Uint8Array;
  /** Starts with the entry's place in the log. */
  readonly cursor: Uint8Array;
}

export interface ReadReply {
  readonly entries: readonly LogEntry[];
  readonly next: Uint8Array;
}

export interface CountReply {
  readonly count: bigint;
}

export const FOLLOW = { ENTRY: 1, READY: 2, GAP: 3 } as const;

export interface FollowEvent {
  readonly kind: number;
  readonly entry?: LogEntry;
  /** Empty in events for entries that existed at the start. */
  readonly resume: Uint8Array;
}
