/** The typed stores of a member without its disk and its sockets, so that the simulator runs the code that ships. */
export { applyStoreRequest, type StoreChange } from "./apply-store-request.ts";
export { commandAtLeader, serveCommands } from "./leader-commands.ts";
export { StoreInstance } from "./store-instance.ts";
export {
  decodeStoreRequest,
  encodeStoreRequest,
  type StoreOutcome,
  type StoreRequest,
} from "./store-request.ts";
export { STORE_TABLES } from "./store-rows.ts";
export { StoreState, storesOf } from "./store-state.ts";
