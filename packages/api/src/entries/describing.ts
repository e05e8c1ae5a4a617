/** Descriptors of services, without the rest of the API, for servers that are not nodes. */
export { describeService, SUMMARY_OPTION } from "@lattice/rpc/describing";
