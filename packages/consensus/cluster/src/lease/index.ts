/** The leases of a member without its disk and its sockets, so that the simulator runs the code that ships. */
export type { LeaseChange } from "../machine/batch-parts.ts";
export { decodeLeaseCheckpoints, decodeLeaseExpiry } from "../machine/lease-decision.ts";
export { RequestKind } from "../machine/request.ts";
export { LeaderCalls } from "../member/leader-calls.ts";
export { Leadership } from "../member/leadership.ts";
export { MemberLeases } from "../member/member-leases.ts";
export { throwEtcdError } from "../member/node-errors.ts";
