/** Says which keepers and other devices could bring a root back after the loss of this device. */
import type { Store } from "@lattice/kernel";
import { advice, coded, equalBytes, reason, type PubKey, type Reason } from "@lattice/model";
import { DAY_MS } from "@lattice/model/internal/time-units";
import { HOLDER_SILENT_DAYS } from "../../../../limits.ts";
import { hasAllWrites, type Standing } from "../../../copies/custody/standing.ts";
import type { OwnAccount } from "../own-account.ts";

export async function isOnKeeper(
  own: OwnAccount,
  root: Store,
  counts = (_keeper: PubKey): boolean => true,
): Promise<boolean> {
  const among = own.ports.membership.keepersOf(root).filter(counts);
  return (await completeHolders(own, root, { among, fetchFiles: true })).length > 0;
}

/** The other devices of the account that have confirmed all writes and files. */
export function devicesWithAll(own: OwnAccount, root: Store): Promise<PubKey[]> {
  const fetchFiles = own.ports.membership.keepersOf(root).length === 0;
  return completeHolders(own, root, { among: otherDevices(own), fetchFiles });
}

/** Gives the other devices a moment to confirm the first writes of a new one, in the teams that only they can hold. */
export async function awaitReceipts(own: OwnAccount): Promise<void> {
  const { custody, membership } = own.ports;
  const unkept = own.teams().filter((root) => membership.keepersOf(root).length === 0);
  await Promise.all(unkept.map((root) => custody.refresh(root)));
}

/** Whether another device syncs the team. It may lack the latest writes, as any device does that is off for a night. */
export function hasSecondDevice(own: OwnAccount, root: Store): boolean {
  const { receipts, lastSeen } = own.ports;
  const hasDeletedCopy = (key: PubKey): boolean =>
    receipts.of(root, key) !== undefined && receipts.isAbsent(root, key);
  return otherDevices(own).some(
    (key) =>
      root.system.isMember(key) &&
      lastSeen.heardMs(key) > 0 &&
      !isSilent(own, root, key) &&
      !hasDeletedCopy(key),
  );
}

/** A warning if the root has keepers, and none of them counts any more. */
export function silentKeepers(own: OwnAccount, root: Store, remedy: Reason): Reason[] {
  const { membership, holdings } = own.ports;
  const keepers = membership.keepersOf(root);
  const hasGone = (key: PubKey): boolean => holdings.activeMs(root, key) > 0 && isSilent(own, root, key);
  if (keepers.length === 0 || !keepers.every(hasGone)) return [];
  const text = reason`no keeper has answered for ${HOLDER_SILENT_DAYS} days or more: ${advice("retry", "try again")} when one is reachable, or ${remedy}`;
  return [coded("keeper-unreachable", {}, text)];
}

export function otherDevices({ devices, ports }: OwnAccount): PubKey[] {
  return devices.filter((key) => !equalBytes(key, ports.self));
}

/** `fetchFiles` says that they do so by themselves, so it is worth asking them. */
async function completeHolders(
  own: OwnAccount,
  root: Store,
  { among, fetchFiles }: { readonly among: readonly PubKey[]; readonly fetchFiles: boolean },
): Promise<PubKey[]> {
  const { custody, repairs } = own.ports;
  if (among.length === 0) return [];
  const counts = ({ key }: Standing): boolean =>
    among.some((each) => equalBytes(each, key)) && !isSilent(own, root, key);
  const standings = async (): Promise<Standing[]> =>
    root.isOpen ? (await custody.report(root)).standings.filter(counts) : [];
  const isComplete = ({ verdict }: Standing): boolean => verdict === "complete";
  await repairs.whenAllSwitched();
  let known = await standings();
  // Nobody says unasked which files it holds.
  if (fetchFiles && !known.some(isComplete) && known.some((each) => each.isOnline && hasAllWrites(each)))
    known = await custody.refresh(root).then(standings);
  return known.filter(isComplete).map(({ key }) => key);
}

function isSilent({ ports: { clock, connector, holdings } }: OwnAccount, root: Store, key: PubKey): boolean {
  if (connector.session(root, key)?.isLive === true) return false;
  return clock.now() - holdings.activeMs(root, key) >= HOLDER_SILENT_DAYS * DAY_MS;
}
