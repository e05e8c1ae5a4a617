import { useLive, useSnapshot, useTeam } from "@lattice/react";
import { account, app } from "../app.ts";

const status = (tone: "good" | "idle" | "warning", label: string, text: string) => ({ tone, label, text });

/** One answer for the team and the account: would anything be lost with this device? */
export function useStatus() {
  const team = useLive(useTeam(app).status);
  const { value: own, isReady } = useSnapshot(account.status);
  if (!isReady) return status("idle", "Opening…", "The copy on this device is opening.");
  if (team.membership !== "member" || own.state === "ended")
    return status("warning", "Not syncing", "This device is no longer in the team. You see its last copy.");
  if (!team.isOnline)
    return team.isSaved
      ? status("idle", "Offline", "You can keep working. Your changes sync when you are online again.")
      : status(
          "warning",
          "Offline, unsaved",
          "Some changes are only on this device until you are online again.",
        );
  if (!own.isPhraseSaved)
    return status(
      "warning",
      "Account not saved",
      "Your changes reach the team, but only this browser lets you in.",
    );
  if (team.isSaved && own.isSaved)
    return status("good", "Saved", "You can sign in on any device, and get everything back.");
  return team.problems.length + own.problems.length > 0
    ? status("warning", "Not all saved", "Signing in on another device would not bring everything back yet.")
    : status("idle", "Saving…", "Your latest changes are on their way.");
}
