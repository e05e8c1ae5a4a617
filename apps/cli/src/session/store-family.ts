import type { daemon } from "@lattice/proto";
import { storeHex } from "./store-key.ts";

/** Returns the store, then those above it, up to its root. */
export function ancestry(store: daemon.Store, all: readonly daemon.Store[]): daemon.Store[] {
  const parent = all.find((each) => storeHex(each) === storeHex({ id: store.parentId }));
  return parent === undefined ? [store] : [store, ...ancestry(parent, all)];
}

/** False if the store is archived or destroyed, or if this node is no longer a member. */
export function isInUse({ status }: daemon.Store): boolean {
  return status === "";
}
