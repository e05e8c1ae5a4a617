/**
 * Destroys a team for all its members, which only an owner may do. The account then stops listing the team, and other
 * nodes are told, because the destruction exists only in this device's copy until they have it (accounts.md).
 */
import type { Store } from "@lattice/kernel";
import { coded, LatticeError, type Hash, type Reason } from "@lattice/model";
import { teamName } from "../../../../stores/store-name.ts";
import type { OwnAccount } from "../own-account.ts";
import { announceDestruction } from "./deliver-ending.ts";
import { noteTeamGone } from "./leave-team.ts";

/** Returns warnings. */
export async function destroyTeam(own: OwnAccount, team: Hash, signal: AbortSignal): Promise<Reason[]> {
  const { catalog, lifecycle, departures } = own.ports;
  const { keepers } = own.encryption;
  const openRoot = (): Store => {
    const root = own.storeOf(team);
    if (root !== undefined) return root;
    throw new LatticeError("failed-precondition", "the team is not open on this device");
  };
  // `tell` syncs with the keepers, which may know that this device is no longer an owner.
  await keepers.tell(openRoot());
  const root = openRoot();
  const name = teamName(root);
  if (departures.isOutside(root)) {
    const text = `this device is out of "${name}", and only an owner can destroy it`;
    throw new LatticeError("permission-denied", coded("team-ended", { team: name }, text));
  }

  await lifecycle.setStatus(catalog.entryOf(root)!, "destroyed");
  // An account that is deleted or archived, or has removed this device, takes no change of its list.
  if (own.whyEnded === undefined) await noteTeamGone(own, team);

  return await announceDestruction(own, root, signal);
}
