/** Supports store types that a client was not built with. Runs in browsers. */
export { messageTypesOf } from "@lattice/rpc/reflecting";
