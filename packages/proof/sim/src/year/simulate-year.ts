/**
 * Simulates honest, careless people, who use an app or the command. Each has goals, and follows the advice that they are shown.
 *
 * Rules
 *  1. Following advice reaches the goal within three steps, or the refusal is final.
 *  2. The model confirms each final refusal.
 *  3. Nothing confirmed is lost, and nobody is evicted, unless that was announced.
 *  4. An account that shows as saved survives the loss of all its devices.
 *  5. After a calm week, a healthy setup has no warnings.
 *
 * After each event, all answers so far must also have kept the laws of laws/laws.ts.
 *
 * In a quarter of the years, people are heedless instead (heedless-year.ts).
 *
 * If the people use keepers, a crisis follows the ordinary year, with thefts and power failures. Rules 1 to 4 still hold, and:
 *  6. After its removal, a thief reads nothing new, and no device shows what it has written.
 *  7. An account that does not show as saved says why.
 *  8. A keeper receives nothing that it can read, and logs no warning.
 *
 * In half of the years, people also ask what is new (year-news.ts):
 *  9. Each row of another person is unread until it was shown and marked, and then read on all devices and after a recovery.
 * 10. A bot gets each new row as added once, on whichever device it runs.
 */
import { cacheSignatureVerdicts } from "@lattice/model";
import { importLateCode } from "@lattice/model/internal/waiting";
import { HOUR_MS } from "@lattice/model/internal/time-units";
import { headingOf } from "../laws/breach.ts";
import { exceptionFor } from "../laws/exceptions.ts";
import { assertNoWarnings } from "../life/simulate-life.ts";
import type { LifeOutcome } from "../life/team.ts";
import type { Events } from "../pairs.ts";
import { settled } from "../scheduler.ts";
import { Violation } from "../violation.ts";
import { watchForBugs } from "../watch-for-bugs.ts";
import { everybodyDropsBy, savePhrase as writeDown } from "./advice.ts";
import { assertCalm, assertNothingLost } from "./checks.ts";
import { simulateTimers } from "./edges/app-timers.ts";
import { endOfCrisis } from "./end-of-crisis.ts";
import { deriveAccountAgain, losePaper, startSecondAccount } from "./events/accounts.ts";
import {
  clearBrowser,
  linkDevice,
  loseDevice,
  loseEverything,
  savePhrase,
  signOut,
  stayAway,
} from "./events/devices.ts";
import { runAnyJob } from "./events/jobs.ts";
import {
  backUpKeeper,
  crashKeeper,
  exhaustQuota,
  fillKeeper,
  letWeeksPass,
  moveKeeper,
  restoreKeeper,
  rollBackKeeper,
} from "./events/keepers.ts";
import { blunder, changeRole, handOver, leave, remove, withdraw } from "./events/members.ts";
import { losePower } from "./events/power-failures.ts";
import { comeBack, create, join, reopenLink, write } from "./events/teams.ts";
import { steal } from "./events/theft.ts";
import { endOfHeedlessYear, endStory } from "./heedless-year.ts";
import { Town, type Turn } from "./town.ts";
import { YearNews } from "./year-news.ts";
import type { YearAction, YearEvent, YearPlan } from "./year-plan.ts";

const EVENTS: Readonly<Record<YearEvent, (turn: Turn) => Promise<void>>> = {
  create,
  join,
  reopenLink,
  write,
  runJob: runAnyJob,
  withdraw,
  changeRole,
  remove,
  leave,
  comeBack,
  handOver,
  savePhrase,
  linkDevice,
  losePaper,
  startSecondAccount,
  loseDevice,
  clearBrowser,
  stayAway,
  signOut,
  moveKeeper,
  backUpKeeper,
  restoreKeeper,
  fillKeeper,
  letWeeksPass,
  blunder,
  steal,
  losePower,
  deriveAccountAgain,
  crashKeeper,
  rollBackKeeper,
  exhaustQuota,
};
const NEED_KEEPERS: readonly YearEvent[] = [
  "clearBrowser",
  "stayAway",
  "moveKeeper",
  "backUpKeeper",
  "restoreKeeper",
  "fillKeeper",
];
/** Keepers run for an hour whenever days pass. */
const STUCK_MS = 4 * HOUR_MS;

export const YEAR_EVENTS: Events = {
  names: [
    "returns",
    "done uninvite",
    "done setRole",
    "done handOver",
    "done joinAccount",
    "done newPhrase",
    "done move",
    "done removeDevice",
    "done signOut",
    "done removeKeeper",
    "restored keepers",
    "thefts",
    "done deriveAccount",
  ],
  singles: [
    "done copy",
    "jobs with a peer",
    "full quotas",
    "crashed keepers",
    "power failures",
    "forged rows",
    "done thief:joinAccount",
    "done thief:destroyAccount",
    "done thief:destroyTeam",
    "done thief:erase",
    "done thief:removeDevice",
    "done thief:forgeDeparture",
    "recoveries after a crisis",
    "news: rows unread late",
    "news: rows read on a lost device",
    "followed keep-writes",
    "followed keep-admitted",
    "followed ask-readmission",
  ],
};

export async function simulateYear(plan: YearPlan, { keepsTimeline = false } = {}): Promise<LifeOutcome> {
  await importLateCode();
  const town = new Town(plan.seed, { keepsTimeline, isHeedless: plan.isHeedless === true });
  const { world } = town;
  const news = plan.hasNews === true ? new YearNews(town) : undefined;
  const endings = [
    watchForBugs((error) => world.fail(error)),
    cacheSignatureVerdicts(),
    simulateTimers(world.queue, () => Math.floor(world.wallMs)),
  ];
  const turnOf = (pick: number): Turn => ({ town, random: world.random.fork(`turn ${pick}`) });
  const play = async (actions: readonly YearAction[]): Promise<void> => {
    for (const { kind, pick } of actions) {
      if (town.clubs.length === 0) {
        await world.finish(create(turnOf(-1)));
        if (plan.isAged === true) await world.finish(age(town), STUCK_MS);
      }
      world.tell(undefined, `--- ${kind}`);
      await world.finish(perform(kind, turnOf(pick)), STUCK_MS);
      assertLawsKept(town);
      if (news !== undefined) await world.finish(news.glance(turnOf(pick).random.fork("news")));
    }
  };
  const playHeedfully = async (): Promise<void> => {
    await play(plan.actions.filter(({ isInCrisis }) => !isInCrisis));
    await world.finish(endOfYear(turnOf(-2), news), STUCK_MS);
    const crisis = plan.actions.filter(({ isInCrisis }) => isInCrisis);
    if (!town.usesKeepers || crisis.length === 0) return;
    await play(crisis);
    await world.finish(endOfCrisis(turnOf(-3)), STUCK_MS);
    if (news !== undefined) await world.finish(news.glance(turnOf(-4).random.fork("news")));
  };
  const playHeedlessly = async (): Promise<void> => {
    await play(plan.actions).catch((error: unknown) => endStory(town, error));
    await world.finish(endOfHeedlessYear(town), STUCK_MS);
  };
  try {
    for (const keeper of town.keepers) keeper.start();
    await (town.isHeedless ? playHeedlessly() : playHeedfully());
    assertLawsKept(town);
    assertNoWarnings(world);
  } catch (error) {
    world.fail(error);
  }
  const outcome = world.outcome();
  // An app's module remembers its open teams, which must not outlive this run.
  world.violation = undefined;
  // The outcome is known already.
  await Promise.allSettled([world.finish(town.closeAll())]);
  await settled();
  for (const end of endings) end();
  return outcome;
}

function assertLawsKept({ breaches, world }: Town): void {
  for (const breach of breaches.splice(0)) {
    const exception = exceptionFor(breach);
    if (exception === undefined) throw new Violation(headingOf(breach), breach.text);
    world.trace.meetKnownFault(exception, headingOf(breach));
  }
}

async function age(town: Town): Promise<void> {
  await everybodyDropsBy(town);
  await town.skipDays(45);
  for (const device of town.devices) await town.goOnline(device);
  // A node looks once a minute for a checkpoint to write.
  await town.world.pause(90_000);
  await everybodyDropsBy(town);
}

/** Most devices are off at any time. */
async function perform(kind: YearEvent, turn: Turn): Promise<void> {
  const { town, random } = turn;
  for (const device of town.devices)
    await (random.fork(device.name).chance(0.2) ? town.goOnline(device) : town.close(device));
  await EVENTS[town.usesKeepers || !NEED_KEEPERS.includes(kind) ? kind : "loseDevice"](turn);
}

async function endOfYear(turn: Turn, news: YearNews | undefined): Promise<void> {
  const { town, random } = turn;
  town.world.tell(undefined, "--- the year ends");
  await town.close(...town.devices);
  await news?.writeLate(turn);
  for (const device of town.devices.filter(({ human }) => human.paper === undefined))
    await town.visit(device, () => writeDown(town, device));
  for (let round = 0; round < 2; round++) await everybodyDropsBy(town);
  await town.skipDays(8);
  await everybodyDropsBy(town);
  for (const device of town.devices)
    await town.visit(device, async () => {
      await assertNothingLost(town, device);
      await assertCalm(town, device);
      await news?.read(device);
    });
  const human = random.pick(town.humans.filter(({ isSaved }) => isSaved));
  if (human === undefined) return;
  await loseEverything(turn, human);
  await assertNothingLost(town, human.devices[0]!);
  await news?.read(human.devices[0]!);
}
