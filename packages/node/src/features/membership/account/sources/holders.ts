/**
 * Says which keepers and other devices could bring an account or a team back after the loss of this device. A *root* is
 * the top store of a team or an account.
 *
 * A *holder*, a keeper or device with a copy, confirms what it has with signed *receipts*, which the feature `custody`
 * sums up as a `CopyStatus`. A holder that has given no sign for `HOLDER_SILENT_DAYS` is *silent*. It may be gone, so
 * its receipts no longer count here.
 */
import type { Store } from "@lattice/kernel";
import { advice, bytesKey, coded, equalBytes, reason, type PubKey, type Reason } from "@lattice/model";
import { DAY_MS } from "@lattice/model/internal/time-units";
import { HOLDER_SILENT_DAYS } from "../../../../limits.ts";
import { hasAllWrites, type CopyStatus } from "../../../copies/custody/copy-status.ts";
import { includesBytes } from "../../members/key-checks.ts";
import type { OwnAccount } from "../own-account.ts";

/** Whether a keeper has confirmed all writes and files. `isEligible` limits the keepers that count. */
export async function isOnKeeper(
  own: OwnAccount,
  root: Store,
  isEligible = (_keeper: PubKey): boolean => true,
): Promise<boolean> {
  // A recovery fails at a keeper whose software is too old, whatever it holds.
  const isUsable = (keeper: PubKey): boolean => own.encryption.keepers.outdated(root, keeper).length === 0;
  const among = own.ports.membership.keepersOf(root).filter(isEligible).filter(isUsable);
  // A keeper always fetches all files.
  const holders = await completeHolders(own, root, { among, fetchAllFiles: true });
  return holders.length > 0;
}

/** The other devices of the account that have confirmed all writes and files. */
export function devicesWithAll(own: OwnAccount, root: Store): Promise<PubKey[]> {
  // By default, devices fetch all files only of a root that has no keeper.
  const fetchAllFiles = own.ports.membership.keepersOf(root).length === 0;
  return completeHolders(own, root, { among: otherDevices(own), fetchAllFiles });
}

/**
 * The names of the members outside the account that have confirmed all writes and files. They are not asked which files
 * they have, so only what this node knows already counts.
 */
export async function membersWithAll(own: OwnAccount, root: Store): Promise<string[]> {
  if (!root.isOpen) return [];
  const ofAccount = [own.ports.self, ...own.devices];
  const among = root.system.memberKeys().filter((key) => !includesBytes(ofAccount, key));
  const holders = await completeHolders(own, root, { among, fetchAllFiles: false });
  return root.isOpen ? holders.map((key) => own.ports.membership.labelOf(root, key)) : [];
}

/**
 * Gives the other devices a moment to confirm the first writes of a new one, in the teams without a keeper. Otherwise
 * the new device would report that no other device has a team, although it has just fetched that team from one.
 */
export async function awaitReceipts(own: OwnAccount): Promise<void> {
  const { custody, membership } = own.ports;
  const unkept = own.otherRoots().filter((root) => membership.keepersOf(root).length === 0);
  await Promise.all(unkept.map((root) => custody.refresh(root)));
}

/** Whether another device of the person syncs the team, even if it lacks the latest writes. */
export function hasSecondDevice(own: OwnAccount, root: Store): boolean {
  const { receipts, lastSeen } = own.ports;
  // `isAbsent` is also true of a device that refuses sessions because it has yet to fetch the team. Only a device that
  // has given a receipt has had a copy.
  const hasDeletedCopy = (key: PubKey): boolean =>
    receipts.of(root, key) !== undefined && receipts.isAbsent(root, key);
  // A device is admitted to teams even while it is off, so being a member does not show that it syncs.
  const wasEverHeard = (key: PubKey): boolean => lastSeen.heardMs(key) > 0;
  return otherDevices(own).some(
    (key) =>
      root.system.isMember(key) && wasEverHeard(key) && !isSilent(own, root, key) && !hasDeletedCopy(key),
  );
}

/** Returns a warning if the root has keepers, and all of them have been silent for too long. */
export function silentKeepers(own: OwnAccount, root: Store, remedy: Reason): Reason[] {
  const { membership, holdings } = own.ports;
  const keepers = membership.keepersOf(root);
  // `isSilent` is also true of a keeper that has never given a sign, but the warning's number of days may not be.
  const wasEverActive = (key: PubKey): boolean => holdings.activeMs(root, key) > 0;
  const hasGone = (key: PubKey): boolean => wasEverActive(key) && isSilent(own, root, key);
  if (keepers.length === 0 || !keepers.every(hasGone)) return [];
  const text = reason`no keeper has answered for ${HOLDER_SILENT_DAYS} days or more: ${advice("retry", "try again")} when one is reachable, or ${remedy}`;
  return [coded("keeper-unreachable", {}, text)];
}

export function otherDevices({ devices, ports }: OwnAccount): PubKey[] {
  return devices.filter((key) => !equalBytes(key, ports.self));
}

interface Candidates {
  readonly among: readonly PubKey[];
  /** Whether they fetch all files by themselves, so that it is worth asking them which they have. */
  readonly fetchAllFiles: boolean;
}

/** The candidates that have confirmed all writes and files of a root and its children, and have not fallen silent. */
async function completeHolders(
  own: OwnAccount,
  root: Store,
  { among, fetchAllFiles }: Candidates,
): Promise<PubKey[]> {
  const { custody, repairs } = own.ports;
  if (among.length === 0) return [];
  const candidates = new Set(among.map((key) => bytesKey(key)));
  const isLiveCandidate = ({ key }: CopyStatus): boolean =>
    candidates.has(bytesKey(key)) && !isSilent(own, root, key);
  // The root may close during any wait here. Nobody counts as its holder then.
  const copyStatuses = async (): Promise<CopyStatus[]> =>
    root.isOpen ? (await custody.report(root)).copyStatuses.filter(isLiveCandidate) : [];
  const isComplete = ({ verdict }: CopyStatus): boolean => verdict === "complete";
  const mayLackOnlyFiles = (copyStatus: CopyStatus): boolean =>
    copyStatus.isOnline && hasAllWrites(copyStatus);

  // A store is closed while it replaces old writes with a snapshot, and the report would then be incomplete.
  await repairs.whenAllSwitched();
  let known = await copyStatuses();
  // A holder confirms writes by itself, but says which files it has only when it is asked.
  if (fetchAllFiles && !known.some(isComplete) && known.some(mayLackOnlyFiles))
    known = await custody.refresh(root).then(copyStatuses);
  return known.filter(isComplete).map(({ key }) => key);
}

/** A sign is a session, a write or a receipt. `activeMs` is the time of the last one, or 0. */
export function isSilent(
  { ports: { clock, connector, holdings } }: OwnAccount,
  root: Store,
  key: PubKey,
): boolean {
  if (connector.session(root, key)?.isLive === true) return false;
  return clock.now() - holdings.activeMs(root, key) >= HOLDER_SILENT_DAYS * DAY_MS;
}
