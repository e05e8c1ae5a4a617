/**
 * The messages between members. They may be lost, duplicated, delayed or reordered.
 *
 * The leader numbers its rounds of messages, and replies repeat the number in `round`. So a reply proves that
 * its sender accepted the leader after that round began, which reads and leases rely on. Clients do not
 * choose the number: if one reused it, an old reply could confirm a new read.
 */
import type { Entry } from "./entry.ts";
import type { LogIndex, MemberId, Term } from "./ids.ts";
import type { SnapshotMeta } from "./storage.ts";

interface Envelope {
  readonly from: MemberId;
  readonly to: MemberId;
  /**
   * The sender's term. A pre-vote request and its positive reply have the term that the candidate would
   * start.
   */
  readonly term: Term;
}

export interface RequestVote extends Envelope {
  readonly type: "request-vote";
  /** A pre-vote, which changes no term and no vote (thesis §9.6). */
  readonly isPre: boolean;
  /** The leader asked for this election, so members vote even if they hear the leader (thesis §4.2.3). */
  readonly isTransfer: boolean;
  readonly lastIndex: LogIndex;
  readonly lastTerm: Term;
}

export interface Vote extends Envelope {
  readonly type: "vote";
  readonly isPre: boolean;
  readonly isGranted: boolean;
}

export interface Append extends Envelope {
  readonly type: "append";
  readonly prevIndex: LogIndex;
  readonly prevTerm: Term;
  readonly entries: readonly Entry[];
  readonly commit: LogIndex;
  readonly round: number;
}

export interface AppendReply extends Envelope {
  readonly type: "append-reply";
  readonly isRejected: boolean;
  /** The follower's log is durable and matches up to here. In a rejection, the `prevIndex` of the request. */
  readonly index: LogIndex;
  /** In a rejection, the last entry that may match, as far as the follower can tell. */
  readonly hintIndex: LogIndex;
  readonly hintTerm: Term;
  readonly round: number;
}

export interface Heartbeat extends Envelope {
  readonly type: "heartbeat";
  /** At most the last index that the receiver is known to have. */
  readonly commit: LogIndex;
  readonly round: number;
}

export interface HeartbeatReply extends Envelope {
  readonly type: "heartbeat-reply";
  readonly round: number;
}

export interface SnapshotChunk extends Envelope {
  readonly type: "snapshot";
  readonly snapshot: SnapshotMeta;
  readonly offset: number;
  /** Left empty by Raft. The driver adds up to `chunkBytesMax` bytes from `offset`. */
  readonly data: Uint8Array;
  readonly round: number;
}

/** Acknowledges chunks. The complete snapshot is acknowledged by an append reply. */
export interface SnapshotReply extends Envelope {
  readonly type: "snapshot-reply";
  readonly index: LogIndex;
  readonly offset: number;
  readonly round: number;
}

/** Asks the receiver to take over by starting an election at once. */
export interface TimeoutNow extends Envelope {
  readonly type: "timeout-now";
}

/** Unique among the reads of all members. */
export interface ReadId {
  /** A random number that changes whenever a member starts. */
  readonly session: number;
  readonly number: number;
}

export interface ReadRequest extends Envelope {
  readonly type: "read-request";
  readonly read: ReadId;
}

export interface ReadReply extends Envelope {
  readonly type: "read-reply";
  readonly read: ReadId;
  readonly index: LogIndex;
}

export type Message =
  | RequestVote
  | Vote
  | Append
  | AppendReply
  | Heartbeat
  | HeartbeatReply
  | SnapshotChunk
  | SnapshotReply
  | TimeoutNow
  | ReadRequest
  | ReadReply;
