/** The warnings of a device that has just moved to another account: some things stay behind (accounts.md). */
import type { Store } from "@lattice/kernel";
import { advice, coded, equalBytes, reason, type PubKey, type Reason } from "@lattice/model";
import { teamName } from "../../../../stores/store-name.ts";
import { passkeyBoxes } from "../../passkeys/stored-boxes.ts";
import type { OwnAccount } from "../own-account.ts";
import { formerRecoveryKeys, usableRecoveryKeys } from "./former-phrases.ts";
import { deviceNameIn } from "./move-findings.ts";

export const MOVE_EACH_DEVICE: Reason = reason`to move each one that you still have, ${advice("link-device", "make a link")} here, and ${advice("bring-teams", "bring its teams along")} when it joins`;

/** What is left for the user to do at the end of a move out of the account `former`. */
export function moveWarnings(own: OwnAccount, former: Store): Reason[] {
  return [
    ...passkeysLeftBehind(former),
    ...tokenLeftBehind(own, former),
    ...devicesLeftBehind(own, former),
    ...phraseAddedLate(own),
  ];
}

/** A passkey opens only the old phrase. The devices that have not moved may still need it. */
function passkeysLeftBehind(former: Store): Reason[] {
  if (passkeyBoxes(former).length === 0) return [];
  const text =
    "the passkeys of the old account do not open this one: once all your devices have moved, delete them";
  return [coded("passkeys-not-moved", {}, text)];
}

/**
 * A keeper usually holds an account because it holds one of its teams. `ownKeepers` hold it under an access token of
 * the account's own, which does not move.
 */
function tokenLeftBehind(own: OwnAccount, former: Store): Reason[] {
  const hadToken = own.notesOf(former).ownKeepers.size > 0;
  if (!hadToken || own.notes.ownKeepers.size > 0) return [];
  const text = reason`the keeper's token stays with the old account: ${advice("keep-account", "give this one a token of its own")}`;
  return [coded("account-not-kept", {}, text)];
}

function devicesLeftBehind(own: OwnAccount, former: Store): Reason[] {
  const hasMoved = (key: PubKey): boolean => own.devices.some((each) => equalBytes(each, key));
  const devices = former.system
    .memberKeys()
    .filter((key) => !hasMoved(key))
    .map((key) => deviceNameIn(former, key))
    .join(", ");
  const text = reason`still in the old account: ${devices}; ${MOVE_EACH_DEVICE}`;
  return devices ? [coded("devices-not-moved", { devices }, text)] : [];
}

/**
 * Names the teams in which the new phrase cannot remove this device, because a key can remove only younger keys of its
 * person. A team is not named if a *former phrase* can do it: one of an earlier account, whose words the new account
 * keeps.
 */
export function phraseAddedLate(own: OwnAccount): Reason[] {
  const isLate = (root: Store): boolean =>
    !usableRecoveryKeys(own.notes, root).some((key) => root.roster.mayRevoke(key, root.author));
  // Any role includes reading, so this asks whether an old phrase still has a role.
  const hasOldPhrase = (root: Store): boolean =>
    formerRecoveryKeys(own.notes, root).some((key) => root.roster.can(key, "read"));
  return [...Map.groupBy(own.teams().filter(isLate), hasOldPhrase)].map(([isOldValid, roots]) => {
    const teams = roots.map(teamName).join(", ");
    const subject = isOldValid ? "the old phrase still works, and the new one" : "the new phrase";
    const text = `in ${teams}, ${subject} can remove only the devices that you add from now on`;
    return coded("phrase-added-late", { teams }, text);
  });
}
