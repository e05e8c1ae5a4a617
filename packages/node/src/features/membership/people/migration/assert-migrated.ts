/**
 * Refuses the calls that need today's rules in a store that an earlier release has made (weaver.md §9). An admin's node
 * updates, or *migrates*, such a store by itself. Until then, the members read, write and sync. But they add no people,
 * devices, recovery phrases or *circles* (parts of a team with their own encryption keys).
 */
import type { Store } from "@lattice/kernel";
import { advice, LatticeError, reason } from "@lattice/model";

export const NOT_MIGRATED = reason`an admin must open this store with the new Lattice; if none is left, ${advice("copy-store", "make a copy of your own")}`;

export function assertMigrated(root: Store): void {
  if (isMigrated(root)) return;
  // If this node is such an admin, the user needs to hear what holds its migration back. The `gate` throws that, if it
  // blocks this node's writes.
  if (root.roster.can(root.author, "admin")) root.gate.assert("system-write");
  throw new LatticeError("failed-precondition", NOT_MIGRATED);
}

export function isMigrated({ system }: Store): boolean {
  // *Tickets* are today's kind of invite. They come with the newest rules, so they show that a store has those.
  return system.hasTickets();
}
