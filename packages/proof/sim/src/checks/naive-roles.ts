/**
 * A second implementation of who has which role (weaver.md §7, people.md §1 to §3), which reads only a log. It shares no code with
 * the product's settlement, and settles nothing in order. It asks whether an op has a role, and for that whether a senior has cut
 * it. That ends, because each question is about a higher rank.
 *
 * Ids and keys are the strings of `bytesKey`, which sort like their bytes.
 */
import {
  bytesKey,
  concatBytes,
  equalBytes,
  isIdentityKey,
  sha256,
  utf8,
  verifySignature,
  type Intention,
  type PubKey,
} from "@lattice/model";
import type { weaver } from "@lattice/proto";
import {
  KeyKind,
  LEVEL_BASE,
  NONCE_BYTES,
  PEOPLE_LEVEL,
  revocationName,
  Role,
  TICKET_LEVEL,
  verifyInviteProof,
  verifyNotice,
  verifyUse,
} from "@lattice/systemstore";
import type { NaiveHistory, Written } from "./naive-history.ts";

export interface Grant {
  readonly id: string;
  readonly member: string;
  readonly by: string;
  readonly person: string;
  readonly kind: KeyKind;
  readonly role: Role;
  /** Only tickets that found a person are modelled, and not those for a device. */
  readonly isTicket?: boolean | undefined;
  /** The names of the revocations that do not apply to it. */
  readonly lifted: readonly string[];
}

/** One role that a grant includes. A higher one outranks a lower one, and then an older grant a younger one. */
interface Office {
  readonly grant: Grant;
  readonly role: Role;
}

/** A notice is a step down that another member has passed on. */
interface Ending {
  readonly kind: "revocation" | "step down" | "notice";
  readonly at: Intention;
  readonly id: string;
  readonly name: string;
  readonly member: string;
  /** The role that remains. */
  readonly role: Role;
  readonly seen: readonly string[];
  readonly tips: readonly Uint8Array[];
  /** A closing ends only tickets, and nothing else ends those. */
  readonly isClosing?: boolean;
}

/** What an op asks for. It has a `person` only with a consent that its author may use. */
interface Admission extends Omit<Grant, "person"> {
  readonly at: Intention;
  readonly person: string | undefined;
  readonly isUse?: boolean;
  /** If a writer has redeemed an invite: the invites that its proof fits. */
  readonly invites?: readonly Intention[];
}

/** Where the revocations cut in one store. */
export interface Cuts {
  readonly history: NaiveHistory;
  /** Undefined if the revocation has no cut in this store. */
  tipsOf(revocation: Ending): readonly Uint8Array[] | undefined;
}

const ROLES = [Role.OWNER, Role.ADMIN, Role.WRITER, Role.READER];
const CONSENT_CONTEXT = utf8("lattice/consent/1");

export class NaiveRoles {
  readonly #first: Grant;
  /** Each key with each person that it was ever admitted to. */
  readonly #pairs = new Set<string>();
  readonly #highest = new Map<string, Role>();
  readonly #grantsAt = new Map<Admission, (Grant | false)[]>();
  readonly #endingsAt = new Map<Grant, (readonly Ending[])[]>();
  #endings: Ending[] = [];
  #raiseId: string | undefined;
  #hasTickets = false;
  readonly rootCuts: Cuts;
  /** All in the log, also those that do not count. */
  readonly admissions: Admission[] = [];
  /** Steps down that have no effect, because they would leave no owner. */
  readonly refused: Ending[] = [];

  constructor(history: NaiveHistory) {
    const id = bytesKey(history.genesis.id);
    const member = bytesKey(history.genesis.author);
    this.#first = {
      id,
      member,
      by: member,
      person: member,
      kind: KeyKind.UNSPECIFIED,
      role: Role.OWNER,
      lifted: [],
    };
    this.#highest.set(member, Role.OWNER);
    this.rootCuts = { history, tipsOf: ({ tips }) => tips };
    for (const op of history.systemOps) this.#read(op);
    while (![this.#first, ...this.admissions].some((each) => this.roleOf(each.member) === Role.OWNER))
      this.#keepLastOwner();
  }

  /** Those that count and have at least this role, oldest first. They may have ended since. */
  grantsOf(member: string, least = Role.READER, before?: string): Grant[] {
    const grants =
      member === this.#first.member && (before === undefined || this.#first.id < before) ? [this.#first] : [];
    for (const each of this.admissions) {
      if (each.member !== member || each.role < least || (before !== undefined && each.id >= before))
        continue;
      const role = ROLES.find((role) => role >= least && this.#grantUnder(each, role));
      if (role !== undefined) grants.push(this.#grantUnder(each, role) as Grant);
    }
    return grants;
  }

  /** The grants that still give a role. */
  presentOf(member: string): Grant[] {
    return this.grantsOf(member).filter((grant) => this.leftOf(grant) > Role.UNSPECIFIED);
  }

  leftOf(grant: Grant): Role {
    return (
      ROLES.find((role) => role <= grant.role && this.#endingsOf({ grant, role }).length === 0) ??
      Role.UNSPECIFIED
    );
  }

  roleOf(member: string): Role {
    return Math.max(Role.UNSPECIFIED, ...this.grantsOf(member).map((grant) => this.leftOf(grant)));
  }

  /** Whether a new op could have a role, if it were dated back. */
  canAct(member: string): boolean {
    return this.#officesOf(member).some((office) => !this.#endingsOf(office).some(isRevocation));
  }

  /** Whether a revocation by the key would end all of the grant. */
  isSenior(key: string, grant: Grant): boolean {
    return this.grantsOf(key).some((own) => {
      const role = this.leftOf(own);
      const isOlder = own.id < grant.id && role >= grant.role;
      return role >= Role.ADMIN ? isOlder || role > grant.role : isOlder && own.person === grant.person;
    });
  }

  /** Whether a write of data has an effect. It may be dated before its author's admission, but not before its return. */
  counts(at: Intention, cuts = this.rootCuts): boolean {
    return this.#officesOf(bytesKey(at.author), Role.WRITER).some((office) => {
      const { grant, role } = office;
      const fits = grant.id < bytesKey(at.id) || (role === Role.WRITER && grant.lifted.length === 0);
      return fits && this.#holds(office, at, cuts);
    });
  }

  isByAdmin(at: Intention, cuts = this.rootCuts): boolean {
    return this.#officesOf(bytesKey(at.author), Role.ADMIN, bytesKey(at.id)).some((office) =>
      this.#holds(office, at, cuts),
    );
  }

  /** Present admins draw their lines in a child first, then former ones by rank. The lines of one revocation add up. */
  cutsIn(history: NaiveHistory): Cuts {
    const drawn = new Map<string, readonly Uint8Array[]>();
    const cuts: Cuts = { history, tipsOf: ({ name }) => drawn.get(name) };
    const written = Map.groupBy(history.ops("cut"), ({ at }) => bytesKey(at.author));
    const byRank = [...written.keys()]
      .flatMap((author) => this.#officesOf(author).slice(0, 1))
      .sort(byRankOf)
      .map(({ grant }) => grant.member);
    for (const author of new Set([...byRank.filter((key) => this.roleOf(key) >= Role.ADMIN), ...byRank]))
      for (const { at, cut } of written.get(author)!) {
        const name = bytesKey(cut.revocation);
        // A member must not choose its own cut.
        const isOwn = this.#endings.some(
          (each) =>
            each.name === name && each.member === author && (!isRevocation(each) || this.isByAdmin(each.at)),
        );
        if (!isOwn && history.isSoundCut(at, cut.tips) && this.isByAdmin(at, cuts))
          drawn.set(name, [...(drawn.get(name) ?? []), ...cut.tips]);
      }
    return cuts;
  }

  #read(op: Written): void {
    const { history } = this.rootCuts;
    const { at } = op;
    const id = bytesKey(at.id);
    const by = bytesKey(at.author);
    if (op.oneofKind === "setSchema") {
      const level = (this.#highest.get(by) ?? 0) >= Role.ADMIN ? op.setSchema.schema - LEVEL_BASE : 0;
      if (level >= PEOPLE_LEVEL) this.#raiseId ??= id;
      if (level >= TICKET_LEVEL) this.#hasTickets = true;
    } else if (op.oneofKind === "revoke") {
      const { member, role, nonce, tips, after } = op.revoke;
      if (equalBytes(member, at.author) || !history.isSoundCut(at, tips)) return;
      const name = bytesKey(revocationName(at.author, nonce));
      this.#endings.push({
        kind: "revocation",
        at,
        id,
        name,
        member: bytesKey(member),
        role,
        tips,
        seen: namesIn(after),
        isClosing: this.#hasTickets && op.revoke.isClosing === true,
      });
    } else if (op.oneofKind === "stepDown") {
      const { member, role, nonce } = op.stepDown;
      const kind = equalBytes(member, at.author) ? "step down" : "notice";
      if (kind === "notice" && !verifyNotice(op.stepDown, history.genesis.hash)) return;
      const name = bytesKey(revocationName(member, nonce));
      this.#endings.push({ kind, at, id, name, member: bytesKey(member), role, tips: [], seen: [] });
    } else if (op.oneofKind === "redeem") {
      const member = bytesKey(op.redeem.member);
      const invites = invitesFor(op, history);
      this.admissions.push({
        at,
        id,
        by,
        member,
        person: undefined,
        kind: KeyKind.UNSPECIFIED,
        role: Role.READER,
        lifted: [],
        invites,
      });
    } else if (op.oneofKind === "admit" && ROLES.includes(op.admit.role) && isIdentityKey(op.admit.member)) {
      const { role, after, consent } = op.admit;
      const member = bytesKey(op.admit.member);
      const highest = this.#highest.get(by) ?? Role.UNSPECIFIED;
      const isUse =
        this.admissions.some((each) => each.isTicket === true && each.member === by) &&
        verifyUse(op.admit, { genesisHash: history.genesis.hash, ticket: at.author, id: at.id });
      // The key that uses a ticket founds its person itself.
      const person =
        role <= highest ? this.#personIn(op.admit, { by: isUse ? member : by, highest }) : undefined;
      const kind = person === undefined ? KeyKind.UNSPECIFIED : consent!.kind;
      const isTicket = this.#hasTickets && kind === KeyKind.INVITE && Boolean(op.admit.uses);
      this.admissions.push({
        at,
        id,
        by,
        member,
        person,
        kind,
        role,
        isTicket,
        isUse,
        lifted: namesIn(after),
      });
      if (role > highest || (person === undefined && highest < Role.ADMIN)) return;
      this.#pairs.add(member + (person ?? member));
      this.#highest.set(member, Math.max(role, this.#highest.get(member) ?? role));
    }
  }

  #personIn(
    { member, consent }: weaver.Admit,
    { by, highest }: { by: string; highest: Role },
  ): string | undefined {
    if (consent === undefined || this.#raiseId === undefined) return undefined;
    const person = bytesKey(consent.person);
    const wasIn = (key: string): boolean => key === person || this.#pairs.has(key + person);
    const mayUse = wasIn(by) || (highest >= Role.ADMIN && wasIn(bytesKey(member)));
    const signed = sha256(
      concatBytes(this.rootCuts.history.genesis.hash, consent.person, Uint8Array.of(consent.kind)),
    );
    const isTrue = verifySignature(member as PubKey, concatBytes(CONSENT_CONTEXT, signed), consent.signature);
    return mayUse && isTrue ? person : undefined;
  }

  /** The owner whose first step down is the latest has not stepped down. */
  #keepLastOwner(): void {
    const [last] = [...new Set([this.#first, ...this.admissions].map(({ member }) => member))]
      .flatMap((member) => this.#officesOf(member, Role.OWNER))
      .map((office) => this.#endingsOf(office))
      .filter((endings) => !endings.some(isRevocation))
      .sort((a, b) => (a[0]!.id < b[0]!.id ? 1 : -1));
    this.refused.push(...last!);
    this.#endings = this.#endings.filter((ending) => !last!.includes(ending));
    for (const known of [this.#grantsAt, this.#endingsAt]) known.clear();
  }

  /** The best first. */
  #officesOf(member: string, least = Role.READER, before?: string): Office[] {
    const grants = this.grantsOf(member, least, before);
    return ROLES.flatMap((role) =>
      grants.flatMap((grant) => (least <= role && role <= grant.role ? { grant, role } : [])),
    );
  }

  /** What the admission grants if its author has written it with this role. */
  #grantUnder(admission: Admission, role: Role): Grant | false {
    const known = listIn(this.#grantsAt, admission);
    if (known[role] !== undefined) return known[role];
    const { at, id, by, member, person, kind, invites, isTicket, isUse = false } = admission;
    const isAdmin = role >= Role.ADMIN;
    const fits = (own: Grant): boolean => {
      if (invites !== undefined)
        return role >= Role.WRITER && invites.some((invite) => this.isByAdmin(invite));
      if (own.kind === KeyKind.INVITE) return own.person === person && kind !== KeyKind.INVITE;
      return own.person === person || (isAdmin && admission.role <= role);
    };
    const isAllowed = this.grantsOf(by, role, id).some((grant) =>
      grant.isTicket === true
        ? isUse && this.#keeps({ grant, role }, at)
        : fits(grant) && this.#holds({ grant, role }, at),
    );
    const lifted = isAdmin ? admission.lifted : [];
    return (known[role] = isAllowed && {
      id,
      by,
      member,
      kind,
      isTicket,
      lifted,
      person: person ?? member,
      role: Math.min(admission.role, role),
    });
  }

  /** The closings of a ticket keep the uses that they name, and add up. */
  #keeps(ticket: Office, { id }: Intention): boolean {
    const closings = this.#endingsOf(ticket);
    return closings.length === 0 || closings.some(({ tips }) => tips.some((tip) => equalBytes(tip, id)));
  }

  /** Only devices have a role in a child. */
  #holds(office: Office, at: Intention, cuts = this.rootCuts): boolean {
    if (cuts !== this.rootCuts && office.grant.kind !== KeyKind.UNSPECIFIED) return false;
    const endings = this.#endingsOf(office);
    const drawn = endings
      .filter(isRevocation)
      .map((each) => cuts.tipsOf(each))
      .filter((tips) => tips !== undefined);
    return drawn.length > 0
      ? drawn.every((tips) => cuts.history.isWithin(at, tips))
      : !endings.some(({ kind, id }) => kind === "step down" && id <= bytesKey(at.id));
  }

  #endingsOf(office: Office): readonly Ending[] {
    const { grant, role } = office;
    const known = listIn(this.#endingsAt, grant);
    if (known[role] !== undefined) return known[role];
    const all = this.#endings.filter(
      (each) =>
        each.member === grant.member &&
        each.role < role &&
        !grant.lifted.includes(each.name) &&
        (each.isClosing === true) === (grant.isTicket === true),
    );
    const found = all.filter((each) => !isRevocation(each));
    const revocations = all
      .filter(isRevocation)
      .map((ending) => ({ ending, ranks: this.#ranksAbove(office, ending) }))
      .filter(({ ranks }) => ranks.length > 0)
      .sort((a, b) => byRankOf(a.ranks[0]!, b.ranks[0]!));
    for (const { ending, ranks } of revocations) {
      const isLost = (had: Role): boolean =>
        (had === role ? found : this.#endingsOf({ grant, role: had })).some(({ name }) =>
          ending.seen.includes(name),
        );
      const hasPeople = this.#raiseId !== undefined && ending.id > this.#raiseId;
      const isSenior = (own: Office): boolean => {
        if (hasPeople && own.grant.person === grant.person && own.grant.id < grant.id) return true;
        if (own.role < Role.ADMIN || own.grant.id > ending.id) return false;
        if (byRankOf(own, { grant, role: grant.role }) < 0) return true;
        // An admin need not outrank the roles that it has seen the grant lose, but it cannot cut those again.
        const left = ROLES.find((had) => had <= grant.role && had >= role && !isLost(had));
        return left !== undefined && byRankOf(own, { grant, role: left }) < 0;
      };
      if (ranks.some(isSenior)) found.push(ending);
    }
    return (known[role] = found);
  }

  /** The offices that outrank this one, and under which the revocation was written. The best first. */
  #ranksAbove(office: Office, { at }: Ending): Office[] {
    return ROLES.filter((role) => role >= office.role).flatMap((role) =>
      this.grantsOf(bytesKey(at.author), role, role === office.role ? office.grant.id : undefined)
        .map((grant) => ({ grant, role }))
        .filter((own) => own.grant.kind !== KeyKind.INVITE && this.#holds(own, at)),
    );
  }
}

function byRankOf(a: Office, b: Office): number {
  return b.role - a.role || Number(a.grant.id > b.grant.id) - Number(a.grant.id < b.grant.id);
}

function isRevocation({ kind }: Ending): boolean {
  return kind === "revocation";
}

function invitesFor(
  { at, redeem: { member, secretHash, proof } }: Written<"redeem">,
  history: NaiveHistory,
): Intention[] {
  const about = { genesisHash: history.genesis.hash, member };
  return history.ops("invite").flatMap(({ at: made, invite }) => {
    const fits =
      equalBytes(invite.secretHash, secretHash) &&
      invite.role <= Role.WRITER &&
      bytesKey(made.id) < bytesKey(at.id);
    return fits && invite.key !== undefined && verifyInviteProof(invite.key, proof, about) ? made : [];
  });
}

function listIn<K, V>(lists: Map<K, V[]>, key: K): V[] {
  if (!lists.has(key)) lists.set(key, []);
  return lists.get(key)!;
}

function namesIn(after: Uint8Array = new Uint8Array(0)): string[] {
  return Array.from({ length: Math.ceil(after.length / NONCE_BYTES) }, (_, at) =>
    bytesKey(after.subarray(at * NONCE_BYTES, (at + 1) * NONCE_BYTES)),
  );
}
