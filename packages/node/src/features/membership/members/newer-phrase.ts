/**
 * Keeps the removal of a device from taking along a recovery phrase that its user may depend on (accounts.md).
 *
 * Say Ben loses his phrase, and makes a *newer* one on his phone. Removing the phone also removes that phrase, and all
 * devices that were recovered with it. That would lock Ben out. But if a thief has made the newer phrase, it must go.
 * Ben's laptop cannot tell the two cases apart, so it asks for the earlier phrase. Ben still has that after a theft.
 */
import type { Store } from "@lattice/kernel";
import { advice, coded, codeIn, LatticeError, reason, type PubKey, type Reason } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { teamName } from "../../../stores/store-name.ts";

/** The advice for a user who has made the newer phrase: switch this device to it. */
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

/**
 * Throws if `warnings` has the one of `takesNewerPhrase`. `alternative` is a further way out, which ends the message.
 */
export function assertKeepsNewerPhrase(warnings: readonly Reason[], alternative: Reason = ""): void {
  const warning = warnings.find((each) => codeIn(each)?.code === "newer-phrase");
  if (warning === undefined) return;
  const text = reason`${warning}; if it is a thief's, ${advice("give-phrase", "give the phrase")} that this device uses${alternative}`;
  throw new LatticeError("permission-denied", coded("phrase-needed", {}, text));
}
