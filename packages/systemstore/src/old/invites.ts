/**
 * Applies the ops with which stores below level 3 have let newcomers in (weaver.md §7). Core.
 *
 * An `Invite` names the hash of a secret. With a `Redeem`, a writer has admitted a holder of that secret as a reader. No
 * node writes either any more. The rules must never change, because digests include even the reasons for void ops.
 */
import { concatBytes, type PubKey, type IntentionId } from "@lattice/model";
import { weaver } from "@lattice/proto";
import { markUsed } from "../mark-used.ts";
import { isNameTooLong } from "../is-name-too-long.ts";
import { mayAdminister, Role } from "../roles.ts";
import { INVITE, MEMBER, type Rows } from "../rows.ts";
import { VoidReason } from "../void-reasons.ts";

interface Written {
  readonly id: IntentionId;
  readonly author: PubKey;
}

export function applyInvite(table: Rows, at: Written, invite: weaver.Invite, role: Role): VoidReason | "" {
  if (!mayAdminister(role)) return VoidReason.inviteByNonAdmin;
  if (invite.role > role || invite.role < Role.READER) return VoidReason.inviteAboveOwnRole;
  if (invite.secretHash.length !== 32) return VoidReason.inviteMalformed;
  const key = concatBytes(INVITE, invite.secretHash);
  if (table.has(key)) return VoidReason.inviteExists;
  const row = {
    role: invite.role,
    expiresMs: invite.expiresMs,
    inviter: at.author,
    usedBy: new Uint8Array(),
    revoked: false,
    users: [],
  };
  table.put(key, weaver.InviteRow.toBinary(row));
  return "";
}

/** Records a redemption. One that does not count only gets its member witnessed. */
export function applyRedeem(
  table: Rows,
  { id, author }: Written,
  { counts, ...redeem }: weaver.Redeem & { readonly counts: boolean },
): void {
  const key = concatBytes(MEMBER, redeem.member);
  const grants = [{ id, role: Role.READER, by: author }];
  if (!table.has(key))
    table.put(
      key,
      weaver.MemberRow.toBinary({ grants, name: isNameTooLong(redeem.name) ? "" : redeem.name }),
    );
  if (counts) markUsed(table, redeem);
}
