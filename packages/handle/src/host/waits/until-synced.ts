import { betweenSwitches } from "@lattice/api/internal";
import { isBuiltIn } from "@lattice/kernel/internal";
import { LatticeError, raceSignal } from "@lattice/model";
import { foregroundTimers, pause } from "@lattice/model/internal/waiting";
import type { SyncedRequest } from "../../calls.ts";
import { SYNC_AGAIN_MS } from "../../limits.ts";
import { openedStore } from "../find-store.ts";
import type { Host } from "../host.ts";
import { assertMember } from "../members.ts";
import { waitUntil } from "./wait-until.ts";

/** Waits until a store and its children have all that the connected members and the keepers had. */
export async function untilSynced(
  host: Host,
  { store: id, wait, withoutFiles = false }: SyncedRequest,
  signal: AbortSignal,
): Promise<void> {
  const { node } = host;
  const isOnline = (): boolean => node.livePeers(node.rootOf(openedStore(host, id))).length > 0;
  for (;;) {
    await node.whenAllSwitched();
    assertMember(node, openedStore(host, id));
    const wasOnline = isOnline();
    const hasWrites = await node.custody.catchUp(openedStore(host, id), signal);
    if (hasWrites && (withoutFiles || (await hasSyncedFiles(host, id, signal))))
      return await compareStates(host, id, signal);
    // This device may have started a moment ago.
    if (!wasOnline) await waitUntil(isOnline, signal);
    if (!wait && (wasOnline || !isOnline()))
      throw new LatticeError("unavailable", "no member or keeper that has all of the store is reachable");
    if (wasOnline) await pause(foregroundTimers, SYNC_AGAIN_MS);
    signal.throwIfAborted();
  }
}

/** Sessions compare states too, but a short program has ended before a keeper passes on the receipts of the others. */
async function compareStates(host: Host, id: string, signal: AbortSignal): Promise<void> {
  const { node } = host;
  const { open } = node.familyOf(openedStore(host, id));
  // Only the code of a user's type can differ between members, so other stores need no further round trip.
  if (open.every(({ store }) => isBuiltIn(store.type))) return;
  // The status reports the differences.
  await raceSignal(
    betweenSwitches(node, () => node.stateDifferences(openedStore(host, id))),
    { signal },
  );
}

/** A file that no connected peer has is not waited for, because it may be lost for good. */
async function hasSyncedFiles(host: Host, id: string, signal: AbortSignal): Promise<boolean> {
  const { node } = host;
  const missing = await betweenSwitches(node, () => node.syncFiles(openedStore(host, id), signal));
  const unstored = missing.find(({ kind }) => kind === "unstored");
  if (unstored !== undefined) throw new LatticeError("failed-precondition", unstored.text);
  return missing.every(({ kind }) => kind !== "interrupted");
}
