/**
 * Warns once of the recovery phrases that go with a removed device.
 *
 * A phrase that the device has added is removed with it. That phrase has a separate key in the account and in each
 * team, and the removal in each warns of that key. To the user, these warnings would look like several phrases.
 */
import { coded, codeIn, type Reason } from "@lattice/model";
import type { Removal } from "./removal-plan.ts";

export function warnOnceOfPhrases(removal: Removal, { isDryRun }: { isDryRun: boolean }): Removal {
  const keys = [
    ...keysIn(removal.warnings, "the account"),
    ...removal.teams.flatMap(({ team, outcome }) => keysIn(outcome.warnings ?? [], `"${team}"`)),
  ];
  if (keys.length === 0) return removal;

  // The keys of an unknown phrase do not show whether they belong together, so the text does not count phrases.
  const places = keys.map(({ id, place }) => `${id} in ${place}`).join(", ");
  const fact = `each recovery phrase that the device has added goes with it (one phrase has another id in each place: ${places})`;
  const text = isDryRun ? `${fact}: unless it is a thief's, keep it by these ids` : fact;
  const ids = keys.map(({ id }) => id).join(", ");

  const rest = keepWarnings(removal, (warning) => removedPhraseIn(warning) === undefined);
  return { ...rest, warnings: [...rest.warnings, coded("removes-phrase", { ids }, text)] };
}

/**
 * Keeps only one warning of a *newer phrase*: one that a device has added, and that the account does not know. A team's
 * warning is preferred to the account's, because it names more devices.
 */
export function warnOnceOfNewerPhrase(removal: Removal): Removal {
  const isOfNewerPhrase = (warning: Reason): boolean => codeIn(warning)?.code === "newer-phrase";
  const ofTeams = removal.teams.flatMap(({ outcome }) => outcome.warnings ?? []);
  const first = [...ofTeams, ...removal.warnings].find(isOfNewerPhrase);
  return keepWarnings(removal, (warning) => warning === first || !isOfNewerPhrase(warning));
}

function keepWarnings(removal: Removal, stays: (warning: Reason) => boolean): Removal {
  const teams = removal.teams.map(({ outcome, ...team }) => ({
    ...team,
    outcome: { ...outcome, warnings: outcome.warnings?.filter(stays) ?? [] },
  }));
  return { ...removal, teams, warnings: removal.warnings.filter(stays) };
}

/** Returns the id of the recovery key that a warning of one root is about. Undefined for any other warning. */
export function removedPhraseIn(warning: Reason): string | undefined {
  const problem = codeIn(warning);
  return problem?.code === "removes-phrase" ? String(problem.data["ids"]) : undefined;
}

function keysIn(warnings: readonly Reason[], place: string): { id: string; place: string }[] {
  return warnings.flatMap((warning) => removedPhraseIn(warning) ?? []).map((id) => ({ id, place }));
}
