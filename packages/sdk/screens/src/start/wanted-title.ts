import type { AccountStatus, LatticeError } from "@lattice/app";

/** Whether the error says only that the team is not on this device. `opening` is the code after a preview. */
export function lacksTeam(error: LatticeError | undefined): boolean {
  return (error?.details["opening"] ?? error?.code) === "not-found";
}

/** Chooses the title for the team that the address names, while that is not open. */
export function wantedTitle(
  id: string,
  {
    state,
    isOnline,
    isPhraseSaved,
    teams,
    problems,
  }: Omit<AccountStatus, "name" | "isSaved" | "devices" | "passkeyCount">,
  error: LatticeError | undefined,
): "opening" | "cannotOpenTeam" | "teamNotHere" | "notInTeam" | "signInForLink" {
  if (error && !lacksTeam(error)) return "cannotOpenTeam";
  const team = teams.find((each) => each.id === id);
  // The provider opens only such a team by itself.
  if (team?.state === "member") return "opening";
  const isOut = problems.some(({ code, data }) => code === "not-in-team" && data.team === team?.name);
  // A notice says how to get it.
  if (team?.state === "missing" && !isOut) return "cannotOpenTeam";
  if (!isPhraseSaved && teams.length === 0) return "signInForLink";
  // Another device may have added the team since this one was last online.
  return team === undefined && state === "active" && !isOnline ? "teamNotHere" : "notInTeam";
}
