/**
 * Lists what the recovery phrase and a keeper would not bring back after the loss of every device (accounts.md). Each
 * such thing is a *gap*, and an account without one is *saved*.
 *
 * This is the only judge of that question. The status, a sign-out and a backup only choose the kinds of gaps that
 * matter to them.
 */
import type { Store } from "@lattice/kernel";
import { cipherOf } from "@lattice/kernel/internal";
import { mayOweCircleKeys, usedCirclesOf } from "@lattice/keyring";
import { advice, coded, codeIn, reason, type Hash, type PubKey, type Reason } from "@lattice/model";
import type { ProblemCode } from "@lattice/model/errors";
import { teamName } from "../../../stores/store-name.ts";
import { freePlaces } from "../people/grants.ts";
import { keeperFindings, notCoveredByPhrase, teamMissing } from "./account-findings.ts";
import type { AccountParts } from "./account-parts.ts";
import { MOVE_UNFINISHED, newerPhraseFindings } from "./move/move-findings.ts";
import type { OwnAccount } from "./own-account.ts";
import { isOnKeeper } from "./sources/holders.ts";
import { uninformedKeepers } from "./sources/uninformed-keepers.ts";
import { absentFileWarnings, cutCheckpointWarnings, howToGetKeeper } from "./status-warnings.ts";
import { strandedTeams, strandedWarning } from "./teams/former-teams.ts";
import { missingTeams, usableCopyOf } from "./teams/team-copies.ts";
import { isListingCurrent } from "./teams/team-listing.ts";

export type GapKind =
  /** The user may not have the phrase. */
  | "phrase"
  /** The account has ended or is not open, or this device is still moving into it. */
  | "account"
  /** The account does not list a store of this device, so a recovery would not find it. */
  | "unlisted"
  /** The phrase has no key in an encrypted store, or a team has a newer phrase. */
  | "uncovered"
  /** The account or a team has no room for a new device. */
  | "blocked"
  /** Only a backup brings back the data of a team: it is plain and lacks the phrase, or its checkpoint is cut. */
  | "backup-only"
  /** No keeper has confirmed all of the account or a team, or a key of a circle is due. */
  | "unkept"
  /** A recovery at one of the account's keepers would not find the others. */
  | "uninformed"
  /** This device is out of a team, or leaving it, and has writes or files that no member has confirmed. */
  | "stranded"
  /** A team is not on this device, which therefore cannot judge it, and has nothing of it to lose. */
  | "missing";

export interface Gap {
  readonly kind: GapKind;
  /** The genesis hash of the team. Undefined if the gap concerns the account itself. */
  readonly team?: Hash;
  /** Says what is wrong, and what to do. */
  readonly reason: Reason;
  /** Whether a connected keeper only needs more time to close the gap. */
  readonly isClosing?: boolean;
}

/** Whether a keeper's receipts for a root and its children count as evidence. */
export type KeeperTest = (root: Store, keeper: PubKey) => boolean;

/**
 * Returns the gaps in the order in which the user should close them. By default, it relies on the receipts that this
 * node has, which may be old. A step that gives up data must use `confirmedGaps` instead.
 */
export async function recoveryGaps(parts: AccountParts, counts: KeeperTest = () => true): Promise<Gap[]> {
  const { own } = parts;
  const teams = own.teams().filter((root) => usableCopyOf(own, own.listed(root)!) !== undefined);
  // These are read before the waits, like `teams`. A team that gets listed meanwhile would otherwise be in neither list.
  const unlisted = own.otherRoots().filter((root) => !own.hasTeam(root));
  const ofUnlisted = unlisted.flatMap((root) => unlistedGaps(own, root));
  const missing = missingTeams(own);

  const ofTeams = await Promise.all(teams.map((root) => teamGaps(own, root, counts)));
  const ofAccountRoot = await accountRootGaps(parts, counts);
  const stranded = await strandedTeams(own);
  return [
    ...phraseGaps(own),
    ...stateGaps(own),
    ...stranded.map((root): Gap => ({
      kind: "stranded",
      team: root.genesisHash,
      reason: strandedWarning(own, root),
    })),
    ...ofUnlisted,
    ...ofTeams.flat(),
    ...ofAccountRoot,
    ...missing.map((team): Gap => ({
      kind: "missing",
      team: team.genesisHash,
      reason: teamMissing(parts, team),
    })),
  ];
}

function phraseGaps(own: OwnAccount): Gap[] {
  const { whyUnsaved } = own.phrase;
  return whyUnsaved === undefined ? [] : [{ kind: "phrase", reason: whyUnsaved }];
}

function stateGaps(own: OwnAccount): Gap[] {
  // While this device moves here from another account, that account's teams may not be listed here yet.
  const why = own.whyClosed ?? own.whyEnded ?? (own.isMoving ? MOVE_UNFINISHED : undefined);
  return why === undefined ? [] : [{ kind: "account", reason: why }];
}

function unlistedGaps(own: OwnAccount, root: Store): Gap[] {
  const team = teamName(root);
  const text = reason`"${team}" is not in the account: ${advice("save-account", "save the account")}`;
  const why = coded("team-not-in-account", { team }, text);
  return [{ kind: "unlisted", team: root.genesisHash, reason: why }, ...uncoveredGaps(own, root)];
}

function uncoveredGaps(own: OwnAccount, root: Store): Gap[] {
  // A copy of a store that is not encrypted can be read without the phrase.
  const kind = cipherOf(root) === undefined ? "backup-only" : "uncovered";
  return notCoveredByPhrase(own, root).map((why) => ({
    kind,
    team: root.genesisHash,
    reason: reason`${teamName(root)}: ${why}`,
  }));
}

async function teamGaps(own: OwnAccount, root: Store, counts: KeeperTest): Promise<Gap[]> {
  const name = teamName(root);
  const gapOf = (kind: GapKind, why: Reason): Gap => ({ kind, team: root.genesisHash, reason: why });

  const uncovered = uncoveredGaps(own, root);
  if (uncovered.length > 0) return uncovered;
  // The user has lost this account's phrase if the newer one is theirs.
  const [newerPhrase] = newerPhraseFindings(own, root);
  if (newerPhrase !== undefined) return [gapOf("uncovered", newerPhrase)];
  const [blocker] = noRoom(own, root);
  if (blocker !== undefined) return [gapOf("blocked", reason`${name}: ${blocker}`)];
  // A new device takes a checkpoint that a revocation has cut only from a backup, and would lack the writes before it.
  const [cutCheckpoint] = cutCheckpointWarnings(own, root);
  if (cutCheckpoint !== undefined) return [gapOf("backup-only", reason`${name}: ${cutCheckpoint}`)];

  // The account's listing must lead to the present keepers. Devices renew it by themselves.
  const isFindable = own.notes.phraseKey !== undefined && isListingCurrent(own, root);
  if (isFindable && (await isKeptWithCircles(own, root, counts))) return [];
  // The root may have closed during the wait.
  const cause = root.isOpen ? await whyTeamIsUnkept(own, root) : undefined;
  const isClosing = cause === undefined && hasConnectedKeeper(own, root, counts);
  const why = coded(
    "team-not-kept",
    { team: name, ...causeIn(cause) },
    cause ?? unconfirmed(`"${name}"`, { isClosing }),
  );
  return [{ ...gapOf("unkept", why), isClosing }];
}

/**
 * A keeper that has confirmed the whole root has the ops that share this device's keys of circles, whoever wrote them. So
 * it remains to check that none is due, also after the wait.
 */
async function isKeptWithCircles(own: OwnAccount, root: Store, counts: KeeperTest): Promise<boolean> {
  // If their code cannot be loaded, a key may be due.
  await Promise.allSettled([usedCirclesOf(root)]);
  if (mayOweCircleKeys(root)) return false;
  return (await isOnKeeper(own, root, (keeper) => counts(root, keeper))) && !mayOweCircleKeys(root);
}

/** The gap's code replaces that of its cause, so the data names it. An app can then word it without the text. */
function causeIn(why: Reason | undefined): { cause?: ProblemCode } {
  const cause = why && codeIn(why)?.code;
  return cause && cause !== "team-not-kept" && cause !== "account-not-kept" ? { cause } : {};
}

/** Undefined if no keeper has answered, or if a keeper only needs more time. */
async function whyTeamIsUnkept(own: OwnAccount, root: Store): Promise<Reason | undefined> {
  const name = teamName(root);
  if (own.ports.membership.keepersOf(root).length === 0)
    return reason`"${name}" has no keeper: ${howToGetKeeper(root)}`;
  const [trouble] = own.encryption.keepers.troubles(root);
  if (trouble !== undefined) return reason`${name}: ${trouble}`;
  const [absentFiles] = await absentFileWarnings(own, root);
  return absentFiles;
}

async function accountRootGaps(parts: AccountParts, counts: KeeperTest): Promise<Gap[]> {
  const { own, keepers } = parts;
  const { root } = own;
  if (root === undefined) return [];
  const [blocker] = noRoom(own, root);
  if (blocker !== undefined) return [{ kind: "blocked", reason: blocker }];

  // A keeper deletes an account after 30 days unless it holds one of its teams, or has a token for the account itself.
  // `isWanted` checks that.
  const isKept = await isOnKeeper(own, root, (keeper) => keepers.isWanted(keeper) && counts(root, keeper));
  // The root may have closed during the wait.
  const uninformed = root.isOpen ? uninformedKeepers(parts, root) : [];
  if (isKept) return uninformed.map((why) => ({ kind: "uninformed", reason: why }));
  const cause = root.isOpen ? whyAccountIsUnkept(parts, root) : undefined;
  const isClosing = cause === undefined && hasConnectedKeeper(own, root, counts);
  const why = coded("account-not-kept", causeIn(cause), cause ?? unconfirmed("the account", { isClosing }));
  return [{ kind: "unkept", reason: why, isClosing }];
}

/** Like `whyTeamIsUnkept`. */
function whyAccountIsUnkept(parts: AccountParts, root: Store): Reason | undefined {
  const { own } = parts;
  const [trouble] = [...keeperFindings(parts, root), ...own.encryption.keepers.troubles(root)];
  if (trouble !== undefined || own.ports.membership.keepersOf(root).length > 0) return trouble;
  return reason`no keeper has the account: ${advice("keep-account", "give the account a token of its own")}`;
}

/** A recovery adds a device, and a person can have only so many. */
function noRoom(own: OwnAccount, root: Store): Reason[] {
  if (freePlaces(root) > 0) return [];
  const text = reason`a recovery has no room for another device: ${advice("remove-from-account", "remove one that you no longer use")}`;
  const count = root.system.devicesOf(root.author).length;
  return [own.ports.retirements.crowding(root)[0] ?? coded("many-devices", { count }, text)];
}

function hasConnectedKeeper({ ports }: OwnAccount, root: Store, counts: KeeperTest): boolean {
  const isConnected = (keeper: PubKey): boolean => ports.connector.session(root, keeper)?.isLive === true;
  return (
    root.isOpen && ports.membership.keepersOf(root).some((each) => isConnected(each) && counts(root, each))
  );
}

/** A keeper that does not answer may have confirmed everything earlier, so the text does not deny that. */
function unconfirmed(what: string, { isClosing }: { readonly isClosing: boolean }): Reason {
  const retry = advice("retry", "try again");
  return isClosing
    ? reason`a keeper is online, but has not confirmed all of ${what} yet: ${retry} in a moment`
    : reason`no keeper of ${what} answers now: ${retry} when one is online`;
}
