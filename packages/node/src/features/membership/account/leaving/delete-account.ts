/**
 * Deletes a person's account, for all their devices (accounts.md).
 *
 * First `endAccount` leaves the teams that have other people, destroys the rest, and destroys the account. Then this
 * device makes sure that other nodes have heard of all that, and only then deletes its copies. If the account has ended
 * already, only the second half runs. So repeating a deletion finishes what has failed, and it also cleans up the
 * person's other devices.
 */
import type { Store } from "@lattice/kernel";
import { assert, coded, codeIn, equalBytes, LatticeError, type PubKey, type Reason } from "@lattice/model";
import { teamName } from "../../../../stores/store-name.ts";
import type { AccountParts } from "../account-parts.ts";
import { MOVE_UNFINISHED } from "../move/move-findings.ts";
import type { OwnAccount } from "../own-account.ts";
import { missingTeams } from "../teams/team-copies.ts";
import { assertNotOnlyOwner, phraseFor, teamUnreachable, type LeaveRequest } from "./leave-request.ts";
import { allKeysRemain, destroyTeam, leaveAsPerson, noteTeamGone } from "./leave-team.ts";

const NOT_DELETED =
  "the account itself is not deleted, because it had removed this device: use another one, or recover first";

/** Returns a warning for everything that remains. */
export async function deleteAccount(parts: AccountParts, request: LeaveRequest): Promise<Reason[]> {
  const { own } = parts;
  const account = own.rootOrThrow();
  const { whyEnded } = own;
  // During a move from another account, some of the person's teams are not listed here yet, and would be missed. If the
  // account has ended, the move cannot be finished any more, so it must not block the cleanup.
  if (own.isMoving && whyEnded === undefined) throw new LatticeError("failed-precondition", MOVE_UNFINISHED);
  const warnings = whyEnded === undefined ? await endAccount(parts, request) : [];

  // This includes the teams that are noted as gone, whose copies are still here.
  const teams = [...own.notes.teams.values()].flatMap(({ genesisHash }) => own.storeOf(genesisHash) ?? []);
  const endedTeams = teams.filter((root) => !own.isActive(root));
  // A root that this device is out of no longer takes its writes, so there is nothing to deliver.
  const toDeliver = [...endedTeams, account].filter((root) => !own.ports.departures.isOutside(root));
  for (const root of toDeliver) await deliverLastWrites(own, root, request);
  for (const root of endedTeams) await own.removeCopy(root);
  await own.discard();

  const wasRemoved = whyEnded !== undefined && codeIn(whyEnded)?.code === "device-removed";
  if (wasRemoved) warnings.push(coded("account-not-deleted", {}, NOT_DELETED));
  const keptTeams = teams.filter((root) => !endedTeams.includes(root));
  return [...warnings, ...keptTeams.map(teamNotLeft)];
}

async function endAccount({ own, joiner }: AccountParts, request: LeaveRequest): Promise<Reason[]> {
  const phrase = phraseFor(own, request, "deleting an account");
  // Another device may have listed further teams. With `force`, the deletion goes on even if this sync fails.
  await syncBeforeEnding(own, own.rootOrThrow(), request);

  // Only a member can leave or destroy a team, so this device first enters those that it lacks. There is no phrase if
  // the user says that it is lost, and those teams then only get a warning.
  if (phrase !== undefined) {
    const [failure] = await joiner.enterAll({ phrase, signal: request.signal });
    const [missing] = missingTeams(own);
    if (missing !== undefined && request.force !== true) throw teamUnreachable(missing.name, failure?.error);
  }
  const ofMissingTeams = missingTeams(own).map(allKeysRemain);
  const ofLeftTeams = await endTeams(own, request);

  const account = own.ports.catalog.entryOf(own.rootOrThrow());
  assert(account !== undefined, "an open account is in the catalog");
  await own.ports.lifecycle.setStatus(account, "destroyed");
  return [...ofMissingTeams, ...ofLeftTeams];
}

/**
 * A team's other members decide whether it is left or destroyed, so all teams are synced and checked before any is
 * changed.
 */
async function endTeams(own: OwnAccount, request: LeaveRequest): Promise<Reason[]> {
  const teams = own.teams();
  const areSynced = await Promise.all(teams.map((root) => syncBeforeEnding(own, root, request)));
  // A team that has not synced may have members that this device does not know, so it stays as it is.
  const synced = teams.filter((root, index) => areSynced[index] && own.isActive(root));
  for (const root of synced.filter(hasOtherPeople)) assertNotOnlyOwner(root);

  const warnings: Reason[] = [];
  // If the person is alone in a team without being its owner, the team stays, and the caller warns of it. The warning
  // of `destroyTeam` about a keeper is dropped, because `deliverLastWrites` checks that again.
  for (const root of synced) {
    if (hasOtherPeople(root)) {
      warnings.push(...(await leaveAsPerson(own, root, request)));
      await noteTeamGone(own, root.genesisHash);
    } else if (root.roster.can(root.author, "own")) await destroyTeam(own, root.genesisHash);
  }
  return warnings;
}

/**
 * Syncs a root, and resolves with whether that has worked. Without `force`, it throws instead of resolving with false.
 */
async function syncBeforeEnding(own: OwnAccount, root: Store, request: LeaveRequest): Promise<boolean> {
  const { membership, custody } = own.ports;
  // A root without other members or keepers has no news.
  if (membership.peersOf(root).length === 0) return true;

  let isSynced = await custody.catchUp(root, request.signal);
  // `catchUp` succeeds if it reaches one peer. But a root without other people would be destroyed, and any of its
  // keepers may know of a newcomer. So `tell` must then reach all of them.
  if (isSynced && !hasOtherPeople(root)) isSynced = await own.encryption.keepers.tell(root);
  if (!isSynced && request.force !== true) throw teamUnreachable(teamName(root));
  return isSynced;
}

/** A person counts while they have a device or a recovery phrase in the root. */
function hasOtherPeople({ system, author }: Store): boolean {
  const isPresent = (key: PubKey): boolean =>
    system.isMember(key) || system.recoveryKeys().some((each) => equalBytes(each, key));
  const isOwn = (key: PubKey): boolean => equalBytes(system.personOf(key), system.personOf(author));
  return system.allKeys().some((key) => isPresent(key) && !isOwn(key));
}

/**
 * Sends a departure or a destruction to other nodes. Without `force`, it throws if that would be lost with this
 * device's copy.
 */
async function deliverLastWrites(own: OwnAccount, root: Store, request: LeaveRequest): Promise<void> {
  const { departures } = own.ports;
  // Repeating `leave` only syncs again, and waits briefly for a member's confirmation.
  if (departures.stateOf(root)?.kind === "leaving") await departures.leave(root, { signal: request.signal });
  else await own.encryption.keepers.tell(root);
  if (!areLastWritesDelivered(own, root) && request.force !== true) throw teamUnreachable(teamName(root));
}

function areLastWritesDelivered({ ports }: OwnAccount, root: Store): boolean {
  const { departures, holdings, membership } = ports;
  // A departure is delivered once this node is outside. A destruction is delivered once another node has it, or if the
  // root has no other node.
  if (departures.isOutside(root)) return true;
  const isDeparturePending = departures.stateOf(root) !== undefined;
  if (isDeparturePending) return false;
  return membership.peersOf(root).length === 0 || !holdings.hasUnsentWrites(root);
}

function teamNotLeft(root: Store): Reason {
  const team = teamName(root);
  return coded("team-not-left", { team }, `this device is still a member of "${team}", and keeps its copy`);
}
