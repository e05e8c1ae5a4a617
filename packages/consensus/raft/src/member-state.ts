/**
 * The state of a member in every role (Raft figure 2, "state").
 *
 * Invariants
 *  1. The term never decreases, and the vote of a term never changes.
 *  2. `commit` never decreases, and handed <= min(commit, stable): the state machine gets only durable entries.
 */
import { assert } from "@lattice/model";
import {
  maxIndex,
  minIndex,
  NOBODY,
  NO_INDEX,
  plus,
  type LogIndex,
  type MemberId,
  type Term,
} from "./ids.ts";
import type { RaftLog } from "./log.ts";
import { isVoter } from "./membership.ts";
import type { Message, ReadId } from "./message.ts";
import { PendingWrites } from "./pending-writes.ts";
import type { RaftOptions } from "./options.ts";
import type { ReadResult, ReceivedChunk } from "./ready.ts";
import type { HardState, SnapshotMeta } from "./storage.ts";

/** A message without its sender. The term defaults to the current one. */
export type Body<T = Message> = T extends Message
  ? Omit<T, "from" | "term"> & { readonly term?: Term }
  : never;

export interface Incoming {
  readonly snapshot: SnapshotMeta;
  readonly receivedBytes: number;
}

/** In election timeouts. A disk that has recovered from a long stall must not delay an election as long. */
const SLOW_WRITE_REMEMBERED_MAX = 10;
const NO_SLOW_WRITE = { tookMs: 0, untilMs: -Infinity };

export class MemberState {
  readonly id: MemberId;
  readonly options: RaftOptions;
  readonly random: () => number;
  readonly log: RaftLog;

  nowMs: number;
  term: Term;
  vote: MemberId;
  /** The state on disk. */
  durable: HardState;
  commit: LogIndex;
  /** The last entry handed to the state machine. */
  handed: LogIndex;
  applied: LogIndex;
  leader: MemberId = NOBODY;
  leaderHeardAtMs = -Infinity;
  /** Until then, this member uses no lease. */
  leaseSuspendedUntilMs = -Infinity;
  electionAtMs = Infinity;
  /** Elections attempted since the leader's connection broke; undefined in normal operation. */
  hurries: number | undefined;

  /** The snapshot being received. A new leader can continue sending it. */
  incoming: Incoming | undefined;
  /** The snapshot for followers that need one. */
  offered: SnapshotMeta | undefined;
  writes = new PendingWrites();
  /** The longest write since the last one that took less than half an election timeout, and until when it counts. */
  slowWrite = NO_SLOW_WRITE;

  messages: Message[] = [];
  afterPersist: Message[] = [];
  chunks: ReceivedChunk[] = [];
  install: SnapshotMeta | undefined;
  reads: ReadResult[] = [];

  constructor(
    known: Pick<MemberState, "id" | "options" | "random" | "log" | "nowMs" | "durable" | "applied">,
  ) {
    this.id = known.id;
    this.options = known.options;
    this.random = known.random;
    this.log = known.log;
    this.nowMs = known.nowMs;
    this.durable = known.durable;
    this.term = known.durable.term;
    this.vote = known.durable.vote;
    this.applied = known.applied;
    this.offer(known.log.snapshot);
    this.handed = known.applied;
    const committed = maxIndex(known.applied, known.log.snapshot?.index ?? NO_INDEX);
    // The commit index on disk may be old, or beyond the end of a log that lost its tail.
    this.commit = maxIndex(committed, minIndex(known.durable.commit, known.log.lastIndex));
    assert(this.applied <= this.log.lastIndex, "the state machine is not ahead of the log");
  }

  /**
   * A removed member may still start an election until it knows that its removal is committed: perhaps only
   * its log is complete enough to win (thesis §4.2.2). Its own vote does not count then.
   */
  get mayCampaign(): boolean {
    const { log, commit, id } = this;
    return (
      isVoter(log.membership, id) || (log.membershipIndex > commit && isVoter(log.membershipAt(commit), id))
    );
  }

  /** Whether this member has heard a leader recently. It then does not vote for others (thesis §4.2.3). */
  get hasHeardLeader(): boolean {
    return this.leader === this.id || this.nowMs - this.leaderHeardAtMs < this.options.electionTimeoutMs;
  }

  /** Whether a write has waited for half an election timeout. A vote would have to wait behind it. */
  get isDiskStalled(): boolean {
    return this.nowMs - this.writes.sinceMs >= this.options.electionTimeoutMs / 2;
  }

  /** How long a write takes, as far as the pending ones and recent slow ones show. */
  get writeMs(): number {
    const { nowMs, writes, slowWrite } = this;
    return Math.max(nowMs - writes.sinceMs, nowMs < slowWrite.untilMs ? slowWrite.tookMs : 0);
  }

  /**
   * A member with a slow disk starts no election. So a healthy member goes first, and if all are slow, a candidate
   * gives its voters as much time as its own vote took.
   */
  get isDiskSlow(): boolean {
    return this.writeMs >= this.options.electionTimeoutMs / 2;
  }

  finishWrites(writeId: number): void {
    const { nowMs, writes, options } = this;
    if (this.isDiskStalled) {
      const tookMs = nowMs - writes.sinceMs;
      const forMs = Math.min(tookMs, SLOW_WRITE_REMEMBERED_MAX * options.electionTimeoutMs);
      const untilMs = Math.max(this.slowWrite.untilMs, nowMs + forMs + options.electionTimeoutMs);
      this.slowWrite = { tookMs: this.writeMs, untilMs };
    } else this.slowWrite = NO_SLOW_WRITE;
    const { stable, hardState } = writes.finish(writeId);
    this.log.markStable(stable);
    if (hardState !== undefined) this.durable = hardState;
  }

  restartElectionTimer(): void {
    const { electionTimeoutMs } = this.options;
    this.electionAtMs = this.nowMs + electionTimeoutMs + this.random() * electionTimeoutMs;
  }

  /**
   * Schedules the next election in case this one fails. If the leader's connection broke, it is soon, because
   * members that had not noticed it yet refused to vote. The delay doubles each time, up to the normal
   * timeout, so that competing candidates separate.
   */
  retryElection(): void {
    const [from, to] = this.options.suspicionMs;
    const factor = 2 ** (this.hurries ?? Infinity);
    if (to * factor < this.options.electionTimeoutMs) {
      this.electionAtMs = this.nowMs + factor * (from + this.random() * (to - from));
    } else {
      this.hurries = undefined;
      this.restartElectionTimer();
    }
  }

  hearLeader(leader: MemberId): void {
    this.leader = leader;
    this.hurries = undefined;
    this.leaderHeardAtMs = this.nowMs;
    this.restartElectionTimer();
  }

  enterTerm(term: Term, vote: MemberId): void {
    assert(term > this.term, "member invariant 1");
    this.term = term;
    this.vote = vote;
  }

  commitTo(index: LogIndex): void {
    this.commit = maxIndex(this.commit, minIndex(index, this.log.lastIndex));
  }

  /** Removes the entry at `index` and all later ones, which conflict with the leader's log. */
  truncateLog(index: LogIndex): void {
    assert(index > this.commit, "committed entries are never truncated");
    this.log.truncate(index);
    this.writes.cutOff(plus(index, -1));
  }

  installSnapshot(snapshot: SnapshotMeta): void {
    this.log.reset(snapshot);
    this.writes.cutOff(NO_INDEX);
    this.install = snapshot;
    this.incoming = undefined;
    this.offer(snapshot);
    this.commit = snapshot.index;
    this.handed = snapshot.index;
    this.applied = snapshot.index;
  }

  /** A snapshot of size 0 only marks the start of the log and cannot be sent. */
  offer(snapshot: SnapshotMeta | undefined): void {
    this.offered = (snapshot?.sizeBytes ?? 0) > 0 ? snapshot : undefined;
  }

  /** For messages that do not depend on unfinished writes. */
  send(body: Body): void {
    this.messages.push({ term: this.term, from: this.id, ...body });
  }

  /** For messages that depend on a write, such as votes and acknowledgements. */
  sendAfterPersist(body: Body): void {
    this.afterPersist.push({ term: this.term, from: this.id, ...body });
  }

  answerRead(read: ReadId, index: LogIndex | undefined): void {
    this.reads.push({ read, index });
  }

  describe(): unknown {
    const { options: _options, random: _random, log, writes, ...plain } = this;
    return { ...plain, log: log.describe(), writes: writes.describe() };
  }

  clone(): MemberState {
    const copy = new MemberState({ ...this, log: this.log.clone() });
    const { term, vote, commit, handed, applied, leader, leaderHeardAtMs, electionAtMs } = this;
    const { install, incoming, offered, hurries, leaseSuspendedUntilMs, slowWrite } = this;
    Object.assign(copy, { term, vote, commit, handed, applied, leader, leaderHeardAtMs, electionAtMs });
    Object.assign(copy, {
      install,
      incoming,
      offered,
      hurries,
      leaseSuspendedUntilMs,
      slowWrite,
      writes: this.writes.clone(),
    });
    copy.messages = [...this.messages];
    copy.afterPersist = [...this.afterPersist];
    copy.chunks = [...this.chunks];
    copy.reads = [...this.reads];
    return copy;
  }
}
