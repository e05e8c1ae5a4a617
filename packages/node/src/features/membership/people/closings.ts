/** Closes the invites that are keys (people.md §3, §6). */
import { cutTips, type Store } from "@lattice/kernel";
import { isWithinCut, revocationOp } from "@lattice/kernel/internal";
import {
  defined,
  LatticeError,
  compareBytes,
  equalBytes,
  type IntentionId,
  type PubKey,
  type Random,
} from "@lattice/model";
import type { weaver } from "@lattice/proto";
import {
  CUT_TIPS_MAX,
  keyInviteId,
  KeyKind,
  mayEndGrant,
  NONCE_BYTES,
  remainingRole,
  Role,
  type SystemState,
} from "@lattice/systemstore";
import { INVITE_CLOSING_WAIT_MS } from "../../../limits.ts";
import { ownActor } from "./actor.ts";
import { systemStep, type Step } from "./key-chain.ts";
import { isForDevice } from "./key-invites.ts";
import { owesClosing, ticketClosing, ticketTermsOf } from "./tickets.ts";
import { writeOf } from "./write-of.ts";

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
  const terms = isOlderInvite(system, key) ? system.standingOf(key)!.terms : ticketTermsOf(system, key);
  return terms.some((term) => isOpen(term) && mayEndGrant(system, closer, key, term));
}

function isOlderInvite(system: SystemState, key: PubKey): boolean {
  return system.standingOf(key)!.terms.some(({ isTicket, kind }) => !isTicket && kind === KeyKind.INVITE);
}

/** It also keeps the admissions of `spared`, because a thief's use may have arrived before them. */
export function closingSteps(
  root: Store,
  key: PubKey,
  random: Random,
  spared: readonly PubKey[] = [],
): Step[] {
  return [
    ...(ticketTermsOf(root.system, key).length > 0 ? ticketClosing(root, key, { random, spared }) : []),
    ...(isOlderInvite(root.system, key) ? [olderClosing(root, key, { random, spared })] : []),
  ];
}

/** Keeps one use. A second one would be a device of the first one's person. */
function olderClosing(
  root: Store,
  key: PubKey,
  { random, spared }: { random: Random; spared: readonly PubKey[] },
): Step {
  const use = keptUse(root, key);
  const others = spared.flatMap((device) => loneAdmission(root, { invite: key, device }) ?? []);
  const tips = [...use, ...others.filter((id) => !isWithinCut(root, id, use))]
    .slice(0, CUT_TIPS_MAX)
    .sort(compareBytes);
  const revocation = { member: key, role: Role.UNSPECIFIED, nonce: random.bytes(NONCE_BYTES), children: [] };
  return systemStep(revocationOp(root, revocation, tips), tips);
}

/**
 * The keys of the invites that this node should close now. `nowMs` is 0 unless it has just synced. Two nodes that close an older invite
 * may keep different uses, and then none counts. So all but the inviter wait a long time there.
 */
export function dueInvites(root: Store, nowMs: number, { lacksKeeper = false } = {}): PubKey[] {
  const { system, roster, author } = root;
  return system.invites().flatMap(({ key: stored, inviter, usedBy, expiresMs, revoked }) => {
    const key = stored as PubKey | undefined;
    if (key === undefined) return [];
    const isOwn = equalBytes(inviter, author);
    const isUsed = usedBy.length > 0;
    const isSynced = nowMs > 0;
    const isLate = nowMs - Number(expiresMs) > INVITE_CLOSING_WAIT_MS;
    const tickets = ticketTermsOf(system, key);
    if (tickets.length === 0) {
      const isDue = isOwn ? isUsed || isLate : isLate && (isUsed || !roster.can(inviter as PubKey, "read"));
      const isDead = isSynced && system.hasTickets() && (revoked || hasLostMaker(system, key));
      return (isDue || isDead) && needsClosing(system, { key, closer: author }) ? key : [];
    }
    // A keeper admits people until it hears of the withdrawal.
    const isWithdrawn = revoked && (!lacksKeeper || isForDevice(system, { key }));
    // With a second grant, the row may be a holder's own, with any expiry.
    const isOver = isUsed || isWithdrawn || isLate || system.standingOf(key)!.terms.length > 1;
    if (!(isOwn && isUsed) && !(isSynced && isOver)) return [];
    const confirms = (term: weaver.Term): boolean =>
      owesClosing(root, term) && mayEndGrant(system, author, key, term);
    return tickets.some(confirms) || needsClosing(system, { key, closer: author }) ? key : [];
  });
}

/** A used invite never counts as withdrawn, and a thief can keep one open, or make others with it. */
function hasLostMaker(system: SystemState, invite: PubKey): boolean {
  const first = system.standingOf(invite)!.terms[0];
  if (first === undefined) return false;
  const maker = first.by as PubKey;
  if (system.roleNow(maker) < first.role) return true;
  const { id } = defined(system.standingOf(maker)?.terms[0], "a key with a role has a grant");
  const isOlder = compareBytes(id, first.id) < 0;
  return isOlder && system.kindOf(maker) === KeyKind.INVITE && hasLostMaker(system, maker);
}

/** Whether this node can withdraw a ticket now, and close it after its next sync. That keeps the uses which it has not seen yet. */
export function mayCloseLater({ system, roster, author }: Store, key: PubKey): boolean {
  const invite = system.invite(keyInviteId(key));
  return (
    invite?.usedBy.length === 0 &&
    system.isTicket(key) &&
    // An unseen user of a leaked link would stay as a device of its maker.
    !isForDevice(system, { key }) &&
    system.standingOf(key)!.terms.length === 1 &&
    (roster.can(author, "admin") || equalBytes(invite.inviter, author)) &&
    needsClosing(system, { key, closer: author })
  );
}

export function withdrawalOf(key: PubKey): weaver.SystemOp["op"] {
  return { oneofKind: "uninvite", uninvite: { secretHash: keyInviteId(key) } };
}

/** An admin that does not outrank a ticket can still make members refuse it. */
export async function withdrawInvite(
  root: Store,
  key: PubKey,
  { random, isSynced, isDryRun = false }: { random: Random; isSynced: boolean; isDryRun?: boolean },
): Promise<void> {
  const isDue = needsClosing(root.system, { key, closer: root.author });
  if (!isDue && closingsOf(root.system, key).length > 0) return;
  const outranks = root.roster.mayRevoke(root.author, key);
  if (!outranks && !(root.system.isTicket(key) && root.roster.can(root.author, "admin")))
    throw new LatticeError(
      "permission-denied",
      "this node does not outrank the invite: ask its inviter or an owner",
    );
  if (isDryRun) return;
  if (outranks && (isSynced || !mayCloseLater(root, key)))
    await ownActor(root).write(closingSteps(root, key, random));
  else await root.submitSystem(withdrawalOf(key));
}

/**
 * The admission of a device that has its role only from this invite. It must begin its chain, because a thief can copy a consent,
 * and put that after other admissions.
 */
function loneAdmission(
  root: Store,
  { invite, device }: { invite: PubKey; device: PubKey },
): IntentionId | undefined {
  const grants = root.roster.grantsOf(device);
  if (!grants.every(({ by }) => equalBytes(by, invite))) return undefined;
  const isFirst = (id: IntentionId): boolean =>
    equalBytes(writeOf(root, id).intention.storePrev, root.history.genesis.intention.id);
  return grants.map(({ id }) => id.slice() as IntentionId).find(isFirst);
}

/** The use that an earlier closing has kept, or else the first that has arrived here. Its dates could be false. */
function keptUse(root: Store, key: PubKey): IntentionId[] {
  const { system } = root;
  const cuts = system
    .standingOf(key)!
    .terms.flatMap(({ revocations }) => revocations.flatMap(({ cut }) => cut ?? []));
  const kept = cuts.find(({ tips }) => tips.length > 0)?.tips as IntentionId[] | undefined;
  if (kept !== undefined) return kept;
  const tips = cutTips(root, key, undefined).map(({ intention }) => intention.id);
  // A thief can make a device an invite, whose closing must not cut that device's past.
  if (system.standingOf(key)!.terms[0]!.kind !== KeyKind.INVITE) return tips;
  const ends = [...system.ops()]
    .filter(
      ({ author, op, void: reason }) =>
        equalBytes(author, key) && op.op.oneofKind === "stepDown" && reason === "",
    )
    .map(({ id }) => id.slice() as IntentionId);
  const all = ends.length > 0 ? ends : tips;
  const arrival = (id: IntentionId): number => writeOf(root, id).ordinal;
  return all.sort((a, b) => arrival(a) - arrival(b)).slice(0, 1);
}
