/**
 * Mutants of the Raft core and its log: well-known consensus bugs, and some specific to this implementation
 * (docs/internals/raft.md). The simulation of Raft members must find them.
 */
import type { Mutant } from "./mutant.ts";

const CANDIDATE = "packages/consensus/raft/src/candidate.ts";
const FOLLOWER = "packages/consensus/raft/src/follower.ts";
const LEADER = "packages/consensus/raft/src/leader/leader.ts";
const LOG = "packages/consensus/raft/src/log.ts";
const PROGRESS = "packages/consensus/raft/src/leader/progress.ts";
const QUORUM = "packages/consensus/raft/src/quorum.ts";
const RAFT = "packages/consensus/raft/src/raft.ts";
const REPLICATOR = "packages/consensus/raft/src/leader/replicator.ts";
const ROUNDS = "packages/consensus/raft/src/leader/rounds.ts";
const STATE = "packages/consensus/raft/src/member-state.ts";
const WRITES = "packages/consensus/raft/src/pending-writes.ts";

const elections: readonly Mutant[] = [
  {
    name: "vote-before-disk",
    file: RAFT,
    find: 'state.sendAfterPersist({ type: "vote", to: from, isPre, isGranted });',
    replace: 'state.send({ type: "vote", to: from, isPre, isGranted });',
    about: "a vote is sent before it is durable",
  },
  {
    name: "candidacy-before-disk",
    file: CANDIDATE,
    find: "else state.sendAfterPersist(request);",
    replace: "else state.send(request);",
    about: "a candidate requests votes before its term is durable",
  },
  {
    name: "own-vote-before-disk",
    file: CANDIDATE,
    find: "if (isPre) this.#count(this.#preVotes, state.id, true);",
    replace: "this.#count(this.#preVotes ?? this.#votes, state.id, true);",
    about: "a candidate counts its own vote before it is durable",
  },
  {
    name: "vote-twice",
    file: RAFT,
    find: "state.vote === from || (state.vote === NOBODY",
    replace: "state.vote === from || (state.vote !== from",
    about: "a member votes for every candidate that asks",
  },
  {
    name: "vote-forgotten",
    file: STATE,
    find: "this.vote = known.durable.vote;",
    replace: "this.vote = NOBODY;",
    about: "a member may vote again after a restart",
  },
  {
    name: "vote-for-short-logs",
    file: LOG,
    find: "return last.term > this.lastTerm || (last.term === this.lastTerm && last.index >= this.lastIndex);",
    replace: "return last.term >= this.lastTerm;",
    about: "a candidate may win with a shorter log that ends in the same term",
  },
  {
    name: "vote-for-long-logs",
    file: LOG,
    find: "return last.term > this.lastTerm || (last.term === this.lastTerm && last.index >= this.lastIndex);",
    replace: "return last.index >= this.lastIndex;",
    about: "the longer log wins, whatever its last term is",
  },
  {
    name: "minority-elects",
    file: QUORUM,
    find: "const majority = (voters.length >> 1) + 1;",
    replace: "const majority = (voters.length + 1) >> 1;",
    about: "half of the votes are enough",
  },
  {
    name: "joint-vote-of-new-only",
    file: QUORUM,
    find: "const verdicts = [voters, outgoing].map((side) => sideVerdict(side, votes));",
    replace: "const verdicts = [voters, outgoing].slice(0, 1).map((side) => sideVerdict(side, votes));",
    about: "during joint consensus, the new membership elects a leader alone",
  },
  {
    name: "put-out-may-not-campaign",
    file: STATE,
    find: " || (log.membershipIndex > commit && isVoter(log.membershipAt(commit), id))",
    replace: "",
    about:
      "a member cannot campaign if only its own log has the entry that removes it, so no leader is elected",
  },
  {
    name: "election-timer-fixed",
    file: STATE,
    find: "this.electionAtMs = this.nowMs + electionTimeoutMs + this.random() * electionTimeoutMs;",
    replace: "this.electionAtMs = this.nowMs + electionTimeoutMs;",
    about: "all members wait equally long before they start an election",
    escapes: "clocks and delays differ enough for one member to be first",
  },
  {
    name: "leader-not-defended",
    file: STATE,
    find: "return this.leader === this.id || this.nowMs - this.leaderHeardAtMs < this.options.electionTimeoutMs;",
    replace: "return false;",
    about: "members vote for others while they still hear a leader that may serve reads under its lease",
  },
  {
    name: "patience-ends-with-term",
    file: RAFT,
    find: "(state.vote === NOBODY && state.leader === NOBODY && !isBoundToLeader)",
    replace: "(state.vote === NOBODY && state.leader === NOBODY)",
    about: "a member that learns of a new term forgets its lease promise to the old leader",
    escapes:
      "no seed in 5,000 delivers the new term and a vote request in it at the right moments; a unit test does",
  },
  {
    name: "quorum-unchecked",
    file: LEADER,
    find: "if (nowMs >= this.#judgesFromMs && nowMs - this.#quorumHeardAtMs() > options.electionTimeoutMs) {",
    replace: "if (nowMs < 0) {",
    about: "a leader that hears from no other member does not step down",
  },
  {
    name: "timeout-now-ignored",
    file: FOLLOWER,
    find: 'this.#transitions.campaign("transfer");',
    replace: "",
    about: "the target of a leadership transfer does not start an election",
    escapes: "a failed transfer times out and can be requested again",
  },
  {
    name: "transfer-never-given-up",
    file: LEADER,
    find: "if (this.#transfer !== undefined && nowMs >= this.#transfer.givenUpAtMs) this.#transfer = undefined;",
    replace: "",
    about: "a leadership transfer never times out, and the leader accepts no proposals meanwhile",
  },
];

const replication: readonly Mutant[] = [
  {
    name: "figure-8",
    file: LEADER,
    find: "if (reached <= commit || log.termAt(reached) !== term) return;",
    replace: "if (reached <= commit) return;",
    about: "a leader commits entries of earlier terms by counting their copies (Raft, figure 8)",
  },
  {
    name: "ack-before-disk",
    file: FOLLOWER,
    find: 'this.#state.sendAfterPersist({ type: "append-reply", to, ...acceptance });',
    replace: 'this.#state.send({ type: "append-reply", to, ...acceptance });',
    about: "an entry is acknowledged before it is durable",
  },
  {
    name: "leader-counts-early",
    file: REPLICATOR,
    find: "return id === this.#state.id ? this.#state.log.stable :",
    replace: "return id === this.#state.id ? this.#state.log.lastIndex :",
    about: "the leader counts its own copy before it is durable",
  },
  {
    name: "minority-commits",
    file: QUORUM,
    find: "return values[count >> 1]!;",
    replace: "return values[(count - 1) >> 1]!;",
    about: "in a cluster with an even number of voters, half of them are enough to commit",
  },
  {
    name: "joint-commit-by-new-only",
    file: QUORUM,
    find: "return outgoing.length === 0 ? incoming : Math.min(incoming, majorityReached(outgoing, reached));",
    replace: "return outgoing.length < 0 ? 0 : incoming;",
    about: "during joint consensus, the new membership commits alone",
  },
  {
    name: "logs-not-matched",
    file: FOLLOWER,
    find: "if (prevIndex > state.commit && !log.holds({ index: prevIndex, term: prevTerm })) {",
    replace: "if (prevIndex > state.commit && prevIndex > log.lastIndex) {",
    about: "entries are appended without checking the entry before them",
  },
  {
    name: "late-append-cuts",
    file: FOLLOWER,
    find: "if (entry.index <= state.commit || log.holds(entry)) continue;",
    replace: "if (entry.index <= state.commit) continue;",
    about: "a delayed message truncates the entries after its own",
  },
  {
    name: "commit-beyond-message",
    file: FOLLOWER,
    find: "state.commitTo(minIndex(commit, last));",
    replace: "state.commitTo(commit);",
    about: "a follower commits entries that the message did not show to match the leader's",
    escapes: "a leader's probes go to exactly where the logs diverge, so no other entries follow",
  },
  {
    name: "heartbeat-commits-all",
    file: REPLICATOR,
    find: "commit: minIndex(match, this.#state.commit), round });",
    replace: "commit: this.#state.commit, round });",
    about: "a heartbeat commits entries that the follower may not have",
  },
  {
    name: "acknowledges-more-than-sent",
    file: FOLLOWER,
    find: "this.#acknowledge(from, maxIndex(last, state.commit), round);",
    replace: "this.#acknowledge(from, log.lastIndex, round);",
    about: "a follower acknowledges its whole log, including entries that the leader does not have",
    escapes: "a leader's probes go to exactly where the logs diverge, so no other entries follow",
  },
  {
    name: "stale-completion-counts",
    file: WRITES,
    find: "for (const write of this.#pending) write.last = minIndex(write.last, index);",
    replace: "",
    about: "a completed write marks the entries that have since replaced it as durable",
  },
  {
    name: "cut-off-stays-stable",
    file: LOG,
    find: "this.#stable = minIndex(this.#stable, before);",
    replace: "",
    about: "entries that replace durable ones count as durable",
  },
  {
    name: "applied-before-durable",
    file: RAFT,
    find: "const end = minIndex(state.commit, log.stable);",
    replace: "const end = minIndex(state.commit, log.lastIndex);",
    about: "the state machine applies entries that this member may still lose",
  },
  {
    name: "no-first-entry",
    file: LEADER,
    find: "this.#append(EntryKind.NOOP, {});",
    replace: "",
    about: "a new leader does not commit the entries that it inherited",
  },
  {
    name: "probe-stays-paused",
    file: REPLICATOR,
    find: "progress.isPaused = false;\n    if",
    replace: "if",
    about: "after a lost probe, the leader sends nothing more",
  },
  {
    name: "loss-unnoticed",
    file: REPLICATOR,
    find: "progress.mayHaveLostMessage = true;",
    replace: "progress.mayHaveLostMessage = false;",
    about: "lost entries are noticed only when more entries arrive",
  },
  {
    name: "rejection-ignored",
    file: PROGRESS,
    find: "this.next = maxIndex(logIndex(Math.min(rejected, hint + 1)), plus(this.match, 1));",
    replace: "",
    about: "after a rejection, the leader probes the same index again",
  },
  {
    name: "window-ignored",
    file: "packages/consensus/raft/src/leader/inflights.ts",
    find: "return this.count >= this.#bounds.countMax || this.#bytes >= this.#bounds.bytesMax;",
    replace: "return this.count < 0;",
    about: "the number of messages in flight to a follower is unlimited",
  },
  {
    name: "term-learnt-from-nobody",
    file: RAFT,
    find: "if (!isOfLeader(message)) return;\n    const { commit }",
    replace: "if (isOfLeader(message)) return;\n    const { commit }",
    about: "a leader of an earlier term is not told about the new term",
    escapes: "an election brings the news too, only later",
  },
];

const snapshots: readonly Mutant[] = [
  {
    name: "old-snapshot-installed",
    file: FOLLOWER,
    find: "if (index <= state.commit || state.log.holds(snapshot)) {",
    replace: "if (state.log.holds(snapshot)) {",
    about: "a delayed snapshot rolls back the log",
  },
  {
    name: "snapshot-piece-missed",
    file: FOLLOWER,
    find: "if (offset === receivedBytes && offset + data.length <= snapshot.sizeBytes) {",
    replace: "if (offset >= receivedBytes && offset + data.length <= snapshot.sizeBytes) {",
    about: "a chunk of a snapshot is accepted although an earlier one is missing",
    escapes: "a leader sends a chunk only after the previous one has arrived",
  },
  {
    name: "snapshot-acknowledged-early",
    file: FOLLOWER,
    find: "state.installSnapshot(snapshot);\n      this.#acknowledge(from, index, round);",
    replace:
      'state.installSnapshot(snapshot);\n      state.send({ type: "append-reply", to: from, isRejected: false, index, hintIndex: index, hintTerm: state.term, round });',
    about: "a snapshot is acknowledged before it is durable",
  },
  {
    name: "snapshot-keeps-membership",
    file: LOG,
    find: "this.#memberships = [{ index: snapshot.index, membership: snapshot.membership }];\n    this.#stable = NO_INDEX;",
    replace: "this.#memberships = this.#memberships.slice(-1);\n    this.#stable = NO_INDEX;",
    about: "a member that installs a snapshot keeps its old membership",
  },
  {
    name: "snapshot-old-on-arrival",
    file: REPLICATOR,
    find: "if (progress.match >= Math.min(log.base.index, wanted)) progress.becomeReplicate();",
    replace: "if (progress.match >= log.base.index && wanted > 0) progress.becomeReplicate();",
    about: "if the log has moved on, the leader never stops waiting for a snapshot that has already arrived",
  },
  {
    name: "lost-piece-not-sent-again",
    file: REPLICATOR,
    find: "outgoing.sentAtMs = undefined;\n    }",
    replace: "outgoing.offset += 0;\n    }",
    about: "a lost chunk of a snapshot is not sent again",
  },
  {
    name: "compaction-forgets-membership",
    file: LOG,
    find: "...this.#memberships.filter(({ index }) => index > snapshot.index),",
    replace: "",
    about: "taking a snapshot makes a member forget a later membership change",
  },
];

const memberships: readonly Mutant[] = [
  {
    name: "membership-not-rolled-back",
    file: LOG,
    find: "while (this.membershipIndex > before) this.#memberships.pop();",
    replace: "",
    about: "a truncated membership change remains in effect",
  },
  {
    name: "two-changes-at-once",
    file: LEADER,
    find: "if (!this.#hasCommittedInTerm || log.membershipIndex > commit || isJoint(log.membership)) {",
    replace: "if (isJoint(log.membership)) {",
    about: "a membership change begins before the previous one is committed",
    escapes: "with joint consensus, only changes of learners can follow each other this closely",
  },
  {
    name: "membership-changed-directly",
    file: "packages/consensus/raft/src/membership.ts",
    find: "outgoing: isSameVoters ? [] : before.voters,",
    replace: "outgoing: isSameVoters ? before.voters.slice(0, 0) : [],",
    about: "voters change from one entry to the next, without joint consensus",
  },
  {
    name: "overlap-never-ends",
    file: LEADER,
    find: "if (isJoint(log.membership)) this.#appendMembership(leaveJoint(log.membership));\n    else if",
    replace: "if",
    about: "joint consensus never ends",
  },
  {
    name: "overlap-ends-early",
    file: LEADER,
    find: "if (log.membershipIndex > commit) return;",
    replace: "if (!isJoint(log.membership) && log.membershipIndex > commit) return;",
    about: "joint consensus ends before its entry is committed",
  },
  {
    name: "learner-counts",
    file: REPLICATOR,
    find: "return id === this.#state.id ? this.#state.log.stable : (this.#peers.get(id)?.match ?? NO_INDEX);",
    replace:
      "return id === this.#state.id ? this.#state.log.stable : Math.max(...[...this.#peers].filter(([other]) => other === id || this.#state.log.membership.learners.includes(other)).map(([, { match }]) => match), NO_INDEX) as LogIndex;",
    about: "a learner's copy counts as a voter's",
  },
  {
    name: "removed-leader-stays",
    file: LEADER,
    find: "else if (!isVoter(log.membership, id)) this.#leave();",
    replace: "",
    about: "a removed leader continues to lead",
  },
];

const reads: readonly Mutant[] = [
  {
    name: "read-without-round",
    file: LEADER,
    find: "if (index !== undefined && this.#hasLease) this.#answerRead(from, read, index);",
    replace: "if (index !== undefined) this.#answerRead(from, read, index);",
    about: "a leader answers reads without confirming that it still leads",
  },
  {
    name: "read-before-first-commit",
    file: LEADER,
    find: "const index = this.#hasCommittedInTerm ? state.commit : undefined;",
    replace: "const index = state.commit;",
    about: "a new leader answers reads before it knows what is committed",
  },
  {
    name: "read-confirmed-by-late-reply",
    file: ROUNDS,
    find: "this.#waiting.push({ from, read, round: this.#current + 1, index });",
    replace: "this.#waiting.push({ from, read, round: this.#current, index });",
    about: "a reply to a request older than the read confirms the read",
    escapes:
      "a leader starts a new round with every heartbeat, so its last one is hardly ever older than a new leader; a transcript shows it",
  },
  {
    name: "read-lost-with-leader",
    file: FOLLOWER,
    find: "for (const { read } of this.#forwarded.values()) this.#state.answerRead(read, undefined);",
    replace: "",
    about: "forwarded reads are forgotten when the leader changes",
  },
  {
    name: "lease-too-long",
    file: LEADER,
    find: "options.electionTimeoutMs * (1 - options.lease.driftMax);",
    replace: "options.electionTimeoutMs * 2;",
    about: "a lease outlasts the election timeout of the members that granted it",
  },
  {
    name: "lease-from-receipt",
    file: LEADER,
    find: "const beganAt = this.#rounds.confirmedBeganAt(this.#confirmedRound());",
    replace: "const beganAt = this.#quorumHeardAtMs();",
    about: "a lease starts when the replies arrive, not when the requests were sent",
  },
  {
    name: "lease-kept-in-transfer",
    file: LEADER,
    find: "if (options.lease === undefined || this.#hasGivenUpLease || this.#transfer !== undefined) return false;",
    replace: "if (options.lease === undefined) return false;",
    about: "a leader serves reads under its lease during a leadership transfer",
  },
  {
    name: "lease-patience-lost-at-start",
    file: RAFT,
    find: "if (options.lease !== undefined) this.#state.leaderHeardAtMs = nowMs;",
    replace: "",
    about: "a restarted member forgets its lease promise to a leader",
    escapes: "no seed in 5,000 restarts a member within the few milliseconds that it takes; a unit test does",
  },
];

const logs: readonly Mutant[] = [
  {
    name: "damage-taken-for-torn",
    file: "packages/consensus/raft-log/src/tail.ts",
    find: 'return isMissing ? { kind: "torn" } : damaged(offset, frame.what);',
    replace: 'return isMissing ? { kind: "torn" } : { kind: "torn" };',
    about: "a final frame with a flipped bit is truncated as if it were incomplete",
    seedsMax: 5000,
  },
  {
    name: "damage-in-the-middle-cut-off",
    file: "packages/consensus/raft-log/src/tail.ts",
    find: "if (fault !== undefined) return damaged(at, fault);",
    replace: 'if (fault !== undefined) return { kind: "torn" };',
    about: "a damaged frame and everything after it are truncated",
  },
  {
    name: "content-unchecked",
    file: "packages/consensus/raft-log/src/frame.ts",
    find: 'if (crc32(content.subarray(CHECKED_FROM)) !== checksum) return broken("has damaged content", end);',
    replace: "",
    about: "the checksum of a frame's content is not verified",
  },
  {
    name: "segment-removed-early",
    file: "packages/consensus/raft-log/src/spans.ts",
    find: "return next === undefined || next.first > base + 1;",
    replace: "return next === undefined || next.first > base + 4;",
    about: "a segment is removed while its last entries are still needed",
  },
  {
    name: "new-segment-forgets-vote",
    file: "packages/consensus/raft-log/src/outline.ts",
    find: "hardState: hardState ?? before.hardState,",
    replace: "hardState: hardState ?? EMPTY_LOG.hardState,",
    about: "a write without a vote erases the stored vote",
  },
];

export const raftMutants: readonly Mutant[] = [
  ...elections,
  ...replication,
  ...snapshots,
  ...memberships,
  ...reads,
  ...logs,
];
