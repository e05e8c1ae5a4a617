import type { Store } from "@lattice/kernel";
import type { NodeCore } from "@lattice/node";

/** Whether a connected member had the same writes in the last comparison. */
export function isInSync(node: NodeCore, store: Store): boolean {
  return node.livePeers(store).some((peer) => node.isInSync(store, peer));
}
