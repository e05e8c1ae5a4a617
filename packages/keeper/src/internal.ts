/** What the simulator needs of a keeper. This entry is not published and promises nothing. */
export { judgeRequest } from "./accounts/keep-request.ts";
export { ROOT_ALLOWANCE_BYTES } from "./limits.ts";
export { Registry } from "./accounts/registry.ts";
export { Quota } from "./team/quota.ts";
