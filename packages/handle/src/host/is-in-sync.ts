import type { Store } from "@lattice/kernel";
import type { Node } from "@lattice/node";

/** Whether a connected member had the same writes in the last comparison. */
export function isInSync(node: Node, store: Store): boolean {
  return node.livePeers(store).some((peer) => node.isInSync(store, peer));
}
