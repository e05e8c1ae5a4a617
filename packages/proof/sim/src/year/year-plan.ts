/** The plan of an ordinary year: what a few honest people want, and what happens to their devices and keepers. */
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

export type YearEvent = keyof typeof WEIGHTS;

export interface YearAction {
  readonly atMs: number;
  readonly kind: YearEvent;
  /** Decides who acts, who is online, and everything else. */
  readonly pick: number;
}

export interface YearPlan {
  readonly seed: string;
  readonly actions: readonly YearAction[];
  readonly untilMs: number;
  /** Whether the first team is older than its window when the actions begin, so that its tables have a snapshot. */
  readonly isAged?: boolean;
}

const KINDS = Object.entries(WEIGHTS).flatMap(([kind, weight]) =>
  Array.from({ length: weight }, () => kind as YearEvent),
);

export function makeYearPlan(seed: string): YearPlan {
  const random = new Prng(BigInt(`0x${seed}`)).fork("year");
  const actions = Array.from({ length: random.between(2, 8) }, (_, at) => ({
    atMs: at * 1_000,
    kind: random.pick(KINDS),
    pick: random.below(1_000_000),
  }));
  return { seed, actions, untilMs: 0, ...(random.chance(1 / 3) && { isAged: true }) };
}
