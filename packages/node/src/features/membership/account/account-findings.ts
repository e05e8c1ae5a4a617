/**
 * Finds what needs the user's attention in an account, and in each of its teams. The node's status and the account's
 * status show these *findings*.
 *
 * An *account* is an encrypted store that lists one person's teams and devices. It promises that one recovery phrase
 * brings back all those teams, and that one removal takes a stolen device out of all of them. Each finding says where
 * that promise fails. The change behind it may be a thief's, so the node does not repair it unasked, but advises the
 * user.
 *
 * A *keeper* is a server that stores encrypted copies. A *root* is a store without a parent: a team, or the account
 * itself.
 */
import type { Store } from "@lattice/kernel";
import { advice, coded, codeIn, reason, storeIdOf, toHex, type PubKey, type Reason } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { teamName } from "../../../stores/store-name.ts";
import { isOutIndividually } from "../people/former-keys.ts";
import { isMigrated, NOT_MIGRATED } from "../people/migration/assert-migrated.ts";
import { canRecoverWith } from "../people/add-phrase.ts";
import { isAddedByRemovedDevice, type ListedTeam } from "./account-notes.ts";
import type { AccountParts } from "./account-parts.ts";
import { newerRecoveryKeys } from "./move/former-phrases.ts";
import {
  MOVE_UNFINISHED,
  newerPhraseFindings,
  outrankedFindings,
  outranksAccount,
} from "./move/move-findings.ts";
import type { OwnAccount } from "./own-account.ts";
import { strangersIn, wasRemoved } from "./removal/unwanted-keys.ts";
import { deviceSelector, teamSelector } from "./selectors.ts";
import { missingTeams } from "./teams/team-copies.ts";
import { isRoleUnconfirmed } from "./teams/unconfirmed-role.ts";
import { isPersonOut } from "./teams/team-settings.ts";

const KEYS_MISSING = reason`this device lacks keys of its account, and so may lack teams: start another device of yours, or ${advice("recover-account", "recover with the phrase")}`;

/**
 * The findings about the account itself. `isAsked` is true if the user has asked for the account's status. Otherwise
 * they may not know that they have an account.
 */
export function accountFindings(parts: AccountParts, { isAsked = false } = {}): Reason[] {
  const { own } = parts;
  const { root, whyEnded } = own;
  const { whyUnsaved } = own.phrase;
  if (whyEnded !== undefined) return [whyEnded];
  // An unused account holds nothing that could be lost, so not even its unsaved phrase is worth a warning.
  if (root === undefined || own.isUnused) return [];
  return [
    // An *implicit* account was created without the user's request, so its phrase is mentioned only if they ask.
    ...(whyUnsaved && (isAsked || !own.isImplicit) ? [whyUnsaved] : []),
    ...keeperFindings(parts, root),
    ...absentTeams(parts)
      // A copy that does not open already has a warning in the node's status.
      .filter(({ genesisHash }) => isAsked || !own.ports.catalog.byGenesis(genesisHash)?.problem)
      .map((listed) => teamMissing(parts, listed)),
    ...strangersIn(root).map(strangerInAccount),
    ...(own.isMoving ? [MOVE_UNFINISHED] : []),
  ];
}

/**
 * Says why no keeper will go on holding the account. A keeper holds an account only as the *guest* of a team that it
 * holds, unless the account has its own token there. The keeper is *wanted* if it holds such a team, or the account has
 * such a token.
 */
export function keeperFindings({ own, keepers }: AccountParts, root: Store): Reason[] {
  const present = own.ports.membership.keepersOf(root);
  const withToken = advice("keep-account", "give the account a token of its own");
  if (present.some((each) => keepers.isWanted(each))) return [];
  // The teams are listed in encrypted notes, so a device that lacks the keys (`locked`) knows of no team.
  if (present.length > 0 && root.gate.find("locked")) return [KEYS_MISSING];
  if (present.length > 0) {
    const text = reason`no team of the account is on its keeper, which deletes it 30 days after the last has gone: join a team, or ${withToken}`;
    return [coded("account-without-team", {}, text)];
  }

  // Devices ask the keepers of their teams to take the account. If no such request has failed, there has been no keeper
  // to ask. A team without a keeper is the user's choice, so it is not a finding, and only the account's status
  // mentions it.
  const why = keepers.whyRequestFailed;
  if (why === undefined) return [];
  // A token would not help on an outdated keeper.
  if (codeIn(why)?.code === "keeper-outdated") return [reason`no keeper has the account, because ${why}`];
  return [coded("account-not-kept", {}, reason`no keeper has the account (${why}): ${withToken}`)];
}

/** The teams that this device lacks, and those of which it has only the copy from before it left. */
function absentTeams({ own, joiner }: AccountParts): ListedTeam[] {
  const left = [...own.notes.teams.values()].filter((listed) => joiner.isLeftBehind(listed));
  return [...new Set([...missingTeams(own), ...left])];
}

/** Says why a team that the account lists is not on this device, and what to do. */
export function teamMissing({ own, joiner }: AccountParts, listed: ListedTeam): Reason {
  if (joiner.isLeftBehind(listed)) return leftBehind(own, listed);
  const team = listed.name;
  if (isPersonOut(own.ports.inventory, listed.genesisHash)) {
    // Only a recovery is told that the person is out, so this device does not hear of a later readmission.
    const text = reason`this device was last told that you are not in "${team}": if an admin has readmitted you, ${advice("recover-account", "enter with the phrase")}; if not, ${advice("leave-team", "leave it", team)}, or ${advice("ask-readmission", "ask an admin to readmit you")} first`;
    return coded("not-in-team", { team }, text);
  }
  // The account does not fetch such a team again, so starting another device would not help.
  if (own.ports.inventory.wasDeleted(storeIdOf(listed.genesisHash)) && !own.storeOf(listed.genesisHash)) {
    const text = reason`this device has deleted its copy of "${team}": to get it back, ${advice("recover-account", "enter with the phrase")}; if you are no longer in it, ${advice("leave-team", "leave it", teamSelector(own, listed))}`;
    return coded("team-missing", { team }, text);
  }
  const why = joiner.whyMissing(listed) || "it has not been fetched";
  const text = reason`team "${team}" is not on this device (${why}): start a device that has it, and ${advice("recover-account", "enter with the phrase")} if it stays away; if you are no longer in it, ${advice("leave-team", "leave it", teamSelector(own, listed))}`;
  return coded("team-missing", { team }, text);
}

/**
 * This device has left the team without the person's oldest phrase. To the members, that looks like a sign-out, which a
 * thief could have made. So only an admin can let the device back in.
 */
function leftBehind({ ports }: OwnAccount, { name: team }: ListedTeam): Reason {
  const key = shortForm(ports.self);
  const text = reason`this device has left "${team}" alone, and does not return by itself: if you are in the team on another device, ${advice("ask-readmission", "ask an admin to readmit this one", key)} by its key ${key}; if not, ${advice("leave-team", "leave it", team)}`;
  return coded("team-missing", { team }, text);
}

/** A *stranger* is a member of the account that belongs to another person. A thief can admit one. */
function strangerInAccount(key: PubKey): Reason {
  const name = shortForm(key);
  const text = reason`${name} can read the account, but is not a device of its person: ${advice("remove-from-account", "remove it", name)}`;
  return coded("account-has-stranger", { name }, text);
}

/**
 * `root` is any root of this node except the account. If the account does not list it, it is only checked for devices
 * that the account has removed.
 */
export function teamFindings(own: OwnAccount, root: Store): Reason[] {
  const account = own.root;
  if (account === undefined || own.whyEnded !== undefined || !own.isActive(root)) return [];
  const stillInTeam = root.system
    .devicesOf(root.author)
    .filter((device) => wasRemoved(account, device))
    .flatMap((device) => deviceStillInTeam(own, root, device));
  if (!own.hasTeam(root)) return stillInTeam;

  // It suggests a theft if another key has removed a device, and its person has stayed. A sign-out does not, nor does
  // the removal of the whole person.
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
