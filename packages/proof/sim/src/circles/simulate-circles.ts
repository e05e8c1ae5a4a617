/**
 * Simulates a team of `life` that keeps its rows in circles (circles.md).
 *
 * Rules
 *  1. No outsider opens a later value, with all ops of all logs and any seed that it has had (checks/secrecy.ts).
 *  2. After healing, each device in a circle opens every honest value. Each exception has a cause in the model, and
 *     `FollowAccess` gives advice that helps (checks/access.ts, checks/remedies.ts). A phrase and the keeper are enough for a
 *     recovery (commands/recover-alone.ts).
 *  3. Keys then stop, and all devices agree on the people of each circle (checks/agreement.ts).
 *  4. No forged or replayed value shows, and no value is stored or sent in plain text (checks/replies.ts).
 */
import { cacheSignatureVerdicts, toHex } from "@lattice/model";
import { importLateCode } from "@lattice/model/internal/waiting";
import { calm } from "../life/commands/mishaps.ts";
import { assertNoWarnings } from "../life/simulate-life.ts";
import { storeOn } from "../life/step.ts";
import type { LifeOutcome } from "../life/team.ts";
import { settled } from "../scheduler.ts";
import { Violation } from "../violation.ts";
import { watchForBugs } from "../watch-for-bugs.ts";
import { Access } from "./checks/access.ts";
import { assertKeysStop, assertPeopleAgree, countStragglers, healedDevices } from "./checks/agreement.ts";
import { followAdvice } from "./checks/remedies.ts";
import { assertNothingPlain, assertRepliesHold } from "./checks/replies.ts";
import { assertSecrecy } from "./checks/secrecy.ts";
import { CircleTeam } from "./circle-team.ts";
import type { CirclesPlan } from "./circles-plan.ts";
import { perform, restart } from "./commands/perform.ts";
import { insert } from "./commands/values.ts";
import { countEvents } from "./events.ts";

const REMEDIES_MAX = 3;

export async function simulateCircles(
  plan: CirclesPlan,
  { keepsTimeline = false } = {},
): Promise<LifeOutcome> {
  await importLateCode();
  const team = new CircleTeam(plan, { keepsTimeline });
  const fail = (error: unknown): void => team.fail(error);
  const stopWatching = watchForBugs(fail);
  const forgetVerdicts = cacheSignatureVerdicts();
  try {
    await team.begin();
    for (const command of plan.actions) await team.finish(perform(team, command));
    await team.finish(heal(team, plan));
    await team.finish(assertKeysStop(team));
    countStragglers(team);
    await team.finish(checkAccess(team, plan));
    await team.finish(writeOnceMore(team));
    await team.finish(checkReplies(team));
    assertSecrecy(team);
    assertNoWarnings(team);
    countEvents(team);
    await team.finish(assertNothingPlain(team));
  } catch (error) {
    fail(error);
  } finally {
    await settled();
    forgetVerdicts();
    stopWatching();
  }
  return team.outcome();
}

async function heal(team: CircleTeam, { endsWithRestart }: CirclesPlan): Promise<void> {
  await calm(team);
  if (!endsWithRestart) return;
  await Promise.all(team.people.map((person) => restart(team, person)));
  await calm(team);
}

async function checkAccess(team: CircleTeam, { actions }: CirclesPlan): Promise<void> {
  for (let round = 0; round < REMEDIES_MAX; round++) {
    const devices = healedDevices(team);
    if (devices.length === 0) return team.trace.count("teams without a device");
    for (const person of devices) await assertPeopleAgree(team, person);
    const [wait] = await new Access(team, devices, { isFirst: round === 0 }).check();
    if (wait === undefined) return;
    await followAdvice(wait, actions.length + round);
  }
}

/** Whatever has happened, a circle's writers can go on. Their values are later than all removals. */
async function writeOnceMore(team: CircleTeam): Promise<void> {
  const writers = healedDevices(team).filter(
    (each) => storeOn(each, team.data)!.gate.check("write") === undefined,
  );
  const used = new Set(team.chronicle.keyNotes().map(({ circle }) => circle!));
  for (const circle of used) {
    const person = writers.find((each) =>
      team.chronicle.standpointOf(each)!.isInside(toHex(each.machine.key), circle),
    );
    if (person !== undefined && !(await insert({ team, person, circle })))
      throw new Violation("shut out", `${person.name} cannot write in ${circle.label}`);
  }
}

async function checkReplies(team: CircleTeam): Promise<void> {
  for (const person of team.people.filter((each) => storeOn(each, team.data)?.isOpen))
    for (const circle of team.circles)
      await team.ask(person, `read ${circle.label}`, () => assertRepliesHold({ team, person, circle }));
}
