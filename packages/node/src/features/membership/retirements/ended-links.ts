/**
 * Warns admins that an invite for a group has ended, although they did not end it (people.md §3). Such an invite has
 * several `uses`. Users know it as a *link* for a group, and that is what "link" means in this file.
 *
 * Every removal of a device or a recovery key ends all those invites, because the removed member could use one to
 * return under new keys. An admin that removes somebody has caused that itself, and needs no warning. But any member
 * can cause it too, by leaving or by removing an old device. Newcomers are then refused, and nobody would know why.
 *
 * A lower role ends the links that its member has made or used, because those would give the old role back.
 */
import type { Store } from "@lattice/kernel";
import { advice, coded, compareBytes, equalBytes, reason, type PubKey, type Reason } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { KeyKind, Role, type SystemState } from "@lattice/systemstore";
import { CUT_WARNING_MS } from "../../../limits.ts";
import { linkEndedByRole } from "../members/preview/ending-links.ts";
import { timeOf } from "../members/revocations.ts";
import { closingsOf } from "../people/closings.ts";
import { presentKeys } from "../people/grants.ts";
import { isBinding } from "../people/has-gone-alone.ts";

/** Returns at most one warning. */
export function endedLinks({ system, roster, author }: Store, nowMs: number): Reason[] {
  if (!roster.can(author, "admin")) return [];

  // These invites are for groups, have not expired, and have places left: `usedBy` is empty until the last one is
  // taken. `revoked` also shows that a removal has ended one. While one of them is open, nobody lacks a link.
  const links = system
    .invites()
    .filter(({ uses = 1, usedBy, expiresMs }) => uses > 1 && usedBy.length === 0 && expiresMs > nowMs);
  if (links.length === 0 || links.some(({ revoked }) => !revoked)) return [];

  const demoted = links.flatMap((link) => demotedHolders(system, link, nowMs)).at(-1);
  if (demoted !== undefined) return [linkEndedByRole(system.personName(demoted))];

  const endsLink = ({ id }: weaver.Revocation): boolean =>
    links.some(({ key }) => wasOpenAt(system, key as PubKey, id));
  const cause = system.allKeys().find((key) => recentOwnRemovals(system, key, nowMs).some(endsLink));
  if (cause === undefined) return [];

  const member = system.personName(cause);
  const isStillMember = presentKeys(system, cause).length > 0;
  // A person who has left may no longer have a name in the store.
  const why = isStillMember ? `an old device of ${member} was removed` : `${member || "a member"} has left`;
  const text = reason`the link for a group has ended, because ${why}: if more people should join, ${advice("invite", "make a new one")}`;
  return [coded("group-link-ended", { member }, text)];
}

/** The maker and the users of a link whose roles were lowered recently, while it was open. */
function demotedHolders(
  system: SystemState,
  { key, inviter, users }: weaver.InviteRow,
  nowMs: number,
): PubKey[] {
  const endsLink = ({ id, role, cut }: weaver.Revocation): boolean =>
    cut !== undefined &&
    role !== Role.UNSPECIFIED &&
    nowMs - timeOf(id) < CUT_WARNING_MS &&
    wasOpenAt(system, key as PubKey, id);
  return ([inviter, ...users] as PubKey[]).filter((holder) =>
    system.standingOf(holder)?.terms.some(({ revocations }) => revocations.some(endsLink)),
  );
}

/**
 * The recent removals of a device or a recovery key that its own person has caused. Older ones are left out, so that
 * the warning goes away after `CUT_WARNING_MS`.
 */
function recentOwnRemovals(system: SystemState, key: PubKey, nowMs: number): weaver.Revocation[] {
  // The `terms` are the key's grants. The revocation of an invite only closes it. A *step down*, with which a key gives
  // up its own role, is listed as a revocation without a cut. Neither ends a link, and nor does a revocation that
  // leaves a lower `role`.
  const removals = system
    .standingOf(key)!
    .terms.flatMap(({ kind, revocations }) => (kind === KeyKind.INVITE ? [] : revocations))
    .filter(({ cut, role }) => cut !== undefined && role === Role.UNSPECIFIED);

  // After a recovery key has stepped down, any higher key revokes it, so that it cannot backdate an op. That is a
  // *binding*. The cause is still the key's own person.
  const isOwnWill = (removal: weaver.Revocation): boolean =>
    equalBytes(system.personOf(removal.by as PubKey), system.personOf(key)) ||
    isBinding(system, key, removal);
  return removals.filter((removal) => nowMs - timeOf(removal.id) < CUT_WARNING_MS && isOwnWill(removal));
}

/**
 * Whether the invite with this key was made before the op with this id, and was not closed before it. Ids sort by their
 * dates.
 */
function wasOpenAt(system: SystemState, invite: PubKey, id: Uint8Array): boolean {
  const grant = system.inviteTermOf(invite);
  const isMadeBefore = grant !== undefined && compareBytes(grant.id, id) < 0;
  return isMadeBefore && closingsOf(system, invite).every((closing) => compareBytes(closing.id, id) > 0);
}
