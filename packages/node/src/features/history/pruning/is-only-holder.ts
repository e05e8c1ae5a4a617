/** Pruning usually waits until it has heard from another member. This says when there is nobody to wait for. */
import type { Store } from "@lattice/kernel";
import type { Membership } from "../../../stores/membership.ts";
import type { Receipts } from "../../copies/receipts/receipts.ts";

export interface HolderSources {
  readonly membership: Membership;
  readonly receipts: Receipts;
}

/** Whether every other member is known not to have the store, so that none can be on another checkpoint. */
export function isOnlyHolder(store: Store, { membership, receipts }: HolderSources): boolean {
  return membership.peersOf(store).every((peer) => receipts.isCertainlyAbsent(store, peer));
}
