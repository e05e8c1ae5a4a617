/**
 * Warns an admin that removing a member, or lowering its role, also ends an invite for a group (people.md §3). Such an
 * invite has several uses, and messages call it a *link*.
 *
 * Say Ann has posted a link, and then removes Ben. He could join again with it under a new key, so it ends too. Ann
 * must know that, because others may still want to join.
 */
import type { Store } from "@lattice/kernel";
import { advice, coded, reason, type PubKey, type Reason } from "@lattice/model";
import { keyInviteId, Role } from "@lattice/systemstore";
import { conditionOf } from "../../../../stores/invite-condition.ts";
import { isAdminOf } from "../key-checks.ts";
import { invitesToEnd } from "../rules/invite-endings.ts";
import type { RevocationPlan, RevocationRequest } from "../rules/revocation-plan.ts";

/**
 * What has happened to the member who could use the link. A `removal` is that of their whole person, by somebody else.
 * A removed member or device could return with the link under a new key, and a lowered member could get the old role
 * back.
 */
export type GroupInviteEnding = "lower-role" | "removal" | "device-removal" | "leaving";

/**
 * To be called before the revocation that `plan` describes is written, while the link is still open. The plan's
 * *targets* are the revoked keys, and the first one gives the name for the warning.
 */
export function groupInviteWarnings(
  root: Store,
  plan: RevocationPlan,
  { nowMs, isDryRun }: { nowMs: number; isDryRun: boolean },
): Reason[] {
  const { system } = root;
  const [target] = plan.request.targets;
  const isOpenLink = (key: PubKey): boolean => {
    const invite = system.invite(keyInviteId(key));
    return invite !== undefined && (invite.uses ?? 1) > 1 && conditionOf(invite, nowMs) === "open";
  };
  // Only an admin can make a new link. If another member ends one, `endedGroupInviteWarnings` tells the admins.
  if (target === undefined || !isAdminOf(root) || !invitesToEnd(plan).some(isOpenLink)) return [];

  const member = system.personName(target);
  const ending = endingOf(plan.request);
  if (!isDryRun) return [groupInviteEnded(member, ending)];
  const why = ending === "lower-role" ? "knows it" : "could return with it";
  const who = ending === "device-removal" ? "the device" : member || "the member";
  const text = `this also ends the link for a group, because ${who} ${why}`;
  return [coded("would-end-link", dataOf(member, ending), text)];
}

export function groupInviteEnded(member: string, ending: GroupInviteEnding): Reason {
  // A person who is out may no longer have a name in the store.
  const name = member || "a member";
  const why = {
    "lower-role": `${name} knows it and has a lower role now`,
    removal: `${name} was removed`,
    "device-removal": `an old device of ${name} was removed`,
    leaving: `${name} has left`,
  }[ending];
  const text = reason`the link for a group has ended, because ${why}: if more people should join, ${advice("invite", "make a new one")}`;
  return coded("group-link-ended", dataOf(member, ending), text);
}

function endingOf({ role, isOfDevice }: RevocationRequest): GroupInviteEnding {
  if (role !== Role.UNSPECIFIED) return "lower-role";
  return isOfDevice === true ? "device-removal" : "removal";
}

function dataOf(
  member: string,
  ending: GroupInviteEnding,
): { member: string; cause?: "lower-role" | "removal" } {
  return ending === "lower-role" || ending === "removal" ? { member, cause: ending } : { member };
}
