/**
 * Removes a device from all teams on this node, once the account has revoked it (accounts.md). A stolen device must
 * lose as much access as possible. So this includes teams that the account does not list, and a failure in one team
 * does not stop the others, unless the user has cancelled.
 *
 * An old account that this device is moving out of is not a team, and is skipped. A dry run only reports what would
 * happen.
 */
import { advice, coded, equalBytes, LatticeError, reason, type Reason } from "@lattice/model";
import { teamName } from "../../../../stores/store-name.ts";
import { needsPhrase } from "../phrase-errors.ts";
import type { Removal, RemovalPlan, TeamRemoval, PreparedTeams, RemovalParts } from "./removal-plan.ts";
import { removeFromTeam } from "./remove-from-team.ts";
import { warnOnceOfNewerPhrase } from "./removed-phrases.ts";
import { missingTeams } from "../teams/team-copies.ts";

export async function removeFromTeams(
  { plan, failures }: PreparedTeams,
  parts: RemovalParts,
): Promise<Removal> {
  const { own, account } = parts;
  const accounts = [account, own.formerEntry?.store];
  const roots = own.ports.catalog
    .open()
    .filter((root) => root.parent === undefined && !accounts.includes(root));
  const attempts = roots.map((root) => {
    const team = teamName(root);
    return removeFromTeam(own, root, plan).catch((error: unknown) => {
      plan.signal.throwIfAborted();
      failures.push({ team, error: LatticeError.from(error) });
      return [];
    });
  });
  const teams = (await Promise.all(attempts)).flat().sort((a, b) => (a.team < b.team ? -1 : 1));

  // Without the phrase, each team that this device lacks is a failure. With it, `prepareTeams` has already reported the
  // teams that it could not enter. A dry run skips that step, so it cannot preview the missing teams. A missing preview
  // deserves a warning only for a cut in the past, which may undo other people's admissions there.
  const warnings = [...plan.warnings];
  for (const { name: team } of missingTeams(own)) {
    if (plan.phrase === undefined) failures.push({ team, error: needsPhrase("it is not on this device") });
    else if (plan.isDryRun && plan.sinceMs !== undefined) warnings.push(notPreviewed(team));
  }
  if (plan.isDryRun) warnings.push(...otherDevicesThatGo(plan, teams));
  const devices = plan.devices.map(plan.nameOf);
  return warnOnceOfNewerPhrase({ devices, teams, failures, warnings });
}

/**
 * Warns of the devices that go with the named one. A team may have devices that the account does not know, such as
 * those that a newer phrase has admitted.
 */
function otherDevicesThatGo(plan: RemovalPlan, teams: readonly TeamRemoval[]): Reason[] {
  const ofAccount = plan.revoked.filter((key) => !equalBytes(key, plan.device)).map(plan.nameOf);
  const ofTeams = teams.flatMap(({ device, names }) =>
    // The first name is that of the entry's own device, and the user knows already that `plan.device` goes.
    equalBytes(device, plan.device) ? names.slice(1) : names,
  );
  const devices = [...new Set([...ofAccount, ...ofTeams])].join(", ");
  const text = `this also removes ${devices}, which ${plan.nameOf(plan.device)} has added`;
  return devices ? [coded("would-remove", { devices }, text)] : [];
}

function notPreviewed(team: string): Reason {
  const text = reason`"${team}" is not on this device, and may lose people and writes too: to see which, first ${advice("recover-account", "enter with the phrase")}`;
  return coded("team-missing", { team }, text);
}
