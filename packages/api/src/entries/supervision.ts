/** Health checks and reflection for any gRPC server, without the rest of the API, so that it starts fast. */
export { Reflection } from "@lattice/rpc/supervision";
