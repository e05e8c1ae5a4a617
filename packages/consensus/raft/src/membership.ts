/**
 * The members of a cluster, and how the membership changes (thesis §4.3).
 *
 * Members learn of a change at different times. If they switched directly, a majority of the old voters and one of the
 * new voters could each elect a leader. So a change of the voters takes two entries: the first starts *joint consensus*,
 * in which both sets must agree, and the second ends it.
 *
 * Invariants
 *  1. No member is both a voter and a learner.
 *  2. During joint consensus (`outgoing` is not empty), elections and commits need a majority of both sets of voters.
 *  3. An old voter that is to become a learner does so only when joint consensus ends.
 */
import type { MemberId } from "./ids.ts";

/** Lists are sorted, without duplicates. */
export interface Membership {
  readonly voters: readonly MemberId[];
  /** The old voters during joint consensus; otherwise empty. */
  readonly outgoing: readonly MemberId[];
  /** They receive the log but do not vote. */
  readonly learners: readonly MemberId[];
  /** Outgoing voters that become learners when joint consensus ends. */
  readonly learnersNext: readonly MemberId[];
}

export type MembershipChange =
  | { readonly kind: "add-voter"; readonly member: MemberId }
  | { readonly kind: "add-learner"; readonly member: MemberId }
  | { readonly kind: "remove"; readonly member: MemberId };

export const NO_MEMBERS: Membership = { voters: [], outgoing: [], learners: [], learnersNext: [] };

export function membershipOf(voters: readonly MemberId[], learners: readonly MemberId[] = []): Membership {
  return { ...NO_MEMBERS, voters: sorted(voters), learners: sorted(learners) };
}

export function isJoint(membership: Membership): boolean {
  return membership.outgoing.length > 0;
}

export function isSoleVoter({ voters, outgoing }: Membership, id: MemberId): boolean {
  return voters.length === 1 && voters[0] === id && outgoing.every((each) => each === id);
}

export function isVoter({ voters, outgoing }: Membership, id: MemberId): boolean {
  return voters.includes(id) || outgoing.includes(id);
}

export function isMember(membership: Membership, id: MemberId): boolean {
  return isVoter(membership, id) || membership.learners.includes(id) || membership.learnersNext.includes(id);
}

export function membersOf({ voters, outgoing, learners, learnersNext }: Membership): MemberId[] {
  return sorted([...new Set([...voters, ...outgoing, ...learners, ...learnersNext])]);
}

/**
 * Applies changes, or returns an error message. If the voters change, the result is a joint membership, which
 * `leaveJoint` ends.
 */
export function changeMembership(
  before: Membership,
  changes: readonly MembershipChange[],
): Membership | string {
  if (isJoint(before)) return "another membership change is in progress";
  const voters = new Set(before.voters);
  const learners = new Set(before.learners);
  const learnersNext = new Set<MemberId>();
  for (const { kind, member } of changes) {
    if (!(member > 0)) return "the id of a member must be at least 1";
    voters.delete(member);
    learners.delete(member);
    learnersNext.delete(member);
    if (kind === "add-voter") voters.add(member);
    else if (kind === "add-learner" && before.voters.includes(member)) learnersNext.add(member);
    else if (kind === "add-learner") learners.add(member);
  }
  if (voters.size === 0) return "the last voting member cannot be removed";
  const after = sorted([...voters]);
  const isSameVoters =
    after.length === before.voters.length && after.every((id) => before.voters.includes(id));
  return {
    voters: after,
    outgoing: isSameVoters ? [] : before.voters,
    learners: sorted([...learners]),
    learnersNext: sorted([...learnersNext]),
  };
}

export function leaveJoint({ voters, learners, learnersNext }: Membership): Membership {
  return { voters, outgoing: [], learners: sorted([...learners, ...learnersNext]), learnersNext: [] };
}

export function sameMembership(a: Membership, b: Membership): boolean {
  return (
    sameIds(a.voters, b.voters) &&
    sameIds(a.outgoing, b.outgoing) &&
    sameIds(a.learners, b.learners) &&
    sameIds(a.learnersNext, b.learnersNext)
  );
}

function sameIds(a: readonly MemberId[], b: readonly MemberId[]): boolean {
  return a.length === b.length && a.every((id, at) => id === b[at]);
}

function sorted(ids: readonly MemberId[]): MemberId[] {
  return ids.toSorted((a, b) => a - b);
}
