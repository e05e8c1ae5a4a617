/** A node reports the session of each store, but the user of a prompt only wants to know who comes and goes. */
import { toHex } from "@lattice/model";
import { daemon } from "@lattice/proto";

export class ConnectedPeers {
  /** The ids of the stores that have a session. A peer is missing until its first event. */
  readonly #storesByPeer = new Map<string, Set<string>>();

  /** Returns false for a session that begins or ends without changing whether its peer is connected. */
  isNews({ kind, peer, storeId }: daemon.NodeEvent): boolean {
    const hasBegun = kind === daemon.NodeEvent_Kind.PEER_CONNECTED;
    if (!hasBegun && kind !== daemon.NodeEvent_Kind.PEER_DISCONNECTED) return true;

    const known = this.#storesByPeer.get(toHex(peer));
    // Sessions from before the prompt are unknown, so a peer whose first event is an end was connected.
    const wasConnected = known === undefined ? !hasBegun : known.size > 0;
    const stores = known ?? new Set<string>();
    this.#storesByPeer.set(toHex(peer), stores);
    if (hasBegun) stores.add(toHex(storeId));
    else stores.delete(toHex(storeId));
    const isConnected = stores.size > 0;
    return isConnected !== wasConnected;
  }
}
