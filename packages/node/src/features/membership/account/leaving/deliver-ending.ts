/**
 * Sends other nodes the news that this device has left a root, or has destroyed it. Until one of them has that
 * *ending*, it exists only in this device's copy, and deleting the copy would undo it (accounts.md).
 *
 * A *root* is a team or an account.
 */
import type { Store } from "@lattice/kernel";
import { coded, equalBytes, type PubKey, type Reason } from "@lattice/model";
import { teamName } from "../../../../stores/store-name.ts";
import type { OwnAccount } from "../own-account.ts";
import { deliveryStep } from "./leaving-rules.ts";

/** Sends the destruction of a team to its keepers, or else to its members. Returns warnings if any lack it. */
export async function announceDestruction(
  own: OwnAccount,
  root: Store,
  signal: AbortSignal,
): Promise<Reason[]> {
  // `untold` first syncs with each keeper, and then returns those that still lack this node's writes.
  const keepersBehind = await own.encryption.keepers.untold(root);
  const refusing = keepersBehind.filter((keeper) => isRefusing(own, root, keeper));
  const warnings = refusing.map((keeper) => copyMayStay(own.ports.membership.labelOf(root, keeper)));
  const hasUnreachableKeeper = keepersBehind.length > refusing.length;
  if (hasUnreachableKeeper) {
    const text = "a keeper has not heard of that yet: keep this device online until it has";
    return [...warnings, coded("keeper-unreachable", {}, text)];
  }
  // The peers include the keepers. If all peers are keepers that refuse, nobody is left to tell.
  const isAlone = own.ports.membership.peersOf(root).length === refusing.length;
  if (isAlone || (await deliverEnding(own, root, signal))) return warnings;
  const text = "no other member has heard of that yet: keep this device online until one has";
  return [...warnings, coded("members-offline", { team: teamName(root) }, text)];
}

/** The usual advice, to add the keeper again, does not work for a team that is destroyed. */
function copyMayStay(keeper: string): Reason {
  const text = `${keeper} refuses to sync the team, and has not heard of that: if it has an old copy, ask its operator to delete it`;
  return coded("keeper-not-told", { keeper }, text);
}

/** Resolves with whether another node has the ending. It is also true if there is no ending, or nobody to hear it. */
export async function deliverEnding(own: OwnAccount, root: Store, signal: AbortSignal): Promise<boolean> {
  const { custody, departures, holdings, membership } = own.ports;
  const isLeaving = (): boolean => departures.stateOf(root)?.kind === "leaving";
  const step = deliveryStep({
    isLeaving: isLeaving(),
    isDestroyedHere: isDestroyedHere(own, root),
    // Nobody takes the writes of a device that is *outside*: it has left, or was removed.
    hasListeners: membership.peersOf(root).length > 0 && !departures.isConfirmedOutside(root),
    hasWillingKeeper: membership.keepersOf(root).some((keeper) => !isRefusing(own, root, keeper)),
  });
  if (step === "none") return true;
  if (step === "leave-again") {
    // No member has confirmed the departure yet. Repeating `leave` only syncs again, and waits briefly for that.
    await departures.leave(root, { signal });
    return !isLeaving();
  }
  // This device has destroyed the root. It sends that to the keepers, or to the members if no keeper takes writes.
  await (step === "tell-keepers" ? own.encryption.keepers.tell(root) : custody.catchUp(root, signal));
  return !holdings.hasUnsentWrites(root);
}

/** Whether a keeper answers, but does not take the root's writes. Waiting for it is of no use. */
function isRefusing({ encryption }: OwnAccount, root: Store, keeper: PubKey): boolean {
  return encryption.keepers.obstacle(root, keeper) !== undefined;
}

export function isDestroyedHere({ ports: { catalog, lifecycle } }: OwnAccount, root: Store): boolean {
  const entry = catalog.entryOf(root);
  const closure = entry && lifecycle.closureOf(entry);
  return closure?.kind === "destroyed" && equalBytes(closure.by, root.author);
}
