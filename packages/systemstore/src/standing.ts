/**
 * Computes the role with which an op counts, from its author's *standing*: all its grants, each with the revocations that
 * end it (weaver.md §7). Core.
 *
 * A revocation does not take effect at a time, which the revoked member could forge. It names the member's last valid
 * writes: the *cut*.
 *
 *   Bob's chain   b1 ── b2 ── b3 ── b4       Ann revokes Bob when she has seen b2.
 *                       ▲ cut                b1 and b2 keep his role. b3 and b4 lose it, whatever their timestamps.
 *
 * A grant includes all lower roles, and each of them can end on its own: an admin can be lowered to a writer and removed
 * later. An op has the highest role that any grant still gives it. The stored form of a grant is `weaver.Term`.
 */
import { compareBytes, defined, equalBytes, type IntentionId, type PubKey } from "@lattice/model";
import { weaver } from "@lattice/proto";
import { mayWrite, Role } from "./roles.ts";

export type Standing = weaver.Standing;
export const RevocationKind = weaver.Revocation_Kind;

/** Where an op lies in its author's chain. */
export interface ChainPosition {
  readonly id: IntentionId;
  /** Whether the op is one of these tips, or precedes one in its author's chain. */
  isWithin(tips: readonly Uint8Array[]): boolean;
}

/** A higher role outranks a lower one, and an earlier grant a later one of the same role. */
export interface Rank {
  readonly role: Role;
  readonly id: Uint8Array;
}

/** Positive if `a` outranks `b`. */
export function compareRanks(a: Rank, b: Rank): number {
  return a.role - b.role || compareBytes(b.id, a.id);
}

export function roleOfSystemOp({ terms }: Standing, position: ChainPosition): Role {
  return highestOf(terms, (term) => (compareBytes(term.id, position.id) < 0 ? roleUnder(term, position) : 0));
}

/** As in release 0.1, a write counts even if it is dated before its author's admission. */
export function roleOfWrite({ terms }: Standing, position: ChainPosition): Role {
  return highestOf(terms, (given) => {
    const term = withKeptWrites(given);
    if (compareBytes(term.id, position.id) < 0) return roleUnder(term, position);
    return !term.isReturn && holds(term, Role.WRITER, position) ? Role.WRITER : Role.UNSPECIFIED;
  });
}

/** The people of the grants under which a write of `author` counts. */
export function peopleOfWrite({ terms }: Standing, author: PubKey, position: ChainPosition): PubKey[] {
  return terms
    .filter((term) => mayWrite(roleOfWrite({ terms: [term], revocations: [] }, position)))
    .map(({ person = author }) => person as PubKey);
}

/** The member's best rank now. Its role is none if the member was removed or has left. */
export function rankOf({ terms }: Standing): Rank {
  let best: Rank = { role: Role.UNSPECIFIED, id: new Uint8Array(0) };
  for (const term of terms) {
    const rank = { role: remainingRole(term), id: term.id };
    if (compareRanks(rank, best) > 0) best = rank;
  }
  return best;
}

/** The grant that gives the member its rank, or its last one. Undefined if none counts. */
export function leadingTerm(standing: Standing): weaver.Term | undefined {
  const { id } = rankOf(standing);
  return standing.terms.find((term) => equalBytes(term.id, id)) ?? standing.terms.at(-1);
}

export function remainingRole({ role, revocations }: Pick<weaver.Term, "role" | "revocations">): Role {
  let left = role;
  while (left > Role.UNSPECIFIED && revocations.some((each) => ends(each, left))) left -= 1;
  return left;
}

/**
 * Whether a grant gives an op this role. The op must lie within the cuts of all revocations by others. A member's own
 * steps down count only if there are none, or a removed member could erase its past with a back-dated one.
 */
export function holds(term: weaver.Term, role: Role, position: ChainPosition): boolean {
  if (role > term.role || term.isTicket === true) return false;
  if (term.revocations.length === 0) return true;
  const ending = term.revocations.filter((each) => ends(each, role));
  const cuts = ending.flatMap(({ cut }) => cut ?? []);
  if (cuts.length > 0) return cuts.every(({ tips }) => position.isWithin(tips));
  return ending.every(
    ({ kind, id }) => kind !== RevocationKind.STEP_DOWN || compareBytes(position.id, id) < 0,
  );
}

/** Whether a system op has a role if steps down are left aside. */
export function isUncut(standing: Standing | undefined, position: ChainPosition): boolean {
  const terms = standing?.terms.map((term) => ({
    ...term,
    revocations: term.revocations.filter(({ cut }) => cut),
  }));
  return roleOfSystemOp({ revocations: [], terms: terms ?? [] }, position) !== Role.UNSPECIFIED;
}

/** The grant that makes a key an invite. Any member that holds it can admit it to its own person too, but only admins invite people. */
export function inviteTerm({ terms }: Standing): weaver.Term | undefined {
  const all = terms.filter(({ kind }) => kind === weaver.KeyKind.INVITE);
  return all.find(({ person }) => person === undefined) ?? all[0];
}

/** Whether a ticket gives a use this role. Its closings keep exactly the uses that they name, and add up. */
export function keepsUse(ticket: weaver.Term, role: Role, id: Uint8Array): boolean {
  const closings = ticket.revocations.filter((each) => ends(each, role));
  const cuts = closings.map(({ cut }) => defined(cut, "no step down ends a ticket"));
  return cuts.length === 0 || cuts.some(({ tips }) => tips.some((tip) => equalBytes(tip, id)));
}

/**
 * Returns the standing in a child store, where each revocation has a cut of its own, or none yet. Only devices have a role
 * there, so that closing an invite needs no cuts.
 */
export function withCuts(
  standing: Standing,
  cutOf: (name: Uint8Array) => weaver.CutRow | undefined,
): Standing {
  if (standing.revocations.length === 0 && standing.terms.every(isOfDevice)) return standing;
  const recut = ({ cut: inRoot, ...revocation }: weaver.Revocation): weaver.Revocation => {
    const cut = inRoot && cutOf(revocation.name);
    return cut === undefined ? revocation : { ...revocation, cut };
  };
  const terms = standing.terms
    .filter(isOfDevice)
    .map((term) => ({ ...term, revocations: term.revocations.map(recut) }));
  return { ...standing, terms };
}

/** The standing of a member in a store without revocations. */
export function plainStanding(grants: readonly weaver.Grant[]): Standing {
  return { terms: grants.map((grant) => ({ ...grant, isReturn: false, revocations: [] })), revocations: [] };
}

export function isOfDevice({ kind }: weaver.Term): boolean {
  return kind === undefined;
}

/** The tips up to which a cut keeps writes. */
export function tipsOfWrites({ tips, kept }: weaver.CutRow): Uint8Array[] {
  return [...tips, ...kept];
}

function withKeptWrites(term: weaver.Term): weaver.Term {
  if (!term.revocations.some(({ cut }) => cut?.kept.length)) return term;
  const revocations = term.revocations.map(({ cut, ...rest }) =>
    cut ? { ...rest, cut: { ...cut, tips: tipsOfWrites(cut) } } : rest,
  );
  return { ...term, revocations };
}

function roleUnder(term: weaver.Term, position: ChainPosition): Role {
  let { role } = term;
  while (role > Role.UNSPECIFIED && !holds(term, role, position)) role -= 1;
  return role;
}

function ends(revocation: weaver.Revocation, role: Role): boolean {
  return revocation.role < role && role <= revocation.top;
}

function highestOf(terms: readonly weaver.Term[], roleOf: (term: weaver.Term) => Role): Role {
  let highest = Role.UNSPECIFIED;
  for (const term of terms) highest = Math.max(highest, roleOf(term));
  return highest;
}
