/** The step before every closing, removal and lowered role, because a cut keeps only what its author has (people.md §5). */
import type { Store } from "@lattice/kernel";
import { bytesKey, equalBytes, withTimeout, type PubKey } from "@lattice/model";
import { CONFIRM_MS, CUT_SYNC_MS, KEEPER_WAIT_MS } from "../../../limits.ts";
import { syncWithPeer } from "../../../sessions/peer-sync.ts";
import type { CatchUpPorts } from "../../copies/custody/catch-up.ts";

interface SyncRequest {
  /** Devices that may be stolen. This node does not ask them, and waits only briefly for the others. */
  readonly distrusted?: readonly PubKey[] | undefined;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Syncs a root and its children with the keepers and the connected members. The time is limited, so that nobody can hold up their own
 * removal. Resolves with whether all keepers have answered, or any member if there is no keeper.
 */
export async function syncBeforeCut(
  root: Store,
  { distrusted, signal = new AbortController().signal }: SyncRequest,
  ports: CatchUpPorts,
): Promise<boolean> {
  const { clock, catalog, adoption, connector, membership } = ports;
  const peers = membership.peersOf(root).filter((peer) => !distrusted?.some((key) => equalBytes(key, peer)));
  if (peers.length === 0) return true;
  const keepers = membership.keepersOf(root);
  const connected = (): PubKey[] => peers.filter((peer) => connector.session(root, peer) !== undefined);
  // This node may have started a moment ago.
  const dialled = keepers.length > 0 || connected().length > 0 ? keepers : peers;
  const dial = (peer: PubKey, over: AbortSignal): Promise<unknown> => {
    connector.redial(peer, { hasNewRoute: false });
    return connector.attempt(root, peer, over);
  };
  // The first attempt may have begun while the network was still down.
  await withTimeout({ clock, timeoutMs: keepers.length > 0 ? KEEPER_WAIT_MS : CONFIRM_MS, signal }, (over) =>
    Promise.all(dialled.map(async (peer) => (await dial(peer, over)) ?? (await dial(peer, over)))),
  );
  const sync = async (store: Store, peer: PubKey, over: AbortSignal): Promise<boolean> =>
    (await syncWithPeer(store, peer, { clock, connector, signal: over })).kind === "synced";
  const synced = new Set<string>();
  const syncFamily = async (peer: PubKey, over: AbortSignal): Promise<void> => {
    if (!(await sync(root, peer, over))) return;
    await adoption.adoptChildren(root);
    const children = catalog.below(root);
    for (const child of children) connector.retrySoon(child);
    // A peer need not hold every child.
    await Promise.all(children.map((child) => sync(child, peer, over)));
    if (!over.aborted) synced.add(bytesKey(peer));
  };
  await withTimeout({ clock, timeoutMs: distrusted ? CONFIRM_MS : CUT_SYNC_MS, signal }, (over) =>
    Promise.all(connected().map((peer) => syncFamily(peer, over))),
  );
  signal.throwIfAborted();
  return synced.size > 0 && keepers.every((keeper) => synced.has(bytesKey(keeper)));
}
