/**
 * The warnings about a device's move from one account to another (accounts.md).
 *
 * A move takes along one device, and adds the new account's phrase to its teams. Some things stay behind, and the new
 * phrase cannot remove devices that are older than it. The device that has moved warns of that. The devices that have
 * not moved warn when they see a phrase that they do not know.
 */
import type { Store } from "@lattice/kernel";
import { advice, coded, equalBytes, reason, type PubKey, type Reason } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { CUT_WARNING_MS } from "../../../../limits.ts";
import { teamName } from "../../../../stores/store-name.ts";
import { FOLLOW_PHRASE } from "../../members/newer-phrase.ts";
import { passkeyBoxes } from "../../passkeys/stored-boxes.ts";
import { needsLostPhrase, removalAdvice, turnToSeniors } from "../../people/rank/seniors.ts";
import type { OwnAccount } from "../own-account.ts";
import { deviceSelector } from "../selectors.ts";
import { lostRecoveryKeys, newerRecoveryKeys, usableRecoveryKeys } from "./former-phrases.ts";

export const MOVE_UNFINISHED: Reason = coded(
  "move-unfinished",
  {},
  reason`this device has not finished its move from another account: ${advice("save-account", "save the account")}`,
);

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

/** `ownKeepers` are the keepers that hold an account under a token of its own, and not for the sake of a team. */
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
 * Names the teams in which the new phrase cannot remove this device, not even through a *former phrase*: one of an
 * earlier account, whose words the new account keeps.
 */
function phraseAddedLate(own: OwnAccount): Reason[] {
  const isLate = (root: Store): boolean =>
    !usableRecoveryKeys(own.notes, root).some((key) => root.roster.mayRevoke(key, root.author));
  const teams = own.teams().filter(isLate).map(teamName).join(", ");
  const text = `in ${teams}, the old phrase still works, and the new one can remove only the devices that you add from now on`;
  return teams ? [coded("phrase-added-late", { teams }, text)] : [];
}

/**
 * Warns if another device has added a phrase to a team. This device cannot tell its user's move from a theft, so the
 * advice goes by the phrase that the user has.
 */
export function newerPhraseFindings(own: OwnAccount, root: Store): Reason[] {
  const maker = newerPhraseMaker(own, root);
  if (maker === undefined) return [];
  const { key: admitter, name: device } = maker;
  const remove = advice("remove-from-account", "remove that device", deviceSelector(own, admitter));
  const removable = { targets: [admitter], lostPhrases: lostRecoveryKeys(own.notes, root) };
  const otherwise = removalAdvice(root, removable, reason`${remove} with your phrase`);
  const text = reason`${device} has given you a newer phrase: if you have it, ${FOLLOW_PHRASE}; if it is a thief's, ${otherwise}`;
  return [coded("newer-phrase", { team: teamName(root), device }, text)];
}

/** The device that has added the first of the newer phrases to a root. */
export function newerPhraseMaker(own: OwnAccount, root: Store): { key: PubKey; name: string } | undefined {
  const { system } = root;
  // Later phrases may come from devices that the oldest has admitted, and then go with it.
  const [recoveryKey] = newerRecoveryKeys(own.notes, root);
  if (recoveryKey === undefined) return undefined;
  // The key is present, so the log has its admission.
  const key = system.op(system.admissionOf(recoveryKey)!)!.author as PubKey;
  return { key, name: deviceNameIn(root, key) };
}

/**
 * Whether it would take a lost phrase to remove this device from the team: the person has lost one, and none of their
 * other phrases and devices outranks the device. It is then useless to advise a removal.
 */
export function outranksAccount(own: OwnAccount, root: Store, device: PubKey): boolean {
  const keys = [...usableRecoveryKeys(own.notes, root), ...own.devices];
  const hasLostPhrase = lostRecoveryKeys(own.notes, root).length > 0;
  return hasLostPhrase && !keys.some((key) => root.roster.mayRevoke(key, device));
}

/**
 * Warns of a device that `outranksAccount`, and that the account has removed but the team still has. If the phrase
 * stays lost, the warning would never end. It therefore stops once the device has been silent for a week.
 */
export function outrankedFindings(own: OwnAccount, root: Store, device: PubKey): Reason[] {
  const { clock, holdings } = own.ports;
  if (clock.now() - holdings.activeMs(root, device) >= CUT_WARNING_MS) return [];
  const member = deviceNameIn(root, device);
  const remedy = turnToSeniors(root, [device]) ?? advice("copy-store", "copy the team");
  const removable = { targets: [device], lostPhrases: lostRecoveryKeys(own.notes, root) };
  const ifFound = needsLostPhrase(root, removable)
    ? reason`remove it with ${advice("give-earlier-phrase", "your earlier phrase", shortForm(device))} if you find that, or `
    : "";
  const text = reason`${member} is older than your phrase, so it stays in this team: if it is stolen, ${ifFound}${remedy}`;
  return [coded("outranked", { member }, text)];
}

function deviceNameIn({ system }: Store, device: PubKey): string {
  return system.deviceName(device) || shortForm(device);
}
