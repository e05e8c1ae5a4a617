/**
 * Finds the *stranded* data of a root that this device is out of, or is leaving: the writes and files that it has never
 * passed on. That happens if it was offline while its person left on another device, or while it was removed.
 *
 * Before a copy is deleted, `CopyGuard` usually asks the members to confirm that they hold all of it. They do not
 * answer a former member, so the whole copy would seem at risk. This file goes by their earlier confirmations instead.
 * A device that had passed everything on can therefore give up its copy without `force`.
 */
import type { Store } from "@lattice/kernel";
import { bytesKey } from "@lattice/model";
import { familyOf, type OpenPart } from "../../../copies/custody/family.ts";
import type { Risk } from "../../../copies/custody/risk.ts";
import { hasNoData } from "../data-store.ts";
import type { OwnAccount } from "../own-account.ts";

/**
 * Empty if an owner has destroyed the root, or if it is *handed over*: members have confirmed all that this device had
 * when it began to leave.
 */
export async function strandedData(own: OwnAccount, root: Store): Promise<Risk[]> {
  const { catalog, departures, lifecycle } = own.ports;
  const entry = catalog.entryOf(root);
  if (entry === undefined || lifecycle.isDestroyed(entry) || departures.isHandedOver(root)) return [];

  const { open, closed } = familyOf(catalog, root);
  const ofWrites = open.flatMap((part) => strandedWrites(own, part));
  const ofFiles = await Promise.all(open.map((part) => strandedFiles(own, part)));
  // A store that is not open cannot be checked, so all of it counts as at risk.
  const ofClosedStores = closed.map(({ path }): Risk => ({ path, kind: "store" }));
  return [...ofWrites, ...ofFiles.flat(), ...ofClosedStores];
}

function strandedWrites({ ports: { holdings } }: OwnAccount, { store, path }: OpenPart): Risk[] {
  // The node also writes by itself, such as its name or a new key. In a store without data, nothing is lost with that.
  return holdings.unconfirmedCount(store) > 0 && !hasNoData(store) ? [{ path, kind: "writes" }] : [];
}

async function strandedFiles({ ports }: OwnAccount, { store, path }: OpenPart): Promise<Risk[]> {
  const files = await ports.files?.ifUsed(store);
  if (files === undefined) return [];
  await store.state?.rebuilt();
  // The store has content, but its state is too incomplete to say of which files. So the risk names none.
  if (files.isUncounted) return [{ path, kind: "files", files: [] }];

  // `holdings.copies` leaves out the person's other devices if they may have been removed too. Two removed devices
  // would otherwise each rely on the other's copy.
  const trustedCopies = ports.holdings.copies(store);
  const holders = files.copies.storeHolders().filter((key) => trustedCopies.has(bytesKey(key)));
  const mayBeLastCopies = await files.entrusted();
  const stranded = mayBeLastCopies.filter(({ file }) => files.copies.holdersOf(file, holders).length === 0);
  return stranded.length === 0 ? [] : [{ path, kind: "files", files: stranded }];
}
