/**
 * Keeps the removal of a device from taking along a phrase that its user may depend on (accounts.md).
 *
 * A user who has lost their phrase makes a *newer* one on one device. That phrase goes with the device, and so do all
 * devices that were recovered with it. That is right after a theft, and otherwise locks the user out. Their other
 * devices cannot tell which it is, but the user's phrase can: the owner of a stolen device still has the earlier one.
 */
import type { Store } from "@lattice/kernel";
import { advice, coded, codeIn, LatticeError, reason, type PubKey, type Reason } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { teamName } from "../../../stores/store-name.ts";

/** The advice for a user whose own phrase the newer one is. */
export const FOLLOW_PHRASE = advice(
  "bring-teams",
  "recover here with it, and bring the teams along",
  "recover",
);

/** The warning of a dry run. `devices` are those that go, and begin with the one that the user has named. */
export function takesNewerPhrase(root: Store, devices: readonly PubKey[]): Reason {
  const [device = "", ...others] = devices.map((key) => root.system.deviceName(key) || shortForm(key));
  const along = others.length > 0 ? `, and ${others.join(", ")}` : "";
  const text = reason`removing ${device} also removes a newer phrase${along}: if that phrase is yours, first ${FOLLOW_PHRASE}, and then remove the device from the account`;
  return coded("newer-phrase", { team: teamName(root), device }, text);
}

/** Turns that warning into a refusal. `alternative` continues its advice. */
export function assertKeepsNewerPhrase(warnings: readonly Reason[], alternative: Reason = ""): void {
  const warning = warnings.find((each) => codeIn(each)?.code === "newer-phrase");
  if (warning === undefined) return;
  const text = reason`${warning}; if it is a thief's, ${advice("give-phrase", "give the phrase")} that this device uses${alternative}`;
  throw new LatticeError("permission-denied", coded("phrase-needed", {}, text));
}
