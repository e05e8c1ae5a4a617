/**
 * Tells the user how a device that was removed from its account gets back in.
 *
 * Only an admin can lift a removal. The recovery phrase has the role of its person, so it brings the same device key back
 * only if that person is an admin in all its teams. Otherwise the device must start empty, with a new key.
 */
import type { Store } from "@lattice/kernel";
import { advice, reason, type PubKey, type Reason } from "@lattice/model";

/** `stores` may be all open stores of this node. Only the roots that have admitted the device count. */
export function returnAdvice(stores: readonly Store[], device: PubKey): Reason {
  const recover = advice("recover-account", "recover with the phrase");
  return stores.some((store) => needsAdmin(store, device))
    ? reason`${recover} in an empty data directory, or in an app after a sign-out`
    : reason`${recover}`;
}

/** Whether the store is a root in which the device's person has a phrase that is not an admin. */
function needsAdmin({ parent, system, roster }: Store, device: PubKey): boolean {
  const recoveryKey = parent === undefined ? system.recoveryKeyOf(device) : undefined;
  return recoveryKey !== undefined && !roster.can(recoveryKey, "admin");
}
