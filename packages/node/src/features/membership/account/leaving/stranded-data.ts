/**
 * Finds the *stranded* data of a root that this device is out of: the writes and files that it has never passed on. That
 * happens if it was offline while its person left on another device, or while it was removed.
 *
 * Nobody confirms anything for a former member, so `CopyGuard` would call the whole copy at risk. This goes by what the
 * members have confirmed earlier. A device that had passed everything on can therefore give up its copy without `force`.
 */
import type { Store } from "@lattice/kernel";
import { advice, bytesKey, coded, LatticeError, reason } from "@lattice/model";
import { familyOf, type OpenPart } from "../../../copies/custody/family.ts";
import { risksText, type Risk } from "../../../copies/custody/risk.ts";
import { hasNoData } from "../data-store.ts";
import type { OwnAccount } from "../own-account.ts";

const FORCE = advice("force", "force it");

/** Throws if the copy of a team that the account lists, or has listed, has stranded data. */
export async function assertTeamsPassedOn(own: OwnAccount): Promise<void> {
  const teams = [...own.notes.teams.values()].flatMap(({ genesisHash }) => own.storeOf(genesisHash) ?? []);
  const risks = (await Promise.all(teams.map((root) => strandedData(own, root)))).flat();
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

/** Empty while this device is a member, if it has handed the root over, or if an owner has destroyed that. */
export async function strandedData(own: OwnAccount, root: Store): Promise<Risk[]> {
  const { catalog, departures, lifecycle } = own.ports;
  const entry = catalog.entryOf(root);
  if (entry === undefined || lifecycle.isDestroyed(entry)) return [];
  if (!departures.isOutside(root) || departures.isHandedOver(root)) return [];

  const { open, closed } = familyOf(catalog, root);
  const ofFiles = await Promise.all(open.map((part) => strandedFiles(own, part)));
  return [
    ...open.flatMap((part) => strandedWrites(own, part)),
    ...ofFiles.flat(),
    ...closed.map(({ path }): Risk => ({ path, kind: "store" })),
  ];
}

function strandedWrites({ ports: { holdings } }: OwnAccount, { store, path }: OpenPart): Risk[] {
  // The node also writes by itself, such as its name or a new key. In a store without data, nothing is lost with that.
  return holdings.unconfirmedCount(store) > 0 && !hasNoData(store) ? [{ path, kind: "writes" }] : [];
}

async function strandedFiles({ ports }: OwnAccount, { store, path }: OpenPart): Promise<Risk[]> {
  const files = await ports.files?.ifUsed(store);
  if (files === undefined) return [];
  await store.state?.rebuilt();
  if (files.isUncounted) return [{ path, kind: "files", files: [] }];

  // `copies` leaves out the person's other devices if they may have been removed too. Two of them would otherwise rely
  // on each other.
  const counting = ports.holdings.copies(store);
  const holders = files.copies.storeHolders().filter((key) => counting.has(bytesKey(key)));
  const entrusted = await files.entrusted();
  const stranded = entrusted.filter(({ file }) => files.copies.holdersOf(file, holders).length === 0);
  return stranded.length === 0 ? [] : [{ path, kind: "files", files: stranded }];
}
