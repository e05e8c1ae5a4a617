/** Chooses the texts for the end of a team or of the account. */
import type { AccountStatus } from "@lattice/app";
import type { EndedTeam } from "@lattice/react";

export type AccountEnd = "accountDeleted" | "deviceRemoved";

/** The state `ended` is not enough, because a sign-out passes through it too. The status has no problems then. */
export function accountEndOf({ problems }: Pick<AccountStatus, "problems">): AccountEnd | undefined {
  if (problems.some(({ code }) => code === "account-deleted")) return "accountDeleted";
  return problems.some(({ code }) => code === "device-removed") ? "deviceRemoved" : undefined;
}

/** The usual hint says how to return, which nobody can do after a deletion. */
export function signOutHintOf(
  status: Pick<AccountStatus, "problems">,
): "signOutHint" | "signOutOfDeletedHint" {
  return accountEndOf(status) === "accountDeleted" ? "signOutOfDeletedHint" : "signOutHint";
}

/** Undefined if the account still has a team that has closed, as after a failure of the node. */
export function teamEndTitle(
  { id, cause }: EndedTeam,
  { state, teams }: Pick<AccountStatus, "state" | "teams">,
): "teamDeleted" | "teamClosed" | "signedOut" | undefined {
  if (cause === "deleted") return "teamDeleted";
  if (state === "none") return "signedOut";
  return teams.some((team) => team.id === id && team.state === "member") ? undefined : "teamClosed";
}
