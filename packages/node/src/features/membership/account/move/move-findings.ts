/** What a move leaves to its user: on the device that has moved, and on those that have not. */
import type { Store } from "@lattice/kernel";
import { advice, coded, equalBytes, reason, type PubKey, type Reason } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { CUT_WARNING_MS } from "../../../../limits.ts";
import { teamName } from "../../../../stores/store-name.ts";
import { passkeyBoxes } from "../../passkeys/stored-boxes.ts";
import type { OwnAccount } from "../own-account.ts";
import { keysAtHand, lostPhrases, newerPhraseIn } from "./former-phrases.ts";

export const MOVE_UNFINISHED: Reason = coded(
  "move-unfinished",
  {},
  reason`this device has not finished its move from another account: ${advice("save-account", "save the account")}`,
);

export function moveWarnings(own: OwnAccount, former: Store): Reason[] {
  const isLeft = (key: PubKey): boolean => !own.devices.some((each) => equalBytes(each, key));
  const devices = former.system
    .memberKeys()
    .filter(isLeft)
    .map((key) => nameIn(former, key))
    .join(", ");
  const isLate = (root: Store): boolean =>
    !keysAtHand(own.notes, root).some((key) => root.roster.mayRevoke(key, root.author));
  const teams = own.teams().filter(isLate).map(teamName).join(", ");
  const left = reason`still in the old account: ${devices}; to move each one that you still have, ${advice("link-device", "make a link")} here, and ${advice("bring-teams", "bring its teams along")} when it joins`;
  const late = `in ${teams}, the old phrase still works, and the new one can remove only the devices that you add from now on`;
  const lacksToken = own.notesOf(former).ownKeepers.size > 0 && own.notes.ownKeepers.size === 0;
  const token = reason`the keeper's token stays with the old account: ${advice("keep-account", "give this one a token of its own")}`;
  const passkeys =
    "the passkeys of the old account do not open this one: once all your devices have moved, delete them";
  return [
    ...(passkeyBoxes(former).length > 0 ? [coded("passkeys-not-moved", {}, passkeys)] : []),
    ...(lacksToken ? [coded("account-not-kept", {}, token)] : []),
    ...(devices ? [coded("devices-not-moved", { devices }, left)] : []),
    ...(teams ? [coded("phrase-added-late", { teams }, late)] : []),
  ];
}

export function newerPhraseFindings(own: OwnAccount, root: Store): Reason[] {
  const key = newerPhraseIn(own.notes, root);
  if (key === undefined) return [];
  const device = nameIn(root, root.system.op(root.system.admissionOf(key)!)!.author as PubKey);
  const text = reason`${device} has given you a newer phrase: if that was you, make a link there, join with it here, and ${advice("bring-teams", "bring the teams along")}; otherwise ${advice("remove-from-account", "remove that device", device)}`;
  return [coded("newer-phrase", { team: teamName(root), device }, text)];
}

/** For a removed device that only a lost phrase could take out of a team; otherwise undefined. A dead one is no reason to warn on. */
export function outrankedFindings(own: OwnAccount, root: Store, device: PubKey): Reason[] | undefined {
  const { clock, holdings } = own.ports;
  const keys = [...keysAtHand(own.notes, root), ...own.devices];
  if (lostPhrases(own.notes, root).length === 0 || keys.some((key) => root.roster.mayRevoke(key, device)))
    return undefined;
  if (clock.now() - holdings.activeMs(root, device) >= CUT_WARNING_MS) return [];
  const member = nameIn(root, device);
  const text = reason`${member} is older than your phrase, so it stays in this team: if it is stolen, ask an admin that outranks it, or ${advice("copy-store", "copy the team")}`;
  return [coded("outranked", { member }, text)];
}

function nameIn({ system }: Store, device: PubKey): string {
  return system.deviceName(device) || shortForm(device);
}
