/**
 * Removes a lost or stolen device from an account, and then from every team (accounts.md). Driver.
 *
 * The account goes first, so that a thief learns of no further team. Say Ann removes her phone as of Monday, when it
 * was stolen. That *cuts* its writes since then: they lose their effect. The devices that the phone has added are
 * removed too, because they may be the thief's. If Ann gives no time, those devices stay.
 *
 *   in-account → out-of-account → in-teams → written → done
 *
 * Each state has one step, which leads to the next. A dry run only plans, and skips `out-of-account` and `written`. No
 * state is saved. Each step skips what the logs show as done, so repeating a removal finishes what has failed.
 */
import { LatticeError, reason, reasonOf } from "@lattice/model";
import { assertNoEviction } from "../members/preview/cut-warnings.ts";
import type { AccountParts } from "./account-parts.ts";
import { prepareTeams } from "./removal/prepare-teams.ts";
import type { Removal, RemovalPlan, RemovalRequest, RemovalParts } from "./removal/removal-plan.ts";
import { mayEvictUnasked } from "./removal/removal-rules.ts";
import { removeFromAccount } from "./removal/remove-from-account.ts";
import { removeFromTeams } from "./removal/remove-from-teams.ts";
import { warnOnceOfPhrases } from "./removal/removed-phrases.ts";
import { tellKeepersOfRemoval } from "./removal/tell-keepers.ts";
import type { TeamFailure } from "./teams/team-joiner.ts";

type RemovalState =
  | { kind: "in-account"; request: RemovalRequest }
  /** People whom a thief has admitted may still be in the account, and this device may lack some of its teams. */
  | { kind: "out-of-account"; plan: RemovalPlan }
  /** The device is still in the teams. `failures` has the teams that this node could not enter. */
  | { kind: "in-teams"; plan: RemovalPlan; failures: TeamFailure[] }
  /** All is written, but keepers serve the removed device until this node has synced with them. */
  | { kind: "written"; removal: Removal }
  | { kind: "done"; removal: Removal };

export async function removeDevice(accountParts: AccountParts, request: RemovalRequest): Promise<Removal> {
  // An account that has ended is accepted too. A thief may have deleted it or removed this device, and the removal of
  // the thief's device can undo that.
  const account = accountParts.own.rootOrThrow();
  const dryRun = (asked: RemovalRequest): Promise<Removal> =>
    removeDevice(accountParts, { ...asked, isDryRun: true });
  const parts = { ...accountParts, account, dryRun };
  // A cut in the past *evicts* the people that the device has admitted since then, so the user must choose what happens
  // to them. A dry run comes first, so that a team refuses before the account has changed. Once the account has the
  // cut, the user can no longer choose a later time.
  if (mayEvictUnasked(request)) {
    const { teams } = await dryRun(request);
    assertNoEviction(teams.map(({ outcome }) => outcome));
  }

  let state: RemovalState = { kind: "in-account", request };
  while (state.kind !== "done") state = await advance(state, parts);
  return warnOnceOfPhrases(state.removal, { isDryRun: request.isDryRun === true });
}

async function advance(
  state: Exclude<RemovalState, { kind: "done" }>,
  parts: RemovalParts,
): Promise<RemovalState> {
  switch (state.kind) {
    case "in-account": {
      const plan = await removeFromAccount(state.request, parts);
      return plan.isDryRun ? { kind: "in-teams", plan, failures: [] } : { kind: "out-of-account", plan };
    }
    case "out-of-account":
      return { kind: "in-teams", ...(await prepareTeams(state.plan, parts).catch(throwHalfDone)) };
    case "in-teams":
      return { kind: state.plan.isDryRun ? "done" : "written", removal: await removeFromTeams(state, parts) };
    case "written":
      return { kind: "done", removal: await tellKeepersOfRemoval(state.removal, parts) };
  }
}

/** The account has changed by now, so a bare error would look like a refusal. */
function throwHalfDone(cause: unknown): never {
  // The caller expects its own reason back after it has cancelled.
  if (LatticeError.from(cause).code === "cancelled") throw cause;
  const text = reason`the device is out of the account, but some teams still have the device, so repeat this; ${reasonOf(cause)}`;
  throw new LatticeError(LatticeError.from(cause).code, text, { cause });
}
