/**
 * Builds the unsigned ops, or *steps*, that `Revoker` writes when it removes a member or lowers its role. The decisions
 * are in `rules/`. This file gives those rules the facts of a real *root*, the store that lists a team's members, and
 * turns their verdicts into ops. Driver.
 *
 * A revocation takes a role from some keys, its *targets*. Its *cut* names each target's last writes that still count,
 * the *tips*. All other writes of the target lose their effect.
 */
import { cutTips, type Store } from "@lattice/kernel";
import { isWithinCut, revocationOp } from "@lattice/kernel/internal";
import type { PubKey, Random } from "@lattice/model";
import type { weaver } from "@lattice/proto";
import { closingSteps } from "../people/invite-closing.ts";
import { grantStep } from "../people/grants.ts";
import { systemStep, type Step } from "../people/key-chain.ts";
import { inviteEndingsOf } from "./rules/invite-endings.ts";
import { regrantsOf } from "./rules/regrants.ts";
import { RevocationPlan, type RevocationRequest } from "./rules/revocation-plan.ts";

/**
 * The `nonce` gives a revocation its name. The other fields are for the admins that write its cuts in child stores.
 * `children` are those in which this node does that itself. `seen` has the target's last writes in the others, and
 * `atMs` is the time of the revocation.
 */
type RevocationFields = { member: PubKey } & Pick<weaver.Revoke, "nonce" | "children" | "seen" | "atMs">;

export function planRevocation(root: Store, request: RevocationRequest): RevocationPlan {
  return new RevocationPlan(root, request, {
    tipsOf: (key) => cutTips(root, key, request.sinceMs).map(({ intention }) => intention.id),
    isWithin: (id, tips) => isWithinCut(root, id, tips),
  });
}

/**
 * Gives a role again to the keys that should stay although the cut takes their admission. An ordinary grant would also
 * *lift*, or cancel, the key's earlier revocations, which the user has not asked for. These lift only those that the
 * rule names in `lifts`.
 */
export function regrantSteps(plan: RevocationPlan): Step[] {
  return regrantsOf(plan).map(({ key, role, consent, replaces, lifts }) => ({
    ...grantStep(plan.root.system, key, {
      role,
      consent,
      liftsNothing: true,
      ...(lifts && { after: lifts }),
    }),
    cites: replaces ? [replaces] : [],
  }));
}

/**
 * Revokes one target. The step also names the tips as its *parents*, the writes that it depends on, because a cut
 * counts only then.
 */
export function revocationStep(root: Store, plan: RevocationPlan, fields: RevocationFields): Step {
  const { role, sinceMs, isOfDevice } = plan.request;
  const tips = plan.tipsOf(fields.member);
  const revocation = { ...fields, role, sinceMs, ...(isOfDevice && { isOfDevice }) };
  return systemStep(revocationOp(root, revocation, tips), tips);
}

/** Revokes the invites with which a target could get back in. The `keptDevices` stay if they have used one. */
export function inviteClosingSteps(root: Store, plan: RevocationPlan, random: Random): Step[] {
  return inviteEndingsOf(plan).toClose.flatMap((key) =>
    closingSteps(root, key, random, plan.request.keptDevices),
  );
}
