/**
 * Holds an election (Raft §5.2), after a pre-vote that tells whether it can win (thesis §9.6). A pre-vote
 * changes no terms, so a member that reconnects does not depose the leader.
 *
 * An election that has timed out stays open during the next pre-vote, because votes from slow disks come late.
 */
import { nextTerm, NOBODY, type MemberId } from "./ids.ts";
import type { MemberState } from "./member-state.ts";
import type { Message } from "./message.ts";
import { membersOf } from "./membership.ts";
import { voteVerdict } from "./quorum.ts";
import type { Campaign, Role, Transitions } from "./role.ts";

type Votes = Map<MemberId, boolean>;

export class Candidate implements Role {
  readonly #state: MemberState;
  readonly #transitions: Transitions;
  /** Undefined unless it asks whether it could win the next term. */
  #preVotes: Votes | undefined;
  /** Undefined unless it has started the current term. */
  #votes: Votes | undefined;

  constructor(state: MemberState, transitions: Transitions) {
    this.#state = state;
    this.#transitions = transitions;
  }

  get name(): "pre-candidate" | "candidate" {
    return this.#preVotes === undefined ? "candidate" : "pre-candidate";
  }

  /** Also called for each further attempt. */
  begin(kind: Campaign): void {
    const state = this.#state;
    state.leader = NOBODY;
    if (state.hurries !== undefined) state.hurries += 1;
    state.retryElection();
    const isPre = kind === "pre-vote";
    this.#preVotes = isPre ? new Map() : undefined;
    if (!isPre) {
      state.enterTerm(nextTerm(state.term), state.id);
      this.#votes = new Map();
    }
    const { lastIndex, lastTerm, membership } = state.log;
    for (const to of membersOf(membership)) {
      if (to === state.id || !isAsked(state, to)) continue;
      const request = {
        type: "request-vote",
        to,
        isPre,
        isTransfer: kind === "transfer",
        lastIndex,
        lastTerm,
      } as const;
      if (isPre) state.send({ ...request, term: nextTerm(state.term) });
      else state.sendAfterPersist(request);
    }
    if (isPre) this.#count(this.#preVotes, state.id, true);
  }

  step(message: Message): void {
    const state = this.#state;
    switch (message.type) {
      case "append":
      case "heartbeat":
      case "snapshot":
        this.#transitions.follow(state.term, message.from);
        this.#transitions.redeliver(message);
        return;
      case "vote":
        this.#count(message.isPre ? this.#preVotes : this.#votes, message.from, message.isGranted);
        break;
      default:
    }
  }

  tick(wasStalled: boolean): void {
    const state = this.#state;
    const isDue = state.nowMs >= state.electionAtMs;
    if (wasStalled || (isDue && state.isDiskSlow)) state.restartElectionTimer();
    else if (isDue) this.#transitions.campaign("pre-vote");
  }

  /** The candidate's own vote counts once it is on disk, and only in its own term. */
  persisted(): void {
    const { id, term, durable } = this.#state;
    if (durable.term === term && durable.vote === id) this.#count(this.#votes, id, true);
  }

  flush(): void {}

  end(): void {}

  describe(): unknown {
    return { preVotes: describeVotes(this.#preVotes), votes: describeVotes(this.#votes) };
  }

  clone(state: MemberState, transitions: Transitions): Role {
    const copy = new Candidate(state, transitions);
    copy.#preVotes = this.#preVotes && new Map(this.#preVotes);
    copy.#votes = this.#votes && new Map(this.#votes);
    return copy;
  }

  #count(votes: Votes | undefined, from: MemberId, isGranted: boolean): void {
    if (votes === undefined) return;
    if (!votes.has(from)) votes.set(from, isGranted);
    const state = this.#state;
    const verdict = voteVerdict(state.log.membership, votes);
    if (verdict === "lost") this.#transitions.follow(state.term, NOBODY);
    else if (verdict === "won" && votes === this.#votes) this.#transitions.lead();
    else if (verdict === "won") this.#transitions.campaign("vote");
  }
}

function describeVotes(votes: Votes | undefined): unknown {
  return votes && [...votes].map(([member, isGranted]) => ({ member, isGranted }));
}

function isAsked({ log: { membership } }: MemberState, id: MemberId): boolean {
  return membership.voters.includes(id) || membership.outgoing.includes(id);
}
