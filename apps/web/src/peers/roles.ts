/** The roles of members. */
import type { daemon } from "@lattice/proto";
import { isOwn } from "../people/people.ts";

/** In ascending order. */
const ROLES = [
  { value: "reader", label: "reader: may read" },
  { value: "writer", label: "writer: may read and write" },
  { value: "admin", label: "admin: may also manage members" },
  { value: "owner", label: "owner: may do everything" },
] as const;

/** An empty role is below all others. */
export function isAtLeast(role: string, needed: string): boolean {
  return levelOf(role) >= levelOf(needed);
}

/** Nobody can grant a role above their own. */
export function rolesUpTo(role: string): readonly (typeof ROLES)[number][] {
  return ROLES.filter(({ value }) => isAtLeast(role, value));
}

/** The only owner cannot leave. */
export function isOnlyOwner(peers: readonly daemon.Peer[]): boolean {
  const owners = peers.filter(({ role }) => role === "owner");
  return owners.length === 1 && owners[0]!.self;
}

/** The only person who is an owner cannot lower their role, because that applies to all their devices. */
export function isOnlyOwningPerson(peers: readonly daemon.Peer[]): boolean {
  const owners = peers.filter(({ role }) => role === "owner");
  return owners.length > 0 && owners.every(isOwn);
}

/** The devices of a person can have different roles for a while. */
export function highestRole(devices: readonly daemon.Peer[]): string {
  return devices.reduce((highest, { role }) => (isAtLeast(highest, role) ? highest : role), "");
}

function levelOf(role: string): number {
  return ROLES.findIndex(({ value }) => value === role);
}
