/**
 * Why a system op has no effect. The texts are part of the state and covered by its digest, so they must
 * never change: versions with different texts would report each other's states as damaged. People see the
 * texts of `describeVoid`.
 */
export const VoidReason = {
  unknownOp: "unknown system op",
  inviteByNonAdmin: "only an admin may invite",
  inviteAboveOwnRole: "nobody may invite above their own role",
  inviteMalformed: "malformed invite",
  inviteExists: "the invite exists",
  uninviteUnknown: "there is no such invite",
  uninviteByNonAdmin: "only an admin may take back an invite",
  uninviteUsed: "the invite is used",
  admitByNonAdmin: "only an admin may admit",
  admitAboveOwnRole: "nobody may admit above their own role",
  admitBadKey: "the member's key is no identity",
  admitMember: "already a member",
  childByNonAdmin: "only an admin may add a child store",
  childMalformed: "malformed child",
  childExists: "the child exists",
  nameByNonAdmin: "only an admin may name the store",
  nameTooLong: "the name is too long",
  nameByNonMember: "not a member",
  schemaByNonAdmin: "only an admin may raise the schema",
  schemaNotHigher: "the schema is not higher",
  cut: "cut",
  misplaced: "malformed or in the wrong store",
  revokeByNonAdmin: "only an admin may revoke",
  outranked: "outranked",
  lastOwner: "the last owner may not step down",
  statusByNonAdmin: "only an admin may archive",
  destroyByNonOwner: "only an owner may destroy",
  destroyed: "the store is destroyed",
  unproven: "no proof of an invite",
} as const;

export type VoidReason = (typeof VoidReason)[keyof typeof VoidReason];

const DESCRIPTIONS = new Map<string, string>([
  [VoidReason.unknownOp, "written by newer software, which this node does not understand"],
  [VoidReason.inviteMalformed, "the invite is malformed"],
  [VoidReason.inviteExists, "the invite already exists"],
  [VoidReason.uninviteUnknown, "no such invite"],
  [VoidReason.uninviteByNonAdmin, "only an admin may revoke an invite"],
  [VoidReason.uninviteUsed, "the invite has already been used"],
  [VoidReason.admitBadKey, "the member's key is not an identity"],
  [VoidReason.childMalformed, "the child store's genesis is malformed"],
  [VoidReason.childExists, "the child store already exists"],
  [VoidReason.cut, "its author's role was revoked"],
  [VoidReason.outranked, "its author does not outrank the member"],
  [VoidReason.schemaNotHigher, "the store has agreed on this schema, or a higher one, already"],
]);

/** Returns a text for people; `reason` is the stored one. */
export function describeVoid(reason: string): string {
  return DESCRIPTIONS.get(reason) ?? reason;
}
