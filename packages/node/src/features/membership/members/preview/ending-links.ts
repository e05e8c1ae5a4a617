/** Says that a lower role ends an open invite for a group, which users know as a *link* (people.md §3). */
import type { Store } from "@lattice/kernel";
import { advice, coded, reason, type PubKey, type Reason } from "@lattice/model";
import { keyInviteId } from "@lattice/systemstore";
import { conditionOf } from "../../../../stores/invite-condition.ts";
import type { RevocationPlan } from "../revocation-plan.ts";

/** To be called before the plan is written. `member` is a key of the person whose role it lowers. */
export function endingLinks(
  { system }: Store,
  plan: RevocationPlan,
  { member, isDryRun, nowMs }: { member: PubKey; isDryRun: boolean; nowMs: number },
): Reason[] {
  const isOpenLink = (key: PubKey): boolean => {
    const invite = system.invite(keyInviteId(key));
    return invite !== undefined && (invite.uses ?? 1) > 1 && conditionOf(invite, nowMs) === "open";
  };
  if (!plan.invitesToEnd().some(isOpenLink)) return [];

  const name = system.personName(member);
  if (!isDryRun) return [linkEndedByRole(name)];
  const text = `this also ends the link for a group, because ${name || "the member"} knows it`;
  return [coded("would-end-link", { member: name }, text)];
}

export function linkEndedByRole(member: string): Reason {
  const text = reason`the link for a group has ended, because ${member || "a member"} knows it and has a lower role now: if more people should join, ${advice("invite", "make a new one")}`;
  return coded("group-link-ended", { member, cause: "lower-role" }, text);
}
