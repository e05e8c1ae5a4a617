/**
 * The plan of a year: what a few honest people want, and what happens to their devices and keepers.
 * An ordinary year comes first. A crisis follows it: a few more events, among them thefts and power failures.
 */
import { Prng } from "../prng.ts";

const WEIGHTS = {
  create: 4,
  join: 8,
  reopenLink: 2,
  write: 6,
  withdraw: 4,
  changeRole: 8,
  remove: 6,
  leave: 5,
  comeBack: 4,
  handOver: 2,
  savePhrase: 2,
  linkDevice: 5,
  losePaper: 5,
  startSecondAccount: 7,
  loseDevice: 8,
  clearBrowser: 1,
  stayAway: 4,
  signOut: 4,
  moveKeeper: 4,
  backUpKeeper: 1,
  restoreKeeper: 3,
  fillKeeper: 1,
  letWeeksPass: 3,
  blunder: 2,
} as const;

/** Heedless people write more, so that they have more to lose. Without an option, nobody joins two accounts. */
const HEEDLESS_WEIGHTS = { ...WEIGHTS, write: 30, runJob: 15, losePaper: 0, startSecondAccount: 0 } as const;

const CRISIS_WEIGHTS = {
  steal: 8,
  losePower: 4,
  deriveAccountAgain: 2,
  crashKeeper: 1,
  rollBackKeeper: 1,
  exhaustQuota: 1,
  // These ordinary events can so come before or after a theft.
  create: 1,
  join: 1,
  linkDevice: 2,
  write: 1,
  leave: 1,
  moveKeeper: 1,
  backUpKeeper: 1,
} as const;

export type YearEvent = keyof typeof HEEDLESS_WEIGHTS | keyof typeof CRISIS_WEIGHTS;

export interface YearAction {
  readonly atMs: number;
  readonly kind: YearEvent;
  /** Decides who acts, who is online, and everything else. */
  readonly pick: number;
  /** Whether it happens after the checks that end the ordinary year. */
  readonly isInCrisis?: boolean;
}

export interface YearPlan {
  readonly seed: string;
  readonly actions: readonly YearAction[];
  readonly untilMs: number;
  /** Whether the first team is older than its window when the actions begin, so that its tables have a snapshot. */
  readonly isAged?: boolean;
  /** Whether people look at their unread rows. That writes to their accounts, so older plans go without it. */
  readonly hasNews?: boolean;
  /** Whether people pass no option and ignore every warning. Such a year has no crisis. */
  readonly isHeedless?: boolean;
}

const HEEDLESS_SHARE = 0.25;

export function makeYearPlan(seed: string): YearPlan {
  const source = new Prng(BigInt(`0x${seed}`));
  if (source.fork("heedless").chance(HEEDLESS_SHARE)) return makeHeedlessPlan(seed);
  const random = source.fork("year");
  const ordinary = Array.from({ length: random.between(2, 8) }, () => drawEvent(random, WEIGHTS));
  const isAged = random.chance(1 / 3);

  // The crisis has its own random numbers, so that a change to it leaves each seed's ordinary year as it is.
  const crisisRandom = source.fork("crisis");
  const crisis = Array.from({ length: crisisRandom.between(2, 4) }, () => ({
    ...drawEvent(crisisRandom, CRISIS_WEIGHTS),
    isInCrisis: true,
  }));

  const hasNews = source.fork("news").chance(0.5);
  const actions = [...ordinary, ...crisis].map((event, at) => ({ atMs: at * 1_000, ...event }));
  return { seed, actions, untilMs: 0, ...(isAged && { isAged }), ...(hasNews && { hasNews }) };
}

function makeHeedlessPlan(seed: string): YearPlan {
  const random = new Prng(BigInt(`0x${seed}`)).fork("heedless year");
  const actions = Array.from({ length: random.between(4, 10) }, (_, at) => ({
    atMs: at * 1_000,
    ...drawEvent(random, HEEDLESS_WEIGHTS),
  }));
  return { seed, actions, untilMs: 0, isHeedless: true };
}

function drawEvent(
  random: Prng,
  weights: Partial<Record<YearEvent, number>>,
): Pick<YearAction, "kind" | "pick"> {
  const kinds = Object.entries(weights).flatMap(([kind, weight]) =>
    Array.from({ length: weight }, () => kind as YearEvent),
  );
  return { kind: random.pick(kinds), pick: random.below(1_000_000) };
}
