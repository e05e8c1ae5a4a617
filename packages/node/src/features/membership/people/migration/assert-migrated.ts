/**
 * The one question about the age of a store (weaver.md §9). An admin's node migrates a root of an earlier release by
 * itself. Until then, its members read, write and sync, but add no people, devices, phrases or circles.
 */
import type { Store } from "@lattice/kernel";
import { advice, LatticeError, reason } from "@lattice/model";

export const NOT_MIGRATED = reason`an admin must open this store with the new Lattice; if none is left, ${advice("copy-store", "make a copy of your own")}`;

export function assertMigrated(root: Store): void {
  if (isMigrated(root)) return;
  // If this node is such an admin, the user needs to hear what holds its migration back.
  if (root.roster.can(root.author, "admin")) root.gate.assert("system-write");
  throw new LatticeError("failed-precondition", NOT_MIGRATED);
}

export function isMigrated({ system }: Store): boolean {
  return system.hasTickets();
}
