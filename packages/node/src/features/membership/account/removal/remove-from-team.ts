/**
 * Repeats in one team the removal of a device that its account has decided (accounts.md). Driver.
 *
 * The device may be stolen, so the plan also names the devices that it has added, and may *cut* its writes since the
 * theft, which takes away their effect. What the team's log shows as done is skipped, so the removal can be repeated.
 */
import type { Store } from "@lattice/kernel";
import { advice, assert, bytesKey, equalBytes, reason, type PubKey } from "@lattice/model";
import { teamName } from "../../../../stores/store-name.ts";
import { includesBytes } from "../../members/key-checks.ts";
import { cutTimeAfterFounding } from "../../people/cut-time-after-founding.ts";
import type { OwnAccount } from "../own-account.ts";
import { hasBelongedToOwnPerson } from "./device-history.ts";
import { PhraseCover } from "./phrase-cover.ts";
import type { RemovalPlan, TeamRemoval } from "./removal-plan.ts";
import { isDueInTeam } from "./removal-rules.ts";
import { revokeDevice } from "./revoke-device.ts";

/** Returns one result for each device that needed a revocation of its own. */
export async function removeFromTeam(
  own: OwnAccount,
  root: Store,
  plan: RemovalPlan,
): Promise<TeamRemoval[]> {
  assert(plan.devices[0] === plan.device, "a device is removed before those that it has added");
  if (!mayActIn(own, root)) return [];
  // `tell` syncs with the keepers, which may have writes of the device that this node has not seen.
  const hasReachedAllKeepers = await own.encryption.keepers.tell(root);
  if (!hasReachedAllKeepers) assertKnowsDevice(own, root, plan.device);

  // The recovery phrase loses its key in the team if the device has added that key. `cover.restore` then adds a fresh
  // one, so `cover.withoutWarning` drops the warning about that loss.
  const cover = new PhraseCover(own, root);
  const removals: TeamRemoval[] = [];
  for (const device of plan.devices) {
    // A dry run changes no log, so only the earlier results show which devices have gone along with another.
    const hasGoneAlong = removals.some(({ outcome }) => includesBytes(outcome.devices, device));
    if (hasGoneAlong || !isRevocationDue(own, root, { device, plan })) continue;
    removals.push(await removeOne(own, root, { device, plan, cover }));
  }
  if (plan.isDryRun === true) return removals;

  // Only a removal as of an earlier time can cut a checkpoint. This runs even if no revocation was due, so that it
  // finishes an earlier attempt.
  if (plan.sinceMs !== undefined) await undoCheckpoints(own, root, plan.signal);
  await cover.restore();
  return removals;
}

/**
 * Whether this node can remove a device in the team. It cannot if the copy has never admitted it, as after an
 * unfinished join. If it is out of the team, as after a thief has removed it, it can still act with the phrase. But if
 * the team has no phrase of the person either, the person has left.
 */
function mayActIn({ ports }: OwnAccount, root: Store): boolean {
  const { system, author } = root;
  if (system.admissionOf(author) === undefined) return false;
  return !ports.departures.isConfirmedOutside(root) || system.recoveryKeyOf(author) !== undefined;
}

/**
 * Throws if an unsynced copy does not know the device. The removal would skip the team, although a keeper may have the
 * device's admission. A team that this node is out of, or that is destroyed, does not cause the error.
 */
function assertKnowsDevice(own: OwnAccount, root: Store, device: PubKey): void {
  if (!own.isActive(root) || root.system.admissionOf(device) !== undefined) return;
  const text = reason`a keeper is unreachable, and may know of the device's admission: ${advice("retry", "try again")} later`;
  throw own.encryption.keepers.notSynced(root, text);
}

interface Target {
  /** One of the plan's devices. */
  readonly device: PubKey;
  readonly plan: RemovalPlan;
}

function isRevocationDue(own: OwnAccount, root: Store, { device, plan }: Target): boolean {
  // The user has named this device, and the account shows it as theirs. The team then need not show that too.
  const isVouchedFor = device === plan.device && hasBelongedToOwnPerson(own.rootOrThrow(), device);
  // `cutTimeAfterFounding` moves the time later if the cut would undo the creation of the team.
  return isDueInTeam(root, {
    device,
    sinceMs: cutTimeAfterFounding(root, [device], plan.sinceMs),
    isVouchedFor,
  });
}

async function removeOne(
  own: OwnAccount,
  root: Store,
  { device, plan, cover }: Target & { readonly cover: PhraseCover },
): Promise<TeamRemoval> {
  const { system } = root;
  // The names are read first, because the cut can take a name away.
  const nameByKey = new Map(system.memberKeys().map((key) => [bytesKey(key), system.deviceName(key)]));
  const outcome = cover.withoutWarning(await revokeDevice(own, root, { ...plan, device }));
  const otherNames = outcome.devices
    .filter((key) => !equalBytes(key, device))
    .map((key) => nameByKey.get(bytesKey(key)) || plan.nameOf(key));
  return { team: teamName(root), root, device, names: [plan.nameOf(device), ...otherNames], outcome };
}

/**
 * Undoes the checkpoints that the removal has cut. A *checkpoint* replaces a store's old writes with a snapshot, so a
 * thief can erase data with one. The child stores are fetched first: if the thief has also destroyed the team, this
 * node could not fetch them until now.
 */
async function undoCheckpoints({ ports }: OwnAccount, root: Store, signal: AbortSignal): Promise<void> {
  // Only an admin may go back to an earlier checkpoint.
  if (!root.roster.can(root.author, "admin")) return;
  await ports.adoption.adoptChildren(root);
  await ports.custody.catchUp(root, signal);
  // Only a store that keeps its history for a limited time has checkpoints. `undo` does nothing if none of them is cut.
  const prunedChildren = ports.catalog.below(root).filter(({ history }) => history.windowMs !== undefined);
  for (const child of prunedChildren) await ports.pruning.undo(child, signal);
}
