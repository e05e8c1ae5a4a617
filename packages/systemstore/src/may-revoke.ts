/**
 * Who may revoke whom (weaver.md §7, people.md §2). Core.
 *
 * `topOf` is the rule. The settlement applies it to the revocations in the log, and `mayRevoke` to one that is not written yet.
 */
import { compareBytes, equalBytes, type PubKey } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { KeyKind } from "./people/consent.ts";
import { isNamedIn } from "./revocation.ts";
import { mayAdminister, Role } from "./roles.ts";
import { compareRanks, rankOf, remainingRole, type Rank } from "./standing.ts";
import type { SystemState } from "./system-state.ts";

/** The rank of a grant, and the person that it is in. */
type Seat = Rank & { readonly person: Uint8Array };

/** What decides the effect of a revocation. */
export interface Revoker {
  /** The names of the member's revocations that its author has seen. */
  readonly after: Uint8Array;
  /** The rank with which its author has written it as an admin. */
  rank?: Rank | undefined;
  /** The ranks of its author within people that the member belongs to, the highest first. */
  readonly ownRanks: Seat[];
}

/** A key that is not an admin means only the grants in its own person. */
export function isAimedAt({ rank, ownRanks }: Revoker, grant: Seat): boolean {
  return rank !== undefined || ownRanks.some(({ person }) => equalBytes(person, grant.person));
}

/** The highest role of a grant that a revocation ends; undefined if the grant outranks it. */
export function topOf(
  revoker: Revoker,
  grant: Seat,
  earlier: readonly weaver.Revocation[],
): Role | undefined {
  const byAge = topByAge(revoker, grant);
  const byRank = topByRank(revoker, grant, earlier);
  return byAge === undefined ? byRank : Math.max(byAge, byRank ?? Role.UNSPECIFIED);
}

/** Whether a revocation by `actor` would now take the roles of `member`: all by rank, or those in its own person as an older key. */
export function mayRevoke(system: SystemState, actor: PubKey, member: PubKey): boolean {
  if (equalBytes(actor, member) || system.roleNow(actor) === Role.UNSPECIFIED) return false;
  const revoker = revokerOf(system, actor, member);
  const terms = system.standingOf(member)?.terms ?? [];
  // A step down does not bind an invite or a thief.
  const isInvite = system.kindOf(member) === KeyKind.INVITE;
  const isDistrusted = isInvite || equalBytes(system.personOf(member), system.personOf(actor));
  const leftOf = (term: weaver.Term): Role => (isDistrusted ? unrevokedRole(term) : remainingRole(term));
  // A thief may have removed the member. Revoking it again must have an effect of its own, for when that is undone.
  const least =
    !isInvite && terms.every((term) => leftOf(term) === Role.UNSPECIFIED) ? Role.READER : Role.UNSPECIFIED;
  const endsByRank = (term: weaver.Term): boolean =>
    (topByRank(revoker, term, term.revocations) ?? -1) >= Math.max(least, leftOf(term));
  if (revoker.rank !== undefined && terms.every(endsByRank)) return true;
  // A thief can let a key join another person too, which must not protect it.
  const shared = terms.filter((term) => isAimedAt({ ...revoker, rank: undefined }, seatOf(term, member)));
  const endsByAge = (term: weaver.Term): boolean =>
    (topByAge(revoker, seatOf(term, member)) ?? -1) >= Math.max(Role.READER, remainingRole(term));
  // After a readmission, all keys of a person are younger than the grants that they had before.
  const isOver = (term: weaver.Term): boolean => remainingRole(term) === Role.UNSPECIFIED;
  const earlier = system.standingOf(actor)!.terms.filter(isOver);
  const isPast = (term: weaver.Term): boolean =>
    isOver(term) && earlier.some((own) => compareRanks(own, term) > 0);
  return (
    system.hasPeople() &&
    (shared.some(endsByAge) || terms.length === 0) &&
    shared.every((term) => endsByAge(term) || isPast(term))
  );
}

/** Whether a revocation by `actor` would end all roles of one grant, also for ops that are dated before a step down. */
export function mayEndGrant(system: SystemState, actor: PubKey, member: PubKey, term: weaver.Term): boolean {
  return topOf(revokerOf(system, actor, member), seatOf(term, member), []) === term.role;
}

function revokerOf(system: SystemState, actor: PubKey, member: PubKey): Revoker {
  const standing = system.standingOf(actor) ?? { terms: [], revocations: [] };
  const rank = rankOf(standing);
  const seats = standing.terms.map((term) => ({ ...seatOf(term, actor), role: remainingRole(term) }));
  return {
    after: system.revocationsOf(member) ?? new Uint8Array(0),
    rank: mayAdminister(rank.role) ? rank : undefined,
    ownRanks: seats
      .filter(({ role }) => system.hasPeople() && role !== Role.UNSPECIFIED)
      .sort((a, b) => compareRanks(b, a)),
  };
}

function seatOf({ role, id, person }: weaver.Term, member: PubKey): Seat {
  return { role, id, person: person ?? member };
}

/** What the revocations by others have left of a grant. */
function unrevokedRole({ role, revocations }: weaver.Term): Role {
  return remainingRole({ role, revocations: revocations.filter(({ cut }) => cut) });
}

function topByAge({ ownRanks }: Revoker, grant: Seat): Role | undefined {
  const senior = ownRanks.find(
    ({ id, person }) => equalBytes(person, grant.person) && compareBytes(id, grant.id) < 0,
  );
  return senior && Math.min(senior.role, grant.role);
}

function topByRank(
  { rank, after }: Revoker,
  grant: Rank,
  earlier: readonly weaver.Revocation[],
): Role | undefined {
  if (rank === undefined) return undefined;
  if (compareRanks(rank, grant) > 0) return grant.role;
  // The grant may have lost rank through earlier revocations. Only those that the revoker had seen count, or an admin
  // could plant a revocation for the day that an owner steps down.
  const revocations = earlier.filter(({ name }) => isNamedIn(after, name));
  const role = remainingRole({ role: grant.role, revocations });
  return compareRanks(rank, { role, id: grant.id }) > 0 ? role : undefined;
}
