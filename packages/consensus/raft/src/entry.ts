import type { LogIndex, Term } from "./ids.ts";
import type { Membership } from "./membership.ts";

/** The numbers are part of the format on disk and between members. */
export const EntryKind = {
  /** A new leader's first entry, which commits those of earlier terms (Raft §8). */
  NOOP: 0,
  /** A request to the state machine. */
  DATA: 1,
  /** A new membership. */
  MEMBERSHIP: 2,
} as const;
export type EntryKind = (typeof EntryKind)[keyof typeof EntryKind];

/** If two logs have an entry with the same index and term, they are identical up to there. */
export interface Entry {
  readonly index: LogIndex;
  readonly term: Term;
  readonly kind: EntryKind;
  /** Empty except for `DATA`. Must not be modified. */
  readonly data: Uint8Array;
  /** The complete new membership. */
  readonly membership: Membership | undefined;
}

export interface EntryId {
  readonly index: LogIndex;
  readonly term: Term;
}
