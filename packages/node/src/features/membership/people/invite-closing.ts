/**
 * Ends an invite when a user cancels it, when it is used up or expired, or when a member who knows it is removed
 * (people.md §3, §6).
 *
 * An invite is a signing key, and everybody who has seen its token has that key. Its holder chooses the date of each
 * *use*, the op that admits a newcomer. So there are two ways to end an invite:
 *
 * - To *withdraw* it makes members refuse it from now on. That evicts nobody, but a backdated use would still count.
 * - To *close* it is to revoke its key. The revocation's `cut` lists the uses that count, so none can be added later.
 *   But it evicts a newcomer whom this node has not heard of, so it is best written after a sync.
 *
 * A node can close only an invite that it *outranks*, that is, may revoke. Today's invites are called *tickets*. Older
 * stores also have those of *level 3*, an earlier version of the protocol, which are closed in another way. A `Term` is
 * one grant of a role to a key. A holder can give the key further grants, so one key may need both kinds of closing.
 */
import type { Store } from "@lattice/kernel";
import { LatticeError, equalBytes, type IntentionId, type PubKey, type Random } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import {
  keyInviteId,
  KeyKind,
  mayEndGrant,
  remainingRole,
  Role,
  type SystemState,
} from "@lattice/systemstore";
import { ownActor } from "./actor.ts";
import type { Step } from "./key-chain.ts";
import { isForDevice } from "./key-invites.ts";
import { level3Closing } from "./migration/level-3-closing.ts";
import type { RootView } from "./root-view.ts";
import { ticketClosing, ticketTermsOf } from "./ticket-closing.ts";

interface Withdrawal {
  readonly random: Random;
  /** Whether this node has just synced, and so has probably seen all uses of the invite. */
  readonly isSynced: boolean;
  /** Only checks that this node may end the invite. */
  readonly isDryRun?: boolean;
}

/**
 * Ends an invite because the user asks for it. It closes the invite if it can. A ticket is only withdrawn in two cases.
 * One is that this node does not outrank it. The other is that this node has not synced, and can close the ticket after
 * the next sync.
 */
export async function withdrawInvite(
  root: Store,
  key: PubKey,
  { random, isSynced, isDryRun = false }: Withdrawal,
): Promise<void> {
  const { system, roster, author } = root;
  // `needsClosing` alone would mistake an open invite that this node may not revoke for a closed one.
  const isClosed = !needsClosing(system, { key, closer: author }) && closingsOf(system, key).length > 0;
  if (isClosed) return;

  const outranks = roster.mayRevoke(author, key);
  const mayWithdraw = system.isTicket(key) && roster.can(author, "admin");
  if (!outranks && !mayWithdraw)
    throw new LatticeError(
      "permission-denied",
      "this node does not outrank the invite: ask its inviter or an owner",
    );
  if (isDryRun) return;

  const closesNow = outranks && (isSynced || !mayCloseLater(root, key));
  if (closesNow) await ownActor(root).write(closingSteps(root, key, random));
  else await root.submitSystem(withdrawalOf(key));
}

/**
 * Whether this node can withdraw a ticket now, and close it after its next sync. That keeps the uses which it has not
 * seen yet.
 */
export function mayCloseLater({ system, roster, author }: RootView, key: PubKey): boolean {
  const invite = system.invite(keyInviteId(key));
  // `usedBy` is a key, which is empty until the ticket is used up. A ticket that is used up has no honest use to wait
  // for.
  const isUnusedTicket = invite?.usedBy.length === 0 && system.isTicket(key);
  if (!isUnusedTicket) return false;
  // A ticket for a device is closed at once. If it has leaked, a later closing would keep a stranger as a device of its
  // maker.
  if (isForDevice(system, { key })) return false;

  // A withdrawal only marks the invite's row. If a holder has given the key a second grant, that row may describe the
  // holder's grant, and not the inviter's.
  const hasOneGrant = system.standingOf(key)!.terms.length === 1;
  const mayWithdraw = roster.can(author, "admin") || equalBytes(invite.inviter, author);
  return hasOneGrant && mayWithdraw && needsClosing(system, { key, closer: author });
}

export function withdrawalOf(key: PubKey): weaver.SystemOp["op"] {
  return { oneofKind: "uninvite", uninvite: { secretHash: keyInviteId(key) } };
}

/**
 * Whether a closing by `closer` would end a grant of the invite that could still admit somebody, even if only with a
 * backdated use. An invite can need a second closing, because an admin can grant it a role again. `lasts` says which of
 * the earlier closings will stay, for a caller that is about to remove their author, and so undo some of them.
 */
export function needsClosing(
  system: SystemState,
  { key, closer }: { key: PubKey; closer: PubKey },
  lasts: (closing: weaver.Revocation) => boolean = () => true,
): boolean {
  const isOpen = ({ role, revocations }: weaver.Term): boolean => {
    // A key that gives up its own role writes no cut. That closes nothing, because a use can be dated before it.
    const closings = revocations.filter((each) => each.cut && lasts(each));
    return remainingRole({ role, revocations: closings }) !== Role.UNSPECIFIED;
  };
  // With an invite of level 3, a holder can write under any grant of the key, so all of them must end.
  const terms = isLevel3Invite(system, key) ? system.standingOf(key)!.terms : ticketTermsOf(system, key);
  return terms.some((term) => isOpen(term) && mayEndGrant(system, closer, key, term));
}

/**
 * The ops that close an invite. They keep the uses that have arrived first. A thief's use may be among those, so they
 * also keep the admissions of the `keptDevices` keys, which the caller wants to stay.
 */
export function closingSteps(
  root: Store,
  key: PubKey,
  random: Random,
  keptDevices: readonly PubKey[] = [],
): Step[] {
  const steps: Step[] = [];
  if (ticketTermsOf(root.system, key).length > 0)
    steps.push(...ticketClosing(root, key, { random, keptDevices }));
  if (isLevel3Invite(root.system, key)) steps.push(level3Closing(root, key, { random, keptDevices }));
  return steps;
}

/** The revocations that have closed an invite: those that have a cut, and leave it no role. */
export function closingsOf(system: SystemState, key: PubKey): { id: IntentionId; by: PubKey }[] {
  const all = system.standingOf(key)?.terms.flatMap(({ revocations }) => revocations) ?? [];
  return all
    .filter(({ cut, role }) => cut !== undefined && role === Role.UNSPECIFIED)
    .map(({ id, by }) => ({ id: id as IntentionId, by: by as PubKey }));
}

function isLevel3Invite(system: SystemState, key: PubKey): boolean {
  return system.standingOf(key)!.terms.some(({ isTicket, kind }) => !isTicket && kind === KeyKind.INVITE);
}
