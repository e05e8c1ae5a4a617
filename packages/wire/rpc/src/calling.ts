/** The entry point for clients with their own transport. Runs in browsers. */
export { abortError, oneLine, unanswered } from "./wire/call-error.ts";
export { clientOf, type Caller, type LatticeClient } from "./client/client.ts";
export { MESSAGE_BYTES_MAX } from "./limits.ts";
export { decodeMessage, encodeMessage } from "./wire/messages.ts";
export {
  methodsOfStore,
  methodsOver,
  type EncodedCall,
  type StoreOfType,
} from "./client/methods-of-store.ts";
export { pastTimeMs, refuseStreamAt } from "./client/past-time.ts";
export { hasPosition, positionOf, setPosition } from "./wire/position.ts";
export { replyStream } from "./wire/reply-stream.ts";
/** The text form of an id, which replies contain as bytes. */
export { idText } from "@lattice/model/id-text";
