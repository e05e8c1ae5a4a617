/** Makes and closes the invites that are keys (people.md §3). */
import { cutTips, type Store } from "@lattice/kernel";
import { isWithinCut, revocationOp } from "@lattice/kernel/internal";
import { assert, compareBytes, equalBytes, type IntentionId, type PubKey, type Random } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import {
  CUT_TIPS_MAX,
  inviteSigner,
  KeyKind,
  mayEndGrant,
  NONCE_BYTES,
  remainingRole,
  Role,
  type InviteState,
  type SystemState,
} from "@lattice/systemstore";
import { INVITE_CLOSING_WAIT_MS } from "../../limits.ts";
import { admission } from "./enrolment.ts";
import { systemStep, type Step } from "./key-chain.ts";

export function inviteStep(
  { system, genesisHash, author }: Store,
  invite: { secret: Uint8Array; role: Role; expiresMs: number; isForDevice?: boolean | undefined },
): Step {
  const signer = inviteSigner(invite.secret);
  const person = invite.isForDevice === true ? system.personOf(author) : signer.publicKey;
  const fields = { kind: KeyKind.INVITE, expiresMs: BigInt(invite.expiresMs) };
  return admission(signer, { genesisHash, person, role: invite.role }, fields);
}

/** The key must be that of an invite which counts. */
export function consentOfInvite(system: SystemState, key: PubKey): weaver.Consent {
  const { id } = system.standingOf(key)!.terms.find(({ kind }) => kind === KeyKind.INVITE)!;
  const { op } = system.op(id as IntentionId)!.op!;
  assert(op.oneofKind === "admit", "an invite has no admission");
  return op.admit.consent!;
}

export function isForDevice(system: SystemState, { key }: Pick<InviteState, "key">): boolean {
  return key !== undefined && !equalBytes(system.personOf(key as PubKey), key);
}

/** The revocations that have closed an invite. */
export function closingsOf(system: SystemState, key: PubKey): { id: IntentionId; by: PubKey }[] {
  const all = system.standingOf(key)?.terms.flatMap(({ revocations }) => revocations) ?? [];
  return all
    .filter(({ cut, role }) => cut !== undefined && role === Role.UNSPECIFIED)
    .map(({ id, by }) => ({ id: id as IntentionId, by: by as PubKey }));
}

/**
 * Whether a closing by `closer` would end a grant of the invite that is still open, if only to a back-dated use. An admin can grant
 * a closed invite a role again. `lasts` says which of the earlier closings will stay.
 */
export function needsClosing(
  system: SystemState,
  { key, closer }: { key: PubKey; closer: PubKey },
  lasts: (closing: weaver.Revocation) => boolean = () => true,
): boolean {
  const isOpen = ({ role, revocations }: weaver.Term): boolean =>
    remainingRole({ role, revocations: revocations.filter((each) => each.cut && lasts(each)) }) !==
    Role.UNSPECIFIED;
  return system.standingOf(key)!.terms.some((term) => isOpen(term) && mayEndGrant(system, closer, key, term));
}

/**
 * Keeps one use. A second one would be a device of the first one's person. It also keeps the admissions of `spared`, because a
 * thief's use may have arrived before them.
 */
export function closingStep(root: Store, key: PubKey, random: Random, spared: readonly PubKey[] = []): Step {
  const use = keptUse(root, key);
  const others = spared.flatMap((device) => loneAdmission(root, { invite: key, device }) ?? []);
  const tips = [...use, ...others.filter((id) => !isWithinCut(root, id, use))]
    .slice(0, CUT_TIPS_MAX)
    .sort(compareBytes);
  const revocation = { member: key, role: Role.UNSPECIFIED, nonce: random.bytes(NONCE_BYTES), children: [] };
  return systemStep(revocationOp(root, revocation, tips), tips);
}

/**
 * The keys of the invites that this node should close now. Two nodes that close one invite may keep different uses, and then
 * none counts. So all but the inviter wait a long time.
 */
export function dueInvites({ system, roster, author }: Store, nowMs: number): PubKey[] {
  return system.invites().flatMap(({ key: stored, inviter, usedBy, expiresMs }) => {
    const key = stored as PubKey | undefined;
    if (key === undefined) return [];
    const [isOwn, isUsed] = [equalBytes(inviter, author), usedBy.length > 0];
    const isLate = nowMs - Number(expiresMs) > INVITE_CLOSING_WAIT_MS;
    const isDue = isOwn ? isUsed || isLate : isLate && (isUsed || !roster.can(inviter as PubKey, "read"));
    return isDue && needsClosing(system, { key, closer: author }) ? key : [];
  });
}

/**
 * The admission of a device that has its role only from this invite. It must begin its chain, because a thief can copy a consent,
 * and put that after other admissions.
 */
function loneAdmission(
  { roster, history }: Store,
  { invite, device }: { invite: PubKey; device: PubKey },
): IntentionId | undefined {
  const grants = roster.grantsOf(device);
  if (!grants.every(({ by }) => equalBytes(by, invite))) return undefined;
  const isFirst = (id: IntentionId): boolean =>
    equalBytes(history.local.get(id)!.intention.storePrev, history.genesis.intention.id);
  return grants.map(({ id }) => id.slice() as IntentionId).find(isFirst);
}

/** The use that an earlier closing has kept, or else the first that has arrived here. Its dates could be false. */
function keptUse(root: Store, key: PubKey): IntentionId[] {
  const { system, history } = root;
  const cuts = system
    .standingOf(key)!
    .terms.flatMap(({ revocations }) => revocations.flatMap(({ cut }) => cut ?? []));
  const kept = cuts.find(({ tips }) => tips.length > 0)?.tips as IntentionId[] | undefined;
  if (kept !== undefined) return kept;
  const ends = [...system.ops()]
    .filter(({ author, op }) => equalBytes(author, key) && op.op.oneofKind === "stepDown")
    .map(({ id }) => id.slice() as IntentionId);
  const all = ends.length > 0 ? ends : cutTips(root, key, undefined).map(({ intention }) => intention.id);
  const arrival = (id: IntentionId): number => history.local.get(id)!.ordinal;
  return all.sort((a, b) => arrival(a) - arrival(b)).slice(0, 1);
}
