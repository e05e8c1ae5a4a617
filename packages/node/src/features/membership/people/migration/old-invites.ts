/**
 * Withdraws the open invites of earlier releases when a store is migrated, and tells its admins (people.md §6). An
 * admin's node *migrates* a store of an earlier release by giving it today's rules. To *withdraw* an invite makes
 * members refuse it from now on.
 *
 * Today's invites are *tickets*, which can only admit others. An older invite would stay usable after the migration.
 * Anybody who has seen it could then remove its user, or take their place.
 */
import type { Store } from "@lattice/kernel";
import { bytesKey, compareBytes, hlcToMs, idTimestamp, type PubKey, type Reason } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { INVITE_DEFAULT_MS, LEVEL_BASE, TICKET_LEVEL, type InviteState } from "@lattice/systemstore";
import { conditionOf } from "../../../../stores/invite-condition.ts";
import { isForDevice } from "../key-invites.ts";

/** A withdrawal undoes no admission, so somebody that another member has let in meanwhile stays. */
export function oldInviteWithdrawals({ system }: Store, nowMs: number): weaver.SystemOp["op"][] {
  return system
    .invites()
    .filter((invite) => !isTicket(invite) && conditionOf(invite, nowMs) === "open")
    .map(({ secretHash }) => ({ oneofKind: "uninvite", uninvite: { secretHash } }));
}

/**
 * Advises an admin to invite again. The advice ends after a week, when the withdrawn invites expire, or when there is a
 * new invite for a person.
 */
export function withdrawnInviteWarnings({ system, roster, author }: Store, nowMs: number): Reason[] {
  const invites = system.invites();
  const unused = invites.filter(
    (invite) => !isTicket(invite) && conditionOf(invite, nowMs) === "revoked" && invite.expiresMs > nowMs,
  );
  // The op that raises the *level*, the store's version of the protocol, has it as a schema above `LEVEL_BASE`.
  const raise = system.raises().find(({ schema }) => schema >= LEVEL_BASE + TICKET_LEVEL);
  if (unused.length === 0 || raise === undefined || !roster.can(author, "admin")) return [];

  // `raise` is the op that has migrated the store. Withdrawals before it are the user's own, and need no advice.
  // Neither do those before the latest ticket, because somebody has invited again since.
  const tickets = invites
    .filter((invite) => isTicket(invite) && !isForDevice(system, invite))
    .flatMap(({ key }) => system.admissionOf(key as PubKey) ?? []);
  const knownUntilId = [raise.id, ...tickets].reduce((a, b) => (compareBytes(a, b) > 0 ? a : b));
  const withdrawn = new Set<string>();
  for (const { id, op } of system.ops()) {
    const isNews = compareBytes(id, knownUntilId) > 0 && nowMs - hlcToMs(idTimestamp(id)) < INVITE_DEFAULT_MS;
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
