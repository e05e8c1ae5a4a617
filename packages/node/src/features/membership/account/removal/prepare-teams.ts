/**
 * Runs during the removal of a stolen device, after the account has revoked it and before the teams do (accounts.md).
 *
 * The thief may have admitted other people, *strangers*, to the account, and may have removed this device from teams.
 * So this step removes the strangers. With the phrase, it also enters each team that this device lacks or is out of,
 * because only a member can remove a device there.
 */
import { advice, assert, coded, codeIn, LatticeError, reason, reasonOf, type Reason } from "@lattice/model";
import { isFormerMemberRefusal } from "../../admitting/refusals.ts";
import { RoleChanges } from "../../members/role-changes.ts";
import type { OwnAccount } from "../own-account.ts";
import type { RemovalPlan, RemovalRequest, PreparedTeams, RemovalParts } from "./removal-plan.ts";
import { strangersIn } from "./unwanted-keys.ts";
import { unmovedDeviceWarnings } from "./unmoved-devices.ts";
import { whyNotEntered, type TeamFailure } from "../teams/team-joiner.ts";

export async function prepareTeams(plan: RemovalPlan, { own, joiner }: RemovalParts): Promise<PreparedTeams> {
  const { phrase, signal, isDryRun } = plan;
  assert(isDryRun !== true, "a dry run removes no stranger and enters no team");
  await removeStrangers(own, plan);
  const notEntered = phrase === undefined ? [] : await joiner.enterAll({ phrase, signal });

  // If the person is out of a team, only an admin can let them back in. Repeating the removal would not help, so such a
  // team is a warning and not a failure.
  const isPersonOut = ({ error }: TeamFailure): boolean => isFormerMemberRefusal(error);
  const warnings = [
    ...plan.warnings,
    ...notEntered.filter(isPersonOut).map(onlyAdminsCanRemove),
    ...unmovedDeviceWarnings(own, plan),
  ];
  const failures = notEntered.filter((each) => !isPersonOut(each)).map(withRemovalAdvice);
  return { plan: { ...plan, warnings }, failures };
}

/** Removes the members of other persons that a thief has admitted to the account, as far as this node may. */
async function removeStrangers(own: OwnAccount, { phrase, signal }: RemovalRequest): Promise<void> {
  const account = own.rootOrThrow();
  for (const member of strangersIn(account)) {
    // It may have gone with the stranger before it.
    if (!account.system.isMember(member)) continue;
    const mayRemove = phrase !== undefined || account.roster.mayRevoke(account.author, member);
    // `force` skips the attempt to fetch what only the stranger holds, which could make the removal fail.
    if (mayRemove) await new RoleChanges(own.ports).remove(account, { member, phrase, force: true, signal });
  }
}

function onlyAdminsCanRemove({ team }: TeamFailure): Reason {
  const text = `your phrase is no longer in "${team}", so only its admins can remove the device there`;
  return coded("team-missing", { team }, text);
}

/** Gives the failure of a join the advice that suits a removal. */
function withRemovalAdvice({ team, error }: TeamFailure): TeamFailure {
  const withText = (text: Reason) => ({ team, error: new LatticeError(error.code, text, { cause: error }) });
  // A join advises force if every reachable copy of the team is outdated, but a removal never accepts an older state.
  if (codeIn(reasonOf(error))?.code === "member-behind")
    return withText(reason`${whyNotEntered(error)}: start a device that has them, and repeat the removal`);
  if (error.code !== "invite-invalid") return { team, error };
  // `invite-invalid` comes from a peer that does not know the phrase. A keeper may have lost the person's removal, or
  // the team may have left that keeper. Only the user knows whether they are still in the team, so it stays a failure,
  // but with a way out.
  const leave = advice("leave-team", "leave it", team);
  return withText(reason`${reasonOf(error)}; if you are no longer in the team, ${leave}`);
}
