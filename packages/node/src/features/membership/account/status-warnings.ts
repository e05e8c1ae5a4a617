/**
 * The warnings in the status of an account, which say why the phrase and a keeper would not bring everything back. A
 * *root* is the top store of a team or of the account.
 *
 * They include the *findings*: the problems that the node reports even unasked. The other warnings concern choices,
 * such as a team without a keeper, or come from other features. They show only to a user who asks for the account's
 * status.
 */
import type { Store } from "@lattice/kernel";
import { cipherOf } from "@lattice/kernel/internal";
import {
  advice,
  bytesKey,
  adviceIn,
  coded,
  codeIn,
  counted,
  equalBytes,
  reason,
  type Reason,
} from "@lattice/model";
import { teamName } from "../../../stores/store-name.ts";
import { hasAllWrites } from "../../copies/custody/copy-status.ts";
import { missedWriteFindings } from "../members/follow-up/missed-write-findings.ts";
import { accountFindings } from "./account-findings.ts";
import type { AccountParts } from "./account-parts.ts";
import type { OwnAccount } from "./own-account.ts";
import { hasSecondDevice, silentKeepers } from "./sources/holders.ts";
import { uninformedKeepers } from "./sources/uninformed-keepers.ts";
import { teamFindings } from "./teams/team-findings.ts";
import { enteringTeams } from "./teams/team-settings.ts";

const ADD_KEEPER = reason`an admin can ${advice("add-keeper", "add a keeper")}`;

/** All warnings except `absentFileWarnings`, which must be awaited. */
export function statusWarnings(parts: AccountParts): Reason[] {
  const { own, joiner } = parts;
  // The steps of a sign-out would look like a removal, a missing team and a damaged account. So one warning at most
  // remains: that the account had ended before the sign-out, which may yet be refused.
  if (own.isBeingRemoved) return own.whyEndedBeforeSignOut ? [own.whyEndedBeforeSignOut] : [];
  const { root, whyClosed, whyEnded } = own;
  const withTeamName = (team: Store): Reason[] =>
    teamWarnings(own, team).map((warning) => reason`${teamName(team)}: ${warning}`);
  return [
    ...(whyClosed ? [whyClosed] : []),
    ...accountFindings(parts, { isAsked: true }),
    ...(root && !whyEnded ? accountStoreWarnings(parts, root) : []),
    // These name the lost writes and removed devices of a recent recovery, and are pointless once its account is gone.
    ...(root ? joiner.recoveryWarnings() : []),
    ...own.otherRoots().flatMap(withTeamName),
  ];
}

/** `crowding` warns if the person has many devices. At their limit, a recovery could not add another one. */
function accountStoreWarnings(parts: AccountParts, account: Store): Reason[] {
  const { own } = parts;
  return [
    ...uninformedKeepers(parts, account),
    ...own.encryption.keepers.findings(account),
    ...own.ports.retirements.crowding(account),
    ...silentKeepersOfAccount(own, account),
    ...missedPrivateWrites(own, account),
  ];
}

/**
 * Warns of private writes that a device has made before its removal, and that have lost their effect because the
 * remover had not seen them. Only the account's children are checked, because the root's lists of teams and phrases
 * count even after a removal.
 */
function missedPrivateWrites({ ports }: OwnAccount, account: Store): Reason[] {
  return ports.catalog
    .below(account)
    .flatMap((child) => missedWriteFindings(child, ports, "keep-private-writes"))
    .map((finding) => reason`private tables: ${finding}`);
}

/**
 * Warns if the account's keepers have been silent for long. The account moves with its teams to their next keeper. So
 * if any team has a keeper, that team's warning is enough.
 */
function silentKeepersOfAccount(own: OwnAccount, account: Store): Reason[] {
  if (own.teams().some((team) => own.ports.membership.keepersOf(team).length > 0)) return [];
  return silentKeepers(own, account, advice("keep-account", "give the account a token of its own"));
}

function teamWarnings(own: OwnAccount, root: Store): Reason[] {
  // An account that has ended promises nothing for its teams, and its own warning says so.
  if (own.whyEnded !== undefined || isAboutToBeListed(own, root)) return [];
  if (!own.hasTeam(root)) {
    const text = reason`it is not in the account, so a recovery needs its link: ${advice("save-account", "save the account")}`;
    return [...teamFindings(own, root), coded("team-not-in-account", { team: teamName(root) }, text)];
  }
  return [
    ...teamFindings(own, root),
    ...cutCheckpointWarnings(own, root),
    // These are the keepers that refuse the team, as after a restore from an older backup.
    ...own.encryption.keepers.losses(root),
    ...fullKeepers(own, root),
    ...own.ports.retirements.crowding(root),
    ...onlyCopyWarnings(own, root),
  ];
}

/**
 * A full keeper refuses each store of a team with the same words, so one warning is enough. An app shows this warning
 * in its other teams too, so the warning's data names the team.
 */
function fullKeepers({ encryption }: OwnAccount, root: Store): Reason[] {
  for (const trouble of encryption.keepers.troubles(root)) {
    const cause = codeIn(trouble)?.code;
    if (cause === "quota-full" || cause === "keeper-out-of-service")
      return [coded("team-not-kept", { team: teamName(root), cause }, trouble)];
  }
  return [];
}

/**
 * Whether this node is creating or joining the team, and will add it to the account by itself. It cannot do that while
 * it may not write to the account.
 */
export function isAboutToBeListed(own: OwnAccount, root: Store): boolean {
  const isEntering = enteringTeams(own.ports.inventory).some((each) => equalBytes(each, root.genesisHash));
  return isEntering && !own.hasTeam(root) && own.writableRoot !== undefined;
}

/**
 * A *checkpoint* is a snapshot that replaces old writes. It is *cut* if the removal of its author has undone it. A new
 * device does not accept a cut checkpoint, so it would lack all those writes. Pruning reports such a checkpoint with
 * the advice to prune again, by which this function recognizes it.
 */
export function cutCheckpointWarnings({ ports }: OwnAccount, root: Store): Reason[] {
  return ports.catalog
    .below(root)
    .flatMap((child) => ports.pruning.findings(child))
    .filter((finding) => adviceIn(finding).some(({ kind }) => kind === "prune"));
}

/** Warns if neither a keeper nor a second device of the person has the team. */
function onlyCopyWarnings(own: OwnAccount, root: Store): Reason[] {
  if (own.ports.membership.keepersOf(root).length > 0) return silentKeepers(own, root, ADD_KEEPER);
  if (hasSecondDevice(own, root)) return [];
  // A user who has only made unencrypted stores has not asked for an account (it is *implicit*), or for a keeper.
  if (cipherOf(root) === undefined && own.isImplicit) return [];

  const link = advice("link-device", "link one");
  const remedy = own.devices.length > 1 ? reason`start another device of yours, or ${link}` : link;
  // A node in a browser page cannot link a device without a keeper.
  const orSecondDevice =
    own.ports.transport.isPage === true ? "" : reason`; for a copy on a second device, ${remedy}`;
  const text = reason`it has no keeper, so the phrase alone does not bring it back: ${howToGetKeeper(root)}${orSecondDevice}`;
  return [coded("team-not-kept", { team: teamName(root) }, text)];
}

/** The advice for a root without a keeper. */
export function howToGetKeeper(root: Store): Reason {
  if (cipherOf(root) !== undefined) return ADD_KEEPER;
  return reason`a keeper takes only encrypted stores, so ${advice("copy-encrypted", "make an encrypted copy")}, and use that instead`;
}

/**
 * Warns of files that this device lacks and no keeper has confirmed. Waiting does not help if their only holder is
 * gone. The team would then never be saved, and nothing else would say why. A keeper that cannot read its storage
 * confirms nothing either, so the files may still be intact.
 */
export async function absentFileWarnings({ ports }: OwnAccount, root: Store): Promise<Reason[]> {
  const team = teamName(root);
  const { copyStatuses, parts: stores } = await ports.custody.report(root);
  // Only an online keeper with all writes shows which files nobody has given it. Any other may just be behind.
  const keepers = copyStatuses.filter((each) => each.isKeeper && each.isOnline && hasAllWrites(each));
  if (keepers.length === 0) return [];

  // Files that are on this device do not count, even if a keeper has no room for them.
  const countLackedByBoth = (keeper: string): number =>
    stores.reduce((sum, store) => sum + store.absentFileCount - (store.heldAbsentCounts.get(keeper) ?? 0), 0);
  const count = Math.min(...keepers.map(({ key }) => countLackedByBoth(bytesKey(key))));
  if (count <= 0) return [];
  const text = reason`${team}: no keeper has confirmed ${counted(count, "file")} that this device lacks: start a device that has the content, or ask the keeper's operator, and delete only what is lost for good; see ${advice("list-files", "the list of files")}`;
  return [coded("files-not-kept", { team, count }, text)];
}
