/**
 * The leader's view of a follower. The states are those of etcd's raft.
 *
 *  probe      it is unknown where the logs diverge; one message at a time
 *  replicate  the logs match up to `match`; entries are pipelined within a window
 *  snapshot   the next entry is no longer in the log; the follower receives a snapshot, or waits for one
 *
 * Invariant: match < next.
 */
import { type Inflights } from "./inflights.ts";
import { logIndex, maxIndex, NO_INDEX, plus, type LogIndex } from "../ids.ts";
import type { SnapshotMeta } from "../storage.ts";

export interface Outgoing {
  readonly snapshot: SnapshotMeta;
  /** The start of the current chunk. */
  offset: number;
  /** Undefined if the chunk has yet to be sent. */
  sentAtMs: number | undefined;
}

export class Progress {
  match: LogIndex = NO_INDEX;
  next: LogIndex;
  state: "probe" | "replicate" | "snapshot" = "probe";
  /** In `probe`: a reply is pending. */
  isPaused = false;
  /** In `replicate`: a message may have been lost, so check again where the logs match. */
  mayHaveLostMessage = false;
  sentCommit: LogIndex = NO_INDEX;
  heardAtMs: number;
  /** The highest round with a reply. */
  round = 0;
  /** In `snapshot`: undefined while the follower waits for one. */
  outgoing: Outgoing | undefined;
  /** Until then, a removed member still receives entries, so that it learns about its removal. */
  leavesAtMs: number | undefined;
  readonly inflights: Inflights;

  constructor(options: { next: LogIndex; nowMs: number; inflights: Inflights }) {
    this.next = options.next;
    this.heardAtMs = options.nowMs;
    this.inflights = options.inflights;
  }

  becomeProbe(next: LogIndex): void {
    this.state = "probe";
    this.next = maxIndex(next, plus(this.match, 1));
    this.isPaused = false;
    this.outgoing = undefined;
    this.inflights.clear();
  }

  becomeReplicate(): void {
    this.state = "replicate";
    this.next = plus(this.match, 1);
    this.isPaused = false;
    this.mayHaveLostMessage = false;
    this.outgoing = undefined;
    this.inflights.clear();
  }

  becomeSnapshot(): void {
    this.state = "snapshot";
    this.outgoing = undefined;
    this.inflights.clear();
  }

  beginSnapshot(snapshot: SnapshotMeta): void {
    this.outgoing = { snapshot, offset: 0, sentAtMs: undefined };
  }

  /** The logs match up to `index`. Returns whether this is new. */
  accepted(index: LogIndex): boolean {
    this.inflights.freeTo(index);
    if (index <= this.match) return false;
    this.match = index;
    this.next = maxIndex(this.next, plus(index, 1));
    return true;
  }

  /**
   * The follower rejected the entries after `rejected`; the logs may match up to `hint`. Returns false for an
   * outdated reply.
   */
  rejected(rejected: LogIndex, hint: LogIndex): boolean {
    if (this.state === "replicate") {
      if (rejected <= this.match) return false;
      this.becomeProbe(plus(this.match, 1));
      return true;
    }
    if (this.state === "snapshot" || rejected !== this.next - 1) return false;
    this.next = maxIndex(logIndex(Math.min(rejected, hint + 1)), plus(this.match, 1));
    // A follower whose disk has lost acknowledged entries rejects the same probe again and again. That waits for a heartbeat.
    if (rejected > this.match) this.isPaused = false;
    return true;
  }

  clone(): Progress {
    const copy = new Progress({ next: this.next, nowMs: this.heardAtMs, inflights: this.inflights.clone() });
    const { match, state, isPaused, mayHaveLostMessage, sentCommit, round, leavesAtMs } = this;
    const outgoing = this.outgoing && { ...this.outgoing };
    return Object.assign(copy, {
      match,
      state,
      isPaused,
      mayHaveLostMessage,
      sentCommit,
      round,
      leavesAtMs,
      outgoing,
    });
  }
}
