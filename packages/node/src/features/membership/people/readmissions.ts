/**
 * Recognizes a former member who asks to join again, so that they return as the same person, and can still edit their
 * rows (people.md §5). An admin must agree, by giving their former keys a role again. That is a *readmission*.
 *
 * Say Ben has left, and later asks from a new laptop, which the store has never seen. His request carries the *tag* of
 * his recovery phrase, a hash. The log has the same tag beside the *recovery key* that his phrase opens, and so shows
 * who he was.
 *
 * A *person* is the group of keys of one user. A `Term` is one grant of a role to a key. A grant is *cut*, and does not
 * count, if its author was removed as of an earlier time.
 */
import { equalBytes, type PubKey } from "@lattice/model";
import { KeyKind, remainingRole, Role, type SystemState } from "@lattice/systemstore";
import { recoveryKeysWith, recoveryOf } from "./recovery-keys.ts";
import { isOutIndividually } from "./former-keys.ts";

/**
 * The recovery key with this tag that a readmission of its person would bring back. Anybody can copy a tag, so the
 * caller only asks an admin for that readmission. The newcomer proves later that it has the phrase, by opening the key.
 */
export function formerPhraseWith(system: SystemState, tag: Uint8Array): PubKey | undefined {
  // If a present key has the tag, the phrase can recover already, and needs no readmission.
  if (recoveryKeysWith(system, tag).length > 0) return undefined;
  return system.allKeys().find((key) => {
    const isFormerPhrase = system.kindOf(key) === KeyKind.RECOVERY && system.isFormerMember(key);
    // A key whose only admission is cut is former too. But it was never in a person, so it has none to return to.
    if (!isFormerPhrase || grantCountOf(system, key) === 0) return false;

    const recovery = recoveryOf(system, key);
    if (recovery === undefined || !equalBytes(recovery.tag, tag)) return false;

    // A phrase that was replaced or removed without its person may have leaked, so it stays out. A person that still
    // has a device has not gone.
    return !isOutIndividually(system, key) && system.devicesOf(key).length === 0;
  });
}

/**
 * The id of the key's last readmission, if it has had one.
 *
 * Such a grant has `isReturn`, which says that the earlier revocations do not apply to it. Without the flag, they end
 * the new grant too, so it brings nobody back. But a promotion after a lower role has `isReturn` too, so all earlier
 * grants must also have left no role, which is `Role.UNSPECIFIED`.
 */
export function readmissionOf(system: SystemState, key: PubKey): Uint8Array | undefined {
  const terms = system.standingOf(key)?.terms ?? [];
  const wasOutBefore = (at: number): boolean =>
    at > 0 && terms.slice(0, at).every((term) => remainingRole(term) === Role.UNSPECIFIED);
  return terms.findLast(({ isReturn }, at) => isReturn && wasOutBefore(at))?.id;
}

/**
 * The number of the key's grants, including those that have ended. A grant that is cut does not count. If the number
 * rises after a request to come back, an admin has answered that request.
 */
export function grantCountOf(system: SystemState, key: PubKey): number {
  return system.standingOf(key)?.terms.length ?? 0;
}
