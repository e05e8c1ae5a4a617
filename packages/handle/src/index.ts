/** The caller's side. It is in the first script of an app, so it imports no node, no kernel and no store type. */
export type * from "./device.ts";
export type { CalledType, StoreService } from "./store-service.ts";
export type * from "./types.ts";

// The parts that a device is built from.
export { bytesOf, checkBlob } from "./blob-bytes.ts";
export type { Argument, CallName, Calls, Handlers, Opened, Reply, RequestOptions } from "./calls.ts";
export type { Operations } from "./operations.ts";
export { lossesIn } from "./losses-in.ts";
export { checkCalledType, checkType } from "./checks/check-type.ts";
export { createOver, creationOf, type Creation } from "./create-over.ts";
export { Handle } from "./handle.ts";
export { HANDLE_VERSION } from "./handle-version.ts";
export { DEVICE_RULES } from "./checks/handle-rules.ts";
export { inviteIn, linkStart } from "./invite-link.ts";
export { joinOver } from "./join-over.ts";
export { fileTooLarge } from "./file-too-large.ts";
export { problemIn, problemOf } from "./problem-of.ts";
export { peopleOf } from "./people-of.ts";
export type { Call, ToCaller, ToLeader } from "./remote/message.ts";
export { RemoteCalls } from "./remote/remote-calls.ts";
export { closedError, keeping, Share } from "./share.ts";
export { supplyTokens } from "./supply-tokens.ts";
export { windowMsOf } from "./window.ts";
export type { TransferOptions } from "./transfer.ts";
