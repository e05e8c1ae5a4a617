export { decodeInviteToken, encodeInviteToken, type InviteHelper, type InviteToken } from "./invite-token.ts";
export { agreedAt, agreedNow, isLevel, LEVEL_BASE, STORE_LEVEL } from "./agreed.ts";
export { decodeStoreLink, encodeStoreLink, type StoreLink } from "./store-link.ts";
export * from "./limits.ts";
export { describeVoid, VoidReason } from "./void-reasons.ts";
export { mayAdminister, mayWrite, Role, roleFromName, roleName, type RoleSource } from "./roles.ts";
export {
  foldAgain,
  foldGenesis,
  foldLateSystemOps,
  foldSystemOp,
  isLateSystemOp,
  refold,
  SYSTEM_LAYOUT,
  SYSTEM_TABLES,
  SystemState,
  type Child,
  type Folded,
  type GenesisAt,
  type InviteState,
  type Member,
  type SystemOpAt,
} from "./system-state.ts";
