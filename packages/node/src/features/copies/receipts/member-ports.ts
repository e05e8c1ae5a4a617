/** A group of parts that many features need together. Their options extend it. */
import type { SessionPorts } from "../../../sessions/session-ports.ts";
import type { Membership } from "../../../stores/membership.ts";
import type { Receipts } from "./receipts.ts";

/** For a feature that also asks who the members are, and what they hold. */
export interface MemberPorts extends SessionPorts {
  readonly membership: Membership;
  readonly receipts: Receipts;
}
