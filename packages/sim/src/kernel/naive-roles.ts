/**
 * A second implementation of people.md §1 and §2, which reads only a log. It settles nothing in order. It asks whether an op has
 * a role, and for that whether a senior has cut it. That ends, because each question is about a higher rank.
 */
import {
  bytesKey,
  concatBytes,
  sha256,
  utf8,
  verifySignature,
  type Intention,
  type PubKey,
} from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { KeyKind, LEVEL_BASE, NONCE_BYTES, PEOPLE_LEVEL, revocationName, Role } from "@lattice/systemstore";
import type { Write } from "./chronicle.ts";

export interface Grant {
  readonly id: string;
  readonly member: string;
  readonly by: string;
  readonly person: string;
  readonly kind: KeyKind;
  readonly role: Role;
  readonly lifted: readonly string[];
}

/** A revocation, or a step down, which has no tips. */
interface Ending {
  readonly write: Write;
  readonly name: string;
  readonly member: string;
  readonly role: Role;
  readonly seen: readonly string[];
  readonly tips: readonly string[] | undefined;
}

interface Admission {
  readonly write: Write;
  readonly admit: weaver.Admit;
  readonly member: string;
  /** Undefined unless it has a consent that its author may use. */
  readonly person: string | undefined;
}

const ROLES = [Role.OWNER, Role.ADMIN, Role.WRITER, Role.READER];
const CONSENT_CONTEXT = utf8("lattice/consent/1");

export class NaiveRoles {
  readonly #first: Grant;
  readonly #writes: ReadonlyMap<string, Write>;
  readonly #admissions: Admission[] = [];
  readonly #endings: Ending[] = [];
  /** Each key with each person that it was ever admitted to. */
  readonly #pairs = new Set<string>();
  readonly #grantsAt = new Map<Admission, (Grant | false)[]>();
  readonly #endingsAt = new Map<Grant, (readonly Ending[])[]>();
  #raiseId: string | undefined;

  /** `writes` must be in the order of their ids. */
  constructor(genesis: Intention, writes: readonly Write[]) {
    const [id, member] = [bytesKey(genesis.id), bytesKey(genesis.author)];
    const kind = KeyKind.UNSPECIFIED;
    this.#first = { id, member, by: member, person: member, kind, role: Role.OWNER, lifted: [] };
    this.#writes = new Map(writes.map((write) => [write.id, write]));
    const highest = new Map([[member, Role.OWNER]]);
    for (const write of writes) {
      const { op } = write;
      const role = highest.get(write.author) ?? Role.UNSPECIFIED;
      if (op?.oneofKind === "revoke") this.#addEnding(write, op.revoke, op.revoke);
      if (op?.oneofKind === "stepDown") this.#addEnding(write, op.stepDown);
      if (
        op?.oneofKind === "setSchema" &&
        op.setSchema.schema >= LEVEL_BASE + PEOPLE_LEVEL &&
        role >= Role.ADMIN
      )
        this.#raiseId ??= write.id;
      if (op?.oneofKind !== "admit" || op.admit.role > role) continue;
      const admission = { write, admit: op.admit, member: bytesKey(op.admit.member), person: undefined };
      const person = this.#personIn(admission, role, genesis);
      if (person === undefined && role < Role.ADMIN) continue;
      this.#admissions.push({ ...admission, person });
      this.#pairs.add(admission.member + (person ?? admission.member));
      highest.set(
        admission.member,
        Math.max(op.admit.role, highest.get(admission.member) ?? Role.UNSPECIFIED),
      );
    }
  }

  /** Those that count and have at least this role, oldest first. They may have ended since. */
  grantsOf(member: string, least = Role.READER, before?: string): Grant[] {
    const grants = member === this.#first.member ? [this.#first] : [];
    for (const each of this.#admissions) {
      if (each.member !== member || (before !== undefined && each.write.id >= before)) continue;
      for (let role = Role.OWNER; role >= least; role--) {
        const grant = this.#grantUnder(each, role);
        if (grant && grant.role >= least) grants.push(grant);
        if (grant) break;
      }
    }
    return grants;
  }

  /** The grants that still give a role. */
  presentOf(member: string): Grant[] {
    return this.grantsOf(member).filter((grant) => this.leftOf(grant) > Role.UNSPECIFIED);
  }

  leftOf(grant: Grant): Role {
    return (
      ROLES.find((role) => role <= grant.role && this.#endingsOf(grant, role).length === 0) ??
      Role.UNSPECIFIED
    );
  }

  roleOf(member: string): Role {
    return Math.max(Role.UNSPECIFIED, ...this.grantsOf(member).map((grant) => this.leftOf(grant)));
  }

  /** Whether a new op could have a role, if it were dated back. */
  canAct(member: string): boolean {
    const isOpen = (grant: Grant, role: Role): boolean =>
      role <= grant.role && !this.#endingsOf(grant, role).some(({ tips }) => tips !== undefined);
    return this.grantsOf(member).some((grant) => ROLES.some((role) => isOpen(grant, role)));
  }

  /** Whether a revocation by the key would end all of the grant. */
  isSenior(key: string, grant: Grant): boolean {
    return this.grantsOf(key).some((own) => {
      const role = this.leftOf(own);
      const isOlder = own.id < grant.id && role >= grant.role;
      return role >= Role.ADMIN ? isOlder || role > grant.role : isOlder && own.person === grant.person;
    });
  }

  /** Whether a write of data in the root has an effect. */
  counts(write: Write): boolean {
    return this.grantsOf(write.author, Role.WRITER).some((grant) =>
      grant.id < write.id
        ? ROLES.some((role) => role >= Role.WRITER && this.#holds(grant, role, write))
        : grant.lifted.length === 0 && this.#holds(grant, Role.WRITER, write),
    );
  }

  /** Whether an op in the root, such as a checkpoint, has the rights of an admin. */
  isByAdmin(write: Write): boolean {
    return this.grantsOf(write.author, Role.ADMIN, write.id).some((grant) =>
      [Role.OWNER, Role.ADMIN].some((role) => this.#holds(grant, role, write)),
    );
  }

  #personIn(
    { write, admit: { member, consent } }: Admission,
    role: Role,
    genesis: Intention,
  ): string | undefined {
    if (consent === undefined || this.#raiseId === undefined) return undefined;
    const person = bytesKey(consent.person);
    const mayUse =
      this.#wasIn(write.author, person) || (role >= Role.ADMIN && this.#wasIn(bytesKey(member), person));
    const signed = sha256(concatBytes(genesis.hash, consent.person, Uint8Array.of(consent.kind)));
    const isTrue = verifySignature(member as PubKey, concatBytes(CONSENT_CONTEXT, signed), consent.signature);
    return mayUse && isTrue ? person : undefined;
  }

  #wasIn(key: string, person: string): boolean {
    return key === person || this.#pairs.has(key + person);
  }

  #addEnding(
    write: Write,
    { member, role, nonce }: weaver.Revoke | weaver.StepDown,
    revoke?: weaver.Revoke,
  ): void {
    if ((bytesKey(member) === write.author) !== (revoke === undefined)) return;
    const name = bytesKey(revocationName(write.intention.author, nonce));
    const tips = revoke?.tips.map((tip) => bytesKey(tip));
    this.#endings.push({ write, name, member: bytesKey(member), role, seen: namesIn(revoke?.after), tips });
  }

  /** What the admission grants if its author has written it with this role. */
  #grantUnder(admission: Admission, role: Role): Grant | false {
    const known = listIn(this.#grantsAt, admission);
    if (known[role] !== undefined) return known[role];
    const { write, admit, member, person } = admission;
    const isAdmin = role >= Role.ADMIN;
    const fits = (own: Grant): boolean =>
      own.kind === KeyKind.INVITE
        ? own.person === person && admit.consent?.kind !== KeyKind.INVITE
        : own.person === person || (isAdmin && admit.role <= role);
    const isAllowed = this.grantsOf(write.author, role, write.id).some(
      (own) => fits(own) && this.#holds(own, role, write),
    );
    return (known[role] = isAllowed && {
      id: write.id,
      member,
      by: write.author,
      person: person ?? member,
      kind: person === undefined ? KeyKind.UNSPECIFIED : admit.consent!.kind,
      role: Math.min(admit.role, role),
      lifted: isAdmin ? namesIn(admit.after) : [],
    });
  }

  #holds(grant: Grant, role: Role, write: Write): boolean {
    if (role > grant.role) return false;
    const endings = this.#endingsOf(grant, role);
    const cuts = endings.filter(({ tips }) => tips !== undefined);
    return cuts.length > 0
      ? cuts.every(({ tips }) => tips!.some((tip) => precedes(write, this.#writes.get(tip))))
      : endings.every((stepDown) => write.id < stepDown.write.id);
  }

  /** All that end this role of the grant. */
  #endingsOf(grant: Grant, role: Role): readonly Ending[] {
    const known = listIn(this.#endingsAt, grant);
    if (known[role] !== undefined) return known[role];
    const all = this.#endings.filter(
      (ending) => ending.member === grant.member && ending.role < role && !grant.lifted.includes(ending.name),
    );
    const found = all.filter(({ tips }) => tips === undefined);
    for (const ending of all)
      if (ending.tips !== undefined && this.#isBySenior(ending, grant, { role, earlier: found }))
        found.push(ending);
    return (known[role] = found);
  }

  #isBySenior(
    { write, seen }: Ending,
    grant: Grant,
    { role, earlier }: { role: Role; earlier: readonly Ending[] },
  ): boolean {
    const hasPeople = this.#raiseId !== undefined && write.id > this.#raiseId;
    const isLost = (had: Role): boolean =>
      (had === role ? earlier : this.#endingsOf(grant, had)).some(({ name }) => seen.includes(name));
    // An admin need not outrank the roles that it has seen the grant lose, but it cannot cut those again.
    const outranks = (level: Role, own: Grant): boolean => {
      const isAbove = (had: Role): boolean => had < level || (had === level && own.id < grant.id);
      if (isAbove(grant.role)) return true;
      const left = ROLES.find((had) => had <= grant.role && had >= role && !isLost(had));
      return left !== undefined && isAbove(left);
    };
    return ROLES.some(
      (level) =>
        level >= role &&
        this.grantsOf(write.author, level, level === role ? grant.id : undefined).some((own) => {
          if (own.kind === KeyKind.INVITE) return false;
          const isOlder = hasPeople && own.person === grant.person && own.id < grant.id;
          const isAdmin = level >= Role.ADMIN && own.id < write.id;
          return (isOlder || (isAdmin && outranks(level, own))) && this.#holds(own, level, write);
        }),
    );
  }
}

function listIn<K, V>(lists: Map<K, V[]>, key: K): V[] {
  if (!lists.has(key)) lists.set(key, []);
  return lists.get(key)!;
}

function precedes(write: Write, tip: Write | undefined): boolean {
  return tip !== undefined && (tip.id === write.id || precedes(write, tip.prev));
}

function namesIn(after: Uint8Array = new Uint8Array(0)): string[] {
  return Array.from({ length: after.length / NONCE_BYTES }, (_, at) =>
    bytesKey(after.subarray(at * NONCE_BYTES, (at + 1) * NONCE_BYTES)),
  );
}
