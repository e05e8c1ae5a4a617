/** What the page may offer for a store, from this node's role and the store's status. The node checks again. */
import type { daemon } from "@lattice/proto";
import { useStoreStatus } from "../data/queries.ts";
import { isAtLeast } from "../peers/roles.ts";

export interface StoreAccess {
  /** Empty if this node is not a member, and until its role is known. */
  readonly role: string;
  readonly mayWrite: boolean;
  readonly isAdmin: boolean;
  /** Whether it may rename the store and create child stores. */
  readonly mayArrange: boolean;
}

export function useStoreAccess(id: string): StoreAccess {
  return accessOf(useStoreStatus(id).data);
}

export function accessOf(status: daemon.StoreStatus | undefined): StoreAccess {
  const store = status?.store;
  // A node that is leaving or was refused may still have its role in its own copy.
  const role = store === undefined || store.outside === true ? "" : status!.role;
  const isOpen = store !== undefined && !isClosed(store);
  const isAdmin = isAtLeast(role, "admin");
  return { role, mayWrite: isOpen && isAtLeast(role, "writer"), isAdmin, mayArrange: isOpen && isAdmin };
}

/** Whether the store refuses the methods of its type. */
export function isClosed({ status }: daemon.Store): boolean {
  return status === "archived" || status === "destroyed";
}
