/** Makes and closes the invites that are keys (people.md §3). */
import { cutTips, type Store } from "@lattice/kernel";
import { revocationOp } from "@lattice/kernel/internal";
import { equalBytes, type IntentionId, type PubKey, type Random } from "@lattice/model";
import {
  inviteSigner,
  KeyKind,
  NONCE_BYTES,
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

/** Keeps one use. A second one would be a device of the first one's person. */
export function closingStep(root: Store, key: PubKey, random: Random): Step {
  const tips = keptUse(root, key);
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
    if (key === undefined || closingsOf(system, key).length > 0) return [];
    const [isOwn, isUsed] = [equalBytes(inviter, author), usedBy.length > 0];
    const isLate = nowMs - Number(expiresMs) > INVITE_CLOSING_WAIT_MS;
    const isDue = isOwn ? isUsed || isLate : isLate && (isUsed || !roster.can(inviter as PubKey, "read"));
    return isDue && roster.mayRevoke(author, key) ? key : [];
  });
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
