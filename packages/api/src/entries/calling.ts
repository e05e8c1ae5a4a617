/** The entry point for clients with their own transport. Runs in browsers. */
export {
  abortError,
  clientOf,
  decodeMessage,
  idText,
  methodsOfStore,
  type LatticeClient,
  type StoreOfType,
} from "@lattice/rpc/calling";
