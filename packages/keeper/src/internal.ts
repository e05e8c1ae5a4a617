/** What the simulator needs of a keeper. This entry is not published and promises nothing. */
export { judgeRequest } from "./keep-request.ts";
export { ROOT_ALLOWANCE_BYTES } from "./limits.ts";
export { Registry } from "./registry.ts";
export { Quota } from "./team/quota.ts";
