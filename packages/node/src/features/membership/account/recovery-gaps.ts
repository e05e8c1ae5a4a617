/**
 * Lists what the recovery phrase and a keeper would not bring back after the loss of every device (accounts.md). Each
 * such thing is a *gap*, and an account without one is *saved*. Driver of recovery/gap-rules.ts.
 *
 * This is the only judge of that question. The status, a sign-out and a backup only choose the kinds of gaps that
 * matter to them.
 *
 * A *receipt* is a keeper's signed confirmation of what it holds. A *root* is the top store of a team or an account.
 */
import type { Store } from "@lattice/kernel";
import { cipherOf } from "@lattice/kernel/internal";
import { mayOweCircleKeys, usedCirclesOf } from "@lattice/keyring";
import { advice, coded, reason, type PubKey, type Reason } from "@lattice/model";
import { teamName } from "../../../stores/store-name.ts";
import { freeDeviceSlots } from "../people/grants.ts";
import { keeperFindings, teamMissing } from "./account-findings.ts";
import type { AccountParts } from "./account-parts.ts";
import { MOVE_UNFINISHED, newerPhraseFindings } from "./move/move-findings.ts";
import type { OwnAccount } from "./own-account.ts";
import { entryGaps, unkeptGap, unlistedGaps, type Gap, type Team } from "./recovery/gap-rules.ts";
import { isOnKeeper } from "./sources/holders.ts";
import { uninformedKeepers } from "./sources/uninformed-keepers.ts";
import { absentFileWarnings, cutCheckpointWarnings, howToGetKeeper } from "./status-warnings.ts";
import { strandedTeams, strandedWarning } from "./teams/former-teams.ts";
import { missingTeams, usableCopyOf } from "./teams/team-copies.ts";
import { notCoveredByPhrase } from "./teams/team-findings.ts";
import { isListingCurrent } from "./teams/team-listing.ts";

export type { Gap };

/** Whether a keeper's receipts for a root and its children count as evidence. */
type KeeperTest = (root: Store, keeper: PubKey) => boolean;

/**
 * Returns the gaps in the order in which the user should close them. By default, it relies on the receipts that this
 * node has, which may be old. A step that gives up data must use `confirmedGaps` instead.
 */
export async function recoveryGaps(
  parts: AccountParts,
  trustsKeeper: KeeperTest = () => true,
): Promise<Gap[]> {
  const { own } = parts;
  // A copy that this node cannot decrypt is left out here, because its team counts as missing.
  const teams = own.teams().filter((root) => usableCopyOf(own, own.listed(root)!) !== undefined);
  // The unlisted and missing teams are read before the waits, like `teams`. A team that gets listed meanwhile would
  // otherwise be in neither list.
  const unlisted = own.otherRoots().filter((root) => !own.hasTeam(root));
  const gapsOfUnlisted = unlisted.flatMap((root) => unlistedGaps(describeTeam(own, root)));
  const missing = missingTeams(own);

  const ofTeams = await Promise.all(teams.map((root) => teamGaps(own, root, trustsKeeper)));
  const gapsOfAccount = await accountRootGaps(parts, trustsKeeper);
  // This device is out of these teams, but has writes or files of them that no member has confirmed.
  const stranded = await strandedTeams(own);
  const { whyUnsaved } = own.phrase;
  // While this device moves here from another account, that account's teams may not be listed here yet.
  const whyUnusable = own.whyClosed ?? own.whyEnded ?? (own.isMoving ? MOVE_UNFINISHED : undefined);
  return [
    ...(whyUnsaved ? [{ kind: "phrase", reason: whyUnsaved } as const] : []),
    ...(whyUnusable ? [{ kind: "account", reason: whyUnusable } as const] : []),
    ...stranded.map((root): Gap => ({
      kind: "stranded",
      team: root.genesisHash,
      reason: strandedWarning(own, root),
    })),
    ...gapsOfUnlisted,
    ...ofTeams.flat(),
    ...gapsOfAccount,
    ...missing.map((team): Gap => ({
      kind: "missing",
      team: team.genesisHash,
      reason: teamMissing(parts, team),
    })),
  ];
}

function describeTeam(own: OwnAccount, root: Store): Team {
  const [whyUncovered] = notCoveredByPhrase(own, root);
  const isEncrypted = cipherOf(root) !== undefined;
  return { genesisHash: root.genesisHash, name: teamName(root), isEncrypted, whyUncovered };
}

async function teamGaps(own: OwnAccount, root: Store, trustsKeeper: KeeperTest): Promise<Gap[]> {
  const team = describeTeam(own, root);
  // These would defeat a recovery, whatever the keepers have. A *cut checkpoint* is a snapshot whose author's removal
  // has undone it, so a new device refuses it.
  const gaps = entryGaps(team, {
    newerPhrase: newerPhraseFindings(own, root)[0],
    noRoom: whyNoRoom(own, root),
    cutCheckpoint: cutCheckpointWarnings(own, root)[0],
  });
  if (gaps.length > 0) return gaps;

  // The account's link to the team must lead to the present keepers. Devices renew that link by themselves.
  const isFindable = own.notes.phraseKey !== undefined && isListingCurrent(own, root);
  if (isFindable && (await isKeptWithCircles(own, root, trustsKeeper))) return [];
  // The root may have closed during the wait.
  const cause = root.isOpen ? await whyTeamIsUnkept(own, root) : undefined;
  return [unkeptGap({ cause, isKeeperConnected: hasConnectedKeeper(own, root, trustsKeeper) }, team)];
}

/**
 * Whether a keeper has all of the team, including the keys of its *circles*: the parts with keys of their own. A keeper
 * with the whole root has all writes that share those keys. So it remains to check that this device owes no further
 * key. That is checked again after the wait.
 */
async function isKeptWithCircles(own: OwnAccount, root: Store, trustsKeeper: KeeperTest): Promise<boolean> {
  // This loads the code for circles. If that fails, `mayOweCircleKeys` assumes that a key is owed.
  await Promise.allSettled([usedCirclesOf(root)]);
  if (mayOweCircleKeys(root)) return false;
  return (await isOnKeeper(own, root, (keeper) => trustsKeeper(root, keeper))) && !mayOweCircleKeys(root);
}

/** Why no keeper has all of the team. Undefined if no keeper has answered, or if a keeper only needs more time. */
async function whyTeamIsUnkept(own: OwnAccount, root: Store): Promise<Reason | undefined> {
  const name = teamName(root);
  if (own.ports.membership.keepersOf(root).length === 0)
    return reason`"${name}" has no keeper: ${howToGetKeeper(root)}`;
  const [trouble] = own.encryption.keepers.troubles(root);
  if (trouble !== undefined) return reason`${name}: ${trouble}`;
  const [absentFiles] = await absentFileWarnings(own, root);
  return absentFiles;
}

async function accountRootGaps(parts: AccountParts, trustsKeeper: KeeperTest): Promise<Gap[]> {
  const { own, keepers } = parts;
  const { root } = own;
  if (root === undefined) return [];
  const noRoom = whyNoRoom(own, root);
  if (noRoom !== undefined) return [{ kind: "blocked", reason: noRoom }];

  // A keeper is *wanted* if it holds a team of the account, or has a token for it. Any other keeper deletes the
  // account.
  const isReliable = (keeper: PubKey): boolean => keepers.isWanted(keeper) && trustsKeeper(root, keeper);
  const isKept = await isOnKeeper(own, root, isReliable);
  // The root may have closed during the wait.
  const uninformed = root.isOpen ? uninformedKeepers(parts, root) : [];
  // An *uninformed* keeper has not heard of a newer keeper, so a recovery there would miss the latest writes.
  if (isKept) return uninformed.map((why) => ({ kind: "uninformed", reason: why }));
  const cause = root.isOpen ? whyAccountIsUnkept(parts, root) : undefined;
  return [unkeptGap({ cause, isKeeperConnected: hasConnectedKeeper(own, root, trustsKeeper) })];
}

function whyAccountIsUnkept(parts: AccountParts, root: Store): Reason | undefined {
  const { own } = parts;
  const [trouble] = [...keeperFindings(parts, root), ...own.encryption.keepers.troubles(root)];
  if (trouble !== undefined || own.ports.membership.keepersOf(root).length > 0) return trouble;
  return reason`no keeper has the account: ${advice("keep-account", "give the account a token of its own")}`;
}

/** A recovery adds a device, and a person can have only so many. */
function whyNoRoom(own: OwnAccount, root: Store): Reason | undefined {
  if (freeDeviceSlots(root) > 0) return undefined;
  const text = reason`a recovery has no room for another device: ${advice("remove-from-account", "remove one that you no longer use")}`;
  const count = root.system.devicesOf(root.author).length;
  return own.ports.retirements.crowding(root)[0] ?? coded("many-devices", { count }, text);
}

function hasConnectedKeeper({ ports }: OwnAccount, root: Store, trustsKeeper: KeeperTest): boolean {
  const isConnected = (keeper: PubKey): boolean => ports.connector.session(root, keeper)?.isLive === true;
  return (
    root.isOpen &&
    ports.membership.keepersOf(root).some((each) => isConnected(each) && trustsKeeper(root, each))
  );
}
