/**
 * What `reach` needs to know about the stores of a node. A child has the members of its root, so only roots
 * matter.
 */
import { equalBytes, type PubKey } from "@lattice/model";
import type { Store } from "@lattice/kernel";

/** The open root stores of a node, and their other members. */
export interface RootStores {
  readonly roots: () => readonly Store[];
  readonly peersOf: (store: Store) => readonly PubKey[];
}

/** Whether all `peers` are members of one of this node's stores. */
export function shareStore({ roots, peersOf }: RootStores, ...peers: readonly Uint8Array[]): boolean {
  return roots().some((store) =>
    peers.every((peer) => peersOf(store).some((member) => equalBytes(member, peer))),
  );
}
