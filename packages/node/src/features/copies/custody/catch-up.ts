/**
 * Brings this node's copies up to date before a step that depends on them, such as copying a team.
 *
 * A sync can bring a checkpoint. The store then *switches*: it closes, and opens again as a new `Store` with a
 * shorter log. The functions here go on with that new `Store`.
 */
import type { Store } from "@lattice/kernel";
import { bytesKey, type PubKey } from "@lattice/model";
import { syncWithPeer, type SyncOutcome } from "../../../sessions/peer-sync.ts";
import type { Adoption } from "../../../stores/adoption.ts";
import { familyOf } from "./family.ts";
import type { MemberPorts } from "../receipts/member-ports.ts";

export interface CatchUpPorts extends MemberPorts {
  readonly adoption: Adoption;
  readonly pruning: {
    /** Waits for a switch to a checkpoint that is due or under way. Resolves with the store as it is open then. */
    settled(store: Store): Promise<Store>;
  };
}

/** Resolves with the store as it is open afterwards, and with the result for each peer. */
export async function syncAcrossSwitches(
  first: Store,
  peers: readonly PubKey[],
  ports: Pick<CatchUpPorts, "clock" | "connector" | "pruning"> & { readonly signal: AbortSignal | undefined },
): Promise<{ store: Store; synced: SyncOutcome[] }> {
  for (let store = first; ;) {
    const synced = await Promise.all(peers.map((peer) => syncWithPeer(store, peer, ports)));
    const next = await ports.pruning.settled(store);
    if (next === store) return { store, synced };
    store = next;
    ports.connector.retryNow(store);
  }
}

/**
 * Syncs a store and those below it with the connected members, and with the keepers. Resolves with whether each now shows all that
 * one of them had. A store that nobody else keeps needs no sync.
 *
 * `brief` is for a caller that has dialled already. It waits for no keeper, and skips the sessions that have nothing to send. With
 * `store`, it also leaves out the stores below. It leaves out each peer for which `isSilent` is true.
 */
export async function catchUp(
  top: Store,
  ports: CatchUpPorts & { readonly signal: AbortSignal; readonly isSilent?: (peer: PubKey) => boolean },
  brief?: "store" | "family",
): Promise<boolean> {
  const { catalog, adoption, membership, connector, receipts, signal } = ports;
  const root = catalog.openRootOf(top);
  const isCurrent = async (first: Store): Promise<boolean> => {
    const connected = connector.sessions(catalog.openRootOf(first)).map(({ peer }) => peer);
    const isSame = (peer: PubKey): boolean =>
      first.history.unsent.isEmpty && connector.session(first, peer)?.isSame === true;
    const peers = brief
      ? connected.filter((peer) => !isSame(peer) && ports.isSilent?.(peer) !== true)
      : [...connected, ...membership.keepersOf(first)];
    if (!brief || peers.length > 0) connector.retrySoon(first);
    const distinct = [...new Map(peers.map((peer) => [bytesKey(peer), peer])).values()];
    const { store, synced } = await syncAcrossSwitches(first, distinct, ports);
    signal.throwIfAborted();
    await store.state?.rebuilt();
    await adoption.adoptChildren(store);
    const hasAll = (outcome: SyncOutcome): boolean =>
      outcome.kind === "synced" && (outcome.same || store.history.floating.count() === 0);
    return (
      synced.some(hasAll) ||
      peers.length < connected.length ||
      membership.peersOf(store).every((peer) => receipts.isCertainlyAbsent(store, peer))
    );
  };
  // Only the root has the keys and the checkpoints of its children, and only a child knows its own children.
  const isRootCurrent = await isCurrent(root);
  if (!isRootCurrent) return false;

  const done = new Set([bytesKey(root.id)]);
  for (;;) {
    const now = catalog.get(top.id)?.store ?? top;
    const parts = familyOf(catalog, now).open.slice(0, brief === "store" ? 1 : undefined);
    const due = parts.filter(({ store }) => !done.has(bytesKey(store.id)));
    if (due.length === 0) return now.isOpen;

    for (const { store } of due) done.add(bytesKey(store.id));
    const areCurrent = await Promise.all(due.map(({ store }) => isCurrent(store)));
    if (areCurrent.includes(false)) return false;
  }
}
