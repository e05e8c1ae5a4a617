/** Descriptors of services, without the rest of the API, for servers that are not nodes. */
export { PAIRED_DEVICE_OPTION, SUMMARY_OPTION } from "./descriptors/custom-options.ts";
export { describeService } from "./descriptors/describe-service.ts";
