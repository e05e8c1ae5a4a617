/**
 * The first half of deleting an account: it runs every check, and decides what happens to each team (accounts.md).
 * Driver of `deletion-rules.ts`.
 *
 * It ends nothing, so a refusal leaves the person in all their teams. It only syncs, and enters the teams and *former
 * accounts*, those that the person has moved out of, if this device lacks them. Only a member can see what deleting
 * would do to them.
 */
import type { Store } from "@lattice/kernel";
import { advice, coded, equalBytes, reason, type Hash, type PubKey, type Reason } from "@lattice/model";
import { teamName } from "../../../../stores/store-name.ts";
import type { Risk } from "../../../copies/custody/risk.ts";
import { isSamePerson } from "../../members/key-checks.ts";
import type { AccountParts } from "../account-parts.ts";
import { newerPhraseMaker } from "../move/move-findings.ts";
import type { OwnAccount } from "../own-account.ts";
import { deletionError } from "./deletion-error.ts";
import { fateOf, judgeNewerPhrases, judgeStranded, judgeSync, type Fate } from "./deletion-rules.ts";
import { enterFormerAccounts } from "./former-accounts.ts";
import { assertMayLeave } from "./leave-as-person.ts";
import { notSynced } from "./leave-problems.ts";
import { phraseFor, type LeaveRequest } from "./leave-request.ts";
import { askKeepers, enterToLeave } from "./leave-team.ts";
import { strandedInTeams } from "./unsent-data.ts";

const NEWER_NOT_DELETED = coded(
  "account-not-deleted",
  {},
  reason`another device has made a newer phrase, whose account may remain: if it is yours, ${advice("recover-account", "recover with it")}, and delete that too`,
);

/** Roots are named by their genesis hashes, because a sync can replace a `Store`. */
export interface DeletionPlan {
  /** The teams that have other people. */
  readonly toLeave: readonly Hash[];
  /** The person's teams without other people, and their former accounts. */
  readonly toDestroy: readonly Hash[];
  /** These name what the deletion cannot reach. */
  readonly warnings: readonly Reason[];
}

export async function planDeletion(parts: AccountParts, request: LeaveRequest): Promise<DeletionPlan> {
  const { own } = parts;
  const phrase = phraseFor(own, request, "deleting an account");
  // Another device may have listed further teams. With `force`, the deletion goes on even if this sync fails.
  await syncBeforeEnding(own, own.rootOrThrow(), request);
  // The sync may have shown that the account has removed this device. `activeRootOrThrow` throws the error for that. It
  // is not called otherwise, because it also refuses an archived account, which may be deleted.
  if (!own.isActive(own.rootOrThrow())) own.activeRootOrThrow();
  // This throws now if the account could not take its destruction later. The owned teams get the same check below.
  own.rootOrThrow().gate.assert("system-write");

  const listed = [...own.notes.teams.values()];
  // A team may have removed this device, which must then enter it again. The team's keepers would know that.
  await Promise.all(listed.map(({ genesisHash }) => askKeepers(own, genesisHash)));
  const absentTeamWarnings = await Promise.all(
    listed.map((team) => enterToLeave(parts, team, { ...request, phrase })),
  );
  const teams = await syncedTeams(own, request);
  await assertNoStrandedData(own, request);
  const newerAccountWarnings = checkNewerAccount(own, teams, request);
  const teamsTo = (fate: Fate): Store[] => teams.filter((root) => fateOfTeam(root) === fate);
  // A team with other people is left. Any other is destroyed, but only an owner can do that, so otherwise it stays.
  const shared = teamsTo("leave");
  for (const root of shared) await assertMayLeave(own, root, request);
  const owned = teamsTo("destroy");
  for (const root of owned) root.gate.assert("system-write");

  const former = await enterFormerAccounts(own, { ...request, phrase });
  return {
    toLeave: shared.map(({ genesisHash }) => genesisHash),
    toDestroy: [...owned, ...former.roots].map(({ genesisHash }) => genesisHash),
    warnings: [...absentTeamWarnings.flat(), ...newerAccountWarnings, ...former.warnings],
  };
}

function fateOfTeam(root: Store): Fate {
  return fateOf({ hasOtherPeople: hasOtherPeople(root), isOwner: root.roster.can(root.author, "own") });
}

/** Throws if data is *stranded*: it may exist only here, in a team that this device is out of. */
export async function assertNoStrandedData(own: OwnAccount, request: LeaveRequest): Promise<void> {
  const refusal = judgeStranded(await strandedUnlessForced(own, request), request);
  if (refusal !== undefined) throw deletionError(refusal);
}

/** A forced deletion must work even if the copies cannot be read. */
export async function strandedUnlessForced(own: OwnAccount, { force }: LeaveRequest): Promise<Risk[]> {
  return force === true ? [] : await strandedInTeams(own);
}

/**
 * Another device may have added a phrase that the account does not know, and so have moved to a newer account. Without
 * `force`, this throws if a team has such a phrase. Otherwise it warns that the newer account may remain.
 */
function checkNewerAccount(own: OwnAccount, teams: readonly Store[], request: LeaveRequest): Reason[] {
  const inTeams = teams.flatMap((root) => {
    const maker = newerPhraseMaker(own, root);
    return maker === undefined ? [] : { team: teamName(root), device: maker.name };
  });
  const isInAccount = newerPhraseMaker(own, own.rootOrThrow()) !== undefined;
  const verdict = judgeNewerPhrases({ isInAccount, inTeams }, request);
  if (typeof verdict === "object") throw deletionError(verdict);
  return verdict === "may-remain" ? [NEWER_NOT_DELETED] : [];
}

/** The active teams that have synced. An outdated copy may hide a new member, so its team is not left or destroyed. */
async function syncedTeams(own: OwnAccount, request: LeaveRequest): Promise<Store[]> {
  const teams = own.teams();
  const areSynced = await Promise.all(teams.map((root) => syncBeforeEnding(own, root, request)));
  return teams
    .filter((_, index) => areSynced[index])
    .flatMap(({ genesisHash }) => own.storeOf(genesisHash) ?? [])
    .filter((root) => own.isActive(root));
}

/**
 * Syncs a root, and resolves with whether this device knows its present state. Without `force`, it throws instead of
 * resolving with false.
 */
async function syncBeforeEnding(own: OwnAccount, root: Store, request: LeaveRequest): Promise<boolean> {
  const { membership, custody, departures } = own.ports;
  // A root without other members or keepers has no news.
  if (membership.peersOf(root).length === 0) return true;

  const hasReachedPeer = await custody.catchUp(root, request.signal);
  const current = own.storeOf(root.genesisHash) ?? root;
  const sync = {
    hasReachedPeer,
    isOutside: departures.isOutside(current),
    hasOtherPeople: hasOtherPeople(current),
  };
  let verdict = judgeSync(sync, request);
  // A root without other people would be destroyed, and any one keeper may know of somebody who has just joined.
  if (verdict === "ask-all-keepers") {
    const hasReachedAllKeepers = await own.encryption.keepers.tell(current);
    verdict = judgeSync({ ...sync, hasReachedAllKeepers }, request);
  }
  if (verdict === "refuse") throw notSynced(own, current);
  return verdict === "current";
}

/** A person counts while they have a device or a recovery phrase in the root. */
function hasOtherPeople({ system, author }: Store): boolean {
  const isPresent = (key: PubKey): boolean =>
    system.isMember(key) || system.recoveryKeys().some((each) => equalBytes(each, key));
  return system.allKeys().some((key) => isPresent(key) && !isSamePerson(system, key, author));
}
