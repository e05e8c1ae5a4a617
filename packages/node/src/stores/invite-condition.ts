/**
 * Says whether an invite can still admit somebody. A store keeps a row for each of its invites, also for those that have ended.
 * Joining asks before it admits a newcomer, and a relay asks before it carries a newcomer's connection.
 */
import type { weaver } from "@lattice/proto";

export type InviteCondition = "open" | "used" | "revoked" | "expired";

export function conditionOf(invite: weaver.InviteRow, nowMs: number): InviteCondition {
  if (invite.usedBy.length > 0) return "used";
  if (invite.revoked) return "revoked";
  return Number(invite.expiresMs) <= nowMs ? "expired" : "open";
}
