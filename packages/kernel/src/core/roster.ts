/**
 * The members of a store, and what each may do. Core.
 *
 * Roles are ordered: reader, writer, admin, owner. Other code asks for a right instead of comparing them. A child store has no
 * members of its own, so its roster answers from its root. While the root is closed, nobody has a right.
 */
import { bytesKey, equalBytes, type IntentionId, type PubKey } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import {
  compareRanks,
  mayRevoke,
  rankOf,
  Role,
  roleName,
  SystemState,
  type Member,
  type RoleSource,
  type Standing,
} from "@lattice/systemstore";
import { RootRoles } from "./root-roles.ts";

export type Right = "read" | "write" | "admin" | "own";

const LOWEST_ROLE: Record<Right, Role> = {
  read: Role.READER,
  write: Role.WRITER,
  admin: Role.ADMIN,
  own: Role.OWNER,
};

export class Roster {
  readonly #self: PubKey;
  readonly #own: SystemState;
  readonly #roles: RoleSource;

  constructor(self: PubKey, own: SystemState, root: RoleSource | undefined) {
    this.#self = self;
    this.#own = own;
    this.#roles = root ?? own;
  }

  /** Whether a member has a right now. With `at`, whether it was granted the right before that intention. */
  can(member: PubKey, right: Right, at?: IntentionId): boolean {
    return this.gives(at === undefined ? this.roleOf(member) : this.#roles.roleAt(member, at), right);
  }

  /** Whether a role comes with a right. */
  gives(role: Role, right: Right): boolean {
    return role >= LOWEST_ROLE[right];
  }

  /** `Role.UNSPECIFIED` for strangers and former members. Default: the role of this node. */
  roleOf(member: PubKey = this.#self): Role {
    return this.#roles.roleNow(member);
  }

  /** The first key of this node's person. */
  get person(): PubKey {
    return this.#table.personOf(this.#self);
  }

  /** Whether a member has this role or a higher one. */
  hasRole(member: PubKey, role: Role): boolean {
    return this.roleOf(member) >= role;
  }

  /** Whether a member may give this role to others. */
  canGrant(member: PubKey, role: Role): boolean {
    return this.can(member, "admin") && this.hasRole(member, role);
  }

  /** Whether this role would raise or lower a member. */
  changeTo(member: PubKey, role: Role): "raise" | "lower" | "none" {
    const now = this.roleOf(member);
    return role === now ? "none" : role > now ? "raise" : "lower";
  }

  /** This role, or that of this node if it is lower. */
  capped(role: Role): Role {
    return Math.min(role, this.roleOf());
  }

  /** The last role that a former member had before it was removed. */
  lastRoleOf(member: PubKey): Role {
    const last = this.#table.standingOf(member)?.terms.at(-1);
    const lowered = last?.revocations.map(({ role }) => role).filter((role) => roleName(role) !== "") ?? [];
    return Math.min(last?.role ?? this.#table.highestRole(member), ...lowered);
  }

  /** The grants that are high enough for a member's present role. */
  grantsOf(member: PubKey): Standing["terms"] {
    const now = this.roleOf(member);
    return this.#table.standingOf(member)?.terms.filter(({ role }) => role >= now) ?? [];
  }

  /** A higher role outranks a lower one, and an earlier grant a later one of the same role. */
  outranks(member: PubKey, other: PubKey): boolean {
    const rank = (key: PubKey) => rankOf(this.#roles.standingOf?.(key) ?? { terms: [], revocations: [] });
    return compareRanks(rank(member), rank(other)) > 0;
  }

  /** See `mayRevoke` of the system table. */
  mayRevoke(member: PubKey, other: PubKey): boolean {
    return mayRevoke(this.#table, member, other);
  }

  /** Whether an op of this key can admit or revoke anybody. */
  mayChangeMembers(key: PubKey): boolean {
    return this.can(key, this.#table.hasPeople() ? "read" : "admin");
  }

  /** Whether no other device is an owner. With `isPerson`, no device of another person. */
  isLastOwner(member: PubKey, { isPerson = false } = {}): boolean {
    const ownerOf = (key: PubKey): PubKey => (isPerson ? this.#table.personOf(key) : key);
    const isOther = ({ key, role }: Member): boolean =>
      role === Role.OWNER && !equalBytes(ownerOf(key), ownerOf(member));
    return this.can(member, "own") && !this.members().some(isOther);
  }

  /** Whether this node is an admin, and nobody else was ever admitted. */
  get isSoleAdmin(): boolean {
    return this.#roles.memberCount?.() === 1 && this.can(this.#self, "admin");
  }

  /** Whether all present members are devices of this node's person. */
  get isSolePerson(): boolean {
    const person = this.#table.personOf(this.#self);
    return this.members().every(({ key }) => equalBytes(this.#table.personOf(key), person));
  }

  /** Whether the key is a member, or was one. */
  wasAdmitted(key: PubKey): boolean {
    return this.#table.highestRole(key) !== Role.UNSPECIFIED;
  }

  /** The present members. */
  members(): Member[] {
    return this.#table.members();
  }

  /** The writes that show why this node is a member: its grants, and the latest change of the members by each other author. */
  evidence(): IntentionId[] {
    const latest = new Map<string, IntentionId>();
    for (const { id, author, op } of this.#own.ops())
      if (changesMembers(op) && !equalBytes(author, this.#self)) latest.set(bytesKey(author), id);
    const grants = (this.#own.standingOf(this.#self)?.terms ?? []).map(({ id }) => id as IntentionId);
    return [...new Map([...latest.values(), ...grants].map((id) => [bytesKey(id), id])).values()];
  }

  get #table(): SystemState {
    const table = this.#roles instanceof RootRoles ? this.#roles.table() : this.#roles;
    return table instanceof SystemState ? table : this.#own;
  }
}

export function changesMembers({ op: { oneofKind: kind } }: weaver.SystemOp): boolean {
  return kind === "admit" || kind === "revoke" || kind === "stepDown";
}
