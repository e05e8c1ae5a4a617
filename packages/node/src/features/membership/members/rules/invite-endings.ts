/**
 * Decides which invites must end when a member is removed or gets a lower role (people.md §3, §5). The revoked keys are
 * the *targets* of the `plan`. Core.
 *
 * Say Ann removes Ben, who has made an invite for Cara. Ben knows its token, and could join with it under a new key. So
 * every invite that a target may know ends too. There are two ways to end one:
 *
 * - To *close* it revokes the invite's key, and lists the joins that count. Nobody can add one later, even with a false
 *   date. But an honest newcomer whom this node has not heard of yet is out.
 * - To *withdraw* it only makes members refuse it. That evicts nobody, and the invite is closed after a later sync.
 *
 * Closing is the rule, and `mayWaitForSync` has the exception. An invite for a *group* is one with several uses.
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
 * The invites with which a target could get its role back. It leaves out those that stay closed, and those that the
 * *actor*, which signs the revocation, may not revoke.
 */
export function invitesToEnd(plan: RevocationPlan): PubKey[] {
  const { system } = plan.root;
  const { actor, role } = plan.request;
  const isRemoval = role === Role.UNSPECIFIED;
  const knownKeys = keysKnownToTargets(plan);
  const wasEverInvite = (key: PubKey): boolean => system.inviteTermOf(key) !== undefined;
  const isMadeByTarget = (invite: PubKey): boolean =>
    admittersOf(system, invite).some((maker) => plan.isTarget(maker));
  // The revocation may undo, or *cut*, a target's latest ops. If one of those has closed an invite, that opens again.
  const reopens = (invite: PubKey): boolean =>
    closingsOf(system, invite).some((closing) => plan.cuts(closing));
  // Many people have seen an invite for a group, so a removed member may know any of those.
  const isUsableByTarget = (invite: PubKey): boolean =>
    (isRemoval && isForGroup(system, invite)) ||
    knownKeys.has(bytesKey(invite)) ||
    isMadeByTarget(invite) ||
    reopens(invite);
  return system
    .allKeys()
    .filter((key) => wasEverInvite(key) && isUsableByTarget(key))
    .filter((key) => needsClosing(system, { key, closer: actor }, (closing) => !plan.cuts(closing)));
}

/**
 * The targets, and the keys that have admitted them, because a target knows the invite that it has joined with. If a
 * user is revoked with all their keys, and not only one device, this also has the invites among those keys.
 */
function keysKnownToTargets({ root: { system }, request }: RevocationPlan): Set<string> {
  const keysOfUser = (target: PubKey) => (request.isOfDevice === true ? [] : system.keysOf(target));
  const keys = request.targets.flatMap((key) => [key, ...admittersOf(system, key), ...keysOfUser(key)]);
  return new Set(keys.map(bytesKey));
}

/**
 * Unless this node has just synced, closing somebody else's invite for a group may evict its newest users. So it is
 * only withdrawn for now. But a removal that is forced, or dated back with `sinceMs`, suggests a theft, and closing at
 * once is then the lesser harm.
 */
function mayWaitForSync(plan: RevocationPlan, invite: PubKey): boolean {
  const { system, author } = plan.root;
  const { isSynced, force, sinceMs } = plan.request;
  const isUrgent = force === true || sinceMs !== undefined;
  // `mayCloseLater` is false if waiting cannot help, as for a used-up invite, which has no honest use to wait for.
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
