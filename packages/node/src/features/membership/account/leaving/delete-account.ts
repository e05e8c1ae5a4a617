/**
 * Deletes a person's account, for all their devices (accounts.md). It has three steps:
 *
 *   planDeletion   runs every check, and ends nothing
 *   endAll         leaves the teams that have other people, and destroys the rest, the former accounts and the account
 *   deleteCopies   makes sure that other nodes have heard of all that, and only then deletes this device's copies
 *
 * If the account has ended already, only the last step runs. So repeating a deletion finishes what has failed, and it
 * also cleans up the person's other devices.
 */
import type { Store } from "@lattice/kernel";
import { advice, coded, LatticeError, reason, reasonOf, withOutcome, type Reason } from "@lattice/model";
import { teamName } from "../../../../stores/store-name.ts";
import type { AccountParts } from "../account-parts.ts";
import { MOVE_UNFINISHED } from "../move/move-findings.ts";
import type { OwnAccount } from "../own-account.ts";
import { enteringTeams, setAbsence } from "../teams/team-settings.ts";
import { planDeletion, type DeletionPlan } from "./deletion-plan.ts";
import { deliverEnding, isDestroyedHere } from "./deliver-ending.ts";
import { formerAccountCopies } from "./former-accounts.ts";
import { notSynced, type LeaveRequest } from "./leave-request.ts";
import { leaveAsPerson, noteTeamGone, remainingKeyWarnings } from "./leave-team.ts";
import { assertPrivateRowsSent, assertTeamsPassedOn } from "./assert-passed-on.ts";

const DEVICE_REMOVED =
  "the account itself is not deleted, because it had removed this device: use another one, or recover first";
const NOT_REMOVED = reason`this device is in the account after all, and nothing was deleted: to end the account on all your devices, ${advice("delete-account", "delete it")} again`;
const BACK_IN_FORMER = reason`this device was moving from an earlier account, and is back in that one: ${advice("delete-account", "delete it too")}`;

/** Returns a warning for everything that remains. */
export async function deleteAccount(parts: AccountParts, request: LeaveRequest): Promise<Reason[]> {
  const { own } = parts;
  const { lifecycle, departures } = own.ports;
  if (departures.isOutside(own.rootOrThrow())) await assertStillRemoved(own, request);
  // This comes before the checks that need a peer, so that nobody forces their way past those without having seen it.
  if (request.force !== true) await assertTeamsPassedOn(own);
  const account = own.rootOrThrow();
  // An archived account is out of use too, but it has yet to be deleted.
  const isDestroyed = lifecycle.isDestroyed(own.entry!);
  if (isDestroyed || departures.isOutside(account)) {
    const remaining = [...(isDestroyed ? [] : [DEVICE_REMOVED]), ...(own.isMoving ? [BACK_IN_FORMER] : [])];
    const warnings = await deleteCopies(own, request);
    return [...remaining.map((text) => coded("account-not-deleted", {}, text)), ...warnings];
  }

  // During a move from another account, some of the person's teams are not listed here yet, and would be missed.
  if (own.isMoving) throw new LatticeError("failed-precondition", MOVE_UNFINISHED);
  const plan = await planDeletion(parts, request);
  try {
    await endAll(own, plan, request);
    return [...plan.warnings, ...(await deleteCopies(own, request))];
  } catch (cause) {
    const text = reason`the deletion has begun, and you may be out of your teams; repeat it to finish: ${reasonOf(cause)}`;
    // A repetition makes no plan once the account is destroyed, so this may be the last chance to give its warnings.
    throw withOutcome(
      cause,
      "written",
      plan.warnings.reduce((all, each) => reason`${all}; also, ${each}`, text),
    );
  }
}

/**
 * A removal that this device has heard of earlier may be a lie, or undone. A sync then disputes it. The user expects to
 * clean up only this device, so the call must not go on to delete the account everywhere.
 */
async function assertStillRemoved(own: OwnAccount, { signal, force }: LeaveRequest): Promise<void> {
  const { custody, departures, lifecycle } = own.ports;
  await custody.catchUp(own.rootOrThrow(), signal);
  if (lifecycle.isDestroyed(own.entry!)) return;
  const account = own.rootOrThrow();
  if (!departures.isOutside(account)) throw new LatticeError("failed-precondition", NOT_REMOVED);
  if (force !== true) await assertPrivateRowsSent(own, account);
}

/** The account goes last, because a repeated deletion needs its lists. */
async function endAll(own: OwnAccount, plan: DeletionPlan, request: LeaveRequest): Promise<void> {
  const { catalog, lifecycle } = own.ports;
  for (const team of plan.toLeave) {
    // The checks of the plan run again, because the person's other devices may have written since.
    await leaveAsPerson(own, own.storeOf(team)!, { ...request, deletesAccount: true });
    await noteTeamGone(own, team);
  }
  for (const root of plan.toDestroy) {
    await lifecycle.setStatus(catalog.byGenesis(root)!, "destroyed");
    await noteTeamGone(own, root);
  }
  await lifecycle.setStatus(own.entry!, "destroyed");
}

/** Without `force`, throws if data, a departure or a destruction would be lost with the copies. Returns warnings. */
async function deleteCopies(own: OwnAccount, request: LeaveRequest): Promise<Reason[]> {
  const { inventory } = own.ports;
  // This includes the teams that are noted as gone, whose copies are still here.
  const listed = [...own.notes.teams.values()].map(({ genesisHash }) => genesisHash);
  const teams = listed.flatMap((team) => own.storeOf(team) ?? []);
  const keptTeams = teams.filter((root) => own.isActive(root));
  const ended = [...teams, ...formerAccountCopies(own)].filter((root) => !own.isActive(root));

  const warnings = [...keysLeftBehind(own, teams), ...keptTeams.map(teamNotLeft)];
  for (const root of [...ended, own.rootOrThrow()]) {
    if (await deliverEnding(own, root, request.signal)) continue;
    if (request.force !== true) throw notSynced(own, root);
    warnings.push(notDelivered(root, { isTeam: teams.includes(root) }));
  }
  // A team may have removed this device before it could hand over, which only its answer has shown.
  if (request.force !== true) await assertTeamsPassedOn(own);

  for (const root of ended) await own.removeCopy(root);
  // This also drops the invites with which the device has asked to come back.
  for (const team of [...listed, ...enteringTeams(inventory)]) await setAbsence(inventory, team, undefined);
  // A phrase that outlasts the copy in a crash would be used for the next account, which would be the deleted one.
  await own.phrase.deleteUnsaved();
  await own.discard();
  return warnings;
}

/**
 * Names the person's keys that stay in the teams which this device has left. The copies show them, so a repeated
 * deletion names them too. Those of the person's other devices may be outdated, and are not asked.
 */
function keysLeftBehind(own: OwnAccount, teams: readonly Store[]): Reason[] {
  if (!isDestroyedHere(own, own.rootOrThrow())) return [];
  return teams.filter((root) => isLeftByItself(own, root)).flatMap((root) => remainingKeyWarnings(own, root));
}

function isLeftByItself({ ports }: OwnAccount, root: Store): boolean {
  const kind = ports.departures.stateOf(root)?.kind;
  return kind === "leaving" || kind === "left";
}

function teamNotLeft(root: Store): Reason {
  const team = teamName(root);
  return coded("team-not-left", { team }, `this device is still a member of "${team}", and keeps its copy`);
}

function notDelivered(root: Store, { isTeam }: { readonly isTeam: boolean }): Reason {
  const team = teamName(root);
  if (isTeam)
    return coded(
      "team-not-left",
      { team },
      `nobody in "${team}" has heard of the deletion, so you stay in it`,
    );
  const text = reason`no keeper or other device has heard of the deletion, so the account stays there: ${advice("recover-account", "recover with the phrase")} when one is online, and delete it again`;
  return coded("account-not-deleted", {}, text);
}
