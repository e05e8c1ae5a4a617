/**
 * Decides which grants and revocations of a root store count (weaver.md §7). Core.
 *
 * Two admins can revoke each other at the same time, and a revoked admin can back-date an op. So time cannot decide who
 * was first. Rank decides instead: the higher role, and then the earlier grant. Starting with the creator, this takes
 * each grant that counts and judges the ops that were written with it, which yields further grants and revocations.
 *
 *   Ann (owner) admits Bob as admin, and later Cy as admin.      Rank: Ann > Bob > Cy
 *   Apart from each other, Bob revokes Cy, and Cy revokes Bob.
 *
 * Bob's ops are judged before Cy's, so his revocation counts. Cy's lies beyond Bob's cut, and has no effect on any node.
 *
 * With people, writers and readers admit and revoke too, but only the later keys of their own person (people.md §2). Under a
 * ticket, only its uses count (people.md §3).
 *
 * Invariants
 *  1. A grant ranks below the one that it was made under, because its role is not higher and its id is greater.
 *  2. A revocation ends only what ranks below the grant that it was made under. With 1, everything that can end a grant is
 *     settled before the ops under that grant are judged.
 *  3. Steps down are known from the start. No revocation cuts one.
 *  4. There is always an owner.
 */
import {
  assert,
  bytesKey,
  compareBytes,
  defined,
  equalBytes,
  idHash,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { isSoundCut, type Ancestry } from "./ancestry.ts";
import { faultOfAdmit, type Authority, type SystemOpAt } from "./apply-op.ts";
import { NONCE_BYTES } from "./limits.ts";
import { isEnrolment } from "./old/level-3-invites.ts";
import { Redemptions } from "./old/redemptions.ts";
import type { Affiliations } from "./people/affiliations.ts";
import { KeyKind } from "./people/consent.ts";
import { isAimedAt, topOf, type Revoker } from "./may-revoke.ts";
import { isNamedIn, revocationName, verifyNotice } from "./revocation.ts";
import { mayAdminister, Role } from "./roles.ts";
import {
  holds,
  inviteTerm,
  keepsUse,
  remainingRole,
  RevocationKind,
  roleOfSystemOp,
  type Standing,
} from "./standing.ts";
import { VoidReason } from "./void-reasons.ts";

export interface Creator {
  /** The id of the genesis. */
  readonly id: IntentionId;
  readonly author: PubKey;
  /** Absent for a device. */
  readonly kind?: weaver.KeyKind | undefined;
}

interface SettleContext {
  readonly ancestry: Ancestry;
  readonly people?: Affiliations | undefined;
}

export interface SettledMembers {
  standingOf(member: Uint8Array): Standing;
  affiliationOf(id: IntentionId): Authority["affiliation"];
  /** By id, for each revocation, step down and redemption that its author was allowed to write: why it has no effect, or nothing. */
  readonly verdicts: ReadonlyMap<string, VoidReason | "">;
}

/** `ops` must be in the order of their ids. */
export function settleMembers(
  creator: Creator,
  ops: readonly SystemOpAt[],
  context: SettleContext,
): SettledMembers {
  const steps = ops.flatMap((at) => stepDownOf(at, creator) ?? []);
  const ignored = new Set<string>();
  for (;;) {
    const settlement = new Settlement({ ...context, creator, ops, steps, ignored });
    const lastOwner = settlement.ownerThatMustStay();
    if (lastOwner === undefined) return settlement;
    assert(!ignored.has(bytesKey(lastOwner[0]!.id)), "each round voids another step down");
    for (const { id } of lastOwner) ignored.add(bytesKey(id));
  }
}

interface Grant extends weaver.Grant {
  readonly member: Uint8Array;
  readonly after: Uint8Array;
  readonly person: Uint8Array;
  readonly kind?: weaver.KeyKind | undefined;
}

/** A revocation before it is matched with the member's grants. */
interface Ending extends Omit<weaver.Revocation, "top">, Revoker {
  readonly member: Uint8Array;
  /** Any holder can give a ticket's key other grants, and any member can make its own key a ticket. So each sort ends on its own. */
  readonly isClosing: boolean;
}

const NOTHING = new Uint8Array(0);

class Settlement implements SettledMembers {
  readonly #ancestry: Ancestry;
  readonly #people: Affiliations | undefined;
  readonly #opsByAuthor: ReadonlyMap<string, readonly SystemOpAt[]>;
  readonly #grants = new Map<string, Grant>();
  readonly #grantsByMember = new Map<string, Grant[]>();
  readonly #endings = new Map<string, Ending>();
  readonly #names = new Set<string>();
  readonly #endingsByMember = new Map<string, Ending[]>();
  readonly #redemptions: Redemptions;
  readonly verdicts = new Map<string, VoidReason | "">();

  constructor(
    options: SettleContext & {
      creator: Creator;
      ops: readonly SystemOpAt[];
      steps: readonly Ending[];
      ignored: ReadonlySet<string>;
    },
  ) {
    const { creator, ops, steps, ignored } = options;
    this.#ancestry = options.ancestry;
    this.#people = options.people;
    this.#redemptions = new Redemptions(idHash(creator.id));
    this.#opsByAuthor = Map.groupBy(ops, ({ author }) => bytesKey(author));
    for (const step of steps) {
      if (ignored.has(bytesKey(step.id))) this.verdicts.set(bytesKey(step.id), VoidReason.lastOwner);
      else this.#addEnding(step);
    }
    const { id, author, kind } = creator;
    this.#addGrant({
      id,
      role: Role.OWNER,
      by: author,
      member: author,
      after: NOTHING,
      person: author,
      kind,
    });
    const ids = [creator, ...ops].map((each) => bytesKey(each.id));
    for (const role of [Role.OWNER, Role.ADMIN, Role.WRITER, Role.READER]) {
      if (role === Role.READER) for (const at of ops) this.#judgeRedemption(at);
      for (const key of mayAdminister(role) || this.#people !== undefined ? ids : []) {
        const grant = this.#grants.get(key);
        if (grant !== undefined && grant.role >= role) this.#judgeOpsUnder(grant, role);
      }
    }
    for (const ending of this.#endings.values()) this.#noteOutranked(ending);
  }

  affiliationOf(id: IntentionId): Authority["affiliation"] {
    const consent = this.#people?.consentIn(id);
    const isTicket = this.#people?.isTicket(id);
    const isUse = this.#people?.isUse(id);
    const grant = this.#grants.get(bytesKey(id));
    const isRival =
      grant?.kind === KeyKind.INVITE &&
      this.#people!.ticketsSinceId !== undefined &&
      !equalBytes(defined(inviteTerm(this.standingOf(grant.member)), "a grant shows in its standing").id, id);
    return consent && { kind: consent.kind, counts: grant !== undefined, isTicket, isUse, isRival };
  }

  standingOf(member: Uint8Array): Standing {
    const grants = this.#grantsByMember.get(bytesKey(member)) ?? [];
    const endings = this.#endingsByMember.get(bytesKey(member)) ?? [];
    return {
      terms: grants.map((grant) => this.#termOf(grant)).sort((a, b) => compareBytes(a.id, b.id)),
      revocations: endings.map(({ name }) => name).sort(compareBytes),
    };
  }

  /** If no owner is left, returns the steps down of the one that went last. */
  ownerThatMustStay(): weaver.Revocation[] | undefined {
    const terms = [...this.#grants.values()]
      .filter(({ role, id }) => role === Role.OWNER && this.#people?.isTicket(id) !== true)
      .map((each) => this.#termOf(each));
    if (terms.some((term) => remainingRole(term) === Role.OWNER)) return undefined;
    const steps = terms
      .map(({ revocations }) => revocations.filter(({ top }) => top === Role.OWNER))
      .filter((ending) => ending.every(({ kind }) => kind !== RevocationKind.UNSPECIFIED));
    assert(steps.length > 0, "nobody outranks the creator");
    return steps.reduce((latest, each) => (compareBytes(each[0]!.id, latest[0]!.id) > 0 ? each : latest));
  }

  #judgeOpsUnder(grant: Grant, role: Role): void {
    const ops = this.#opsByAuthor.get(bytesKey(grant.member));
    if (ops === undefined) return;
    const term = this.#termOf(grant);
    const under = { ...grant, role };
    if (term.isTicket === true) return this.#judgeUses(ops, term, under);
    for (const at of ops) {
      const { op } = at.op;
      if (this.#grants.has(bytesKey(at.id)) || !holds(term, role, this.#ancestry.positionOf(at.id))) continue;
      if (grant.kind === KeyKind.INVITE && !isEnrolment(this.#people?.consentIn(at.id), grant.person))
        continue;
      if (op.oneofKind === "revoke") this.#judgeRevocation(at, op.revoke, under);
      else if (compareBytes(at.id, grant.id) < 0) continue;
      else if (op.oneofKind === "admit") this.#judgeAdmission(at, op.admit, under);
      else if (op.oneofKind === "invite" && mayAdminister(role))
        this.#redemptions.noteInvite(at.id, op.invite);
    }
  }

  #judgeUses(ops: readonly SystemOpAt[], ticket: weaver.Term, under: Grant): void {
    for (const {
      id,
      author,
      op: { op },
    } of ops) {
      if (op.oneofKind !== "admit" || !this.#people!.isUse(id) || this.#grants.has(bytesKey(id))) continue;
      const { member, role } = op.admit;
      const { person, kind } = defined(this.#people?.consentIn(id), "the use of a ticket has a consent");
      const isRight = equalBytes(person, equalBytes(under.person, author) ? member : under.person);
      if (isRight && compareBytes(id, under.id) > 0 && keepsUse(ticket, under.role, id))
        this.#addGrant({
          id,
          role: Math.min(role, under.role),
          by: author,
          member,
          after: NOTHING,
          person,
          kind,
        });
    }
  }

  #judgeAdmission({ id, author }: SystemOpAt, admit: weaver.Admit, under: Grant): void {
    const { member } = admit;
    const { person = member, kind } = this.#people?.consentIn(id) ?? {};
    const isByOwn = kind !== undefined && equalBytes(person, under.person);
    if (!isByOwn && faultOfAdmit(admit, under.role) !== "") return;
    // The author may be an admin that has got into the person only by a use that is cut.
    if (!isByOwn && this.#people?.isConfirmed(member, person) === false) return;
    assert(compareBytes(id, under.id) > 0, "a grant ranks below the one that it is made under");
    // Only admins lift revocations.
    const after = (mayAdminister(under.role) && admit.after) || NOTHING;
    this.#addGrant({ id, role: Math.min(admit.role, under.role), by: author, member, after, person, kind });
  }

  /** Within a person, it also counts under a later grant. Otherwise a promotion would bring back a removed device. */
  #judgeRevocation(at: SystemOpAt, revoke: weaver.Revoke, under: Grant): void {
    const isByAdmin = mayAdminister(under.role) && compareBytes(at.id, under.id) > 0;
    const isByOwn = this.#people?.applyTo(at.id) === true && this.#people.has(revoke.member, under.person);
    const ending = isByAdmin || isByOwn ? this.#endingOf(at, revoke) : undefined;
    if (ending === undefined) return;
    if (isByAdmin) ending.rank ??= under;
    const isKnown = ending.ownRanks.some(
      ({ role, person }) => role === under.role && equalBytes(person, under.person),
    );
    if (isByOwn && !isKnown) ending.ownRanks.push(under);
  }

  /** Undefined if the revocation is malformed. */
  #endingOf(at: SystemOpAt, revoke: weaver.Revoke): Ending | undefined {
    const { id, author } = at;
    if (!this.#endings.has(bytesKey(id)) && this.#isSound(at, revoke)) {
      const { member, role, nonce, tips, after } = revoke;
      const kind = RevocationKind.UNSPECIFIED;
      const name = revocationName(author, nonce);
      // Cuts in child stores go by the name, and no member may write one for a name that is against itself.
      if (this.#people?.applyTo(id) === true && this.#names.has(bytesKey(name))) return undefined;
      this.#names.add(bytesKey(name));
      this.#addEnding({
        kind,
        name,
        id,
        by: author,
        role,
        cut: { tips, by: [], kept: [] },
        member,
        after,
        ownRanks: [],
        isClosing: revoke.isClosing === true && compareBytes(id, this.#people?.ticketsSinceId ?? id) > 0,
      });
    }
    return this.#endings.get(bytesKey(id));
  }

  /** Writers redeem, and make readers. So these are judged between the two. */
  #judgeRedemption({ id, author, op: { op } }: SystemOpAt): void {
    if (op.oneofKind !== "redeem") return;
    const { member } = op.redeem;
    const role = roleOfSystemOp(this.standingOf(author), this.#ancestry.positionOf(id));
    if (!this.#redemptions.counts(id, op.redeem, role)) return;
    this.verdicts.set(bytesKey(id), "");
    this.#addGrant({ id, role: Role.READER, by: author, member, after: NOTHING, person: member });
  }

  #isSound({ id, author }: SystemOpAt, revoke: weaver.Revoke): boolean {
    return (
      isLowering(revoke) && !equalBytes(revoke.member, author) && isSoundCut(this.#ancestry, id, revoke.tips)
    );
  }

  #termOf(grant: Grant): weaver.Term {
    const revocations: weaver.Revocation[] = [];
    const isTicket = this.#people?.isTicket(grant.id) === true;
    const all =
      this.#endingsByMember.get(bytesKey(grant.member))?.filter(({ isClosing }) => isClosing === isTicket) ??
      [];
    for (const ending of isTicket ? closingsOf(grant, all) : all) {
      if (isNamedIn(grant.after, ending.name)) continue;
      const top = ending.kind === RevocationKind.UNSPECIFIED ? topOf(ending, grant, revocations) : grant.role;
      assert(top === undefined || top <= grant.role, "a revocation ends only roles that the grant gives");
      const { kind, name, id, by, role, cut } = ending;
      if (top !== undefined && top > role)
        revocations.push({ kind, name, id, by, role, top, ...(cut && { cut }) });
    }
    revocations.sort((a, b) => compareBytes(a.id, b.id));
    const { id, role, by, after, member, person, kind } = grant;
    const term = { id, role, by, isReturn: after.length > 0, revocations };
    const isUnconfirmed = !isTicket && this.#people?.isConfirmed(member, person) === false;
    return {
      ...term,
      ...(!equalBytes(person, member) && { person }),
      ...(kind && { kind }),
      ...(isTicket && { isTicket }),
      ...(isUnconfirmed && { isUnconfirmed }),
    };
  }

  #noteOutranked(ending: Ending): void {
    if (ending.kind !== RevocationKind.UNSPECIFIED) return;
    const isOutranked = (this.#grantsByMember.get(bytesKey(ending.member)) ?? []).some(
      (grant) =>
        ending.isClosing === (this.#people?.isTicket(grant.id) === true) &&
        isAimedAt(ending, grant) &&
        !isNamedIn(grant.after, ending.name) &&
        topOf(ending, grant, this.#termOf(grant).revocations) === undefined,
    );
    if (isOutranked) this.verdicts.set(bytesKey(ending.id), VoidReason.outranked);
  }

  #addGrant(grant: Grant): void {
    const key = bytesKey(grant.id);
    assert(!this.#grants.has(key), "an op makes at most one grant");
    assert(grant.role >= Role.READER && grant.role <= Role.OWNER, "a grant gives a valid role");
    this.#grants.set(key, grant);
    append(this.#grantsByMember, grant);
  }

  #addEnding(ending: Ending): void {
    assert(ending.role < Role.OWNER, "a revocation lowers a role");
    this.#endings.set(bytesKey(ending.id), ending);
    this.verdicts.set(bytesKey(ending.id), "");
    append(this.#endingsByMember, ending);
  }
}

/** The closings by a ticket's own person override all others, or an admin that has seen the token could add a device to that person. */
function closingsOf(ticket: Grant, all: Ending[]): Ending[] {
  const own = all.filter(
    (each) =>
      each.role === Role.UNSPECIFIED && topOf({ ...each, rank: undefined }, ticket, []) === ticket.role,
  );
  return own.length > 0 ? own : all;
}

function stepDownOf({ id, author, op: { op } }: SystemOpAt, creator: Creator): Ending | undefined {
  if (op.oneofKind !== "stepDown" || !isLowering(op.stepDown)) return undefined;
  const { member, role, nonce } = op.stepDown;
  const isOwn = equalBytes(member, author);
  if (!isOwn && !verifyNotice(op.stepDown, idHash(creator.id))) return undefined;
  const kind = isOwn ? RevocationKind.STEP_DOWN : RevocationKind.NOTICE;
  return {
    kind,
    name: revocationName(member, nonce),
    id,
    by: member,
    role,
    member,
    after: NOTHING,
    ownRanks: [],
    isClosing: false,
  };
}

function isLowering({ role, nonce }: weaver.Revoke | weaver.StepDown): boolean {
  return role >= Role.UNSPECIFIED && role < Role.OWNER && nonce.length === NONCE_BYTES;
}

function append<T extends { readonly member: Uint8Array }>(byMember: Map<string, T[]>, item: T): void {
  const known = byMember.get(bytesKey(item.member));
  if (known === undefined) byMember.set(bytesKey(item.member), [item]);
  else known.push(item);
}
