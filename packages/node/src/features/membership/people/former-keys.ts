/**
 * Decides which keys come back when an admin *readmits* a former member, and which former devices may ask for that
 * (people.md §5).
 *
 * A user has several keys, together called a *person*: devices, and the *recovery keys* that their phrases open. Keys
 * that went out together with the whole person come back together. A key that went out *individually* stays out,
 * because it may be a stolen or sold device, or a phrase that has leaked. Say Ben removes his stolen phone, and later
 * leaves the team. If Ann readmits him, his laptop and his phrase return, but the phone does not.
 *
 * The log does not state which case applies, so this file infers it from each key's *endings*: the ops that have left
 * it no role. An ending is a `Revoke` by another key, or a *step down*, which the key signs itself. `SystemState` lists
 * both as `revocations` of the key's grants of a role, its `terms`. Ids sort by their dates.
 */
import { compareBytes, equalBytes, type IntentionId, type PubKey } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { KeyKind, Role, type SystemState } from "@lattice/systemstore";
import { devicesAndRecoveryKeys, presentKeys } from "./grants.ts";

/** A revocation or a step down, by the id of its op. */
interface Change {
  readonly id: Uint8Array;
}

/**
 * The keys that the readmission of this member brings back. A key that is out individually returns only if `member` is
 * that very key. It then returns without the others, unless it was its person's last device, and has stepped down.
 */
export function keysToReadmit(system: SystemState, member: PubKey): PubKey[] {
  if (isBarredFromReturn(system, member)) return [member];
  return devicesAndRecoveryKeys(system, member).filter(
    (key) => equalBytes(key, member) || (system.isFormerMember(key) && !isOutIndividually(system, key)),
  );
}

/**
 * Whether the key is out individually, and may not ask to come back for its person. A recovery key may not, and neither
 * may a device that another key has removed.
 *
 * Say Ben leaves on his laptop, and has lost his oldest phrase. Only that phrase can take all his keys out, so it
 * stays, and the laptop is out individually. The laptop may still ask, because only devices are compared here, and it
 * was his last. His phone, which had stepped down earlier, may not. Otherwise a thief could sign a stolen phone out,
 * and return as its owner.
 */
function isBarredFromReturn(system: SystemState, key: PubKey): boolean {
  if (!isOutIndividually(system, key)) return false;
  if (isRecoveryKey(system, key) || isRemovedIndividually(system, key)) return true;
  const devices = devicesAndRecoveryKeys(system, key).filter((each) => !isRecoveryKey(system, each));
  return isOutlasted(system, key, devices);
}

/**
 * Whether a former device may ask an admin to take it back as its person. It may not while that person has a device in
 * the store: they need no readmission, so the request would only help a thief.
 */
export function mayRequestReadmission(system: SystemState, device: PubKey): boolean {
  return !isBarredFromReturn(system, device) && system.devicesOf(device).length === 0;
}

/**
 * A key whose readmission brings the whole person back. A device is preferred, because the lists of former members have
 * only devices, and callers look the key up there. Undefined if the person is present, or if all its keys are out
 * individually.
 */
export function returningKeyOf(system: SystemState, member: PubKey): PubKey | undefined {
  if (presentKeys(system, member).length > 0) return undefined;
  const keys = devicesAndRecoveryKeys(system, member).filter((key) => !isOutIndividually(system, key));
  return keys.find((key) => !isRecoveryKey(system, key)) ?? keys[0];
}

/** Whether the key has left or was removed without its person. */
export function isOutIndividually(system: SystemState, key: PubKey): boolean {
  const change = system.isFormerMember(key) ? system.lastChangeOf(key) : undefined;
  // A key can also be former because the revocation of another key has undone its admission. It has then neither left
  // nor been removed.
  if (change?.kind !== "revocation") return false;

  if (isRemovedIndividually(system, key)) return true;

  const hasSteppedDown = isStepDown(system, change) || finalizesStepDown(system, key, change);
  return hasSteppedDown && isOutlasted(system, key, devicesAndRecoveryKeys(system, key));
}

/**
 * `isOfDevice` marks the removal of a single key of any kind. Every ending counts, because a device may be reported
 * stolen after its person was removed.
 */
function isRemovedIndividually(system: SystemState, key: PubKey): boolean {
  return endingsOf(system, key).some(
    (each) => revokeOf(system, each)?.isOfDevice === true && !finalizesStepDown(system, key, each),
  );
}

/**
 * Whether the person has left by their own will, and the key has gone with them. No other person may have removed any
 * of their keys. Callers let such a person return more easily than a removed one.
 */
export function hasPersonLeft(system: SystemState, member: PubKey): boolean {
  if (endingsOf(system, member).length === 0 || isOutIndividually(system, member)) return false;

  const person = system.personOf(member);
  // A person that leaves revokes most of its keys itself. Anybody may finalize a step down, which decides nothing new.
  const isVoluntary = (key: PubKey, ending: weaver.Revocation): boolean =>
    isStepDown(system, ending) ||
    finalizesStepDown(system, key, ending) ||
    equalBytes(system.personOf(ending.by as PubKey), person);
  return devicesAndRecoveryKeys(system, member).every(
    (key) => system.isFormerMember(key) && endingsOf(system, key).every((each) => isVoluntary(key, each)),
  );
}

/**
 * Whether the person is out, and a device of theirs has left to delete their account. A readmission would then add a
 * member who cannot sign in. A later grant shows that the person has returned since, so that step down is ignored.
 */
export function hasDeletedAccount(system: SystemState, member: PubKey): boolean {
  if (presentKeys(system, member).length > 0) return false;
  const keys = devicesAndRecoveryKeys(system, member);
  const grants = keys.flatMap((key) => system.standingOf(key)?.terms ?? []);
  const isLastingDeletion = ({ id }: Change): boolean => {
    const op = system.op(id as IntentionId)?.op?.op;
    const deletesAccount = op?.oneofKind === "stepDown" && op.stepDown.deletesAccount === true;
    return deletesAccount && grants.every((grant) => compareBytes(grant.id, id) < 0);
  };
  return keys.some((key) => endingsOf(system, key).some(isLastingDeletion));
}

/**
 * Whether the person has left, and has done so on this device. Only this device steps down then. The others are
 * revoked, and any of those may be stolen.
 */
export function hasPersonLeftOn(system: SystemState, device: PubKey): boolean {
  return hasPersonLeft(system, device) && endingsOf(system, device).every((each) => isStepDown(system, each));
}

/**
 * Whether one of `others` has *outlasted* the key: it still had its role when the key stepped down. When a person
 * leaves, the last two keys step down: the phrase, and then one device. So a device that any key has outlasted has
 * signed out, and a phrase that another phrase has outlasted was replaced. A key that is still present outlasts either.
 */
function isOutlasted(system: SystemState, key: PubKey, others: readonly PubKey[]): boolean {
  const [end] = endingsOf(system, key);
  const outlasts = (other: PubKey): boolean => {
    const isPresent = !system.isFormerMember(other);
    if (end === undefined || isPresent) return true;
    // The last device always steps down after the phrase, so that does not show that the phrase was replaced.
    if (isRecoveryKey(system, key) && !isRecoveryKey(system, other)) return false;

    // A former key without an ending has no grant that counts. If `key` is a device, such a key has not outlasted it.
    // If both are phrases, `key` counts as replaced, because a thief with the old phrase can backdate a step down, and
    // so cancel the admission of the new one.
    const [otherEnd] = endingsOf(system, other);
    if (otherEnd === undefined) return isRecoveryKey(system, key);
    return compareBytes(otherEnd.id, end.id) > 0;
  };
  return others.some(outlasts);
}

/**
 * Whether this is the revocation that nodes write by themselves after a recovery key has stepped down, so that the key
 * cannot backdate an op. It has `isOfDevice` like the removal of a single key. It is recognized by its `tips`, the last
 * ops that it lets count, which include the step down.
 */
export function finalizesStepDown(system: SystemState, key: PubKey, revocation: Change): boolean {
  const revoke = revokeOf(system, revocation);
  if (revoke?.isOfDevice !== true || !isRecoveryKey(system, key)) return false;
  return endingsOf(system, key).some(
    (each) => isStepDown(system, each) && revoke.tips.some((tip) => equalBytes(tip, each.id)),
  );
}

function isRecoveryKey(system: SystemState, key: PubKey): boolean {
  return system.kindOf(key) === KeyKind.RECOVERY;
}

/** The endings of the key's last grant, earliest first. */
function endingsOf(system: SystemState, key: PubKey): weaver.Revocation[] {
  const { revocations = [] } = system.standingOf(key)?.terms.at(-1) ?? {};
  return revocations.filter(({ role }) => role === Role.UNSPECIFIED).sort((a, b) => compareBytes(a.id, b.id));
}

function isStepDown(system: SystemState, change: Change): boolean {
  return revokeOf(system, change) === undefined;
}

function revokeOf(system: SystemState, { id }: Change): weaver.Revoke | undefined {
  const op = system.op(id as IntentionId)?.op?.op;
  return op?.oneofKind === "revoke" ? op.revoke : undefined;
}
