export { changesIn, makeAppeal, sponsorIn, verifyAppeal } from "./appeal.ts";
export { JOIN_PROTOCOL, SYNC_PROTOCOL, type SyncChannel } from "./channel.ts";
export type { PeerSoftware, SessionExtension, SessionPort } from "./extension.ts";
export { addresses } from "./extensions/addresses.ts";
export {
  digests,
  judgeDigest,
  peerDigest,
  type DigestVerdict,
  type PeerDigest,
} from "./extensions/digests.ts";
export { SnapshotExtension, type ArchiveServer } from "./extensions/snapshots.ts";
export { PresenceExtension } from "./extensions/presence.ts";
export {
  checkShape,
  decodeFrame,
  encodeFrame,
  fromBatchFrame,
  isBatch,
  isAddressBook,
  isList,
  isTip,
  toBatchFrame,
  toBatchMessage,
  type Frame,
} from "./frames.ts";
export { acceptSession, type AcceptOptions } from "./accept.ts";
export { OUTDATED, REFUSAL_TEXTS, refusalName, REMOVED } from "./refusal.ts";
export { requestJoin, serveJoin, type JoinGrant, type JoinRequestOptions } from "./join.ts";
export { ADDRESS_CHARS_MAX, FRAME_FIELD_COUNT_MAX, REACH_MEMBERS_MAX, REACH_RECORDS_MAX } from "./limits.ts";
export { bareHello, probeMembership } from "./probe.ts";
export { decodeReceipt, fitTips, isWithdrawal, mayOmitTips, type Receipt } from "./receipts/receipt.ts";
export { ReceiptExchange } from "./receipts/receipt-exchange.ts";
export { SyncSession, type SessionEnd, type SessionOptions, type SyncResult } from "./session.ts";
export { PushTree } from "./tree/push-tree.ts";
export { faultReason, FaultRefusal, lossText } from "./keeper-fault.ts";
