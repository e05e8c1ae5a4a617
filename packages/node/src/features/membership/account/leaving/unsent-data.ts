/**
 * Finds the data that may exist only on this device, because its account or a team has ended here before the device
 * could pass it on. A sign-out and the deletion of an account refuse to lose it.
 */
import type { Store } from "@lattice/kernel";
import { advice, coded, reason, type Reason } from "@lattice/model";
import type { Risk } from "../../../copies/custody/risk.ts";
import { hasNoData } from "../data-store.ts";
import type { OwnAccount } from "../own-account.ts";
import { strandedData } from "../teams/stranded-data.ts";
import { listedCopies } from "../teams/team-copies.ts";

export const UNSENT_ROWS: Reason = coded(
  "only-here",
  {},
  reason`some private rows may exist only on this device: ${advice("recover-account", "recover with the phrase")}, or ${advice("force", "force it")}`,
);

/**
 * The writes and files that no member has confirmed, in the teams that this device is out of. It checks each team that
 * the account lists or has listed.
 */
export async function strandedInTeams(own: OwnAccount): Promise<Risk[]> {
  const former = listedCopies(own).filter((root) => own.ports.departures.isOutside(root));
  return (await Promise.all(former.map((root) => strandedData(own, root)))).flat();
}

/** Whether the account has private rows, or files of them, that this device has not passed on. */
export async function hasUnsentRows(own: OwnAccount): Promise<boolean> {
  const { catalog, holdings } = own.ports;
  const root = own.rootOrThrow();
  // An empty child may have unsent writes too, such as those of an upgrade, but nothing is lost with them.
  const isUnsent = (child: Store): boolean => !hasNoData(child) && holdings.hasUnsentWrites(child);
  const hasUnsentFiles = (await strandedData(own, root)).some(({ kind }) => kind === "files");
  return hasUnsentFiles || catalog.below(root).some(isUnsent);
}
