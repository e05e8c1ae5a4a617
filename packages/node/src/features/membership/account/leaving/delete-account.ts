/**
 * Deletes a person's account, for all their devices (accounts.md). Driver of `deletion-rules.ts`, in three steps:
 *
 *   planDeletion   runs every check, and ends nothing
 *   endAll         leaves the teams that have other people, and destroys the rest, the former accounts and the account
 *   deleteCopies   makes sure that other nodes have heard of all that, and only then deletes this device's copies
 *
 * If the account has ended already, only the last step runs. So repeating a deletion finishes what has failed, and it
 * also cleans up the person's other devices.
 *
 * A *former account* is one that the person has moved out of. An account has *ended* for a device if it is destroyed,
 * or has removed that device.
 */
import type { Store } from "@lattice/kernel";
import { advice, coded, reason, reasonOf, withOutcome, type Reason } from "@lattice/model";
import { teamName } from "../../../../stores/store-name.ts";
import type { AccountParts } from "../account-parts.ts";
import type { OwnAccount } from "../own-account.ts";
import { discardAccount, removeCopy } from "../own/discard-account.ts";
import { enteringTeams, setAbsence } from "../teams/team-settings.ts";
import { deletionError } from "./deletion-error.ts";
import {
  assertNoStrandedData,
  planDeletion,
  strandedUnlessForced,
  type DeletionPlan,
} from "./deletion-plan.ts";
import { judgeAccount, type AccountFacts } from "./deletion-rules.ts";
import { deliverEnding, isDestroyedHere } from "./deliver-ending.ts";
import { formerAccountCopies } from "./former-accounts.ts";
import { leaveAsPerson, remainingKeyWarnings } from "./leave-as-person.ts";
import { notSynced } from "./leave-problems.ts";
import type { LeaveRequest } from "./leave-request.ts";
import { noteTeamGone } from "./leave-team.ts";
import { hasUnsentRows } from "./unsent-data.ts";

const DEVICE_REMOVED =
  "the account itself is not deleted, because it had removed this device: use another one, or recover first";
const BACK_IN_FORMER = reason`this device was moving from an earlier account, and is back in that one: ${advice("delete-account", "delete it too")}`;
const ACCOUNT_STAYS = coded(
  "account-not-deleted",
  {},
  reason`no keeper or other device has heard of the deletion, so the account stays there: ${advice("recover-account", "recover with the phrase")} when one is online, and delete it again`,
);

/** Returns a warning for everything that remains. */
export async function deleteAccount(parts: AccountParts, request: LeaveRequest): Promise<Reason[]> {
  const { own } = parts;
  const account = await accountFacts(own, request);
  const verdict = judgeAccount(account, request);
  // The account has ended for this device, so only its copies are left to delete.
  if (verdict === "clean-up") {
    const remaining = [
      ...(account.isDestroyed ? [] : [DEVICE_REMOVED]),
      ...(account.isMoving ? [BACK_IN_FORMER] : []),
    ];
    const warnings = await deleteCopies(own, request);
    return [...remaining.map((text) => coded("account-not-deleted", {}, text)), ...warnings];
  }
  // Any other verdict is a refusal, for example because data would be lost, or a move is unfinished.
  if (verdict !== "end-all") throw deletionError(verdict);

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

async function accountFacts(own: OwnAccount, request: LeaveRequest): Promise<AccountFacts> {
  const { custody, departures, lifecycle } = own.ports;
  const wasOutside = departures.isOutside(own.rootOrThrow());
  // A peer's claim that this device was removed may be a lie, or the removal may be undone. A sync shows that.
  if (wasOutside) await custody.catchUp(own.rootOrThrow(), request.signal);
  return {
    wasOutside,
    // `force` accepts the loss, and must work even if the copy cannot be read. So the rows are not checked then.
    hasUnsentRows: wasOutside && request.force !== true && (await hasUnsentRows(own)),
    stranded: await strandedUnlessForced(own, request),
    isOutside: departures.isOutside(own.rootOrThrow()),
    isDestroyed: lifecycle.isDestroyed(own.entry!),
    isMoving: own.isMoving,
  };
}

/** The account goes last, because a repeated deletion needs its lists of teams and former accounts. */
async function endAll(own: OwnAccount, plan: DeletionPlan, request: LeaveRequest): Promise<void> {
  const { catalog, lifecycle } = own.ports;
  for (const team of plan.toLeave) {
    // `leaveAsPerson` repeats the checks of the plan, because the person's other devices may have written since.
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
  // This device is still a member of these teams, for example because `force` has skipped one that could not sync. So
  // it keeps their copies, and warns of them.
  const keptTeams = teams.filter((root) => own.isActive(root));
  const ended = [...teams, ...formerAccountCopies(own)].filter((root) => !own.isActive(root));

  const warnings = [...keysLeftBehind(own, teams), ...keptTeams.map(teamNotLeft)];
  for (const root of [...ended, own.rootOrThrow()]) {
    if (await deliverEnding(own, root, request.signal)) continue;
    if (request.force !== true) throw notSynced(own, root);
    warnings.push(teams.includes(root) ? personStays(root) : ACCOUNT_STAYS);
  }
  // Writes are *stranded* if a team has removed this device before it got them. The syncs above may have shown that.
  await assertNoStrandedData(own, request);

  for (const root of ended) await removeCopy(own, root);
  // An *absence* is a local mark that makes the device try to get back into a team. Clearing it ends those attempts.
  for (const team of [...listed, ...enteringTeams(inventory)]) await setAbsence(inventory, team, undefined);
  // The phrase goes before the account's copy. If a crash left only the phrase, the next account would be created from
  // it, and so would be the deleted one again.
  await own.phrase.deleteUnsaved();
  await discardAccount(own);
  return warnings;
}

/**
 * Names the person's keys that stay in the teams which this device has left. The copies of the teams show those keys,
 * so a repeated deletion names them too. Only the device that has destroyed the account does this, because the copies
 * on other devices may be outdated.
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

function personStays(root: Store): Reason {
  const team = teamName(root);
  return coded("team-not-left", { team }, `nobody in "${team}" has heard of the deletion, so you stay in it`);
}
