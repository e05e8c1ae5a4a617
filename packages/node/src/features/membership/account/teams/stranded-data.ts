/**
 * Finds the *stranded* data of a root that this device is out of, or is leaving: the writes and files that it has never
 * passed on. That happens if it was offline while its person left on another device, or while it was removed.
 *
 * Nobody confirms anything for a former member, so `CopyGuard` would call the whole copy at risk. This goes by what the
 * members have confirmed earlier. A device that had passed everything on can therefore give up its copy without `force`.
 */
import type { Store } from "@lattice/kernel";
import { bytesKey } from "@lattice/model";
import { familyOf, type OpenPart } from "../../../copies/custody/family.ts";
import type { Risk } from "../../../copies/custody/risk.ts";
import { hasNoData } from "../data-store.ts";
import type { OwnAccount } from "../own-account.ts";

/** Empty if this device has handed the root over, or if an owner has destroyed that. */
export async function strandedData(own: OwnAccount, root: Store): Promise<Risk[]> {
  const { catalog, departures, lifecycle } = own.ports;
  const entry = catalog.entryOf(root);
  if (entry === undefined || lifecycle.isDestroyed(entry) || departures.isHandedOver(root)) return [];

  const { open, closed } = familyOf(catalog, root);
  const ofWrites = open.flatMap((part) => strandedWrites(own, part));
  const ofFiles = await Promise.all(open.map((part) => strandedFiles(own, part)));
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
  if (files.isUncounted) return [{ path, kind: "files", files: [] }];

  // `copies` leaves out the person's other devices if they may have been removed too. Two of them would otherwise rely
  // on each other.
  const counting = ports.holdings.copies(store);
  const holders = files.copies.storeHolders().filter((key) => counting.has(bytesKey(key)));
  const entrusted = await files.entrusted();
  const stranded = entrusted.filter(({ file }) => files.copies.holdersOf(file, holders).length === 0);
  return stranded.length === 0 ? [] : [{ path, kind: "files", files: stranded }];
}
