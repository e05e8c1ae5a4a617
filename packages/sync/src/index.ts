export { makeAppeal, verifyAppeal } from "./appeal.ts";
export { JOIN_PROTOCOL, SYNC_PROTOCOL, type SyncChannel } from "./channel.ts";
export { decodeFrame, encodeFrame, isAddressBook, toBatchFrame, type Frame } from "./frames.ts";
export { acceptSession, REMOVED, type AcceptOptions } from "./accept.ts";
export { requestJoin, serveJoin, type JoinGrant, type JoinRequestOptions } from "./join.ts";
export { REACH_MEMBERS_MAX, REACH_RECORDS_MAX } from "./limits.ts";
export { probeMembership } from "./probe.ts";
export { decodeReceipt, fitTips, isWithdrawal, mayOmitTips, type Receipt } from "./receipts/receipt.ts";
export { ReceiptExchange } from "./receipts/receipt-exchange.ts";
export {
  SyncSession,
  type PeerDigest,
  type PeerSoftware,
  type SessionEnd,
  type SessionOptions,
  type SyncResult,
} from "./session.ts";
export { PushTree } from "./tree/push-tree.ts";
