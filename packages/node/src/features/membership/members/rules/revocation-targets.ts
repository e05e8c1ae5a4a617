/**
 * Finds the *targets* of a removal or of a lower role: the keys that each get a revocation (people.md §5). Core.
 *
 * The user names one member, but a person has several keys: devices, invites, and the *recovery keys* that its recovery
 * phrases open. A thief who holds one can add more, with false dates. A person is named by its first key. Each grant of
 * a role puts its key into one person, so a key can be in several, although `personOf` shows only one. A thief can use
 * that to hide a key, which is why these functions read the grants.
 */
import { bytesKey, compareBytes, equalBytes, type Hash, type PubKey } from "@lattice/model";
import {
  LEVEL_BASE,
  PEOPLE_LEVEL,
  remainingRole,
  Role,
  verifyConsent,
  type SystemState,
} from "@lattice/systemstore";
import { devicesAndRecoveryKeys } from "../../people/grants.ts";
import { grantsOf, includesBytes, isDevice, isInvite } from "../key-checks.ts";

/**
 * For the removal of a person: its present and former devices and recovery keys.
 *
 * A device can give up its role, and return as a person of its own. Its first person still lists it, unless another key
 * has revoked it there. So it goes with that person, and the keys that it has added since then must go too.
 */
export function keysToRemove(system: SystemState, member: PubKey): PubKey[] {
  const person = system.personOf(member);
  // A grant without a `person` makes its key a person of its own.
  const hasSplitOff = (key: PubKey): boolean => {
    const isOwnPersonNow = !equalBytes(key, person) && equalBytes(system.personOf(key), key);
    return isOwnPersonNow && equalBytes(grantsOf(system, key)[0]?.person ?? key, person);
  };

  const own = devicesAndRecoveryKeys(system, member);
  const all = [...own, ...own.filter(hasSplitOff).flatMap((key) => devicesAndRecoveryKeys(system, key))];
  return [...new Map(all.map((key) => [bytesKey(key), key])).values()];
}

/**
 * For a lower role: the devices and recovery keys that still have more than `role` in a person, even if `personOf`
 * shows them in another one.
 */
export function keysAbove(system: SystemState, person: PubKey, role: Role): PubKey[] {
  const isAbove = (key: PubKey): boolean =>
    grantsOf(system, key).some(
      (grant) => equalBytes(grant.person ?? key, person) && remainingRole(grant) > role,
    );
  return system.allKeys().filter((key) => isAbove(key) && !isInvite(system, key));
}

/**
 * For the removal of a device: the device itself, and then all keys that it has added to its person, directly or not. A
 * thief could have backdated those, so it does not matter when they were added. A `kept` key stays, and so do the keys
 * that it has added.
 */
export function deviceAndDescendants(system: SystemState, device: PubKey, kept: readonly PubKey[]): PubKey[] {
  const peopleOf = (key: PubKey): string[] =>
    grantsOf(system, key).map(({ person = key }) => bytesKey(person));
  const peopleOfDevice = new Set(peopleOf(device));

  // A key was added by the author of its first grant in a person. Later grants are promotions or readmissions.
  const admissions = system.allKeys().flatMap((key) =>
    peopleOf(key).flatMap((person, at, all) => {
      const isFirstInPerson = all.indexOf(person) === at;
      return isFirstInPerson && peopleOfDevice.has(person) ? { ...grantsOf(system, key)[at]!, key } : [];
    }),
  );

  // A key is admitted before it admits others, so one pass in the order of the ids finds all generations.
  admissions.sort((a, b) => compareBytes(a.id, b.id));
  const found = new Set([bytesKey(device)]);
  const keptKeys = new Set(kept.map(bytesKey));
  const added: PubKey[] = [];
  for (const { key, by } of admissions) {
    if (!found.has(bytesKey(by)) || found.has(bytesKey(key)) || keptKeys.has(bytesKey(key))) continue;
    found.add(bytesKey(key));
    added.push(key);
  }

  // Invites link a device to those that it has added. `inviteEndingsOf` ends them, so they are not targets.
  return [device, ...added.filter((key) => !isInvite(system, key))];
}

/**
 * The present devices that stay after a removal, although the removed device has added them. Say Ben retires the laptop
 * with which he has added his phone. The phone stays, unless he gives a time, `sinceMs`, which says that the laptop was
 * stolen.
 *
 * A recovery key that goes always takes along the devices that it has admitted. That happens if `member` is itself a
 * recovery key, or if it has added one of the `newerPhrases`. Those are the recovery keys that the user's account does
 * not know, so they may be a thief's.
 */
export function devicesThatStay(
  system: SystemState,
  { member, sinceMs }: { readonly member: PubKey; readonly sinceMs?: number | undefined },
  newerPhrases: readonly PubKey[],
): PubKey[] {
  if (sinceMs !== undefined || !isDevice(system, member)) return [];
  const added = deviceAndDescendants(system, member, []).slice(1);
  const ofRemovedPhrases = added
    .filter((key) => includesBytes(newerPhrases, key))
    .flatMap((phrase) => deviceAndDescendants(system, phrase, []));
  return added.filter((key) => system.isMember(key) && !includesBytes(ofRemovedPhrases, key));
}

/**
 * Finds the keys that `authors` have tried to add to themselves while the store had no people yet (people.md §6). An
 * early store gets people by a *raise*: an admin's op that increases its protocol level.
 *
 * Say Ben admits a second key before the raise, which has no effect, and Ann removes him. Anybody who was ever an admin
 * can then write a raise with an earlier date, and the key would become Ben's device. So a removal revokes such keys in
 * advance.
 */
export function plantedKeys(
  { system, genesisHash }: { system: SystemState; genesisHash: Hash },
  authors: readonly PubKey[],
): PubKey[] {
  const peopleRaise = system.raises().find(({ schema }) => schema >= LEVEL_BASE + PEOPLE_LEVEL);
  const planted: PubKey[] = [];
  for (const { id, author, op } of system.ops()) {
    // The ops come in the order of their ids, which sort by time. Those after the raise are ordinary admissions.
    if (peopleRaise !== undefined && compareBytes(id, peopleRaise.id) > 0) break;
    if (op.op.oneofKind !== "admit" || !includesBytes(authors, author)) continue;

    const { consent } = op.op.admit;
    // `ops` yields views of the storage's buffers, so the key is copied. If it has a role, it is a member in its own
    // right.
    const member = op.op.admit.member.slice() as PubKey;
    if (system.roleNow(member) !== Role.UNSPECIFIED || includesBytes(planted, member)) continue;
    // Only a key that has signed its consent can become a part of a person.
    if (consent !== undefined && verifyConsent(member, genesisHash, consent)) planted.push(member);
  }
  return planted;
}
