/**
 * The last step of removing a device: it sends the removal to the keepers of the account and of each team. A keeper
 * serves the removed device until it has heard of the removal, so the user gets a warning about those that have not.
 */
import type { Store } from "@lattice/kernel";
import { coded, reason, type Reason } from "@lattice/model";
import type { OwnAccount } from "../own-account.ts";
import type { Removal, RemovalParts } from "./removal-plan.ts";
import { rootLabel } from "../selectors.ts";

export async function tellKeepersOfRemoval(
  removal: Removal,
  { own, account }: RemovalParts,
): Promise<Removal> {
  // The removal may have written to roots that `own.teams()` leaves out, such as those that the account does not list.
  const roots = [...new Set([account, ...own.teams(), ...removal.teams.map(({ root }) => root)])];
  const untold = (await Promise.all(roots.map((root) => tellKeepersOf(own, root)))).flat();
  return { ...removal, warnings: [...removal.warnings, ...untold] };
}

/** Returns a warning for each keeper that refuses the removal, and one for all that do not answer. */
async function tellKeepersOf({ encryption: { keepers } }: OwnAccount, root: Store): Promise<Reason[]> {
  // `untold` syncs, and returns the keepers that are still behind. One without an `obstacle` has not answered.
  const obstacles = (await keepers.untold(root)).map((keeper) => keepers.obstacle(root, keeper));
  return [...new Set(obstacles)].map((obstacle) =>
    obstacle === undefined
      ? keeperNotTold(root)
      : reason`a keeper of ${rootLabel(root)} has not taken the removal, because ${obstacle}`,
  );
}

function keeperNotTold(root: Store): Reason {
  const text = `a keeper of ${rootLabel(root)} has not heard of the removal yet, and serves the device until this one reaches it`;
  return coded("keeper-unreachable", {}, text);
}
