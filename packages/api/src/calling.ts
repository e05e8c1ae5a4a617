/** The entry point for clients with their own transport. Runs in browsers. */
export { abortError, oneLine } from "./call-error.ts";
export { clientOf, type Caller, type LatticeClient } from "./client.ts";
export { MESSAGE_BYTES_MAX } from "./limits.ts";
export { decodeMessage, encodeMessage } from "./messages.ts";
export { methodsOfStore, type StoreOfType } from "./methods-of-store.ts";
export { hasPosition, positionOf, setPosition } from "./position.ts";
export { replyStream } from "./reply-stream.ts";
/** The text form of an id, which replies contain as bytes. */
export { idText } from "@lattice/model/id-text";
