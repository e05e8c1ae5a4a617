/**
 * Decides, on a member or keeper, what happens to a node (the `peer`) that asks to join with a known invite (weaver.md
 * §7, people.md §3, §5).
 *
 * - An unknown peer *enrols*: it signs its own admission with the invite's key.
 * - A present member gets the invite's role, if this node is an admin.
 * - A former member is *readmitted*, if this node is an admin and the invite is newer than its departure. Otherwise Ben
 *   could undo his removal with a token that he has kept.
 *
 * If the invite cannot readmit a former member, the admins are asked to decide. But a device that is out
 * *individually*, without the other keys of its user (their *person*), may be stolen or sold. It usually may not ask as
 * that person.
 *
 * A *grant* is an op that gives a key a role. A key loses its role when another key *revokes* it, or when it *steps
 * down* by an op of its own. A new grant can *lift* either. A *recovery key* is the key that a recovery phrase opens.
 */
import { blockReason } from "@lattice/kernel/internal";
import { assert, compareBytes, equalBytes, LatticeError, type PubKey } from "@lattice/model";
import type { sync } from "@lattice/proto";
import { KeyKind, type InviteState, type SystemState } from "@lattice/systemstore";
import { NODE_NAME_CHARS_MAX } from "../../../limits.ts";
import { conditionOf, type InviteCondition } from "../../../stores/invite-condition.ts";
import { ownActor } from "../people/actor.ts";
import { recoveryKeysWith, recoveryOf, type Recovery } from "../people/recovery-keys.ts";
import { grantStep, isUnconfirmed, presentKeys } from "../people/grants.ts";
import {
  isOutIndividually,
  hasPersonLeft,
  hasPersonLeftOn,
  finalizesStepDown,
  keysToReadmit,
  mayRequestReadmission,
} from "../people/former-keys.ts";
import { consentOfInvite, isForDevice } from "../people/key-invites.ts";
import { formerPhraseWith, readmissionOf } from "../people/readmissions.ts";
import { enrolNewcomer } from "./enrol-newcomer.ts";
import { assertSamePerson, assertSupported, type JoinAttempt } from "./join-attempt.ts";
import { refusal } from "./refusals.ts";

const NOTHING = new Uint8Array(0);

/**
 * Resolves with an *offer*, the person and role to sign for, if the peer must enrol first, and with undefined if this
 * node has done what it can. The caller then checks whether the peer is a member. Throws the refusal that the peer is
 * told.
 */
export async function grantByInvite(
  attempt: JoinAttempt,
  invite: InviteState,
): Promise<sync.Enrol | undefined> {
  const { store, request, peer } = attempt;
  const { system, roster, gate } = store;
  const inviteKey = invite.key as PubKey;
  assertStillMember(attempt, invite);
  assertSupported(attempt, system.levelNow());
  // The `gate` says whether the store may be used now; it may be archived. `gate.assert` would throw an error whose
  // text the peer is not told. The peer does get the text of `permission-denied`.
  const block = gate.check("use");
  if (block !== undefined) throw new LatticeError("permission-denied", blockReason(block));
  if (!needsInvite(attempt, invite)) return undefined;

  const isStranger = system.admissionOf(peer) === undefined;
  const addsDevice = isForDevice(system, invite);
  if (isStranger && !addsDevice) assertNewPerson(attempt);
  if (isStranger) return await enrolNewcomer(attempt, inviteKey, consentOfInvite(system, inviteKey));
  // A known key cannot move to another person, so its request succeeds only if there is nothing to do.
  if (addsDevice) {
    assertSamePerson(attempt, invite.inviter as PubKey);
    return undefined;
  }

  // From here on, this node writes with its own key. After the restore of a backup, it may lack some of its own writes,
  // and a new one would conflict with those. The write itself checks all other reasons not to write.
  if (gate.find("restored")) gate.assert("automatic-write");
  const name = request.nodeName.slice(0, NODE_NAME_CHARS_MAX);
  if (roster.canGrant(store.author, invite.role)) {
    await admitAsAdmin(attempt, invite, name);
  } else if (system.isFormerMember(peer)) {
    // Only an admin can lift a revocation. "former" tells the peer to ask for the readmission of its person. If it
    // may not do that, "rank" tells it to try again when the inviter is online.
    throw mayRequestReadmission(system, peer) ? askForReadmission(attempt, peer) : refusal("rank");
  }
  // Otherwise the peer is a member already, and only an admin could raise its role.
  return undefined;
}

/**
 * An admission would reach no member if this node is leaving or removed, which its own log may not show. The invites
 * that this node has made end with its membership. For the invite of another member, `unavailable` sends the peer on to
 * the next member. That is also the answer while this node only prepares a sign-out, which may still fail.
 */
function assertStillMember({ store, isOut }: JoinAttempt, { inviter }: InviteState): void {
  const isGone = isOut?.(store) === true;
  if (isGone && equalBytes(inviter, store.author)) throw refusal("demoted");
  if (isGone || store.gate.find("leaving"))
    throw new LatticeError("unavailable", "this node is out of the store, or about to leave it");
}

/** Returns false if the peer needs nothing from the invite, and throws if it may not use it. */
function needsInvite(attempt: JoinAttempt, invite: InviteState): boolean {
  const { store, request, peer, clock } = attempt;
  const { system, roster } = store;
  const condition = conditionOf(invite, clock.now());
  // A readmitted member repeats its join with the same invite, which may have ended during the wait. It is in already,
  // so it is not refused for that.
  if (condition !== "open" && system.isMember(peer) && readmissionOf(system, peer)) return false;

  // A join that broke off is repeated with the invite that it has used.
  const hasUsedIt = [invite.usedBy, ...invite.users].some((user) => equalBytes(user, peer));
  if (!hasUsedIt) assertOpen(condition, invite.uses);
  // A former member needs an invite that is unused, and newer than its departure. Without one, a removed member is
  // refused. The admins are asked instead if the person has left by their own will, or if the peer was their last
  // device and has stepped down.
  if (system.isFormerMember(peer) && (hasUsedIt || isRevokedSince(system, invite, peer))) {
    const wasLastDevice = (): boolean =>
      isOutIndividually(system, peer) && mayRequestReadmission(system, peer);
    throw hasPersonLeft(system, peer) || wasLastDevice()
      ? askForReadmission(attempt, peer)
      : refusal("stale");
  }
  if (hasUsedIt) return false;

  // A present member leaves the invite unused if it asks for that. It never takes a place in one for a group, which
  // therefore promotes nobody.
  const isForGroup = (invite.uses ?? 1) > 1;
  if (roster.can(peer, "read") && (request.sparesInvite === true || isForGroup)) return false;

  // Many people have seen an invite for a group. So it readmits only a person who has left, and only on the device with
  // which they left. Any other device of theirs may be stolen.
  if (isForGroup && system.admissionOf(peer) !== undefined && !hasPersonLeftOn(system, peer))
    throw mayRequestReadmission(system, peer) ? askForReadmission(attempt, peer) : refusal("loneDevice");
  return true;
}

function assertOpen(condition: InviteCondition, uses = 1): void {
  if (condition === "used" && uses > 1)
    throw new LatticeError("invite-used", `all ${uses} places of the invite are used: ask for a new one`);
  if (condition === "used")
    throw new LatticeError("invite-used", "the invite was used by somebody else: ask for a new one");
  if (condition === "revoked") throw refusal("withdrawn");
  if (condition === "expired")
    throw new LatticeError("invite-expired", "the invite has expired: ask for a new one");
}

/**
 * A new device of a former member must not found a second person, who could not edit the rows of the first. The request
 * gives such a device away by its `phraseTag`, a hash of the public key of its recovery phrase.
 */
function assertNewPerson(attempt: JoinAttempt): void {
  const { system } = attempt.store;
  const { phraseTag } = attempt.request;
  if (phraseTag === undefined) return;

  const former = formerPhraseWith(system, phraseTag);
  if (former !== undefined) throw askForReadmission(attempt, former);
  // If the person was readmitted already, this device must recover with the phrase.
  if (recoveryKeysWith(system, phraseTag).some(({ key }) => readmissionOf(system, key)))
    throw refusal("returned");
}

/** Gives the invite's role to the peer, and to the other keys of its person, if it has any. */
async function admitAsAdmin(attempt: JoinAttempt, invite: InviteState, name: string): Promise<void> {
  const { store, peer } = attempt;
  const { system, roster } = store;
  const { role, secretHash } = invite;
  const isFormer = system.isFormerMember(peer);
  const personKeys = isFormer ? keysToReadmit(system, peer) : presentKeys(system, peer);
  const isAlone = isFormer && returnsAsNewPerson(attempt, personKeys);
  const keys = isAlone || personKeys.length === 0 ? [peer] : personKeys;

  const steps = keys.flatMap((key) => {
    const isRevoked = isRevokedSince(system, invite, key);
    // The peer always gets a grant, whose `secretHash` marks the invite as used. If the peer's role was lowered after
    // the invite was made, the new grant does not lift that. Otherwise an old token could undo it.
    if (equalBytes(key, peer))
      return grantStep(system, key, { role, secretHash, name, isAlone, liftsNothing: isRevoked });
    // A key is *unconfirmed* if it has joined its person with an invite, and no key of that person has vouched for it
    // yet. Only its own person can give it a role.
    const isSkipped = isRevoked || roster.hasRole(key, role) || isUnconfirmed(system, key);
    return isSkipped ? [] : grantStep(system, key, { role });
  });
  await ownActor(store).write(steps);
}

/**
 * Whether a former member comes back as a person of its own. `returningKeys` are the keys that would come back with it.
 *
 * A request *shows* a phrase by its `phraseTag`. That is no proof, because anybody can copy a tag. So an invite brings
 * back only a person who has no key with a role left. The request must also show each phrase that would return: one
 * that the user does not have may have leaked, and brought in a thief's devices.
 *
 * A peer that fails these checks becomes a new person, unless it shows one of the person's phrases. Then this throws,
 * and an admin must decide, as for a user who had two phrases after a move to another account.
 */
function returnsAsNewPerson(attempt: JoinAttempt, returningKeys: readonly PubKey[]): boolean {
  const { store, peer, request } = attempt;
  const { system } = store;
  if (!mayRequestReadmission(system, peer)) return true;

  const phrases = system
    .keysOf(peer)
    .filter((key) => system.kindOf(key) === KeyKind.RECOVERY)
    .flatMap((key) => recoveryOf(system, key) ?? []);
  const returning = phrases.filter(({ key }) => returningKeys.some((each) => equalBytes(each, key)));
  const isShown = ({ tag }: Recovery): boolean => equalBytes(tag, request.phraseTag ?? NOTHING);
  const isOutWithWholePerson = !isOutIndividually(system, peer) && presentKeys(system, peer).length === 0;

  const passesChecks = isOutWithWholePerson && returning.every(isShown);
  if (!passesChecks && phrases.some(isShown)) throw askForReadmission(attempt, peer);
  const wouldLoseAllPhrases = phrases.length > 0 && returning.length === 0;
  return !passesChecks || wouldLoseAllPhrases;
}

/**
 * Whether the member was revoked, or has stepped down, after the invite was made. The invite must not lift that, or a
 * removed member could return with a token that it has kept.
 */
function isRevokedSince(system: SystemState, { key }: InviteState, member: PubKey): boolean {
  const revocations = system.standingOf(member)?.terms.flatMap((term) => term.revocations) ?? [];
  // Nodes write a revocation by themselves to make the step down of a recovery key final. That can come at any later
  // time, so its date says nothing. The step down itself is in this list too.
  const ids = revocations.filter((each) => !finalizesStepDown(system, member, each)).map(({ id }) => id);
  if (ids.length === 0) return false;

  const madeId = system.admissionOf(key as PubKey);
  assert(madeId !== undefined, "a listed invite has an op that made it");
  // Ids sort by time.
  return ids.some((id) => compareBytes(id, madeId) > 0);
}

/**
 * Notes for the admins that a former member asks to come back, and returns the refusal that tells it to wait for one.
 */
function askForReadmission({ store, onReadmissionRequest }: JoinAttempt, former: PubKey): LatticeError {
  onReadmissionRequest?.(store, former);
  return refusal("former");
}
