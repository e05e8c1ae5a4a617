/** Decides whether a newcomer may join, and admits it (weaver.md §7, people.md §3, §4). */
import { STORE_LEVEL, type Store } from "@lattice/kernel";
import { blockReason } from "@lattice/kernel/internal";
import {
  advice,
  assert,
  compareBytes,
  durationText,
  equalBytes,
  hlcToMs,
  ID_BYTES,
  LatticeError,
  reason,
  type Clock,
  type IntentionId,
  type PubKey,
} from "@lattice/model";
import type { sync, weaver } from "@lattice/proto";
import type { JoinGrant } from "@lattice/sync";
import {
  inviteId,
  KeyKind,
  LINK_HEADS_MAX,
  verifyInviteProof,
  type InviteState,
  type SystemState,
} from "@lattice/systemstore";
import { NODE_NAME_CHARS_MAX, WAIT_MS_MAX } from "../../../limits.ts";
import { claimedBoxes } from "../passkeys/stored-boxes.ts";
import { ownActor } from "../people/actor.ts";
import { recoveryKeysWith, recoveryOf, type Recovery } from "../people/boxes.ts";
import { grantStep, isUnconfirmed, presentKeys } from "../people/grants.ts";
import { hasGoneAlone, hasLeft, hasLeftOn, isBinding, keysToReadmit } from "../people/has-gone-alone.ts";
import { assertMayDateChain, chainEndOf, ingestChain } from "../people/key-chain.ts";
import { consentOfInvite, isForDevice } from "../people/key-invites.ts";
import type { InviteRateLimiter } from "./invite-rate-limiter.ts";
import { conditionOf, type InviteCondition } from "../../../stores/invite-condition.ts";
import { refusal } from "./refusals.ts";
import { formerPhraseWith, readmissionOf } from "./returners.ts";
import { isWholeEnrolment } from "./whole-enrolment.ts";

interface GrantPorts {
  readonly peer: PubKey;
  readonly clock: Clock;
  readonly limiter: InviteRateLimiter;
  readonly peers: () => sync.PeerAddresses[];
  /** Hears of a former member that only a readmission can let in. */
  readonly onAsksBack?: ((root: Store, key: PubKey) => void) | undefined;
  /** See `Keeping`. */
  readonly assertMayEnrol?: ((root: Store, key: PubKey) => void) | undefined;
}

/** A request whose store is known. */
interface Joining extends GrantPorts {
  readonly store: Store;
  readonly request: sync.JoinRequest;
}

const NOTHING = new Uint8Array(0);

/**
 * Admits a peer that has an invite or a recovery phrase, or tells it how to enrol. Otherwise throws the reason, which the peer is
 * told. The peer can repeat the request.
 */
export async function grantJoin(
  store: Store | undefined,
  request: sync.JoinRequest,
  ports: GrantPorts,
): Promise<JoinGrant> {
  const { peer, limiter } = ports;
  limiter.assertAllowed(peer);
  const { recoveryTag, passkeyClaim } = request;
  const passkeyBox = store && passkeyClaim && claimedBoxes(store, passkeyClaim)[0];
  if (store && passkeyBox) return { genesis: genesisOf(store), peers: [], passkeyBox };
  const invite = store && !recoveryTag ? findInvite(store, request, peer) : undefined;
  const recovery =
    store && recoveryTag && recoveryKeysWith(store.system, recoveryTag)[request.recoverySkip ?? 0];
  if (store && recoveryTag && formerPhraseWith(store.system, recoveryTag)) throw refusal("formerPhrase");
  if (store === undefined || (invite ?? recovery) === undefined) {
    limiter.noteWrong(peer);
    throw new LatticeError(
      "invite-invalid",
      recoveryTag
        ? "no present member of this store has this recovery phrase: check the link, or ask for an invite"
        : "the admin does not know this invite: ask for a new one",
      { details: { refusal: "unknown" } },
    );
  }
  const joining = { ...ports, store, request };
  const wasMember = store.system.admissionOf(peer) !== undefined;
  const enrol = await (invite ? byInvite(joining, invite) : byPhrase(joining, recovery!));
  const genesis = genesisOf(store);
  if (enrol !== undefined) return { genesis, peers: [], enrol };
  if (store.system.isMember(peer)) return { genesis, peers: ports.peers(), wasMember };
  throw refusal(store.roster.can(peer, "read") ? "devices" : "demoted");
}

function genesisOf({ history: { genesis } }: Store): JoinGrant["genesis"] {
  return { body: genesis.intention.body, signature: genesis.signature };
}

function findInvite(
  { system, genesisHash }: Store,
  request: sync.JoinRequest,
  member: PubKey,
): InviteState | undefined {
  const { proof, secret } = request;
  if (proof === undefined) {
    // Older releases send the secret of any invite, and must hear that they are too old.
    const plain = inviteId({ secret });
    const ofKey = inviteId({ secret, isKey: true });
    return system.invites().find(({ secretHash, key }) => equalBytes(secretHash, key ? ofKey : plain));
  }
  const invite = system.invites().find(({ secretHash }) => equalBytes(secretHash, proof.secretHash));
  const key = invite && (invite.key ?? system.inviteOp(invite.secretHash)?.key);
  return key && verifyInviteProof(key, proof.proof, { genesisHash, member }) ? invite : undefined;
}

async function byInvite(joining: Joining, invite: InviteState): Promise<sync.Enrol | undefined> {
  const { store, request, peer, clock } = joining;
  const { system, roster } = store;
  if (invite.key === undefined) assertMayRedeem(joining, invite);
  assertSupported(joining, system.levelNow());
  const block = store.gate.check("use");
  if (block !== undefined) throw new LatticeError("permission-denied", blockReason(block));
  const condition = conditionOf(invite, clock.now());
  const isRetry = [invite.usedBy, ...invite.users].some((user) => equalBytes(user, peer));
  // The invite may have ended while its holder waited for the readmission.
  if (condition !== "open" && system.isMember(peer) && readmissionOf(system, peer)) return undefined;
  if (!isRetry) assertAllowed(condition, invite?.uses);
  if (system.isFormerMember(peer) && (isRetry || isRevokedSince(system, invite, peer)))
    throw hasLeft(system, peer) ? askAdmin(joining, peer) : refusal("stale");
  if (isRetry || (request.sparesInvite === true && roster.can(peer, "read"))) return undefined;
  const isForGroup = (invite.uses ?? 1) > 1;
  if (isForGroup && roster.can(peer, "read")) return undefined;
  if (isForGroup && system.admissionOf(peer) !== undefined && !hasLeftOn(system, peer))
    throw hasGoneAlone(system, peer) ? refusal("loneDevice") : askAdmin(joining, peer);
  if (system.admissionOf(peer) === undefined && !isForDevice(system, invite)) assertNewPerson(joining);
  if (invite.key !== undefined && system.admissionOf(peer) === undefined)
    return await enrol(joining, invite.key as PubKey, consentOfInvite(system, invite.key as PubKey));
  if (isForDevice(system, invite)) return assertSamePerson(joining, invite.inviter as PubKey);
  if (store.gate.find("restored")) store.gate.assert("automatic-write");
  const name = request.nodeName.slice(0, NODE_NAME_CHARS_MAX);
  if (roster.canGrant(store.author, invite.role)) await admitAsAdmin(joining, invite, name);
  else if (request.proof !== undefined && system.isFormerMember(peer))
    throw refusal(hasGoneAlone(system, peer) ? "rank" : "former");
  else if (request.proof !== undefined && invite.key === undefined)
    await redeem(store, request.proof, { member: peer, name });
  return undefined;
}

/** A new device of a former member must not found a second person, who could not edit the rows of the first. */
function assertNewPerson(joining: Joining): void {
  const { system } = joining.store;
  const { phraseTag } = joining.request;
  if (phraseTag === undefined) return;
  const former = formerPhraseWith(system, phraseTag);
  if (former !== undefined) throw askAdmin(joining, former);
  if (recoveryKeysWith(system, phraseTag).some(({ key }) => readmissionOf(system, key)))
    throw refusal("returned");
}

function askAdmin({ store, onAsksBack }: Joining, former: PubKey): LatticeError {
  onAsksBack?.(store, former);
  return refusal("former");
}

async function byPhrase(
  joining: Joining,
  { key: recovery, consent, sealed }: Recovery,
): Promise<sync.Enrol | undefined> {
  const { store, peer } = joining;
  const { system, roster } = store;
  // Nobody syncs with this node any more, so the enrolment would reach no member.
  if (store.gate.find("leaving")) throw new LatticeError("unavailable", "this node has left the store");
  // A thief may have archived the store or raised its level, which must not keep the owner out.
  assertSupported(joining, Math.min(system.levelNow(), STORE_LEVEL));
  // Only admins lift revocations.
  const isAdmittable = system.isFormerMember(peer)
    ? roster.can(recovery, "admin") || system.revocationsOf(peer) === undefined
    : system.admissionOf(peer) === undefined;
  if (!isAdmittable) return assertSamePerson(joining, consent.person as PubKey);
  const offer = await enrol(joining, recovery, consent);
  return (
    offer && {
      ...offer,
      sealed,
      after: system.revocationsOf(peer) ?? NOTHING,
    }
  );
}

/** Takes the enrolment of the request. If it has none, returns what the newcomer needs to sign one with this key. */
async function enrol(
  { store, request, clock, peer, assertMayEnrol }: Joining,
  key: PubKey,
  { person, signature: consent }: weaver.Consent,
): Promise<sync.Enrol | undefined> {
  const { system, history } = store;
  assertMayDateChain(store);
  const { intentions } = request.enrolment ?? {};
  if (intentions === undefined) {
    const isTicket = system.isTicket(key);
    // Release 0.3 builds on this end, and would keep what another holder of the invite has written before.
    const start = system.inviteTermOf(key) !== undefined &&
      !isTicket && { prev: history.genesis.intention.id, prevSeq: 0 };
    const end = { ...chainEndOf(store, key, clock.now()), ...start };
    const lacksHeads = headsIn(request).some((id) => !history.has(id));
    const flags = { ...(isTicket && { isTicket }), ...(lacksHeads && { lacksHeads }) };
    return { person, consent, role: system.roleNow(key), end, sealed: NOTHING, after: NOTHING, ...flags };
  }
  if (!isWholeEnrolment(store, intentions, { key, person, peer, nowMs: clock.now() }))
    throw refusal("enrolment");
  assertMayEnrol?.(store, key);
  await ingestChain(store, intentions);
  return undefined;
}

function headsIn({ heads = NOTHING }: sync.JoinRequest): IntentionId[] {
  const length = Math.min(Math.floor(heads.length / ID_BYTES), LINK_HEADS_MAX);
  return Array.from({ length }, (_, at) => heads.slice(at * ID_BYTES, (at + 1) * ID_BYTES) as IntentionId);
}

/**
 * A known member gets the role with its whole person. A device that has gone alone comes back as a person of its own. So does one that
 * no longer has its person's phrase, because that may have leaked, and brought the devices of a thief.
 */
async function admitAsAdmin(joining: Joining, invite: InviteState, name: string): Promise<void> {
  const { store, peer, request } = joining;
  const { system, roster } = store;
  const { role, secretHash } = invite;
  const isFormer = system.isFormerMember(peer);
  const all = isFormer ? keysToReadmit(system, peer) : presentKeys(system, peer);
  const phrases = system
    .keysOf(peer)
    .flatMap((key) => (system.kindOf(key) === KeyKind.RECOVERY && recoveryOf(system, key)) || []);
  const returning = phrases.filter(({ key }) => all.some((each) => equalBytes(each, key)));
  const shown = returning.filter(({ tag }) => equalBytes(tag, request.phraseTag ?? NOTHING));
  const isOwn = shown.length > 0;
  // After a move to another account, an admin must decide whether the other phrase may return too.
  if (isFormer && isOwn && shown.length < returning.length) throw askAdmin(joining, peer);
  const isAlone = hasGoneAlone(system, peer) || (isFormer && phrases.length > 0 && !isOwn);
  const steps = (all.length === 0 || isAlone ? [peer] : all).flatMap((key) => {
    const isStale = isRevokedSince(system, invite, key);
    if (!equalBytes(key, peer))
      return isStale || roster.hasRole(key, role) || isUnconfirmed(system, key)
        ? []
        : grantStep(system, key, { role });
    return grantStep(system, key, { role, secretHash, name, isAlone, liftsNothing: isStale });
  });
  await ownActor(store).write(steps);
}

function assertSamePerson({ store: { system }, peer }: Joining, other: PubKey): undefined {
  if (system.isMember(peer) && equalBytes(system.personOf(peer), system.personOf(other))) return undefined;
  throw refusal(system.isFormerMember(peer) ? "removed" : "otherPerson");
}

function assertMayRedeem({ store, request: { proof } }: Joining, invite: InviteState): void {
  const isOwn = equalBytes(invite.inviter, store.author);
  const admins = [invite.inviter as PubKey, ...(proof === undefined ? [store.author] : [])];
  if ((!isOwn || proof !== undefined) && !admins.every((admin) => store.roster.canGrant(admin, invite.role)))
    throw refusal("rank");
}

/** This does not use up the invite, which remains valid after an update. */
function assertSupported({ store, request }: Joining, level: number): void {
  if (request.level < level) throw refusal("level");
  assertBegun(store, request.timeMs);
}

/** An invite must not lift such a revocation, or a removed member could return with a token that it has kept. */
function isRevokedSince(system: SystemState, { secretHash, key }: InviteState, member: PubKey): boolean {
  const revocations = system.standingOf(member)?.terms.flatMap((term) => term.revocations) ?? [];
  // A binding can come at any time, and its step down is in this list too.
  const ids = revocations.filter((each) => !isBinding(system, member, each)).map(({ id }) => id);
  if (ids.length === 0) return false;
  const inviteId = key === undefined ? system.inviteOp(secretHash)?.id : system.admissionOf(key as PubKey);
  assert(inviteId !== undefined, "a listed invite has an op that made it");
  return ids.some((id) => compareBytes(id, inviteId) > 0);
}

/**
 * Rejects a peer if the store was created more than a day ahead of the peer's clock. The store would stay
 * empty there until that time. If the peer's clock is behind, correcting it helps. If the creator's clock was
 * ahead, only a copy of the store helps.
 */
function assertBegun(store: Store, newcomerMs: number | undefined): void {
  const aheadMs = hlcToMs(store.history.genesis.intention.timestamp) - (newcomerMs ?? Infinity);
  if (aheadMs <= WAIT_MS_MAX) return;
  throw new LatticeError(
    "permission-denied",
    reason`by the clock of its creator the store begins ${durationText(aheadMs)} after your time: correct your clock if it is wrong; if not, ask for ${advice("invite-to-copy", "an invite to a copy")}`,
  );
}

function assertAllowed(condition: InviteCondition, uses = 1): void {
  if (condition === "used" && uses > 1)
    throw new LatticeError("invite-used", `all ${uses} places of the invite are used: ask for a new one`);
  if (condition === "used")
    throw new LatticeError("invite-used", "the invite was used by somebody else: ask for a new one");
  if (condition === "revoked") throw refusal("withdrawn");
  if (condition === "expired")
    throw new LatticeError("invite-expired", "the invite has expired: ask for a new one");
}

/** Lets any writer admit a newcomer as a reader (weaver.md §7). The caller has checked the proof, and that the invite is open. */
async function redeem(
  root: Store,
  proof: sync.InviteProof,
  newcomer: { member: PubKey; name: string },
): Promise<void> {
  if (!root.roster.can(root.author, "write")) throw refusal("reader");
  await root.submitSystem({ oneofKind: "redeem", redeem: { ...proof, ...newcomer } });
}
