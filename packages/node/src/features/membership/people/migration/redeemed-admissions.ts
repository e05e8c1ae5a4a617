/**
 * Promotes the members whom an earlier release has left as readers although they were invited as writers. This is a
 * step of the *migration*, in which an admin's updated node gives an old store today's rules.
 *
 * Say Ann invited Ben as a writer, and he reached only Cara, who is not an admin. Her node let him in with a `Redeem`
 * op, which makes only a reader. Ann's node now grants him the role of his invite. `root` is the store that holds the
 * members.
 */
import type { Store } from "@lattice/kernel";
import { defined, equalBytes, hlcToMs, idTimestamp, type IntentionId, type PubKey } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { Role, type InviteState } from "@lattice/systemstore";

export function redeemedAdmissions(root: Store): weaver.SystemOp["op"][] {
  return root.system
    .invites()
    .filter((invite) => isDue(root, invite))
    .map(({ usedBy: member, role, secretHash }) => ({
      oneofKind: "admit",
      // The empty name leaves the one that the `Redeem` has given.
      admit: { member, role, secretHash, name: "" },
    }));
}

/**
 * Whether the invite's first user is a reader that should be a writer. No user has asked for this promotion, so
 * doubtful cases are left to an admin: the second user of one token, a member that was ever revoked, and an invite that
 * is withdrawn, was used too late, or whose inviter is no longer an admin.
 */
function isDue({ system, roster }: Store, invite: InviteState): boolean {
  const member = invite.usedBy as PubKey;
  // A redeemed invite is for a reader or a writer, because only admins admit admins. A reader needs no further grant.
  // An invite with a `key` is of a newer kind, which is not redeemed.
  if (invite.key !== undefined || invite.role !== Role.WRITER || invite.revoked) return false;
  if (member.length === 0 || roster.roleOf(member) !== Role.READER) return false;

  // The `terms` are the member's grants of a role, oldest first. The first must be the `Redeem` of this invite.
  const { terms, revocations } = defined(system.standingOf(member), "a reader has a standing");
  const grantId = defined(terms[0], "a member has a grant").id as IntentionId;
  const op = system.op(grantId)?.op?.op;
  if (op?.oneofKind !== "redeem" || !equalBytes(op.redeem.secretHash, invite.secretHash)) return false;

  const wasInTime = hlcToMs(idTimestamp(grantId)) < invite.expiresMs;
  return wasInTime && revocations.length === 0 && roster.can(invite.inviter as PubKey, "admin");
}
