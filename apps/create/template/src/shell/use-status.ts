import { useLive, useSnapshot, useTeam } from "@lattice/react";
import { account, app } from "../app.ts";
import { useIsActionRunning, useIsMoving } from "./running-actions.ts";

const status = (tone: "good" | "idle" | "warning", label: string, text: string) => ({ tone, label, text });

/** One answer for the team and the account: would anything be lost with this device? */
export function useStatus() {
  const team = useLive(useTeam(app).status);
  const { value: own, isReady } = useSnapshot(account.status);
  const isRunning = useIsActionRunning();
  const isMoving = useIsMoving();
  if (!isReady) return status("idle", "Opening…", "The copy on this device is opening.");
  if (team.membership !== "member")
    return status("warning", "Not syncing", "This device is no longer in the team. You see its last copy.");
  if (!team.isOnline)
    return team.isSaved
      ? status("idle", "Offline", "You can keep working. Your changes sync when you are online again.")
      : status(
          "warning",
          "Offline, unsaved",
          "Some changes are only on this device until you are online again.",
        );
  if (isMoving) return status("idle", "Saving…", "Your teams are moving to another account.");
  if (own.state === "ended")
    return status(
      "warning",
      "No account",
      "This team still syncs, but your account has ended on this device.",
    );
  if (!own.isPhraseSaved)
    return status(
      "warning",
      "Account not saved",
      "If this browser loses its data, you lose access to your teams.",
    );
  if (team.isSaved && own.isSaved)
    return status("good", "Saved", "You can sign in on any device, and get everything back.");
  return !isRunning &&
    (own.problems.length > 0 || team.problems.some(({ code }) => /^(quota|keeper|file)/.test(code)))
    ? status("warning", "Not all saved", "Signing in on another device would not bring everything back yet.")
    : status("idle", "Saving…", "Your latest changes are on their way.");
}
