/**
 * Ends the invites that are not tickets (people.md §6). A raise of the level leaves them usable, and everybody who has
 * seen one can outrank or replace its user.
 */
import type { Store } from "@lattice/kernel";
import { bytesKey, compareBytes, hlcToMs, idTimestamp, type PubKey, type Reason } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { INVITE_DEFAULT_MS, LEVEL_BASE, TICKET_LEVEL, type InviteState } from "@lattice/systemstore";
import { conditionOf } from "../../../../stores/invite-condition.ts";
import { isForDevice } from "../key-invites.ts";

/** A withdrawal cuts nothing, so a newcomer that another member has let in meanwhile stays. */
export function oldInviteWithdrawals({ system }: Store, nowMs: number): weaver.SystemOp["op"][] {
  return system
    .invites()
    .filter((invite) => !isTicket(invite) && conditionOf(invite, nowMs) === "open")
    .map(({ secretHash }) => ({ oneofKind: "uninvite", uninvite: { secretHash } }));
}

/** Tells an admin of these withdrawals: for a week, until the invites would have expired, or until there is a new one for a person. */
export function inviteAgain({ system, roster, author }: Store, nowMs: number): Reason[] {
  const invites = system.invites();
  const unused = invites.filter(
    (invite) => !isTicket(invite) && conditionOf(invite, nowMs) === "revoked" && invite.expiresMs > nowMs,
  );
  const raise = system.raises().find(({ schema }) => schema >= LEVEL_BASE + TICKET_LEVEL);
  if (unused.length === 0 || raise === undefined || !roster.can(author, "admin")) return [];

  // The user has made the withdrawals before the raise, and knows of those before the latest ticket.
  const tickets = invites
    .filter((invite) => isTicket(invite) && !isForDevice(system, invite))
    .flatMap(({ key }) => system.admissionOf(key as PubKey) ?? []);
  const known = [raise.id, ...tickets].reduce((a, b) => (compareBytes(a, b) > 0 ? a : b));
  const withdrawn = new Set<string>();
  for (const { id, op } of system.ops()) {
    const isNews = compareBytes(id, known) > 0 && nowMs - hlcToMs(idTimestamp(id)) < INVITE_DEFAULT_MS;
    if (isNews && op.op.oneofKind === "uninvite") withdrawn.add(bytesKey(op.op.uninvite.secretHash));
  }
  const count = unused.filter(({ secretHash }) => withdrawn.has(bytesKey(secretHash))).length;
  if (count === 0) return [];
  const subject =
    count === 1
      ? "an unused invite from an earlier Lattice was"
      : `${count} unused invites from an earlier Lattice were`;
  return [`${subject} withdrawn, because new ones are safer: invite again`];
}

/** Only a ticket has a number of uses. */
function isTicket({ uses }: InviteState): boolean {
  return uses !== undefined;
}
