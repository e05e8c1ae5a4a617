/** Refuses to delete a copy with stranded data, which no member takes from this device any more. */
import type { Store } from "@lattice/kernel";
import { advice, coded, LatticeError, reason } from "@lattice/model";
import { risksText } from "../../../copies/custody/risk.ts";
import { hasNoData } from "../data-store.ts";
import type { OwnAccount } from "../own-account.ts";
import { strandedData } from "../teams/stranded-data.ts";

const FORCE = advice("force", "force it");

/** Throws if the copy of a team that the account lists, or has listed, has stranded data. */
export async function assertTeamsPassedOn(own: OwnAccount): Promise<void> {
  const teams = [...own.notes.teams.values()].flatMap(({ genesisHash }) => own.storeOf(genesisHash) ?? []);
  const former = teams.filter((root) => own.ports.departures.isOutside(root));
  const risks = (await Promise.all(former.map((root) => strandedData(own, root)))).flat();
  if (risks.length === 0) return;
  const text = reason`${risksText(risks)} may exist only on this device, which is no longer a member there: ${advice("export", "save what you need")}, or ${FORCE}`;
  throw new LatticeError("failed-precondition", coded("only-here", {}, text));
}

/** Throws if an account that has ended for this device has private rows, or files of them, that it has not passed on. */
export async function assertPrivateRowsSent(own: OwnAccount, root: Store): Promise<void> {
  const { catalog, holdings } = own.ports;
  // An empty child may have unsent writes too, such as those of an upgrade, but nothing is lost with them.
  const hasUnsentRows = (child: Store): boolean => !hasNoData(child) && holdings.hasUnsentWrites(child);
  const hasUnsentFiles = (await strandedData(own, root)).some(({ kind }) => kind === "files");
  if (!hasUnsentFiles && !catalog.below(root).some(hasUnsentRows)) return;
  const text = reason`some private rows may exist only on this device: ${advice("recover-account", "recover with the phrase")}, or ${FORCE}`;
  throw new LatticeError("failed-precondition", coded("only-here", {}, text));
}
