/**
 * The first half of deleting an account: it runs every check, and decides what happens to each team (accounts.md).
 *
 * It ends nothing, so a refusal leaves the person in all their teams. It only syncs, and enters the teams and former
 * accounts that this device lacks, because only a member can see what deleting would do to them.
 */
import type { Store } from "@lattice/kernel";
import {
  advice,
  coded,
  equalBytes,
  LatticeError,
  reason,
  type Hash,
  type PubKey,
  type Reason,
} from "@lattice/model";
import { teamName } from "../../../../stores/store-name.ts";
import { isSamePerson } from "../../members/key-checks.ts";
import { FOLLOW_PHRASE } from "../../members/newer-phrase.ts";
import type { AccountParts } from "../account-parts.ts";
import { newerPhraseMaker } from "../move/move-findings.ts";
import type { OwnAccount } from "../own-account.ts";
import { enterFormerAccounts } from "./former-accounts.ts";
import { notSynced, phraseFor, type LeaveRequest } from "./leave-request.ts";
import { askKeepers, assertMayLeave, enterToLeave } from "./leave-team.ts";
import { assertTeamsPassedOn } from "./assert-passed-on.ts";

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
  // The sync may have shown that the account has removed this device, and `activeRootOrThrow` then throws that. It would
  // also refuse an archived account, which `isActive` accepts.
  if (!own.isActive(own.rootOrThrow())) own.activeRootOrThrow();
  own.rootOrThrow().gate.assert("system-write");

  const listed = [...own.notes.teams.values()];
  await Promise.all(listed.map(({ genesisHash }) => askKeepers(own, genesisHash)));
  const ofAbsentTeams = await Promise.all(
    listed.map((team) => enterToLeave(parts, team, { ...request, phrase })),
  );
  const teams = await syncedTeams(own, request);
  // The syncs may have shown that this device is out of a team.
  if (request.force !== true) await assertTeamsPassedOn(own);
  const ofNewerAccount = checkNewerAccount(own, teams, request);
  const shared = teams.filter(hasOtherPeople);
  for (const root of shared) await assertMayLeave(own, root, request);
  // If the person is alone in a team without being its owner, the team stays, and the deletion warns of it.
  const owned = teams.filter((root) => !hasOtherPeople(root) && root.roster.can(root.author, "own"));
  for (const root of owned) root.gate.assert("system-write");

  const former = await enterFormerAccounts(own, { ...request, phrase });
  return {
    toLeave: shared.map(({ genesisHash }) => genesisHash),
    toDestroy: [...owned, ...former.roots].map(({ genesisHash }) => genesisHash),
    warnings: [...ofAbsentTeams.flat(), ...ofNewerAccount, ...former.warnings],
  };
}

/**
 * Nothing leads from an account to the one that another device has moved to, so a deletion cannot reach that. Without
 * `force`, this throws if the newer phrase is in a team, which would lose it. Returns a warning otherwise.
 */
function checkNewerAccount(own: OwnAccount, teams: readonly Store[], request: LeaveRequest): Reason[] {
  const hasNewerPhrase = (root: Store): boolean => newerPhraseMaker(own, root) !== undefined;
  const root = teams.find(hasNewerPhrase);
  if (root === undefined) return hasNewerPhrase(own.rootOrThrow()) ? [NEWER_NOT_DELETED] : [];
  if (request.force === true) return [NEWER_NOT_DELETED];

  const device = newerPhraseMaker(own, root)!.name;
  const text = reason`${device} has given you a newer phrase, whose account would remain: if you have it, first ${FOLLOW_PHRASE}; otherwise ${advice("force", "force it")}`;
  throw new LatticeError(
    "failed-precondition",
    coded("newer-phrase", { team: teamName(root), device }, text),
  );
}

/** A team that has not synced may have members that this device does not know, so it stays as it is. */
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

  let isSynced = await custody.catchUp(root, request.signal);
  const current = own.storeOf(root.genesisHash) ?? root;
  // A peer that refuses this device has answered too: the news is the removal.
  if (departures.isOutside(current)) return true;
  // `catchUp` succeeds if it reaches one peer. But a root without other people would be destroyed, and any of its
  // keepers may know of a newcomer. So `tell` must then reach all of them.
  if (isSynced && !hasOtherPeople(current)) isSynced = await own.encryption.keepers.tell(current);
  if (!isSynced && request.force !== true) throw notSynced(own, current);
  return isSynced;
}

/** A person counts while they have a device or a recovery phrase in the root. */
function hasOtherPeople({ system, author }: Store): boolean {
  const isPresent = (key: PubKey): boolean =>
    system.isMember(key) || system.recoveryKeys().some((each) => equalBytes(each, key));
  return system.allKeys().some((key) => isPresent(key) && !isSamePerson(system, key, author));
}
