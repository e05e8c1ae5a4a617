/**
 * Says how a device that was removed from its account gets back in.
 *
 * Only an admin can lift a removal. A phrase has the role of its person, so it brings the same key back into the account
 * and into the teams that they manage, but into no other. A new key has no removal to lift.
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

function needsAdmin({ parent, system, roster }: Store, device: PubKey): boolean {
  const recoveryKey = parent === undefined ? system.recoveryKeyOf(device) : undefined;
  return recoveryKey !== undefined && !roster.can(recoveryKey, "admin");
}
