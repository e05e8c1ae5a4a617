/**
 * Warns, in the status of a team from an earlier release, of devices and recovery phrases that an outsider may have
 * slipped in among a user's keys (people.md §6).
 *
 * At *level 3*, an earlier version of the protocol, an invite is a signing key, and becomes the first key of the
 * *person* (the group of one user's keys) who joins with it. So if Cara has seen Ben's invite, she can add a key of her
 * own to Ben. Today's rules prevent that, but an existing log must give the same members as before. So such keys count,
 * and nodes can only warn.
 *
 * A phrase acts through a *recovery key*. A key's `terms` are the ops that have given it a role, its *grants*, oldest
 * first. An op is *cut*, and does not count, if a revocation of its author has not kept it.
 */
import type { Store } from "@lattice/kernel";
import { isWithinCut } from "@lattice/kernel/internal";
import {
  advice,
  defined,
  equalBytes,
  idTimestamp,
  reason,
  type IntentionId,
  type PubKey,
  type Reason,
} from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import type { weaver } from "@lattice/proto";
import { KeyKind, type SystemState } from "@lattice/systemstore";
import { removalAdvice } from "../rank/seniors.ts";
import { writeOf } from "../write-of.ts";

export function suspectKeyWarnings(root: Store): Reason[] {
  const { system } = root;
  const remove = (key: PubKey): Reason =>
    removalAdvice(root, { targets: [key] }, advice("remove-device", "remove it", shortForm(key)));
  const phrases = system.recoveryKeys().filter((key) => isPlantedPhrase(root, key));
  const devices = system.memberKeys().filter((key) => isPlantedDevice(root, key));
  return [
    ...phrases.map(
      (key) =>
        reason`${system.personName(key) || "a person"} has a recovery phrase ${shortForm(key)} that was not made with its first device, but by somebody who had seen its invite: ${remove(key)}`,
    ),
    ...devices.map(
      (key) =>
        reason`${system.memberName(key)} comes from a closed invite, and only an admin of another person has let it in: unless ${system.personName(key) || "its person"} knows it, ${remove(key)}`,
    ),
  ];
}

/**
 * Whether an invite has admitted this recovery key without a device. An honest newcomer admits both in one go: the
 * device follows the recovery key directly among the invite's writes, and is dated one tick of the clock later.
 */
function isPlantedPhrase(root: Store, key: PubKey): boolean {
  const { system } = root;
  const grant = defined(system.standingOf(key)?.terms[0], "a present recovery key has a grant");
  const invite = level3InviteOf(system, key);
  // Only a grant from the invite itself is suspect. If the grant from the invite is cut, `grant` is a later one by
  // another key.
  if (invite === undefined || !equalBytes(grant.by, invite)) return false;

  const followsGrant = (term: weaver.Term): boolean => {
    const { storePrev, timestamp } = writeOf(root, term.id).intention;
    return equalBytes(storePrev, grant.id) && timestamp === idTimestamp(grant.id as IntentionId) + 1n;
  };
  // `UNSPECIFIED` is the kind of a device.
  const isItsDevice = (other: PubKey): boolean =>
    system.kindOf(other) === KeyKind.UNSPECIFIED && system.standingOf(other)!.terms.some(followsGrant);
  // The warning compares the key with its person's first device, so a person without a present device gets none.
  return system.devicesOf(key).length > 0 && !system.keysOf(key).some(isItsDevice);
}

/**
 * Whether only admins of other people have given this device its place in its person, and its first admission is
 * suspect. At level 3, an admin can grant a role to any key that the person's keys have ever admitted, even if that
 * admission does not count.
 */
function isPlantedDevice(root: Store, key: PubKey): boolean {
  const { system } = root;
  const person = system.personOf(key);
  const isOfPerson = (other: Uint8Array): boolean => equalBytes(system.personOf(other as PubKey), person);
  // The first key of a person is not suspect, and neither is one that another key of that person has given a role.
  if (equalBytes(person, key) || system.standingOf(key)!.terms.some(({ by }) => isOfPerson(by))) return false;

  // Say Cara, an admin, has seen Ben's invite, and joins Ben with it. Even if that use is cut, she can then admit keys
  // to him. So the first admission is suspect if its author has grants that count, but none in this person. An author
  // without any shows nothing either way. A grant without a `person` makes the key a person of its own.
  const admissionId = system.admissionOf(key)!;
  const admitter = system.op(admissionId)!.author as PubKey;
  const admitterPeople = system.standingOf(admitter)!.terms.map((term) => term.person ?? admitter);
  if (admitterPeople.length > 0 && !admitterPeople.some((each) => equalBytes(each, person))) return true;

  const invite = level3InviteOf(system, key);
  if (invite === undefined) return false;
  // The first admission is also suspect if the invite's *closing* leaves it out. That is a revocation, whose cut keeps
  // one use. A closing that keeps none shows nothing if another person wrote it, because its author may not have seen
  // the honest use. A revocation without a cut is a key giving up its own role, and not a closing.
  const rejectsDevice = ({ cut, by }: weaver.Revocation): boolean =>
    cut !== undefined &&
    (cut.tips.length > 0 || isOfPerson(by)) &&
    !isWithinCut(root, admissionId, cut.tips as IntentionId[]);
  return system.standingOf(invite)!.terms.some(({ revocations }) => revocations.some(rejectsDevice));
}

/** The invite that has first admitted the key. Undefined if that was no invite, or one of today's kind. */
function level3InviteOf(system: SystemState, key: PubKey): PubKey | undefined {
  const author = system.op(system.admissionOf(key)!)?.author as PubKey | undefined;
  return author && system.kindOf(author) === KeyKind.INVITE && !system.isTicket(author) ? author : undefined;
}
