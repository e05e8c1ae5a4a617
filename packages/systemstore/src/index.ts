export { decodeInviteToken, encodeInviteToken, type InviteToken } from "./invite-token.ts";
export {
  agreedAt,
  agreedNow,
  isLevel,
  LEVEL_BASE,
  PEOPLE_LEVEL,
  REVOCATION_LEVEL,
  STORE_LEVEL,
  TICKET_LEVEL,
} from "./agreed.ts";
export type { Ancestry } from "./ancestry.ts";
export { faultOfAdmit, type SystemOpAt } from "./apply-op.ts";
export type { OpKind } from "./cache/op-index.ts";
export {
  foldAgain,
  foldGenesis,
  foldLateSystemOps,
  foldNewSystemOps,
  foldSystemOp,
  needsRefold,
  refold,
  type FoldContext,
  type GenesisAt,
} from "./fold.ts";
export { hasSkippedOps } from "./old/skipped-ops.ts";
export {
  inviteId,
  inviteKey,
  inviteSeed,
  inviteSigner,
  keyInviteId,
  proveInvite,
  verifyInviteProof,
} from "./invite-proof.ts";
export {
  KeyKind,
  signConsent,
  signStandingConsent,
  verifyConsent,
  verifyStandingConsent,
} from "./people/consent.ts";
export { Affiliations } from "./people/affiliations.ts";
export { signUse, verifyUse } from "./people/ticket-use.ts";
export { mayEndGrant, mayRevoke } from "./may-revoke.ts";
export { Newcomers } from "./people/newcomers.ts";
export { decodeStoreLink, encodeStoreLink, type StoreLink } from "./store-link.ts";
export * from "./limits.ts";
export { tokenBody, tokenMessage, tokenText } from "./token-text.ts";
export { describeVoid, VoidReason } from "./void-reasons.ts";
export { revocationName, signNotice, verifyNotice } from "./revocation.ts";
export {
  mayAdminister,
  mayBeWitnessed,
  mayWrite,
  Role,
  roleFromName,
  roleName,
  type RoleSource,
} from "./roles.ts";
export { SYSTEM_LAYOUT, SYSTEM_TABLES } from "./rows.ts";
export {
  compareRanks,
  isOfDevice,
  leadingTerm,
  isUncut,
  peopleOfWrite,
  rankOf,
  type Rank,
  remainingRole,
  roleOfSystemOp,
  roleOfWrite,
  tipsOfWrites,
  withCuts,
  type ChainPosition,
  type Standing,
} from "./standing.ts";
export { SystemState, type Child, type InviteState, type Member } from "./system-state.ts";
