import { weaver } from "@lattice/proto";
import type { IntentionId, PubKey } from "@lattice/model";

export const Role = weaver.Role;
export type Role = weaver.Role;

/** The roles in a store. A child store uses those of its root. A source without the optional methods has no revocations. */
export interface RoleSource {
  /** The current role, which decides what this node offers to `author`. */
  roleNow(author: PubKey): Role;
  /** The highest role that was granted before `at` in the order of ids. Nodes with the same set get the same result. */
  roleAt(author: PubKey, at: IntentionId): Role;
  /** The highest role that was ever granted, which decides whether intentions of `author` are witnessed. */
  highestRole?(author: PubKey): Role;
  /** Decides what effect the ops of `author` have. Undefined if it was never admitted, or the root is closed. */
  standingOf?(author: PubKey): weaver.Standing | undefined;
  /** Counts devices, former ones too. */
  memberCount?(): number;
  /** Whether there are ops that release 0.1 does not know, such as revocations. */
  hasLevelOps?(): boolean;
  /** Whether members can have several keys. */
  hasPeople?(): boolean;
}

/**
 * Whether the author's intentions enter the log. Revocations do not matter here: other members may have built on a
 * removed member's writes, and their own writes would float without them. A root store with people also takes those of
 * readers, which add and remove their devices.
 */
export function mayBeWitnessed(roles: RoleSource, author: PubKey, { isInRoot = false } = {}): boolean {
  const role = roles.highestRole?.(author) ?? roles.roleNow(author);
  return mayWrite(role) || (role === Role.READER && isInRoot && roles.hasPeople?.() === true);
}

const ROLE_NAMES = ["", "reader", "writer", "admin", "owner"] as const;

export function roleName(role: Role): string {
  return ROLE_NAMES[role] ?? "";
}

/** Returns undefined if no role has this name. */
export function roleFromName(name: string): Role | undefined {
  const role = ROLE_NAMES.indexOf(name as (typeof ROLE_NAMES)[number]);
  return role > 0 ? role : undefined;
}

export function mayWrite(role: Role): boolean {
  return role >= Role.WRITER;
}

export function mayAdminister(role: Role): boolean {
  return role >= Role.ADMIN;
}
