/**
 * The lasting warnings about a device's move from one account to another (accounts.md).
 *
 * A move takes along one device, and adds the new account's recovery phrase to its teams. A key *outranks* the younger
 * keys of its person, and can remove only those. So that phrase cannot remove older devices.
 *
 * Say Ann moves her laptop, but not her phone. The phone then sees a phrase in her teams that its account does not
 * know. That is a *newer phrase*. An old phrase is *lost* if the move could not take its words along.
 */
import type { Store } from "@lattice/kernel";
import { advice, coded, reason, type PubKey, type Reason } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { CUT_WARNING_MS } from "../../../../limits.ts";
import { teamName } from "../../../../stores/store-name.ts";
import { FOLLOW_PHRASE } from "../../members/newer-phrase.ts";
import { needsLostPhrase, removalAdvice, askSeniorsAdvice } from "../../people/rank/seniors.ts";
import type { OwnAccount } from "../own-account.ts";
import { deviceSelector } from "../selectors.ts";
import { lostRecoveryKeys, newerRecoveryKeys, usableRecoveryKeys } from "./former-phrases.ts";

export const MOVE_UNFINISHED: Reason = coded(
  "move-unfinished",
  {},
  reason`this device has not finished its move from another account: ${advice("save-account", "save the account")}`,
);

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
  // Only the oldest one matters. Later ones may come from devices that it has admitted, and are then removed with it.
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
  // This advises another device or person that may remove it. If there is none, only a copy of the team is rid of it.
  const remedy = askSeniorsAdvice(root, [device]) ?? advice("copy-store", "copy the team");
  const removable = { targets: [device], lostPhrases: lostRecoveryKeys(own.notes, root) };
  const ifFound = needsLostPhrase(root, removable)
    ? reason`remove it with ${advice("give-earlier-phrase", "your earlier phrase", shortForm(device))} if you find that, or `
    : "";
  const text = reason`${member} is older than your phrase, so it stays in this team: if it is stolen, ${ifFound}${remedy}`;
  return [coded("outranked", { member }, text)];
}

export function deviceNameIn({ system }: Store, device: PubKey): string {
  return system.deviceName(device) || shortForm(device);
}
