/** Raft has a state but no events. This remembers what a member has seen of it, and reports each change once. */
import {
  isJoint,
  isMember,
  NOBODY,
  type EntryId,
  type LogIndex,
  type MemberId,
  type Membership,
  type Raft,
  type Term,
} from "@lattice/raft";
import type { RaftNodeEvents } from "../raft-node-options.ts";

export class ChangeReporter {
  readonly #id: MemberId;
  readonly #events: Partial<RaftNodeEvents>;
  #leader: MemberId;
  #term: Term;
  #relief: MemberId = NOBODY;
  #hasBeenMember: boolean;

  constructor(raft: Raft, applied: LogIndex, events: Partial<RaftNodeEvents> = {}) {
    this.#id = raft.id;
    this.#events = events;
    this.#leader = raft.leader;
    this.#term = raft.term;
    this.#hasBeenMember = isMember(raft.membershipAt(applied), raft.id);
  }

  /** Returns whether there is a new leader, or the same one in a new term. */
  poll({ leader, term, relief }: Raft): boolean {
    if (relief !== this.#relief && relief !== NOBODY) this.#events.relieved?.(relief);
    this.#relief = relief;
    if (leader === this.#leader && term === this.#term) return false;
    this.#leader = leader;
    this.#term = term;
    this.#events.leaderChanged?.(leader, term);
    return leader !== NOBODY;
  }

  membershipApplied(membership: Membership, id: EntryId): void {
    this.#events.membershipApplied?.(membership, id);
    const isIn = isMember(membership, this.#id);
    // A new member also applies memberships from before it joined.
    const isRemoved = this.#hasBeenMember && !isIn && !isJoint(membership);
    if (isRemoved) this.#events.removed?.("the cluster continues without this member", { isBanned: false });
    this.#hasBeenMember ||= isIn;
  }
}
