/**
 * Cancels the open invites of an earlier release, and tells the admins to invite again (people.md §6). This is a step
 * of the *migration*, in which an admin's updated node gives an old store today's rules.
 *
 * An old invite is unsafe: anybody who has seen its token could remove the person who joins with it, or take their
 * place. So the migration *withdraws* it, and members refuse it from then on. Say Ann has invited Ben, and updates
 * Lattice before he joins. His invite no longer works, and the status of her store advises her to send a new one.
 */
import type { Store } from "@lattice/kernel";
import { bytesKey, compareBytes, hlcToMs, idTimestamp, type PubKey, type Reason } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import {
  INVITE_DEFAULT_MS,
  LEVEL_BASE,
  TICKET_LEVEL,
  type InviteState,
  type SystemState,
} from "@lattice/systemstore";
import { conditionOf } from "../../../../stores/invite-condition.ts";
import { isForDevice } from "../key-invites.ts";

/** The ops that withdraw them. Those undo no admission, so a person whom another member has let in meanwhile stays. */
export function oldInviteWithdrawals({ system }: Store, nowMs: number): weaver.SystemOp["op"][] {
  return system
    .invites()
    .filter((invite) => isOld(invite) && conditionOf(invite, nowMs) === "open")
    .map(({ secretHash }) => ({ oneofKind: "uninvite", uninvite: { secretHash } }));
}

/**
 * The warning for an admin about the invites that the migration has withdrawn. It ends after a week, when those invites
 * would have expired, or when somebody has invited a person again.
 */
export function withdrawnInviteWarnings({ system, roster, author }: Store, nowMs: number): Reason[] {
  const unused = system
    .invites()
    .filter(
      (invite) => isOld(invite) && conditionOf(invite, nowMs) === "revoked" && invite.expiresMs > nowMs,
    );
  const migrationId = migrationIdOf(system);
  if (unused.length === 0 || migrationId === undefined || !roster.can(author, "admin")) return [];

  // A withdrawal before the migration was the user's own choice. One before a new invite has been made up for. Ids sort
  // by time.
  const afterId = [migrationId, ...newInviteIds(system)].reduce((a, b) => (compareBytes(a, b) > 0 ? a : b));
  const withdrawn = recentlyWithdrawn(system, { afterId, nowMs });
  const count = unused.filter(({ secretHash }) => withdrawn.has(bytesKey(secretHash))).length;
  if (count === 0) return [];
  const subject =
    count === 1
      ? "an unused invite from an earlier Lattice was"
      : `${count} unused invites from an earlier Lattice were`;
  return [`${subject} withdrawn, because new ones are safer: invite again`];
}

/**
 * The id of the op that has raised the store's protocol version to `TICKET_LEVEL`, the first with today's invites. Such
 * an op states the version as a `schema` above `LEVEL_BASE`.
 */
function migrationIdOf(system: SystemState): Uint8Array | undefined {
  return system.raises().find(({ schema }) => schema >= LEVEL_BASE + TICKET_LEVEL)?.id;
}

/** The ids of the ops that have made an invite of today's kind for a person, and not for a further device. */
function newInviteIds(system: SystemState): Uint8Array[] {
  return system
    .invites()
    .filter((invite) => !isOld(invite) && !isForDevice(system, invite))
    .flatMap(({ key }) => system.admissionOf(key as PubKey) ?? []);
}

/** The invites that were withdrawn within the last week, and after the op `afterId`, each by its `secretHash`. */
function recentlyWithdrawn(
  system: SystemState,
  { afterId, nowMs }: { afterId: Uint8Array; nowMs: number },
): Set<string> {
  const withdrawn = new Set<string>();
  for (const { id, op } of system.ops()) {
    const isRecent = compareBytes(id, afterId) > 0 && nowMs - hlcToMs(idTimestamp(id)) < INVITE_DEFAULT_MS;
    if (isRecent && op.op.oneofKind === "uninvite") withdrawn.add(bytesKey(op.op.uninvite.secretHash));
  }
  return withdrawn;
}

/** Only today's invites state a number of uses. */
function isOld({ uses }: InviteState): boolean {
  return uses === undefined;
}
