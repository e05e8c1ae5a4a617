/** Descriptors of services, without the rest of the API, for servers that are not nodes. */
export { describeService } from "@lattice/rpc/describing";
