/**
 * Decides one request to join a store, on the member or keeper that a newcomer, the `peer`, has reached (weaver.md §7,
 * people.md §3, §4). A request shows one of three things:
 *
 * - A proof that it has an invite. `grantByInvite` decides those.
 * - The *tag* of a recovery phrase: a hash that finds the phrase's *recovery key*, which admits its user's new devices.
 * - The *claim* of a passkey: a hash of its secret. That admits nobody. It only fetches the *box* with the encrypted
 *   recovery phrase, which the passkey decrypts.
 *
 * With the first two, an unknown peer *enrols*: it gets an offer, and repeats its request with an admission that it has
 * signed. A *person* is the group of keys of one user.
 */
import { STORE_LEVEL, type Store } from "@lattice/kernel";
import { equalBytes, LatticeError, sha256, type PubKey } from "@lattice/model";
import type { sync } from "@lattice/proto";
import type { JoinGrant } from "@lattice/sync";
import { verifyInviteProof, type InviteState } from "@lattice/systemstore";
import { isSamePerson } from "../members/key-checks.ts";
import { claimedBoxes } from "../passkeys/stored-boxes.ts";
import { recoveryKeysWith, type Recovery } from "../people/recovery-keys.ts";
import { hasPersonLeft } from "../people/former-keys.ts";
import { formerPhraseWith } from "../people/readmissions.ts";
import { enrolNewcomer } from "./enrol-newcomer.ts";
import { grantByInvite } from "./grant-by-invite.ts";
import { assertSamePerson, assertSupported, type GrantPorts, type JoinAttempt } from "./join-attempt.ts";
import { refusal } from "./refusals.ts";

const NOTHING = new Uint8Array(0);

/**
 * Admits the peer, or offers it an enrolment. Otherwise throws the reason, which the peer is told. The peer can repeat
 * the request. `store` is undefined if this node does not have it. That gets the same answer as a wrong invite, and
 * counts as a wrong guess.
 */
export async function grantJoin(
  store: Store | undefined,
  request: sync.JoinRequest,
  ports: GrantPorts,
): Promise<JoinGrant> {
  const { peer, limiter } = ports;
  limiter.assertAllowed(peer);
  if (store === undefined) refuseUnknown(request, ports);

  // A request with a claim also has a tag that fits no phrase. So a wrong claim is refused below, like an unknown
  // phrase. The answer has room for one box, which is the oldest that fits. `peers` is empty, here and in an offer,
  // because only a member gets the members' addresses.
  const passkeyBox = request.passkeyClaim && claimedBoxes(store, request.passkeyClaim)[0];
  if (passkeyBox) return { genesis: genesisOf(store), peers: [], passkeyBox };

  const attempt = { ...ports, store, request };
  // This is read before the admission changes it. A node that was a member must fetch its earlier writes before it
  // writes, or its new ones would conflict with them.
  const wasMember = store.system.admissionOf(peer) !== undefined;
  const offer = await admitOrOffer(attempt);
  const genesis = genesisOf(store);
  if (offer !== undefined) return { genesis, peers: [], enrol: offer };
  if (store.system.isMember(peer)) return { genesis, peers: ports.peers(), wasMember };

  // A key that has a role but is not a member is a device beyond the limit of its person. A peer without a role was not
  // admitted, as when the inviter is no longer an admin.
  throw refusal(store.roster.can(peer, "read") ? "devices" : "demoted");
}

/** Resolves with an offer if the peer must enrol first, and with undefined if nothing is left to do for it. */
function admitOrOffer(attempt: JoinAttempt): Promise<sync.Enrol | undefined> {
  const { store, request } = attempt;
  const { recoveryTag, recoverySkip = 0 } = request;
  if (recoveryTag === undefined) {
    assertNoOldInvite(attempt);
    const invite = findInvite(attempt);
    if (invite === undefined) refuseUnknown(request, attempt);
    return grantByInvite(attempt, invite);
  }

  // Anybody can copy a tag, so several keys may have it. The newcomer skips those that its phrase does not open.
  const recovery = recoveryKeysWith(store.system, recoveryTag)[recoverySkip];
  // The phrase of a person who has left or was removed is not a wrong guess. Its holder is told to ask for a
  // readmission. This finds nothing if a present key has the tag.
  if (formerPhraseWith(store.system, recoveryTag)) throw refusal("formerPhrase");
  if (recovery === undefined) refuseUnknown(request, attempt);
  return grantByPhrase(attempt, recovery);
}

/**
 * Refuses an invite of an earlier release, which a newcomer of release 0.6 still shows. Only today's invites
 * (`isTicket`) admit anybody, so the proof of an old one needs no check.
 */
function assertNoOldInvite({ store: { system }, request: { proof, secret }, peer }: JoinAttempt): void {
  const id = proof?.secretHash ?? sha256(secret);
  const invite = system.invites().find(({ secretHash }) => equalBytes(secretHash, id));
  if (invite === undefined || (invite.key && system.isTicket(invite.key as PubKey))) return;
  const isRemoved = system.isFormerMember(peer) && !hasPersonLeft(system, peer);
  // "stale" tells the invite's own user that it was removed. Anybody else hears that the invite is withdrawn.
  throw refusal(isRemoved && equalBytes(invite.usedBy, peer) ? "stale" : "withdrawn");
}

/** Finds the invite whose secret the request proves to have. */
function findInvite({
  store: { system, genesisHash },
  request: { proof },
  peer,
}: JoinAttempt): InviteState | undefined {
  if (proof === undefined) return undefined;
  const invite = system.invites().find(({ secretHash }) => equalBytes(secretHash, proof.secretHash));
  const isProven = invite?.key && verifyInviteProof(invite.key, proof.proof, { genesisHash, member: peer });
  return isProven ? invite : undefined;
}

async function grantByPhrase(attempt: JoinAttempt, recovery: Recovery): Promise<sync.Enrol | undefined> {
  const { store, peer } = attempt;
  const { system } = store;
  // `consent` is the key's signed agreement to belong to its person. `sealed` is its secret, which the phrase decrypts.
  const { key, consent, sealed } = recovery;
  assertMayServeRecovery(attempt, key);
  // A thief may have archived the store, or raised its *level*, the version of its protocol, beyond any software.
  // Neither may keep the owner out. So, unlike an invite, this works in an archived store, and asks for no higher level
  // than this node's software has.
  assertSupported(attempt, Math.min(system.levelNow(), STORE_LEVEL));

  // A peer that the key may not admit is one that the store knows. If it is a device of this person already, as when a
  // recovery is repeated, nothing is left to do. Otherwise it is refused.
  if (!mayAdmit(attempt, key)) {
    assertSamePerson(attempt, consent.person as PubKey);
    return undefined;
  }

  const offer = await enrolNewcomer(attempt, key, consent);
  // `after` names the earlier removals of the peer, which the admission undoes.
  return offer && { ...offer, sealed, after: system.revocationsOf(peer) ?? NOTHING };
}

/** `unavailable` sends the peer on to the next member. */
function assertMayServeRecovery({ store, isShutOutByOthers }: JoinAttempt, recoveryKey: PubKey): void {
  const { system, roster, gate } = store;
  // Nobody syncs with this node any more, so the enrolment would reach no member.
  if (gate.find("leaving"))
    throw new LatticeError("unavailable", "this node has left the store, or is about to");

  // Say Ann removes Ben with all his keys. His laptop never gets that op, so its copy still accepts his phrase. It only
  // sees that Ann or a keeper refuses it, and leaves the recovery to them. Refusals by Ben's own devices do not count,
  // because a thief may hold one, and could then block his recovery. The laptop also answers if no other person may
  // revoke the phrase, because its own removal then says nothing about the phrase.
  const mayRemovePhrase = (key: PubKey): boolean =>
    !isSamePerson(system, key, recoveryKey) && roster.mayRevoke(key, recoveryKey);
  if (isShutOutByOthers?.(store) === true && system.memberKeys().some(mayRemovePhrase))
    throw new LatticeError("unavailable", "this node was removed, so another member must check the phrase");
}

/**
 * A recovery key admits any unknown device. It admits a former one only if the recovery key is an admin, or if the
 * device has no revocation, because only admins undo those. A device can be out without a revocation, if the key that
 * admitted it was removed as of an earlier time.
 */
function mayAdmit({ store: { system, roster }, peer }: JoinAttempt, recoveryKey: PubKey): boolean {
  if (!system.isFormerMember(peer)) return system.admissionOf(peer) === undefined;
  return roster.can(recoveryKey, "admin") || system.revocationsOf(peer) === undefined;
}

/** Counts the request as a wrong guess, and throws. */
function refuseUnknown({ recoveryTag }: sync.JoinRequest, { peer, limiter }: GrantPorts): never {
  limiter.noteWrong(peer);
  const text = recoveryTag
    ? "no present member of this store has this recovery phrase: check that it is your present one, or ask for an invite"
    : "the admin does not know this invite: ask for a new one";
  throw new LatticeError("invite-invalid", text, { details: { refusal: "unknown" } });
}

function genesisOf({ history: { genesis } }: Store): JoinGrant["genesis"] {
  return { body: genesis.intention.body, signature: genesis.signature };
}
