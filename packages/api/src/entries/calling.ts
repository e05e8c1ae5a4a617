/** The entry point for clients with their own transport. Runs in browsers. */
export {
  abortError,
  clientOf,
  decodeMessage,
  encodeMessage,
  hasPosition,
  idText,
  MESSAGE_BYTES_MAX,
  methodsOfStore,
  oneLine,
  positionOf,
  replyStream,
  setPosition,
  type Caller,
  type LatticeClient,
  type StoreOfType,
} from "@lattice/rpc/calling";
