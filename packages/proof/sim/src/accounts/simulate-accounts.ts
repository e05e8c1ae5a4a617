/**
 * Simulates one person's account through the API of her nodes, with two keepers and the owners of other teams.
 *
 * Rules
 *  1. Each honest device is in each team, or says that it is not.
 *  2. After its removal, a thief reads nothing new.
 *  3. If a device calls the account saved, the phrase and a keeper bring back each confirmed write, and none of a thief.
 *  4. A keeper gets nothing that it can read.
 */
import { cacheSignatureVerdicts } from "@lattice/model";
import { assertNoWarnings } from "../life/simulate-life.ts";
import { picked } from "../life/step.ts";
import type { LifeOutcome } from "../life/team.ts";
import type { Events } from "../pairs.ts";
import { settled } from "../scheduler.ts";
import type { AccountAction, AccountActionKind, AccountPlan } from "./account-plan.ts";
import {
  assertKeepersAreBlind,
  assertPhraseSuffices,
  assertTeamsReached,
  assertThievesAreOut,
} from "./checks.ts";
import {
  calm,
  createTeam,
  deriveApart,
  disconnect,
  fillKeeper,
  joinTeam,
  leaveTeam,
  link,
  moveKeeper,
  reconnect,
  restartKeeper,
  restoreKeeper,
  write,
} from "./daily-life.ts";
import { Household, type Turn } from "./household.ts";
import { steal } from "./theft.ts";
import { watchForBugs } from "../watch-for-bugs.ts";

const ACTIONS: Readonly<Record<AccountActionKind, (turn: Turn) => unknown>> = {
  createTeam,
  joinTeam,
  link,
  write,
  deriveApart,
  moveKeeper,
  leaveTeam,
  disconnect,
  reconnect,
  restartKeeper,
  restoreKeeper,
  fillKeeper,
  steal,
};

export const ACCOUNT_EVENTS: Events = {
  names: [
    "done joinTeam",
    "done joinAccount",
    "done saveAccount",
    "done removeKeeper",
    "thefts",
    "restored keepers",
  ],
  singles: [
    "done destroyAccount",
    "done destroyTeam",
    "done erase",
    "done strike",
    "done forgeParting",
    "full quotas",
  ],
};

export async function simulateAccounts(
  plan: AccountPlan,
  { keepsTimeline = false } = {},
): Promise<LifeOutcome> {
  const household = new Household(plan.seed, { keepsTimeline });
  const { world } = household;
  const fail = (error: unknown): void => world.fail(error);
  const stopWatching = watchForBugs(fail);
  const forgetVerdicts = cacheSignatureVerdicts();
  try {
    await world.finish(world.owner.start());
    await world.finish(begin(household));
    for (const action of plan.actions) await world.finish(perform(household, action));
    await world.finish(calm(household));
    await world.finish(assertTeamsReached(household));
    await world.finish(assertThievesAreOut(household));
    await world.finish(assertPhraseSuffices(household));
    assertKeepersAreBlind(household);
    assertNoWarnings(world);
  } catch (error) {
    fail(error);
  } finally {
    await settled();
    forgetVerdicts();
    stopWatching();
  }
  return world.outcome();
}

/** She creates a team, and writes her phrase down. */
async function begin(household: Household): Promise<void> {
  const device = household.world.owner;
  const { node } = device.client!;
  for (const keeper of household.keepers) keeper.start();
  await node.setName({ name: device.name });
  await createTeam({ household, device, pick: 0 });
  ({ phrase: household.phrase } = await node.showPhrase({}));
  await node.confirmPhrase({ phrase: household.phrase });
}

async function perform(
  household: Household,
  { kind, who, pick, diesAfterMs, pauseMs }: AccountAction,
): Promise<void> {
  const { world, devices } = household;
  const device = picked(devices, who)!;
  const kill = (): void => {
    world.tell(device, "loses power");
    device.losePower();
  };
  const spare = diesAfterMs === undefined ? undefined : world.queue.after(diesAfterMs, "power", kill);
  await ACTIONS[kind]({ household, device, pick });
  spare?.();
  await device.start();
  await world.pause(pauseMs);
}
