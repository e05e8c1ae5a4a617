/**
 * Syncs before this node removes a member, lowers a role or revokes an invite (people.md §5).
 *
 * Each of those writes a *cut*: only those writes of the key that this node has still count. So it first fetches the
 * rest, from the connected members and the *keepers*: the servers that hold a copy for the team. The time is limited,
 * so that nobody can hold up their own removal. A failed sync is not an error: the caller goes ahead, and warns.
 */
import type { Store } from "@lattice/kernel";
import { bytesKey, withTimeout, type PubKey } from "@lattice/model";
import { CONFIRM_MS, CUT_SYNC_MS, KEEPER_WAIT_MS } from "../../../limits.ts";
import { syncWithPeer } from "../../../sessions/peer-sync.ts";
import type { CatchUpPorts } from "../../copies/custody/catch-up.ts";
import { includesBytes } from "./key-checks.ts";

interface SyncRequest {
  /**
   * Devices that may be stolen. This node does not ask them, or the cut would keep a thief's latest writes. With this
   * list, even an empty one, the removal is urgent, so the others get only the short `CONFIRM_MS`.
   */
  readonly distrusted?: readonly PubKey[] | undefined;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Resolves with whether `root`, which lists the members, and its children were synced with all keepers. Any keeper may
 * be the only one that has a write. Without a keeper, one member is enough.
 */
export async function syncBeforeCut(
  root: Store,
  { distrusted, signal = new AbortController().signal }: SyncRequest,
  ports: CatchUpPorts,
): Promise<boolean> {
  const { clock, catalog, adoption, connector, membership } = ports;
  const peers = membership.peersOf(root).filter((peer) => !includesBytes(distrusted ?? [], peer));
  // `peersOf` includes the keepers. With nobody to ask, the sync counts as successful.
  if (peers.length === 0) return true;
  const keepers = membership.keepersOf(root);
  const connected = (): PubKey[] => peers.filter((peer) => connector.session(root, peer) !== undefined);

  // Keepers are always dialled. Members are dialled only if there is no keeper and no member is connected, as when this
  // node has started a moment ago.
  const dialled = keepers.length > 0 || connected().length > 0 ? keepers : peers;
  const dial = (peer: PubKey, over: AbortSignal): Promise<unknown> => {
    // `redial` ends the back-off after earlier failures. Without a new route, it lets a dial in progress go on.
    // `attempt` then resolves with a session, or with undefined.
    connector.redial(peer, { hasNewRoute: false });
    return connector.attempt(root, peer, over);
  };
  // A peer gets two attempts, because the first may have begun while the network was still down. `withTimeout` only
  // aborts the signal `over`, and does not throw.
  await withTimeout({ clock, timeoutMs: keepers.length > 0 ? KEEPER_WAIT_MS : CONFIRM_MS, signal }, (over) =>
    Promise.all(dialled.map(async (peer) => (await dial(peer, over)) ?? (await dial(peer, over)))),
  );

  const sync = async (store: Store, peer: PubKey, over: AbortSignal): Promise<boolean> =>
    (await syncWithPeer(store, peer, { clock, connector, signal: over })).kind === "synced";
  const synced = new Set<string>();
  const syncFamily = async (peer: PubKey, over: AbortSignal): Promise<void> => {
    const isRootSynced = await sync(root, peer, over);
    if (!isRootSynced) return;
    // The root may list new children now. They are opened, and their peers are dialled without the usual delay.
    await adoption.adoptChildren(root);
    const children = catalog.below(root);
    for (const child of children) connector.retrySoon(child);
    // A peer need not hold every child, so only a timeout counts as a failure here.
    await Promise.all(children.map((child) => sync(child, peer, over)));
    if (!over.aborted) synced.add(bytesKey(peer));
  };
  await withTimeout({ clock, timeoutMs: distrusted ? CONFIRM_MS : CUT_SYNC_MS, signal }, (over) =>
    Promise.all(connected().map((peer) => syncFamily(peer, over))),
  );

  // The waits above end quietly on an abort. The caller must not take that for a failed sync, and go on to cut.
  signal.throwIfAborted();
  return synced.size > 0 && keepers.every((keeper) => synced.has(bytesKey(keeper)));
}
