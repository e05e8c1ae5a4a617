/** Reads from the log how a key has gone: alone or with its person, and by whose will (people.md §5). */
import { compareBytes, equalBytes, type IntentionId, type PubKey } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { KeyKind, Role, type SystemState } from "@lattice/systemstore";
import { lastingKeys, presentKeys } from "./grants.ts";

/** A device that has gone alone, and may be stolen or sold, returns only if it is named. */
export function keysToReadmit(system: SystemState, member: PubKey): PubKey[] {
  if (hasGoneAlone(system, member)) return [member];
  return lastingKeys(system, member).filter(
    (key) => system.isFormerMember(key) && !hasGoneAlone(system, key),
  );
}

/** A key whose readmission brings the whole person back. Undefined if the person is present, or all its keys have gone alone. */
export function returningKeyOf(system: SystemState, member: PubKey): PubKey | undefined {
  if (presentKeys(system, member).length > 0) return undefined;
  const keys = lastingKeys(system, member).filter((key) => !hasGoneAlone(system, key));
  return keys.find((key) => !isPhrase(system, key)) ?? keys[0];
}

/** Whether the key has left or was removed without its person. That may also have come after the removal of its person. */
export function hasGoneAlone(system: SystemState, key: PubKey): boolean {
  const change = system.isFormerMember(key) ? system.lastChangeOf(key) : undefined;
  if (change?.kind !== "revocation") return false;
  const isRemovedAlone = [change, ...endingsOf(system, key)].some(
    (each) => revokeOf(system, each)?.isOfDevice === true && !isBinding(system, key, each),
  );
  if (isRemovedAlone) return true;
  const hasSteppedDown = revokeOf(system, change) === undefined || isBinding(system, key, change);
  return hasSteppedDown && isOutlasted(system, key);
}

/** Whether the key has gone with its whole person, and nobody else has removed any of their keys. */
export function hasLeft(system: SystemState, member: PubKey): boolean {
  const isOwnWill = (key: PubKey, ending: weaver.Revocation): boolean =>
    revokeOf(system, ending) === undefined ||
    isBinding(system, key, ending) ||
    equalBytes(system.personOf(ending.by as PubKey), system.personOf(member));
  return (
    endingsOf(system, member).length > 0 &&
    !hasGoneAlone(system, member) &&
    lastingKeys(system, member).every(
      (key) => system.isFormerMember(key) && endingsOf(system, key).every((each) => isOwnWill(key, each)),
    )
  );
}

/** Whether its person has left on this device. Leaving revokes the other devices, and any of those may be stolen. */
export function hasLeftOn(system: SystemState, device: PubKey): boolean {
  return hasLeft(system, device) && endingsOf(system, device).every((each) => !revokeOf(system, each));
}

/**
 * When a person leaves, the last two keys step down: the phrase, and then one device. So a phrase that another phrase has
 * outlasted was replaced, and a device that any key has outlasted has signed out.
 */
function isOutlasted(system: SystemState, key: PubKey): boolean {
  const [end] = endingsOf(system, key);
  return lastingKeys(system, key).some((other) => {
    if (end === undefined || !system.isFormerMember(other)) return true;
    const [otherEnd] = endingsOf(system, other);
    if (isPhrase(system, key) && !isPhrase(system, other)) return false;
    // A step down that is dated back can cancel the admission of the next phrase.
    if (otherEnd === undefined) return isPhrase(system, key);
    return compareBytes(otherEnd.id, end.id) > 0;
  });
}

/** Whether a revocation only holds a phrase to its own step down; see `bindRetiredPhrases`. */
export function isBinding(system: SystemState, key: PubKey, revocation: { id: Uint8Array }): boolean {
  const revoke = revokeOf(system, revocation);
  if (revoke?.isOfDevice !== true || !isPhrase(system, key)) return false;
  return endingsOf(system, key).some(
    (each) => revokeOf(system, each) === undefined && revoke.tips.some((tip) => equalBytes(tip, each.id)),
  );
}

function isPhrase(system: SystemState, key: PubKey): boolean {
  return system.kindOf(key) === KeyKind.RECOVERY;
}

/** What has ended the key's last grant, earliest first. */
function endingsOf(system: SystemState, key: PubKey): weaver.Revocation[] {
  const { revocations = [] } = system.standingOf(key)?.terms.at(-1) ?? {};
  return revocations.filter(({ role }) => role === Role.UNSPECIFIED).sort((a, b) => compareBytes(a.id, b.id));
}

function revokeOf(system: SystemState, { id }: { id: Uint8Array }): weaver.Revoke | undefined {
  const op = system.op(id as IntentionId)?.op?.op;
  return op?.oneofKind === "revoke" ? op.revoke : undefined;
}
