/** The entry point for clients of another process. It omits the server, so that commands start fast. */
export { connect, messageTypesOf } from "@lattice/rpc/connecting";
