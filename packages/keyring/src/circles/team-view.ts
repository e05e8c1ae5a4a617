/** What circles need to know about the members of a root, for one set of the ops about them. Core. */
import { bytesKey, compareBytes, equalBytes, type IntentionId, type PubKey } from "@lattice/model";
import { Affiliations, KeyKind, Role, type SystemOpAt, type SystemState } from "@lattice/systemstore";
import { MemberHistory } from "./member-history.ts";
import { presentSince } from "./present-since.ts";

export class TeamView {
  readonly history: MemberHistory;
  readonly #system: SystemState;
  readonly #memberOps: readonly SystemOpAt[];
  /** By person. */
  readonly #presentKeys: ReadonlyMap<string, readonly PubKey[]>;
  #affiliations: Affiliations | undefined;

  constructor(system: SystemState, memberOps: readonly SystemOpAt[]) {
    const owners = system.allKeys().filter((key) => system.highestRole(key) === Role.OWNER);
    this.history = new MemberHistory(memberOps, owners);
    this.#system = system;
    this.#memberOps = memberOps;
    const keys = [...system.memberKeys(), ...system.servedRecoveryKeys()];
    const distinct = new Map(keys.map((key) => [bytesKey(key), key]));
    this.#presentKeys = Map.groupBy(distinct.values(), (key) => bytesKey(system.personOf(key)));
  }

  /** The keys with which the present people can open wraps. A node also borrows the recovery keys of replaced phrases. */
  usableKeys(): PubKey[] {
    const system = this.#system;
    const isPhrase = (key: PubKey): boolean => system.kindOf(key) === KeyKind.RECOVERY;
    return [...this.#presentKeys.values()].flatMap((present) => [
      ...present.filter((key) => !isPhrase(key)),
      ...system.keysOf(present[0]!).filter(isPhrase),
    ]);
  }

  /** The devices and recovery keys that get the root's keys. Invites are not among them. */
  presentKeysOf(person: PubKey): readonly PubKey[] {
    return this.#presentKeys.get(bytesKey(person)) ?? [];
  }

  /** The devices and recovery keys that have ever lost a role. Invites are left out, because each join ends one. */
  revokedKeys(): PubKey[] {
    return this.history.revokedKeys().filter((key) => this.#system.kindOf(key) !== KeyKind.INVITE);
  }

  /** Whether the person is in the team, and has been without a break since this op. */
  hasStayedSince(person: PubKey, id: IntentionId): boolean {
    const sinceId = presentSince(this.#system, person, this.history.claimedKeysOf(person));
    return sinceId !== undefined && compareBytes(sinceId, id) < 0;
  }

  /** Ignores cuts. Otherwise the removal of a thief's device would take the keys that honest people have used. */
  hasBelonged(key: Uint8Array, person: PubKey): boolean {
    if (equalBytes(key, person)) return true;
    // These two shortcuts mostly spare `Affiliations`, which checks the signatures of all admissions.
    if (!this.history.claimedKeysOf(person).some((each) => equalBytes(each, key))) return false;
    if (equalBytes(this.#system.personOf(key as PubKey), person)) return true;
    return (this.#affiliations ??= this.#findAffiliations()).has(key, person);
  }

  #findAffiliations(): Affiliations {
    const system = this.#system;
    const firsts = system.allKeys().map((author) => ({ author, id: system.admissionOf(author)! }));
    const creator = firsts.reduce((a, b) => (compareBytes(a.id, b.id) < 0 ? a : b));
    return new Affiliations(creator, this.#memberOps);
  }
}
