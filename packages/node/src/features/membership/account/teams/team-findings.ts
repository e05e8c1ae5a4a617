/**
 * Finds what needs the user's attention in one team of their account. The node's status shows these *findings*.
 *
 * An account promises that its phrase brings the team back, and that the team has the same devices of the person as the
 * account. Each finding says where that fails. A thief may have caused it, so the node repairs nothing unasked, but
 * advises the user. `root` is the team's top store.
 */
import type { Store } from "@lattice/kernel";
import { advice, coded, reason, toHex, type PubKey, type Reason } from "@lattice/model";
import { teamName } from "../../../../stores/store-name.ts";
import { isOutIndividually } from "../../people/former-keys.ts";
import { isMigrated, NOT_MIGRATED } from "../../people/migration/assert-migrated.ts";
import { canRecoverWith } from "../../people/add-phrase.ts";
import { newerRecoveryKeys } from "../move/former-phrases.ts";
import { newerPhraseFindings, outrankedFindings, outranksAccount } from "../move/move-findings.ts";
import type { OwnAccount } from "../own-account.ts";
import { isAddedByRemovedDevice } from "../own/notes.ts";
import { wasRemoved } from "../removal/unwanted-keys.ts";
import { deviceSelector, teamSelector } from "../selectors.ts";
import { isRoleUnconfirmed } from "./unconfirmed-role.ts";

/** The account promises nothing for a team that it does not list. But a removed device must be out of that one too. */
export function teamFindings(own: OwnAccount, root: Store): Reason[] {
  const account = own.root;
  if (account === undefined || own.whyEnded !== undefined || !own.isActive(root)) return [];
  const stillInTeam = root.system
    .devicesOf(root.author)
    .filter((device) => wasRemoved(account, device))
    .flatMap((device) => deviceStillInTeam(own, root, device));
  if (!own.hasTeam(root)) return stillInTeam;

  // A device may be stolen if another key has removed it while its person has stayed. A sign-out suggests no theft, nor
  // does the removal of the whole person.
  const stillInAccount = own.devices
    .filter((device) => isOutIndividually(root.system, device) && wasRemoved(root, device))
    .map((device) => deviceStillInAccount(own, root, device));
  return [
    ...stillInTeam,
    ...stillInAccount,
    ...newerPhraseFindings(own, root),
    ...addedByRemovedDevice(own, root),
    ...notCoveredByPhrase(own, root),
    ...(isRoleUnconfirmed(own, root) ? [roleUnconfirmed(root)] : []),
  ];
}

function deviceStillInTeam(own: OwnAccount, root: Store, key: PubKey): Reason[] {
  // In this team, only a phrase that the user has lost could remove the device. Repeating the removal would fail.
  if (outranksAccount(own, root, key)) return outrankedFindings(own, root, key);
  const device = own.nameOf(key);
  const remove = advice("remove-from-account", "remove it again", deviceSelector(own, key));
  const text = reason`${device} was removed from the account, but is still in this team: unless a thief has done that, ${remove}`;
  return [coded("device-still-in-team", { device, key: toHex(key), team: teamName(root) }, text)];
}

function deviceStillInAccount(own: OwnAccount, root: Store, key: PubKey): Reason {
  const device = own.nameOf(key);
  const remove = advice("remove-from-account", "remove it from the account", deviceSelector(own, key));
  const text = reason`${device} was removed from this team, but gets all future teams of the account: if it is stolen, ${remove}`;
  return coded("device-still-in-account", { device, key: toHex(key), team: teamName(root) }, text);
}

function addedByRemovedDevice(own: OwnAccount, root: Store): Reason[] {
  const listed = own.listed(root)!;
  if (!isAddedByRemovedDevice(listed)) return [];
  const team = teamName(root);
  // A thief who has created the team has made this person its only owner, who cannot leave.
  const isOnlyOwner = root.roster.isLastOwner(root.author, { isPerson: true });
  const selector = teamSelector(own, listed);
  const end = isOnlyOwner
    ? advice("destroy", "destroy it", selector)
    : advice("leave-team", "leave it", selector);
  const text = reason`a removed device has added this team to the account: ${end}, or ${advice("save-account", "save the account")} if you know it`;
  return [coded("team-doubtful", { team }, text)];
}

/** A recovery from another device or a backup may have missed the person's removal from the team. */
function roleUnconfirmed(root: Store): Reason {
  const text = reason`your role is unconfirmed, because the recovery has used a copy that may be outdated: ${advice("sync", "sync")} when another person of the team is online; if they refuse this device, you were probably removed, and your writes do not count`;
  return coded("role-unconfirmed", { team: teamName(root) }, text);
}

/** Warns unless the account's phrase *covers* the team: has a recovery key there, which can admit a new device. */
export function notCoveredByPhrase(own: OwnAccount, root: Store): Reason[] {
  const { phraseKey } = own.notes;
  // The phrase's public key is unknown while this node cannot decrypt the account's notes.
  if (phraseKey === undefined || canRecoverWith(root, phraseKey)) return [];
  // Another device has replaced the phrase, and `newerPhraseFindings` has the next step.
  if (own.hasTeam(root) && newerRecoveryKeys(own.notes, root).length > 0) return [];
  // A team of an earlier release takes no phrase until an admin's node has *migrated* it to the present rules.
  const remedy = isMigrated(root) ? advice("save-account", "save the account") : NOT_MIGRATED;
  const text = reason`the account's phrase does not cover this team: ${remedy}`;
  return [coded("team-not-in-account", { team: teamName(root) }, text)];
}
