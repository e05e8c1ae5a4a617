/**
 * Who is in each circle for one state of the root. It trusts the system table for roles and cuts, and shares no code with
 * the product's circles. Keys are in hex.
 */
import type { Store } from "@lattice/kernel";
import { isByAdmin } from "@lattice/kernel/internal";
import { toHex } from "@lattice/model";
import type { CircleNote } from "@lattice/proto/circle";
import { KeyKind, Role, type SystemOpAt } from "@lattice/systemstore";
import type { KnownCircle } from "./known-circle.ts";

export interface KnownOp extends SystemOpAt {
  /** Its id in hex. */
  readonly name: string;
  readonly circle?: KnownCircle;
  readonly note?: CircleNote["note"];
}

export class Standpoint {
  /** The names of the ops that can change who is in the team or in a circle. */
  readonly changes: ReadonlySet<string>;
  readonly #ops: readonly KnownOp[];
  /** For each present device and recovery key. */
  readonly #personByKey = new Map<string, string>();
  /** Also for those of replaced phrases. */
  readonly #personByRecoveryKey = new Map<string, string>();
  readonly #people = new Map<KnownCircle, Set<string>>();
  /** The names of the removals from the team that a cut has undone. */
  readonly undone: ReadonlySet<string>;
  /** How many additions have ended with an absence from which the person is back. */
  readonly returnCount: number;

  /** `ops` are those of `changes`, in the order of their ids. */
  constructor(root: Store, ops: readonly KnownOp[], circles: readonly KnownCircle[]) {
    const { system } = root;
    this.changes = new Set(ops.map(({ name }) => name));
    this.#ops = ops;
    for (const key of system.allKeys())
      if (system.roleNow(key) !== Role.UNSPECIFIED && system.kindOf(key) !== KeyKind.INVITE)
        this.#personByKey.set(toHex(key), toHex(system.personOf(key)));
    for (const key of system.allKeys())
      if (system.kindOf(key) === KeyKind.RECOVERY)
        this.#personByRecoveryKey.set(toHex(key), toHex(system.personOf(key)));

    const counting = ops.filter((op) => (op.note ? isByAdmin(root, op) : system.voidReason(op.id) === ""));
    const { added, lapsed } = replay(counting, circles);
    const present = new Set(this.#personByKey.values());
    for (const circle of circles) {
      const chosen = "name" in circle.address ? added.get(circle)! : circle.address.people.map(toHex);
      this.#people.set(circle, present.intersection(new Set(chosen)));
    }
    this.undone = new Set(
      ops.filter((op) => isRemoval(op) && !counting.includes(op)).map(({ name }) => name),
    );
    this.returnCount = present.intersection(lapsed).size;
  }

  peopleOf(circle: KnownCircle): ReadonlySet<string> {
    return this.#people.get(circle)!;
  }

  recipientsOf(circle: KnownCircle): string[] {
    return this.presentKeys().filter((key) => this.isInside(key, circle));
  }

  presentKeys(): string[] {
    return [...this.#personByKey.keys()];
  }

  /** The present keys, and those of the present people's replaced phrases, which still open what they have got. */
  usableKeys(): Set<string> {
    const people = new Set(this.#personByKey.values());
    const ofPhrases = [...this.#personByRecoveryKey].filter(([, person]) => people.has(person));
    return new Set([...this.presentKeys(), ...ofPhrases.map(([key]) => key)]);
  }

  /** Undefined unless the key is present. */
  personOf(key: string): string | undefined {
    return this.#personByKey.get(key);
  }

  hasSamePeople(other: Standpoint): boolean {
    return [...this.#people].every(
      ([circle, people]) => people.symmetricDifference(other.peopleOf(circle)).size === 0,
    );
  }

  isInside(key: string, circle: KnownCircle): boolean {
    return this.peopleOf(circle).has(this.#personByKey.get(key) ?? "");
  }

  /** The names of the ops that remove this key from the team, or this person from the circle. */
  removalsOf({ key, person }: { key: string; person: string | undefined }, circle: KnownCircle): Set<string> {
    const isAbout = (op: KnownOp): boolean =>
      op.note?.oneofKind === "removed"
        ? op.circle === circle && toHex(op.note.removed) === person
        : removedKeyOf(op) === key;
    return new Set(this.#ops.filter(isAbout).map(({ name }) => name));
  }
}

/** Goes through the ops that count. A person whose last key goes is out of all named circles. */
function replay(
  ops: readonly KnownOp[],
  circles: readonly KnownCircle[],
): { added: Map<KnownCircle, Set<string>>; lapsed: Set<string> } {
  const added = new Map(circles.map((circle) => [circle, new Set<string>()]));
  const lapsed = new Set<string>();
  // The first op is by the creator, whom nobody admits.
  const creator = toHex(ops[0]!.author);
  const personByKey = new Map([[creator, creator]]);
  for (const known of ops) {
    const { op, note, circle } = known;
    if (op.op.oneofKind === "admit" && op.op.admit.consent?.kind !== KeyKind.INVITE)
      personByKey.set(toHex(op.op.admit.member), toHex(op.op.admit.consent?.person ?? op.op.admit.member));
    personByKey.delete(removedKeyOf(known) ?? "");
    if (note?.oneofKind === "added") added.get(circle!)!.add(toHex(note.added));
    if (note?.oneofKind === "removed") added.get(circle!)!.delete(toHex(note.removed));

    const present = new Set(personByKey.values());
    for (const people of added.values())
      for (const person of people.difference(present)) {
        people.delete(person);
        lapsed.add(person);
      }
  }
  return { added, lapsed };
}

function isRemoval(known: KnownOp): boolean {
  return known.op.op.oneofKind === "revoke" && removedKeyOf(known) !== undefined;
}

function removedKeyOf({ author, op: { op } }: KnownOp): string | undefined {
  if (op.oneofKind === "revoke" && op.revoke.role === Role.UNSPECIFIED && op.revoke.isClosing !== true)
    return toHex(op.revoke.member);
  if (op.oneofKind === "stepDown" && op.stepDown.role === Role.UNSPECIFIED)
    return toHex(op.stepDown.member.length > 0 ? op.stepDown.member : author);
  return undefined;
}
