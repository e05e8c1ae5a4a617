/**
 * Warns of the data in this device's *former* teams: those that it is leaving, has left, or was removed from.
 *
 * Members confirm nothing for a device that is out. If it was offline when that happened, its last writes and files are
 * *stranded*: no recovery brings them back unless an admin keeps them, and only this copy or a backup is sure to have them.
 */
import type { Store } from "@lattice/kernel";
import { cipherOf } from "@lattice/kernel/internal";
import { advice, coded, reason, type Reason } from "@lattice/model";
import { teamName } from "../../../../stores/store-name.ts";
import { canRecoverWith } from "../../people/add-phrase.ts";
import type { OwnAccount } from "../own-account.ts";
import { strandedData } from "./stranded-data.ts";

/** The former teams with writes or files that no member has confirmed. */
export async function strandedTeams(own: OwnAccount): Promise<Store[]> {
  const roots = formerTeams(own);
  const risks = await Promise.all(roots.map((root) => strandedData(own, root)));
  return roots.filter((root, at) => risks[at]!.length > 0 && root.isOpen);
}

export function strandedWarning(own: OwnAccount, root: Store): Reason {
  const team = teamName(root);
  const text = reason`${team}: some writes or files may exist only on this device, which is out of it or leaving: ${remedy(own, root)}`;
  return coded("team-ended", { team }, text);
}

/**
 * Names the former teams whose backup the recovery phrase would not decrypt. The phrase has no role in a copy that
 * shows the person's removal. A phrase that was made after the removal has never had a role there.
 */
export function lockedExports(own: OwnAccount, stranded: readonly Store[]): Reason[] {
  const { phraseKey } = own.notes;
  if (phraseKey === undefined) return [];
  // A backup leaves out a team that the person has left, unless it has stranded data.
  const isExported = (root: Store): boolean =>
    own.hasTeam(root) || stranded.includes(root) || own.ports.departures.stateOf(root)?.kind !== "left";
  return formerTeams(own)
    .filter((root) => isExported(root) && cipherOf(root) !== undefined && !canRecoverWith(root, phraseKey))
    .map(
      (root) =>
        reason`${teamName(root)}: you are out of it, so the phrase does not open it: ${remedy(own, root)}`,
    );
}

function remedy({ ports }: OwnAccount, root: Store): Reason {
  if (ports.departures.stateOf(root)?.kind === "leaving")
    return reason`${advice("sync", "sync")} when a member is online`;
  return reason`to keep its data, ${advice("copy-store", "copy it")}; then ${advice("delete-store", "delete this copy")}`;
}

/** A destroyed team does not count, because its owner has chosen to end it with all its data. */
function formerTeams(own: OwnAccount): Store[] {
  const { catalog, lifecycle } = own.ports;
  if (own.root === undefined) return [];
  const accounts = [own.root, own.formerEntry?.store];
  return catalog.open().filter((root) => {
    if (root.parent || accounts.includes(root) || own.isActive(root)) return false;
    const entry = catalog.entryOf(root);
    return entry !== undefined && root.roster.wasAdmitted(root.author) && !lifecycle.isDestroyed(entry);
  });
}
