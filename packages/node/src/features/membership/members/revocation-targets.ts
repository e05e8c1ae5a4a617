/**
 * Finds the *targets* of a removal or of a lower role: the keys that each get a revocation (people.md §5).
 *
 * The user names one member, but a person has several keys, and a thief who holds one can add more and backdate them. A
 * key's `terms` are its grants of a role, oldest first. Each grant puts the key into one person, which is named by its
 * first key; without a `person`, the key is its own. So one key can be in several persons, although `personOf` shows
 * only one. A thief can use that to hide a key, which is why these functions read the grants.
 */
import type { Store } from "@lattice/kernel";
import { bytesKey, compareBytes, equalBytes, type PubKey } from "@lattice/model";
import {
  LEVEL_BASE,
  PEOPLE_LEVEL,
  remainingRole,
  Role,
  verifyConsent,
  type SystemState,
} from "@lattice/systemstore";
import { lastingKeys } from "../people/grants.ts";
import { includesBytes, isDevice, isInvite } from "./key-checks.ts";

/**
 * For the removal of a person: its present and former devices and recovery keys.
 *
 * A device can leave its person, and return as a person of its own. It is still removed with its first person. So the
 * keys that it has added since then must go too.
 */
export function keysToRemove(system: SystemState, member: PubKey): PubKey[] {
  const person = system.personOf(member);
  const hasSplitOff = (key: PubKey): boolean => {
    const isOwnPersonNow = !equalBytes(key, person) && equalBytes(system.personOf(key), key);
    return isOwnPersonNow && equalBytes(system.standingOf(key)?.terms[0]?.person ?? key, person);
  };

  const own = lastingKeys(system, member);
  const all = [...own, ...own.filter(hasSplitOff).flatMap((key) => lastingKeys(system, key))];
  return [...new Map(all.map((key) => [bytesKey(key), key])).values()];
}

/**
 * For a lower role: the devices and recovery keys that still have more than `role` in a person, even if `personOf`
 * shows them in another one.
 */
export function keysAbove(system: SystemState, person: PubKey, role: Role): PubKey[] {
  const isAbove = (key: PubKey): boolean =>
    system
      .standingOf(key)!
      .terms.some((term) => equalBytes(term.person ?? key, person) && remainingRole(term) > role);
  return system.allKeys().filter((key) => isAbove(key) && !isInvite(system, key));
}

/**
 * For the removal of a device: the device itself, and then all keys that it has added to its person, directly or not. A
 * thief could have backdated those, so it does not matter when they were added. A `kept` key stays, with its offspring.
 */
export function deviceAndOffspring(system: SystemState, device: PubKey, kept: readonly PubKey[]): PubKey[] {
  const peopleOf = (key: PubKey): string[] =>
    system.standingOf(key)?.terms.map(({ person = key }) => bytesKey(person)) ?? [];
  const peopleOfDevice = new Set(peopleOf(device));

  // A key was added by the author of its first grant in a person. Later grants are promotions or readmissions.
  const admissions = system.allKeys().flatMap((key) =>
    peopleOf(key).flatMap((person, at, all) => {
      const isFirstInPerson = all.indexOf(person) === at;
      return isFirstInPerson && peopleOfDevice.has(person)
        ? { ...system.standingOf(key)!.terms[at]!, key }
        : [];
    }),
  );

  // A key is admitted before it admits others, so one pass in the order of the ids finds all generations.
  admissions.sort((a, b) => compareBytes(a.id, b.id));
  const found = new Set([bytesKey(device)]);
  const spared = new Set(kept.map(bytesKey));
  const added: PubKey[] = [];
  for (const { key, by } of admissions) {
    if (!found.has(bytesKey(by)) || found.has(bytesKey(key)) || spared.has(bytesKey(key))) continue;
    found.add(bytesKey(key));
    added.push(key);
  }

  // Invites link a device to those that it has added. They are closed separately, and are not targets.
  return [device, ...added.filter((key) => !isInvite(system, key))];
}

/**
 * The present devices that a removal spares, although the removed device has added them. Only a time says that a device
 * was stolen, so they all stay without one. The exception is a removed phrase, which takes along the devices that it
 * has admitted: the one that the user has named, or one of the `newerPhrases`, for which the user is asked.
 */
export function devicesThatStay(
  system: SystemState,
  { member, sinceMs }: { readonly member: PubKey; readonly sinceMs?: number | undefined },
  newerPhrases: readonly PubKey[],
): PubKey[] {
  if (sinceMs !== undefined || !isDevice(system, member)) return [];
  const added = deviceAndOffspring(system, member, []).slice(1);
  const ofRemovedPhrases = added
    .filter((key) => includesBytes(newerPhrases, key))
    .flatMap((phrase) => deviceAndOffspring(system, phrase, []));
  return added.filter((key) => system.isMember(key) && !includesBytes(ofRemovedPhrases, key));
}

/**
 * Finds the keys that `authors` have admitted to themselves before the store was raised to the level that has people
 * (people.md §6). Such an admission has no effect. But anybody who was ever an admin can backdate a raise, and the keys
 * would then become devices. So a removal revokes them in advance.
 */
export function plantedKeys({ system, genesisHash }: Store, authors: readonly PubKey[]): PubKey[] {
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
