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
 * Invariants
 *  1. A grant ranks below the one that it was made under, because its role is not higher and its id is greater.
 *  2. A revocation ends only what ranks below the grant that it was made under. With 1, everything that can end a grant is
 *     settled before the ops under that grant are judged.
 *  3. Steps down are known from the start. No revocation cuts one.
 *  4. There is always an owner.
 */
import {
  bytesKey,
  compareBytes,
  equalBytes,
  idHash,
  isIdentityKey,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { isSoundCut, type Ancestry } from "./ancestry.ts";
import { faultOfAdmit, type SystemOpAt } from "./apply-op.ts";
import { verifyInviteProof } from "./invite-proof.ts";
import { NONCE_BYTES } from "./limits.ts";
import { isNamedIn, revocationName, verifyNotice } from "./revocation.ts";
import { mayWrite, Role } from "./roles.ts";
import {
  compareRanks,
  holds,
  remainingRole,
  RevocationKind,
  roleOfSystemOp,
  type Rank,
  type Standing,
} from "./standing.ts";
import { VoidReason } from "./void-reasons.ts";

export interface Creator {
  /** The id of the genesis. */
  readonly id: IntentionId;
  readonly author: PubKey;
}

export interface SettledMembers {
  standingOf(member: Uint8Array): Standing;
  /** By id, for each revocation, step down and redemption that its author was allowed to write: why it has no effect, or nothing. */
  readonly verdicts: ReadonlyMap<string, VoidReason | "">;
}

/** `ops` must be in the order of their ids. */
export function settleMembers(
  creator: Creator,
  ops: readonly SystemOpAt[],
  ancestry: Ancestry,
): SettledMembers {
  const steps = ops.flatMap((at) => stepDownOf(at, creator) ?? []);
  const ignored = new Set<string>();
  for (;;) {
    const settlement = new Settlement({ creator, ops, ancestry, steps, ignored });
    const lastOwner = settlement.ownerThatMustStay();
    if (lastOwner === undefined) return settlement;
    for (const { id } of lastOwner) ignored.add(bytesKey(id));
  }
}

interface Grant extends weaver.Grant {
  readonly member: Uint8Array;
  readonly after: Uint8Array;
}

/** A revocation before it is matched with the member's grants. */
interface Ending extends Omit<weaver.Revocation, "top"> {
  readonly member: Uint8Array;
  readonly after: Uint8Array;
  /** The rank of the grant that its author used; undefined for a step down. */
  readonly rank: Rank | undefined;
}

const NOTHING = new Uint8Array(0);

class Settlement implements SettledMembers {
  readonly #ancestry: Ancestry;
  readonly #opsByAuthor: ReadonlyMap<string, readonly SystemOpAt[]>;
  readonly #grants = new Map<string, Grant>();
  readonly #grantsByMember = new Map<string, Grant[]>();
  readonly #endingsByMember = new Map<string, Ending[]>();
  /** The invites that any writer can redeem, by the hash of their secret. */
  readonly #invites = new Map<string, { id: IntentionId; key: Uint8Array }>();
  readonly verdicts = new Map<string, VoidReason | "">();

  constructor(options: {
    creator: Creator;
    ops: readonly SystemOpAt[];
    ancestry: Ancestry;
    steps: readonly Ending[];
    ignored: ReadonlySet<string>;
  }) {
    const { creator, ops, steps, ignored } = options;
    this.#ancestry = options.ancestry;
    this.#opsByAuthor = Map.groupBy(ops, ({ author }) => bytesKey(author));
    for (const step of steps) {
      if (ignored.has(bytesKey(step.id))) this.verdicts.set(bytesKey(step.id), VoidReason.lastOwner);
      else this.#addEnding(step);
    }
    const { id, author } = creator;
    this.#addGrant({ id, role: Role.OWNER, by: author, member: author, after: NOTHING });
    const ids = [creator, ...ops].map((each) => bytesKey(each.id));
    for (const role of [Role.OWNER, Role.ADMIN]) {
      for (const key of ids) {
        const grant = this.#grants.get(key);
        if (grant !== undefined && grant.role >= role) this.#judgeOpsUnder(grant, role);
      }
    }
    for (const at of ops) this.#judgeRedemption(at, creator);
    for (const endings of this.#endingsByMember.values())
      for (const each of endings) this.#noteOutranked(each);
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
      .filter(({ role }) => role === Role.OWNER)
      .map((each) => this.#termOf(each));
    if (terms.some((term) => remainingRole(term) === Role.OWNER)) return undefined;
    // Nobody outranks the creator, so there is at least one.
    return terms
      .map(({ revocations }) => revocations.filter(({ top }) => top === Role.OWNER))
      .filter((ending) => ending.every(({ kind }) => kind !== RevocationKind.UNSPECIFIED))
      .reduce((latest, each) => (compareBytes(each[0]!.id, latest[0]!.id) > 0 ? each : latest));
  }

  #judgeOpsUnder(grant: Grant, role: Role): void {
    const term = this.#termOf(grant);
    for (const at of this.#opsByAuthor.get(bytesKey(grant.member)) ?? []) {
      const {
        id,
        author,
        op: { op },
      } = at;
      const isSettled = this.#grants.has(bytesKey(id)) || this.verdicts.has(bytesKey(id));
      if (isSettled || compareBytes(id, grant.id) < 0 || !holds(term, role, this.#ancestry.positionOf(id)))
        continue;
      if (op.oneofKind === "admit" && faultOfAdmit(op.admit, role) === "") {
        const { member, after = NOTHING } = op.admit;
        this.#addGrant({ id, role: op.admit.role, by: author, member, after });
      } else if (op.oneofKind === "invite" && op.invite.key !== undefined && op.invite.role <= Role.WRITER) {
        const hash = bytesKey(op.invite.secretHash);
        if (!this.#invites.has(hash)) this.#invites.set(hash, { id, key: op.invite.key });
      } else if (op.oneofKind === "revoke" && this.#isSound(at, op.revoke)) {
        const { member, nonce, tips, after } = op.revoke;
        this.#addEnding({
          kind: RevocationKind.UNSPECIFIED,
          name: revocationName(author, nonce),
          id,
          by: author,
          role: op.revoke.role,
          cut: { tips, by: [] },
          member,
          after,
          rank: { role, id: grant.id },
        });
      }
    }
  }

  /** Redemptions are judged last. They only make readers, who cannot grant or revoke anything. */
  #judgeRedemption({ id, author, op: { op } }: SystemOpAt, creator: Creator): void {
    if (op.oneofKind !== "redeem") return;
    const { member, secretHash, proof } = op.redeem;
    const invite = this.#invites.get(bytesKey(secretHash));
    if (invite === undefined || compareBytes(invite.id, id) > 0 || !isIdentityKey(member)) return;
    if (!mayWrite(roleOfSystemOp(this.standingOf(author), this.#ancestry.positionOf(id)))) return;
    if (!verifyInviteProof(invite.key, proof, { genesisHash: idHash(creator.id), member })) return;
    this.verdicts.set(bytesKey(id), "");
    this.#addGrant({ id, role: Role.READER, by: author, member, after: NOTHING });
  }

  #isSound({ id, author }: SystemOpAt, revoke: weaver.Revoke): boolean {
    return (
      isLowering(revoke) && !equalBytes(revoke.member, author) && isSoundCut(this.#ancestry, id, revoke.tips)
    );
  }

  #termOf(grant: Grant): weaver.Term {
    const revocations: weaver.Revocation[] = [];
    for (const ending of this.#endingsByMember.get(bytesKey(grant.member)) ?? []) {
      if (isNamedIn(grant.after, ending.name)) continue;
      const top = topOf(ending, grant, revocations);
      const { kind, name, id, by, role, cut } = ending;
      if (top !== undefined && top > role)
        revocations.push({ kind, name, id, by, role, top, ...(cut && { cut }) });
    }
    revocations.sort((a, b) => compareBytes(a.id, b.id));
    return { id: grant.id, role: grant.role, by: grant.by, isReturn: grant.after.length > 0, revocations };
  }

  #noteOutranked(ending: Ending): void {
    const isOutranked = (this.#grantsByMember.get(bytesKey(ending.member)) ?? []).some(
      (grant) =>
        !isNamedIn(grant.after, ending.name) &&
        topOf(ending, grant, this.#termOf(grant).revocations) === undefined,
    );
    if (isOutranked) this.verdicts.set(bytesKey(ending.id), VoidReason.outranked);
  }

  #addGrant(grant: Grant): void {
    this.#grants.set(bytesKey(grant.id), grant);
    append(this.#grantsByMember, grant);
  }

  #addEnding(ending: Ending): void {
    this.verdicts.set(bytesKey(ending.id), "");
    append(this.#endingsByMember, ending);
  }
}

/** The highest role of a grant that a revocation ends; undefined if the grant outranks it. */
function topOf(
  { rank, after }: Ending,
  grant: Grant,
  earlier: readonly weaver.Revocation[],
): Role | undefined {
  if (rank === undefined || compareRanks(rank, grant) > 0) return grant.role;
  // The grant may have lost rank through earlier revocations. Only those that the revoker had seen count, or an admin
  // could plant a revocation for the day that an owner steps down.
  const revocations = earlier.filter(({ name }) => isNamedIn(after, name));
  const role = remainingRole({ role: grant.role, revocations });
  return compareRanks(rank, { role, id: grant.id }) > 0 ? role : undefined;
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
    rank: undefined,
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
