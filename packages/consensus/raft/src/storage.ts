/**
 * Durable storage of a member's term, vote and log (Raft figure 2, "persistent state").
 *
 * Rules
 *  1. Writes take effect in order, each completely or not at all. After a crash, all writes that resolved are there, and
 *     possibly the oldest of the others.
 *  2. An entry replaces any entry at its index and all later ones, in one step.
 *  3. After a failed write, nothing more is written: its outcome is unknown until the data is read again.
 */
import type { Entry, EntryId } from "./entry.ts";
import type { LogIndex, MemberId, Term } from "./ids.ts";
import type { Membership } from "./membership.ts";

export interface HardState {
  readonly term: Term;
  /** The member that got the vote in `term`, or `NOBODY`. */
  readonly vote: MemberId;
  /** A hint, which may be outdated. */
  readonly commit: LogIndex;
}

/** A snapshot replaces the entries up to its index. The state itself is stored elsewhere. */
export interface SnapshotMeta extends EntryId {
  readonly membership: Membership;
  readonly sizeBytes: number;
  /** The driver chooses the algorithm. */
  readonly checksum: number;
}

/** An atomic write. It takes effect in this order: hard state, snapshot, entries, `compactTo`. */
export interface RaftWrite {
  readonly hardState?: HardState;
  /**
   * Without gaps. The first can be anywhere after the snapshot, up to the end of the log (rule 2). Entries up
   * to the base are ignored.
   */
  readonly entries?: readonly Entry[];
  /**
   * A durable snapshot that becomes the start of the log. If its entry is not in the log, all entries are
   * removed.
   */
  readonly snapshot?: SnapshotMeta;
  /** Entries up to this one, which is not after the snapshot, may be removed. */
  readonly compactTo?: EntryId;
}

export interface Persisted {
  readonly hardState: HardState;
  readonly snapshot: SnapshotMeta | undefined;
  /** The entry before `entries`, at or before the snapshot. */
  readonly base: EntryId;
  readonly entries: readonly Entry[];
}

export interface RaftStorage extends AsyncDisposable {
  /** The state found when the storage was opened. */
  readonly persisted: Persisted;
  /**
   * Resolves when the write is durable. Rejects with `disk-full`, `internal` or `closed` (rule 3). If the
   * write does not fit the log, it rejects with `invalid-argument` or `too-large`, and has no effect.
   */
  write(write: RaftWrite): Promise<void>;
  /** Waits for pending writes. May be called twice. */
  close(): Promise<void>;
}
