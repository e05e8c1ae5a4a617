/** Advice that both the doctor and the findings about keepers give. */
import { advice, reason, type Reason } from "@lattice/model";

/**
 * A keeper that was restored from a backup lacks newer teams and members. This is for when renewals and appeals have failed.
 * A keeper that the team has left while this node was off refuses in the same way, once it has deleted the team.
 */
export const RESTORED_KEEPER_ADVICE: Reason = reason`an admin can ${advice("add-keeper", "add it again")}; if the team has moved to another keeper, ask a member to ${advice("make-link", "make a link")}, and join with it; if the members refuse this node too, join again with a new invite`;
