/**
 * A second, naive implementation of who has which role in a root store (weaver.md §7). It shares no code with the product's
 * settlement, and works the other way round: it starts at the question, and asks upwards until it reaches the creator.
 *
 * An *office* is one role that a grant includes. Whether an office has ended depends only on offices that outrank it, so the
 * recursion ends.
 */
import { bytesKey, compareBytes, equalBytes, isIdentityKey, type Intention } from "@lattice/model";
import { NONCE_BYTES, revocationName, Role, verifyInviteProof, verifyNotice } from "@lattice/systemstore";
import type { NaiveHistory } from "./naive-history.ts";

export interface Grant {
  readonly at: Intention;
  readonly member: Uint8Array;
  readonly role: Role;
  /** The names of the revocations that do not apply to it. */
  readonly after: readonly string[];
  /** If a writer has redeemed an invite: the invites that its proof fits. */
  readonly invites?: readonly Intention[];
}

export interface Office {
  readonly grant: Grant;
  readonly role: Role;
}

/** A revocation or a step down. */
export interface Ending {
  readonly kind: "revocation" | "step down" | "notice";
  readonly at: Intention;
  readonly name: string;
  readonly member: Uint8Array;
  /** The role that remains. */
  readonly role: Role;
  readonly tips: readonly Uint8Array[];
  readonly after: readonly string[];
}

/** Where the revocations cut in one store. */
export interface Cuts {
  readonly history: NaiveHistory;
  /** Undefined if the revocation has no cut in this store. */
  tipsOf(revocation: Ending): readonly Uint8Array[] | undefined;
}

const ROLES = [Role.OWNER, Role.ADMIN, Role.WRITER, Role.READER];

export class NaiveMembers {
  readonly grants: readonly Grant[];
  readonly rootCuts: Cuts;
  /** Steps down that have no effect, because they would leave no owner. */
  readonly refused: Ending[] = [];
  #endings: readonly Ending[];
  readonly #known = new Map<string, readonly Ending[]>();
  readonly #counting = new Map<Grant, boolean>();

  constructor(history: NaiveHistory) {
    this.grants = grantsIn(history);
    this.#endings = endingsIn(history);
    this.rootCuts = { history, tipsOf: ({ tips }) => tips };
    while (!this.grants.some(({ member }) => this.roleNow(member) === Role.OWNER)) this.#keepLastOwner();
  }

  roleNow(member: Uint8Array): Role {
    return (
      this.officesOf(member).find((office) => this.#endingsOf(office).length === 0)?.role ?? Role.UNSPECIFIED
    );
  }

  /** The offices of all grants that count, the best first. With `above`, only those that outrank it. */
  officesOf(member: Uint8Array, above?: Office): Office[] {
    const grants = this.grants.filter((grant) => equalBytes(grant.member, member));
    return ROLES.flatMap((role) =>
      grants.filter((grant) => grant.role >= role).map((grant) => ({ grant, role })),
    )
      .filter((office) => above === undefined || outranks(office, above))
      .filter(({ grant }) => this.counts(grant));
  }

  counts(grant: Grant): boolean {
    if (grant === this.grants[0]) return true;
    if (!this.#counting.has(grant)) this.#counting.set(grant, this.#isAuthorised(grant));
    return this.#counting.get(grant)!;
  }

  /** The best office of an admin or owner under which a system op was written. */
  adminOffice(at: Intention, cuts: Cuts, above?: Office): Office | undefined {
    const floor = floorOf(at, Role.ADMIN);
    return this.#officeOf(at, cuts, above !== undefined && outranks(above, floor) ? above : floor);
  }

  /** A write may be dated before its author's admission, but not before its return. */
  mayWrite(at: Intention, cuts: Cuts): boolean {
    return this.officesOf(at.author).some((office) => {
      const isLater = compareBytes(office.grant.at.id, at.id) < 0;
      const fits = isLater
        ? office.role >= Role.WRITER
        : office.role === Role.WRITER && office.grant.after.length === 0;
      return fits && this.#covers(office, at, cuts);
    });
  }

  /** Whether the name is that of a step down of this member, or of a revocation of it by an admin. */
  isAbout(member: Uint8Array, name: string): boolean {
    return this.#endings.some(
      (ending) =>
        ending.name === name &&
        equalBytes(ending.member, member) &&
        (ending.kind !== "revocation" || this.adminOffice(ending.at, this.rootCuts) !== undefined),
    );
  }

  #isAuthorised(grant: Grant): boolean {
    const { at, role, invites } = grant;
    if (invites === undefined) return this.adminOffice(at, this.rootCuts, { grant, role }) !== undefined;
    return (
      invites.some((invite) => this.adminOffice(invite, this.rootCuts) !== undefined) &&
      this.#officeOf(at, this.rootCuts, floorOf(at, Role.WRITER)) !== undefined
    );
  }

  #officeOf(at: Intention, cuts: Cuts, above: Office): Office | undefined {
    return this.officesOf(at.author, above).find(
      (office) => compareBytes(office.grant.at.id, at.id) < 0 && this.#covers(office, at, cuts),
    );
  }

  #covers(office: Office, at: Intention, cuts: Cuts): boolean {
    const endings = this.#endingsOf(office);
    const drawn = endings.flatMap((ending) => {
      const tips = ending.kind === "revocation" ? cuts.tipsOf(ending) : undefined;
      return tips === undefined ? [] : [tips];
    });
    if (drawn.length > 0) return drawn.every((tips) => cuts.history.isWithin(at, tips));
    return !endings.some((ending) => ending.kind === "step down" && compareBytes(ending.at.id, at.id) <= 0);
  }

  #endingsOf(office: Office): readonly Ending[] {
    const key = `${office.role}${bytesKey(office.grant.at.id)}`;
    if (!this.#known.has(key))
      this.#known.set(
        key,
        this.#endings.filter((ending) => this.#ends(ending, office)),
      );
    return this.#known.get(key)!;
  }

  #ends(ending: Ending, office: Office): boolean {
    const { grant, role } = office;
    if (!equalBytes(ending.member, grant.member) || ending.role >= role || grant.after.includes(ending.name))
      return false;
    if (ending.kind !== "revocation") return true;
    const own = this.adminOffice(ending.at, this.rootCuts, office);
    if (own === undefined) return false;
    if (outranks(own, { grant, role: grant.role })) return true;
    // The author must outrank what was left of the grant, as far as it knew.
    const seen = this.#endings.filter((other) => {
      if (!ending.after.includes(other.name)) return false;
      if (other.kind !== "revocation") return true;
      const theirs = this.adminOffice(other.at, this.rootCuts, office);
      if (theirs === undefined || outranks(own, theirs)) return false;
      return outranks(theirs, own) || compareBytes(other.at.id, ending.at.id) < 0;
    });
    const left = ROLES.find(
      (each) =>
        each <= grant.role && each >= role && !seen.some((other) => this.#ends(other, { grant, role: each })),
    );
    return left !== undefined && outranks(own, { grant, role: left });
  }

  /** The owner whose first step down is the latest has not stepped down. */
  #keepLastOwner(): void {
    const [last] = this.grants
      .filter((grant) => grant.role === Role.OWNER && this.counts(grant))
      .map((grant) => this.#endingsOf({ grant, role: Role.OWNER }))
      .filter((endings) => endings.every(({ kind }) => kind !== "revocation"))
      .toSorted((a, b) => compareBytes(b[0]!.at.id, a[0]!.at.id));
    this.refused.push(...last!);
    this.#endings = this.#endings.filter((ending) => !last!.includes(ending));
    this.#known.clear();
    this.#counting.clear();
  }
}

export function outranks(a: Office, b: Office): boolean {
  return a.role === b.role ? compareBytes(a.grant.at.id, b.grant.at.id) < 0 : a.role > b.role;
}

/** Every office with this role that was granted before `at` outranks the result. */
function floorOf(at: Intention, role: Role): Office {
  return { grant: { at, member: at.author, role, after: [] }, role };
}

function grantsIn(history: NaiveHistory): Grant[] {
  const { genesis } = history;
  const admitted = history
    .ops("admit")
    .filter(({ admit }) => ROLES.includes(admit.role) && isIdentityKey(admit.member))
    .map(({ at, admit }) => ({ at, member: admit.member, role: admit.role, after: namesIn(admit.after) }));
  const grants: Grant[] = [...admitted, ...redemptionsIn(history)];
  grants.sort((a, b) => compareBytes(a.at.id, b.at.id));
  return [{ at: genesis, member: genesis.author, role: Role.OWNER, after: [] }, ...grants];
}

function redemptionsIn(history: NaiveHistory): Grant[] {
  return history.ops("redeem").map(({ at, redeem: { member, secretHash, proof } }) => {
    const invites = history.ops("invite").flatMap(({ at: made, invite }) => {
      const fits =
        equalBytes(invite.secretHash, secretHash) &&
        invite.role <= Role.WRITER &&
        compareBytes(made.id, at.id) < 0;
      const about = { genesisHash: history.genesis.hash, member };
      return fits && invite.key !== undefined && verifyInviteProof(invite.key, proof, about) ? made : [];
    });
    return { at, member, role: Role.READER, after: [], invites };
  });
}

function endingsIn(history: NaiveHistory): Ending[] {
  const endings: Ending[] = [];
  for (const { at, revoke } of history.ops("revoke")) {
    const { member, role, nonce, tips, after } = revoke;
    if (equalBytes(member, at.author) || !history.isSoundCut(at, tips)) continue;
    const name = bytesKey(revocationName(at.author, nonce));
    endings.push({ kind: "revocation", at, name, member, role, tips, after: namesIn(after) });
  }
  for (const { at, stepDown } of history.ops("stepDown")) {
    const { member, role, nonce } = stepDown;
    const kind = equalBytes(member, at.author) ? "step down" : "notice";
    if (kind === "notice" && !verifyNotice(stepDown, history.genesis.hash)) continue;
    endings.push({
      kind,
      at,
      name: bytesKey(revocationName(member, nonce)),
      member,
      role,
      tips: [],
      after: [],
    });
  }
  return endings;
}

function namesIn(after: Uint8Array = new Uint8Array(0)): string[] {
  return Array.from({ length: Math.ceil(after.length / NONCE_BYTES) }, (_, at) =>
    bytesKey(after.subarray(at * NONCE_BYTES, (at + 1) * NONCE_BYTES)),
  );
}
