/** The plan of a team's life: commands that people run one after the other, and what happens to their machines. */
import { Prng } from "../prng.ts";

/** How often each kind is drawn, before a plan chooses its favourites. */
const WEIGHTS = {
  put: 8,
  putFile: 10,
  deleteKey: 1,
  restore: 2,
  read: 3,
  createChild: 4,
  keepChildren: 2,
  fetchAlways: 1,
  dropFiles: 4,
  freeFiles: 1,
  deleteCopy: 8,
  leave: 2,
  archive: 1,
  unarchive: 1,
  destroy: 1,
  revoke: 2,
  readmit: 2,
  export: 4,
  import: 2,
  copy: 1,
  wait: 6,
  status: 6,
  verify: 3,
  stop: 2,
  kill: 2,
  start: 5,
  disconnect: 2,
  reconnect: 3,
  loseDisk: 1,
  loseFolder: 1,
  rot: 1,
  fillDisk: 1,
  days: 1,
  calm: 3,
} as const;

/** Plans with windows also have these. */
const PRUNING_WEIGHTS = { put: 8, prune: 10, erase: 4, archiveFor: 2 } as const;
const WINDOWS_CHANCE = 1 / 3;

/** Plans with people have these between their other commands. */
const PEOPLE_WEIGHTS = {
  addDevice: 4,
  removeDevice: 3,
  steal: 3,
  recover: 2,
  setRole: 3,
  handOver: 1,
  revoke: 1,
  readmit: 1,
  upgrade: 1,
  waitForPerson: 4,
  setClock: 1,
  put: 4,
  calm: 2,
} as const;
const PEOPLE_CHANCE = 0.4;

/** Encrypted plans have these between their other commands. */
const KEEPER_WEIGHTS = {
  separate: 5,
  restartKeeper: 4,
  changeToken: 3,
  corruptKeeper: 2,
  rollBackKeeper: 1,
} as const;
const KEEPER_SHARE = 0.15;

export type CommandKind =
  | keyof typeof WEIGHTS
  | keyof typeof PRUNING_WEIGHTS
  | keyof typeof PEOPLE_WEIGHTS
  | keyof typeof KEEPER_WEIGHTS;

export interface Command {
  /** Only orders the commands. Each starts when the one before has ended. */
  readonly atMs: number;
  readonly kind: CommandKind;
  /** Numbers of people and stores wrap around, so that a plan stays valid if commands are left out. */
  readonly who: number;
  readonly store: number;
  /** Chooses among whatever else the command needs, such as a key, a member or a backup. */
  readonly pick: number;
  /** Whether the person repeats a refused command with `--force`. */
  readonly insists: boolean;
  readonly pauseMs: number;
  /** Another person runs the same command at the same moment. */
  readonly twin?: number;
  /** The machine loses power this long after the command has started. */
  readonly diesAfterMs?: number;
  /** Its disk is full from this time on, until the command has ended. */
  readonly fillsAfterMs?: number;
}

export interface LifePlan {
  readonly seed: string;
  /** The roles of the others. The first person owns the store. */
  readonly roles: readonly string[];
  /** Whether the stores have rows instead of keys. */
  readonly hasRows?: boolean;
  /** Whether most child stores have a window. Only for stores of keys. */
  readonly hasWindows?: boolean;
  /** Whether the stores are encrypted, and have a keeper. */
  readonly isEncrypted?: boolean;
  /** Set if users have phrases and several devices. */
  readonly people?: {
    /** Who makes a phrase first, beginning with the owner. With hers, the store starts at level 3. */
    readonly phrases: readonly boolean[];
    /** Otherwise, whether she upgrades it before the others join. */
    readonly upgradesFirst: boolean;
  };
  readonly actions: readonly Command[];
  readonly untilMs: number;
}

export const DEATH_MS_MAX = 60;

/** They give up a copy, so two at once could each rely on the other. */
const RACES: readonly CommandKind[] = ["deleteCopy", "dropFiles", "leave"];
const MEMBER_CHANGES: readonly CommandKind[] = ["revoke", "addDevice", "removeDevice", "setRole", "handOver"];
const INTERRUPTED: readonly CommandKind[] = [
  ...RACES,
  "putFile",
  "createChild",
  "import",
  "copy",
  "prune",
  "erase",
  ...MEMBER_CHANGES,
];
const OPENING: readonly CommandKind[] = ["createChild", "putFile", "put", "putFile"];

export function makeLifePlan(seed: string): LifePlan {
  const random = new Prng(BigInt(`0x${seed}`)).fork("plan");
  const roles = Array.from({ length: random.between(1, 3) }, () =>
    random.pick(["writer", "writer", "writer", "admin", "reader"]),
  );
  const hasWindows = random.fork("windows").chance(WINDOWS_CHANCE);
  const weights = [...Object.entries(WEIGHTS), ...(hasWindows ? Object.entries(PRUNING_WEIGHTS) : [])];
  // A plan that leaves out some kinds meets the others more often.
  const kinds = weights.flatMap(([kind, weight]) =>
    Array.from({ length: weight * random.pick([0, 1, 1, 3]) }, () => kind as CommandKind),
  );
  const drawn = Array.from({ length: random.between(15, 45) }, () => random.pick(kinds));
  const actions = [...OPENING, ...drawn].map((kind, at) => drawCommand(random, kind, at));
  // The owner creates the first child, and it has a window.
  if (hasWindows) actions[0] = { ...drawCommand(random, "createChild", 0), pick: 1 };
  const plan = { seed, roles, hasWindows, actions, untilMs: 0 };
  const forPeople = new Prng(BigInt(`0x${seed}`)).fork("people");
  return forPeople.chance(PEOPLE_CHANCE) ? withPeople(plan, forPeople) : plan;
}

/** An encrypted root always has people. */
export function makeEncryptedPlan(seed: string): LifePlan {
  const random = new Prng(BigInt(`0x${seed}`)).fork("keeper");
  const plain = makeLifePlan(seed);
  const plan = plain.people === undefined ? withPeople(plain, random) : plain;
  const kinds = Object.entries(KEEPER_WEIGHTS).flatMap(([kind, weight]) =>
    Array.from({ length: weight }, () => kind as CommandKind),
  );
  const actions = plan.actions.map((command, at) =>
    at >= OPENING.length && random.chance(KEEPER_SHARE)
      ? drawCommand(random, random.pick(kinds), at)
      : command,
  );
  return { ...plan, isEncrypted: true, actions };
}

/** Replaces a part of the commands, so that the plan does not grow. */
function withPeople(plan: LifePlan, random: Prng): LifePlan {
  const kinds = Object.entries(PEOPLE_WEIGHTS).flatMap(([kind, weight]) =>
    Array.from({ length: weight * random.pick([1, 1, 3]) }, () => kind as CommandKind),
  );
  const phrases = Array.from({ length: plan.roles.length + 1 }, () => random.chance(0.7));
  const opening: CommandKind[] = [
    ...(phrases[0] === true ? [] : ["upgrade" as const]),
    "addDevice",
    "addDevice",
  ];
  const actions = plan.actions.map((command, at) => {
    if (at < OPENING.length) return command;
    const kind = opening[at - OPENING.length] ?? (random.chance(0.35) ? random.pick(kinds) : undefined);
    if (kind === undefined) return command;
    const fills = MEMBER_CHANGES.includes(kind) && random.chance(0.12);
    return {
      ...drawCommand(random, kind, at),
      ...(fills && { fillsAfterMs: random.spread(0.1, DEATH_MS_MAX) }),
    };
  });
  return { ...plan, people: { phrases, upgradesFirst: random.chance(0.5) }, actions };
}

function drawCommand(random: Prng, kind: CommandKind, at: number): Command {
  return {
    atMs: at * 1_000,
    kind,
    who: random.below(12),
    store: random.below(12),
    pick: random.below(60),
    insists: random.chance(0.2),
    pauseMs: random.pick([0, 0, 30, 1_500, 1_500, 6_000]),
    ...(RACES.includes(kind) && random.chance(0.3) && { twin: random.below(12) }),
    ...(INTERRUPTED.includes(kind) &&
      random.chance(0.12) && { diesAfterMs: random.spread(0.5, DEATH_MS_MAX) }),
  };
}
