/**
 * Finds what needs the user's attention in an account: a phrase that they may not have, no keeper, a team that is not
 * on this device, or a member who is another person. The node's status and the account's status show these *findings*,
 * each with advice. teams/team-findings.ts does the same for each team.
 */
import type { Store } from "@lattice/kernel";
import { advice, coded, codeIn, reason, storeIdOf, type PubKey, type Reason } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import type { AccountParts } from "./account-parts.ts";
import { MOVE_UNFINISHED } from "./move/move-findings.ts";
import type { OwnAccount } from "./own-account.ts";
import type { ListedTeam } from "./own/notes.ts";
import { strangersIn } from "./removal/unwanted-keys.ts";
import { teamSelector } from "./selectors.ts";
import { missingTeams } from "./teams/team-copies.ts";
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
  // An *implicit* account was created without the user's request, so its phrase is mentioned only if they ask.
  const mentionsPhrase = whyUnsaved && (isAsked || !own.isImplicit);
  return [
    ...(mentionsPhrase ? [whyUnsaved] : []),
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
 * Only this device has left the team, because taking all devices out needs the person's oldest phrase. To the members,
 * that looks like a sign-out, which a thief could have made. So only an admin can let the device back in.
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
