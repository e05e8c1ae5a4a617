/**
 * Warns of *missed* writes, in a team or in the private tables of a person's account (weaver.md §7).
 *
 * Say Ben writes offline on Monday, and Ann removes him on Tuesday. Her revocation *cuts* all his writes that she has
 * not seen: they have no effect. Monday's write is missed, and an admin can still choose to keep it.
 */
import type { Store } from "@lattice/kernel";
import { advice, coded, counted, equalBytes, reason, type Clock, type Reason } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import type { Membership } from "../../../../stores/membership.ts";
import { isAdminOf, isSamePerson } from "../key-checks.ts";
import { recentlyMissed } from "../missed-writes.ts";

/**
 * Admins hear of such writes, and so do Ben's other devices. The device that has made them is left out, because
 * `CutFindings` has another warning for it. "Its author" in the text is the revoker, Ann. `remedy` names the command
 * that keeps the writes, which differs for private tables.
 */
export function missedWriteFindings(
  store: Store,
  { clock, membership }: { readonly clock: Clock; readonly membership: Membership },
  remedy: "keep-writes" | "keep-private-writes",
): Reason[] {
  const members = membership.of(store);
  const isAdmin = isAdminOf(store);
  return recentlyMissed(store, members, clock.now()).flatMap(({ member, ids: { length: count } }) => {
    const isOwnPerson = isSamePerson(members, member, store.author);
    if (equalBytes(member, store.author) || !(isAdmin || isOwnPerson)) return [];
    const keep = advice(remedy, "keep the writes of this member", shortForm(member));
    const name = membership.labelOf(store, member);
    return coded(
      "writes-missed",
      { member: name, count },
      reason`a revocation has cut ${counted(count, "earlier write")} of ${name} that its author had not seen: unless you distrust the dates, an admin should ${keep} within seven days`,
    );
  });
}
