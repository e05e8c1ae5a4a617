/**
 * Syncs a store for a user who waits, and does not give up at a peer's first refusal.
 *
 * A peer refuses a device whose admission it has not seen, as after the device's recovery from a backup. Only the attempt
 * after a refusal carries an *appeal*, which proves the admission, and only a session of the root can (weaver.md §7).
 */
import type { Store } from "@lattice/kernel";
import type { PubKey } from "@lattice/model";
import { syncWithPeer } from "../../../sessions/peer-sync.ts";
import { syncAcrossSwitches } from "./catch-up.ts";

type Ports = Parameters<typeof syncAcrossSwitches>[2] & { readonly root: Store };

/** Like `syncAcrossSwitches`. `root` is the store itself, or the root above it. */
export async function syncWithAppeals(
  first: Store,
  peers: readonly PubKey[],
  ports: Ports,
): ReturnType<typeof syncAcrossSwitches> {
  const { store, synced } = await syncAcrossSwitches(first, peers, ports);
  const refusers = synced
    .filter(({ kind, peer }) => kind === "failed" && isRefused(store, peer, ports))
    .map(({ peer }) => peer);
  if (refusers.length === 0) return { store, synced };

  if (store.parent !== undefined) await Promise.all(refusers.map((peer) => appealInRoot(peer, ports)));
  ports.connector.retryNow(store);
  const again = await syncAcrossSwitches(store, refusers, ports);
  return {
    store: again.store,
    synced: synced.map((each) => again.synced[refusers.indexOf(each.peer)] ?? each),
  };
}

/** The peer may not have refused the root yet, so this can take two attempts. */
async function appealInRoot(peer: PubKey, ports: Ports): Promise<void> {
  const { root, connector } = ports;
  const attempt = async (): Promise<void> => {
    connector.retryNow(root);
    await syncWithPeer(root, peer, ports);
  };
  await attempt();
  if (isRefused(root, peer, ports)) await attempt();
}

function isRefused(store: Store, peer: PubKey, { connector }: Ports): boolean {
  return connector.refusalCode(store, peer) !== undefined;
}
