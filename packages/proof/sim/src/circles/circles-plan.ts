/** The plan of a team with circles: commands that run one after the other, some of them in short stories. */
import type { CommandKind as LifeKind } from "../life/life-plan.ts";
import { Prng } from "../prng.ts";

/** The users by number. Ann owns the team, and Ben is an older admin than Cara. */
const ANN = 0;
const BEN = 1;
const CARA = 2;
const DAN = 3;
const USER_COUNT = 4;

/** A name, or the users of a list. */
export const CIRCLES: readonly (string | readonly number[])[] = [
  "board",
  "staff",
  [ANN, DAN],
  [BEN, DAN],
  [ANN, BEN],
  [BEN, CARA, DAN],
];
const BOARD = 0;
const STAFF = 1;
const ANN_DAN = 2;
const BEN_DAN = 3;
const ANN_BEN = 4;
/** As the number of a device, it means the user's newest. */
const NEWEST = -1;

/** How often each kind is drawn, before a plan chooses its favourites. */
const WEIGHTS = {
  write: 14,
  edit: 6,
  delete: 2,
  undo: 3,
  read: 4,
  add: 5,
  remove: 4,
  clear: 1,
  eraseRows: 1,
  unlock: 1,
  noteTime: 2,
  removePerson: 2,
  removeStolen: 2,
  bringBack: 3,
  leaveTeam: 1,
  recoverAlone: 1,
  restart: 2,
  forgeValue: 1,
  replayValue: 1,
  copyKey: 1,
  supplyKey: 1,
  forgeNote: 1,
  overtakeKey: 1,
  reconnectBriefly: 1,
} as const;

/** These are commands of `life`. */
const LIFE_WEIGHTS = {
  addDevice: 4,
  removeDevice: 2,
  recover: 2,
  replacePhrase: 2,
  setRole: 1,
  steal: 1,
  leave: 1,
  prune: 2,
  export: 1,
  stop: 2,
  kill: 2,
  start: 5,
  disconnect: 3,
  reconnect: 3,
  separate: 1,
  loseDisk: 1,
  restartKeeper: 2,
  rollBackKeeper: 1,
  calm: 2,
} as const satisfies Partial<Record<LifeKind, number>>;

export type OwnKind = keyof typeof WEIGHTS;
type Kind = OwnKind | keyof typeof LIFE_WEIGHTS;

export interface Command {
  /** Only orders the commands. */
  readonly atMs: number;
  readonly kind: Kind;
  /** The number of a user. Commands that need an insider or an admin mostly go on to the next one who is. */
  readonly who: number;
  /** Among the devices of that user, oldest first. It wraps around. */
  readonly device: number;
  /** The user that the command is about. */
  readonly whom: number;
  readonly circle: number;
  readonly pick: number;
  readonly pauseMs: number;
  /** Another admin does the opposite at the same moment. */
  readonly twin?: number;
  /** The machine loses power this long after the command has started. */
  readonly diesAfterMs?: number;
}

export interface CirclesPlan {
  readonly seed: string;
  readonly isCaraAdmin: boolean;
  /** For each user, whether they begin with a phrase. */
  readonly phrases: readonly boolean[];
  /** Nodes keep a circle's keys only in memory, so a restart shows what the log alone gives them. */
  readonly endsWithRestart: boolean;
  readonly actions: readonly Command[];
  readonly untilMs: number;
}

type Line = readonly [Kind, Partial<Command>?];

/** Chance alone would rarely bring these about. Other commands may come between their lines. */
const STORIES: Readonly<Record<string, readonly Line[]>> = {
  "a thief undoes a removal, and is cut": [
    ["write", { who: ANN, circle: ANN_DAN }],
    ["noteTime"],
    ["removePerson", { who: CARA, whom: DAN, pick: 0 }],
    ["write", { who: ANN, circle: ANN_DAN }],
    ["removePerson", { who: BEN, whom: CARA, pick: 1 }],
    ["calm"],
    ["removePerson", { who: ANN, whom: BEN, pick: 1 }],
    ["write", { who: ANN, circle: ANN_DAN }],
  ],
  "an honest person uses the key of a thief's device": [
    ["noteTime"],
    ["addDevice", { who: DAN, pick: 0 }],
    ["write", { who: DAN, device: NEWEST, circle: ANN_DAN }],
    ["write", { who: ANN, circle: ANN_DAN }],
    ["removeStolen", { who: ANN, whom: DAN, pick: 0 }],
    ["restart", { who: ANN }],
  ],
  "a thief with an admin's device enters a circle": [
    ["noteTime"],
    ["add", { who: BEN, whom: BEN, circle: BOARD }],
    ["add", { who: BEN, whom: DAN, circle: BOARD }],
    ["remove", { who: BEN, whom: ANN, circle: BOARD }],
    ["write", { who: DAN, circle: BOARD }],
    ["removeStolen", { whom: BEN, pick: 0 }],
    ["write", { circle: BOARD }],
  ],
  "a person returns": [
    ["add", { who: ANN, whom: DAN, circle: BOARD }],
    ["write", { circle: BOARD }],
    ["leaveTeam", { who: DAN }],
    ["bringBack", { whom: DAN }],
    ["calm"],
    ["write", { circle: BOARD }],
  ],
  "a person is readmitted": [
    ["add", { who: ANN, whom: DAN, circle: BOARD }],
    ["removePerson", { who: ANN, whom: DAN, pick: 0 }],
    ["write", { who: ANN, circle: ANN_DAN }],
    ["bringBack", { whom: DAN, pick: 0 }],
    ["write", { circle: BOARD }],
  ],
  "a writer is offline while all devices change": [
    ["disconnect", { who: DAN }],
    ["write", { who: DAN, circle: BEN_DAN }],
    ["recover", { who: BEN, pick: 2 }],
    ["replacePhrase", { who: BEN }],
    ["reconnect"],
    ["write", { who: BEN, circle: BEN_DAN }],
  ],
  "the only holder goes": [
    ["add", { who: ANN, whom: DAN, circle: STAFF }],
    ["write", { who: DAN, circle: STAFF }],
    ["remove", { who: ANN, whom: DAN, circle: STAFF }],
    ["add", { who: ANN, whom: BEN, circle: STAFF }],
  ],
  "the only holder is removed from the team": [
    ["add", { who: ANN, whom: DAN, circle: STAFF }],
    ["write", { who: DAN, circle: STAFF }],
    ["removePerson", { who: ANN, whom: DAN, pick: 0 }],
    ["add", { who: ANN, whom: BEN, circle: STAFF }],
  ],
  "a key arrives after its device is gone": [
    ["add", { who: ANN, whom: DAN, circle: STAFF }],
    ["disconnect", { who: DAN }],
    ["add", { who: ANN, whom: BEN, circle: STAFF }],
    ["overtakeKey", { who: DAN, circle: STAFF }],
    ["recover", { who: DAN, pick: 2 }],
  ],
  "a writer is online for a moment, and loses the disk": [
    ["add", { who: ANN, whom: DAN, circle: BOARD }],
    ["reconnectBriefly", { who: DAN, circle: BEN_DAN }],
    ["reconnectBriefly", { who: ANN, circle: ANN_BEN }],
  ],
  "a key is copied from another circle": [
    ["write", { who: ANN, circle: ANN_BEN }],
    ["copyKey", { who: DAN, circle: BEN_DAN }],
    ["write", { who: BEN, circle: BEN_DAN }],
  ],
  "a former insider attacks": [
    ["add", { who: ANN, whom: DAN, circle: BOARD }],
    ["write", { circle: BOARD }],
    ["remove", { who: ANN, whom: DAN, circle: BOARD }],
    ["supplyKey", { who: DAN, circle: BOARD }],
    ["edit", { circle: BOARD }],
    ["replayValue", { who: DAN, circle: BOARD }],
    ["read", { who: ANN, circle: BOARD }],
  ],
  "two admins disagree": [
    ["disconnect", { who: BEN }],
    ["add", { who: BEN, whom: DAN, circle: BOARD }],
    ["remove", { who: ANN, whom: CARA, circle: BOARD }],
    ["write", { who: ANN, circle: BOARD }],
    ["write", { who: BEN, circle: BOARD }],
    ["reconnect"],
  ],
};

const OPENING: readonly Line[] = [
  ["add", { who: ANN, whom: ANN, circle: BOARD }],
  ["add", { circle: BOARD }],
  ["write", { circle: BOARD }],
];
const INTERRUPTED: readonly Kind[] = ["write", "edit", "add", "remove", "removePerson", "addDevice", "prune"];
const STORY_PAUSE_MS = 3_000;
const INTRUSION_CHANCE = 0.12;

export function makeCirclesPlan(seed: string): CirclesPlan {
  const random = new Prng(BigInt(`0x${seed}`)).fork("circles");
  const weights = Object.entries({ ...WEIGHTS, ...LIFE_WEIGHTS }) as [Kind, number][];
  // A plan that leaves out some kinds and circles meets the others more often.
  const kinds = weights.flatMap(([kind, weight]) =>
    Array<Kind>(weight * random.pick([0, 1, 1, 3])).fill(kind),
  );
  const circles = [BOARD, random.below(CIRCLES.length), random.below(CIRCLES.length)];
  const draw = (kind = random.pick(kinds)): Command => drawCommand(random, kind, circles);
  const some = (countMax: number): Command[] =>
    Array.from({ length: random.below(countMax + 1) }, () => draw());
  const told = (lines: readonly Line[]): Command[] =>
    lines.flatMap(([kind, given]) => {
      const { twin: _twin, diesAfterMs: _diesAfterMs, ...plain } = draw(kind);
      const line = { ...plain, device: 0, pauseMs: STORY_PAUSE_MS, ...given };
      return random.chance(INTRUSION_CHANCE) ? [draw(), line] : [line];
    });
  const stories = random.shuffled(Object.values(STORIES)).slice(0, random.below(3));
  const commands = [...told(OPENING), ...stories.flatMap((story) => [...some(6), ...told(story)])];
  commands.push(...some(36 - 12 * stories.length), draw("write"));
  return {
    seed,
    isCaraAdmin: random.chance(0.8),
    phrases: Array.from({ length: USER_COUNT }, () => random.chance(0.8)),
    endsWithRestart: random.chance(0.5),
    actions: commands.map((command, at) => ({ ...command, atMs: at * 1_000 })),
    untilMs: 0,
  };
}

function drawCommand(random: Prng, kind: Kind, circles: readonly number[]): Command {
  return {
    atMs: 0,
    kind,
    who: random.below(USER_COUNT),
    device: random.below(6),
    whom: random.below(USER_COUNT),
    circle: random.pick(circles),
    pick: random.below(60),
    pauseMs: random.pick([0, 0, 30, 1_500, 1_500, 6_000]),
    ...((kind === "add" || kind === "remove") && random.chance(0.3) && { twin: random.below(USER_COUNT) }),
    ...(INTERRUPTED.includes(kind) && random.chance(0.1) && { diesAfterMs: random.spread(0.5, 60) }),
  };
}
