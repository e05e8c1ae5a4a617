/**
 * Warns admins that an invite for a group has ended, although nobody withdrew it (people.md §3). Such an invite has
 * several `uses`.
 *
 * Every removal of a device or a recovery key ends all those invites, because the removed member could use one to
 * return under new keys. Any member can cause that by removing an old device, or by leaving, which revokes their other
 * keys. Newcomers are then refused, and the invite's maker would not know why.
 *
 * Lowering a member's role ends those that this member has made or used, because they would give the old role back.
 */
import type { Store } from "@lattice/kernel";
import { compareBytes, type IntentionId, type PubKey, type Reason } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { KeyKind, Role, type SystemState } from "@lattice/systemstore";
import { CUT_WARNING_MS } from "../../../limits.ts";
import { grantsOf, isSamePerson } from "../members/key-checks.ts";
import { groupInviteEnded, type GroupInviteEnding } from "../members/preview/group-invite-warnings.ts";
import { timeOf } from "../members/revocations.ts";
import { closingsOf } from "../people/invite-closing.ts";
import { presentKeys } from "../people/grants.ts";
import { finalizesStepDown } from "../people/former-keys.ts";

/** Returns at most one warning. */
export function endedGroupInviteWarnings({ system, roster, author }: Store, nowMs: number): Reason[] {
  if (!roster.can(author, "admin")) return [];

  // An invite that has expired or is full would admit nobody anyway: `usedBy` is empty until the last place is taken.
  // `revoked` is also true if a removal has ended the invite. While any is still open, new members can join, so there
  // is no warning.
  const invites = system
    .invites()
    .filter(({ uses = 1, usedBy, expiresMs }) => uses > 1 && usedBy.length === 0 && expiresMs > nowMs);
  if (invites.length === 0 || invites.some(({ revoked }) => !revoked)) return [];

  const demoted = invites.flatMap((invite) => demotedHolders(system, invite, nowMs)).at(-1);
  if (demoted !== undefined) return [groupInviteEnded(system.personName(demoted), "lower-role")];

  const endsInvite = ({ id }: weaver.Revocation): boolean =>
    invites.some(({ key }) => wasOpenAt(system, key as PubKey, id));
  for (const key of system.allKeys()) {
    const removal = recentRemovals(system, key, nowMs).find(endsInvite);
    if (removal !== undefined)
      return [groupInviteEnded(system.personName(key), endingBy(system, key, removal))];
  }
  return [];
}

/** Chooses the cause that the warning names: one device was removed, the person has left, or they were removed. */
function endingBy(system: SystemState, key: PubKey, removal: weaver.Revocation): GroupInviteEnding {
  // A recovery key that has given up its role is also revoked, possibly by another person, so that it cannot backdate a
  // write. That still counts as the will of the key's own person.
  const isVoluntary =
    isSamePerson(system, removal.by as PubKey, key) || finalizesStepDown(system, key, removal);
  if (isVoluntary) return presentKeys(system, key).length > 0 ? "device-removal" : "leaving";
  const op = system.op(removal.id as IntentionId)?.op?.op;
  return op?.oneofKind === "revoke" && op.revoke.isOfDevice === true ? "device-removal" : "removal";
}

/** The maker and the users of an invite whose roles were lowered recently, while it was open. */
function demotedHolders(
  system: SystemState,
  { key, inviter, users }: weaver.InviteRow,
  nowMs: number,
): PubKey[] {
  const endsInvite = ({ id, role, cut }: weaver.Revocation): boolean =>
    // A revocation has a `cut` unless the key has given up its role by itself. `role` is the role that remains.
    cut !== undefined &&
    role !== Role.UNSPECIFIED &&
    nowMs - timeOf(id) < CUT_WARNING_MS &&
    wasOpenAt(system, key as PubKey, id);
  return ([inviter, ...users] as PubKey[]).filter((holder) =>
    grantsOf(system, holder).some(({ revocations }) => revocations.some(endsInvite)),
  );
}

/**
 * The recent removals of a device or a recovery key. Older ones are left out, so that the warning goes away after
 * `CUT_WARNING_MS`.
 */
function recentRemovals(system: SystemState, key: PubKey, nowMs: number): weaver.Revocation[] {
  // A removal leaves no role, and has a `cut`, which names the key's last writes that count. Without a cut, the key has
  // only given up its role by itself. That alone is not a removal, and neither is revoking another invite.
  return grantsOf(system, key)
    .flatMap(({ kind, revocations }) => (kind === KeyKind.INVITE ? [] : revocations))
    .filter(({ cut, role }) => cut !== undefined && role === Role.UNSPECIFIED)
    .filter(({ id }) => nowMs - timeOf(id) < CUT_WARNING_MS);
}

/**
 * Whether the invite with this key was made before the op with this id, and was not closed before it. A *closing* is
 * the revocation that ends an invite. Ids sort by their dates.
 */
function wasOpenAt(system: SystemState, invite: PubKey, id: Uint8Array): boolean {
  const grant = system.inviteTermOf(invite);
  const isMadeBefore = grant !== undefined && compareBytes(grant.id, id) < 0;
  return isMadeBefore && closingsOf(system, invite).every((closing) => compareBytes(closing.id, id) > 0);
}
