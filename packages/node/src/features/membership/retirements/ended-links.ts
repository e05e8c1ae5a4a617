import type { Store } from "@lattice/kernel";
import { advice, coded, compareBytes, equalBytes, reason, type PubKey, type Reason } from "@lattice/model";
import { KeyKind, Role } from "@lattice/systemstore";
import { CUT_WARNING_MS } from "../../../limits.ts";
import { timeOf } from "../members/revocations.ts";
import { closingsOf } from "../people/closings.ts";
import { presentKeys } from "../people/grants.ts";
import { isBinding } from "../people/has-gone-alone.ts";

/** Every removal of a key ends the links for groups. Admins hear of that if a member has caused it, by leaving or by removing a device. */
export function endedLinks({ system, roster, author }: Store, nowMs: number): Reason[] {
  if (!roster.can(author, "admin")) return [];
  const links = system
    .invites()
    .filter(({ uses = 1, usedBy, expiresMs }) => uses > 1 && usedBy.length === 0 && expiresMs > nowMs);
  if (links.length === 0 || links.some(({ revoked }) => !revoked)) return [];
  const wasOpen = (key: PubKey, id: Uint8Array): boolean =>
    compareBytes(system.inviteTermOf(key)?.id ?? id, id) < 0 &&
    closingsOf(system, key).every((each) => compareBytes(each.id, id) > 0);
  const hasEndedOne = (member: PubKey): boolean =>
    system
      .standingOf(member)!
      .terms.flatMap(({ kind, revocations }) => (kind === KeyKind.INVITE ? [] : revocations))
      .some(
        ({ id, by, cut, role }) =>
          cut !== undefined &&
          role === Role.UNSPECIFIED &&
          nowMs - timeOf(id) < CUT_WARNING_MS &&
          (equalBytes(system.personOf(by as PubKey), system.personOf(member)) ||
            isBinding(system, member, { id })) &&
          links.some(({ key }) => wasOpen(key as PubKey, id)),
      );
  const cause = system.allKeys().find(hasEndedOne);
  if (cause === undefined) return [];
  const member = system.personName(cause);
  const why =
    presentKeys(system, cause).length > 0
      ? `an old device of ${member} was removed`
      : `${member || "a member"} has left`;
  const text = reason`the link for a group has ended, because ${why}: if more people should join, ${advice("invite", "make a new one")}`;
  return [coded("group-link-ended", { member }, text)];
}
