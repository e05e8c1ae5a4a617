/**
 * Decides which invites end with a revocation, so that its *targets*, the revoked keys, cannot get their role back
 * (people.md §3, §5). Core.
 *
 * An invite is a key, and anybody who has seen its token can sign with it, even with an earlier date. *Closing* it is a
 * revocation that names the uses which count, so it evicts the users that this node has not seen. *Withdrawing* it only
 * makes members refuse it, and it is closed after the next sync.
 *
 * Say Ann removes Ben, who has made an invite for Cara. Ben knows its token, and could join with it under a new key. So
 * that invite is closed too. An invite for a *group* is one with several uses.
 */
import { bytesKey, type PubKey } from "@lattice/model";
import { keyInviteId, Role, type SystemState } from "@lattice/systemstore";
import { closingsOf, mayCloseLater, needsClosing } from "../../people/invite-closing.ts";
import { grantsOf } from "../key-checks.ts";
import type { RevocationPlan } from "./revocation-plan.ts";

export function inviteEndingsOf(plan: RevocationPlan): { toClose: PubKey[]; toWithdraw: PubKey[] } {
  const { now = [], later = [] } = Object.groupBy(invitesToEnd(plan), (key) =>
    mayWaitForSync(plan, key) ? "later" : "now",
  );
  const isWithdrawn = (key: PubKey): boolean => plan.root.system.invite(keyInviteId(key))!.revoked;
  return { toClose: now, toWithdraw: later.filter((key) => !isWithdrawn(key)) };
}

/**
 * The invites that a target could use. It leaves out those that stay closed, and those that the *actor*, which signs
 * the revocation, may not revoke.
 */
export function invitesToEnd(plan: RevocationPlan): PubKey[] {
  const { system } = plan.root;
  const { actor, targets, role, isOfDevice } = plan.request;
  // A target knows the secret of the invite that it has used. If a whole person is revoked, and not only a device, all
  // invites among its keys are known too.
  const knownKeys = new Set(
    targets
      .flatMap((key) => [
        key,
        ...admittersOf(system, key),
        ...(isOfDevice === true ? [] : system.keysOf(key)),
      ])
      .map(bytesKey),
  );
  const isUsable = (invite: PubKey): boolean =>
    // A removed member could return under new keys with any invite for a group.
    (role === Role.UNSPECIFIED && isForGroup(system, invite)) ||
    knownKeys.has(bytesKey(invite)) ||
    // A target has made it.
    admittersOf(system, invite).some((maker) => plan.isTarget(maker)) ||
    // An invite opens again if a target has closed it, and the revocation takes the effect of that op away.
    closingsOf(system, invite).some((closing) => plan.cuts(closing));
  return system
    .allKeys()
    .filter((key) => system.inviteTermOf(key) !== undefined && isUsable(key))
    .filter((key) => needsClosing(system, { key, closer: actor }, (closing) => !plan.cuts(closing)));
}

/**
 * Without a sync, closing somebody else's invite for a group would evict its newest users. So such an invite is only
 * withdrawn for now. But `sinceMs` or `force` suggests a theft, and closing at once is then the lesser harm.
 */
function mayWaitForSync(plan: RevocationPlan, invite: PubKey): boolean {
  const { system, author } = plan.root;
  const { isSynced, force, sinceMs } = plan.request;
  const isUrgent = force === true || sinceMs !== undefined;
  if (isSynced || isUrgent || !mayCloseLater(plan.root, invite)) return false;

  const { inviter } = system.invite(keyInviteId(invite))!;
  // A target knows the secret of its own invite, so that cannot wait. If this node is a target, it may be unable to
  // close the invite later.
  return isForGroup(system, invite) && !plan.isTarget(inviter) && !plan.isTarget(author);
}

/**
 * The keys that have given this key a role. The author of its first admission is included even if that op no longer
 * counts, because an admin may have readmitted the key.
 */
function admittersOf(system: SystemState, key: PubKey): Uint8Array[] {
  const first = system.admissionOf(key);
  const author = first && system.op(first)?.author;
  return [...grantsOf(system, key).map(({ by }) => by), ...(author ? [author] : [])];
}

function isForGroup(system: SystemState, invite: PubKey): boolean {
  return (system.invite(keyInviteId(invite))?.uses ?? 1) > 1;
}
