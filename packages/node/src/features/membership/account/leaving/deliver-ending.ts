/**
 * Sends other nodes the news that this device has left a root, or has destroyed it. Until one of them has that
 * *ending*, it exists only in this device's copy, and deleting the copy would undo it.
 */
import type { Store } from "@lattice/kernel";
import { equalBytes } from "@lattice/model";
import type { OwnAccount } from "../own-account.ts";

/** Resolves with whether another node has the ending. It is also true if there is no ending, or nobody to hear it. */
export async function deliverEnding(own: OwnAccount, root: Store, signal: AbortSignal): Promise<boolean> {
  const { custody, departures, holdings, membership } = own.ports;
  const isLeaving = (): boolean => departures.stateOf(root)?.kind === "leaving";
  if (isLeaving()) {
    // Repeating `leave` only syncs again, and waits briefly for a confirmation.
    await departures.leave(root, { signal });
    return !isLeaving();
  }

  // A root that this device is out of no longer takes its writes.
  const hasListeners = membership.peersOf(root).length > 0 && !departures.isOutsideAfresh(root);
  if (!hasListeners || !isDestroyedHere(own, root)) return true;
  if (membership.keepersOf(root).length > 0) await own.encryption.keepers.tell(root);
  else await custody.catchUp(root, signal);
  return !holdings.hasUnsentWrites(root);
}

function isDestroyedHere({ ports: { catalog, lifecycle } }: OwnAccount, root: Store): boolean {
  const entry = catalog.entryOf(root);
  const closure = entry && lifecycle.closureOf(entry);
  return closure?.kind === "destroyed" && equalBytes(closure.by, root.author);
}
