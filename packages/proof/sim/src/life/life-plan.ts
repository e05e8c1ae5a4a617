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
  readBack: 2,
  repair: 2,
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

/** So do plans with people. */
const PEOPLE_WEIGHTS = {
  addDevice: 4,
  removeDevice: 3,
  steal: 3,
  leakInvite: 1,
  recover: 2,
  setRole: 3,
  handOver: 1,
  revoke: 1,
  readmit: 1,
  waitForPerson: 4,
  setClock: 1,
  put: 4,
  calm: 2,
} as const;

/** So do encrypted plans. */
const KEEPER_WEIGHTS = {
  separate: 5,
  restartKeeper: 4,
  changeToken: 2,
  fillQuota: 1,
  corruptKeeper: 2,
  rollBackKeeper: 1,
  damageKeeper: 1,
} as const;

/** Plans with people get one or two of these stories. The invite is first left open, used, withdrawn or left to expire. */
const INVITE_STORIES: readonly (readonly InviteKind[])[] = [
  ["invite", "abuseInvite", "useInvite"],
  ["invite", "useInvite", "abuseInvite", "useInvite"],
  ["invite", "useInvite", "useInvite", "abuseInvite"],
  ["invite", "withdrawInvite", "abuseInvite", "useInvite"],
  ["invite", "useInvite", "withdrawInvite", "abuseInvite"],
  ["invite", "days", "abuseInvite", "useInvite"],
  ["replacePhrase"],
];
type InviteKind = "invite" | "useInvite" | "withdrawInvite" | "abuseInvite" | "replacePhrase" | "days";
const STORY_CHANCE = 0.4;

/** Plans with rows get this story, whose commands all mean one store. */
const RULES_STORY = ["putOwnRow", "putOwnRow", "putOwnRow", "forgeRow", "forgeRow"] as const;

/** What else happens in a short plan that is only about invites. */
const BESIDE_INVITES: readonly CommandKind[] = [
  "put",
  "stop",
  "kill",
  "start",
  "start",
  "disconnect",
  "reconnect",
  "revoke",
  "readmit",
  "setRole",
  "removeDevice",
  "recover",
  "setClock",
];
const BESIDE_KEEPER: readonly CommandKind[] = ["separate", "restartKeeper", "rollBackKeeper", "fillQuota"];

/** Plans with a liar also have these. */
const LIAR_WEIGHTS = { lie: 14, revoke: 1 } as const;

/** Each plan gets some of these in addition, all equally often, so that rare events meet each other too. */
const HIGHLIGHTS: readonly (readonly CommandKind[])[] = [
  ["revoke", "readmit"],
  ["deleteKey", "restore"],
  ["loseDisk"],
  ["rot"],
  ["start", "erase"],
  ["start", "steal"],
  ["calm", "readBack"],
  ["start", "leakInvite"],
  ["recover"],
  ["setRole"],
  ["corruptKeeper"],
  ["rollBackKeeper"],
  ["damageKeeper"],
  ["start", "fillQuota", "put"],
];
const HIGHLIGHT_CHANCE = 1 / 3;

/** The default of an app: encrypted rows with a window, people and a keeper. */
const APP_CHANCE = 0.4;

export type CommandKind =
  | keyof typeof WEIGHTS
  | keyof typeof PRUNING_WEIGHTS
  | keyof typeof PEOPLE_WEIGHTS
  | keyof typeof KEEPER_WEIGHTS
  | keyof typeof LIAR_WEIGHTS
  | (typeof RULES_STORY)[number]
  | InviteKind;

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
  /** Whether most child stores have a window. */
  readonly hasWindows?: boolean;
  /** Whether the stores are encrypted, and have a keeper. */
  readonly isEncrypted?: boolean;
  /** Whether bots and people ask what is new in the tables. That takes time, so older plans go without it. */
  readonly hasNews?: boolean;
  /** Whether the last person attacks the others. */
  readonly hasLiar?: boolean;
  /** Set if users have phrases and several devices. */
  readonly people?: {
    /** Who makes a phrase first, beginning with the owner. */
    readonly phrases: readonly boolean[];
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

type Features = Omit<LifePlan, "seed" | "actions" | "untilMs">;

export function makeLifePlan(seed: string, forced: Pick<LifePlan, "hasRows" | "isEncrypted"> = {}): LifePlan {
  const random = new Prng(BigInt(`0x${seed}`)).fork("plan");
  const features = drawFeatures(random, forced);
  const actions = drawKinds(random, features).map((kind, at) => drawCommand(random, kind, at));
  // The owner creates the first child, and it has a window if the plan has any. The first writes go there too.
  for (const at of [0, 1, 2]) actions[at] = { ...actions[at]!, store: at && 1, ...(at === 0 && { pick: 1 }) };
  const plan = withInvites(random.fork("invites"), { seed, ...features, actions, untilMs: 0 });
  return features.hasRows === true ? { ...withRules(random.fork("rules"), plan), hasNews: true } : plan;
}

function withInvites(random: Prng, plan: LifePlan): LifePlan {
  if (plan.people === undefined || !random.chance(STORY_CHANCE)) return plan;
  return { ...plan, actions: withStory(random, plan.actions, OPENING.length + 1) };
}

function withRules(random: Prng, plan: LifePlan): LifePlan {
  const actions = [...plan.actions];
  const store = random.pick([0, 1, 1]);
  let at = random.between(OPENING.length, OPENING.length + (actions.length >> 1));
  for (const kind of RULES_STORY) {
    actions.splice(at, 0, { ...drawCommand(random, kind, at), store });
    at += random.between(1, 3);
  }
  return { ...plan, actions: inOrder(actions) };
}

/** A small team whose life is short, and all about invites. */
export function makeInvitePlan(seed: string): LifePlan {
  const random = new Prng(BigInt(`0x${seed}`)).fork("invites");
  const roles = Array.from({ length: random.between(1, 2) }, () => random.pick(["writer", "admin"]));
  const phrases = [...roles, "owner"].map(() => random.chance(0.5));
  const people = { phrases };
  const isEncrypted = random.chance(0.3);
  const kinds = [...BESIDE_INVITES, ...(isEncrypted ? BESIDE_KEEPER : [])];
  let actions = Array.from({ length: random.between(0, 5) }, (_, at) =>
    drawCommand(random, random.pick(kinds), at),
  );
  for (let count = random.between(1, 2); count > 0; count--) actions = withStory(random, actions, 0);
  return { seed, roles, isEncrypted, people, actions, untilMs: 0 };
}

function withStory(random: Prng, given: readonly Command[], first: number): Command[] {
  const actions = [...given];
  let at = random.between(first, actions.length);
  for (const kind of random.pick(INVITE_STORIES)) {
    actions.splice(at, 0, drawCommand(random, kind, at));
    at += random.between(1, 2);
  }
  return inOrder(actions);
}

function inOrder(actions: readonly Command[]): Command[] {
  return actions.map((command, index) => ({ ...command, atMs: index * 1_000 }));
}

function drawFeatures(random: Prng, forced: Pick<LifePlan, "hasRows" | "isEncrypted">): Features {
  const roles = Array.from({ length: random.between(1, 3) }, () =>
    random.pick(["writer", "writer", "writer", "admin", "reader"]),
  );
  const isApp = random.chance(APP_CHANCE);
  const has = (chance: number): boolean => random.chance(chance) || isApp;
  const drawn = { hasRows: has(0.25), hasWindows: has(0.5), isEncrypted: has(0.35), ...forced };
  const people = { phrases: [...roles, "owner"].map(() => random.chance(0.7)) };
  const hasPeople = has(0.4) || drawn.isEncrypted;
  return { roles, ...drawn, hasLiar: roles.length > 1 && random.chance(0.55), ...(hasPeople && { people }) };
}

function drawKinds(random: Prng, { hasWindows, people, isEncrypted, hasLiar }: Features): CommandKind[] {
  const tables = [
    WEIGHTS,
    hasWindows && PRUNING_WEIGHTS,
    people && PEOPLE_WEIGHTS,
    isEncrypted && KEEPER_WEIGHTS,
    hasLiar && LIAR_WEIGHTS,
  ];
  const weights = tables.flatMap((table) => Object.entries(table || {}) as [CommandKind, number][]);
  // A plan that leaves out some kinds meets the others more often.
  const choices = weights.flatMap(([kind, weight]) =>
    Array<CommandKind>(weight * random.pick([0, 1, 1, 3])).fill(kind),
  );
  const kinds = Array.from({ length: random.between(10, 32) }, () => random.pick(choices));
  const isPossible = (kind: CommandKind): boolean => weights.some(([each]) => each === kind);
  const highlights = HIGHLIGHTS.filter((each) => each.every(isPossible) && random.chance(HIGHLIGHT_CHANCE));
  for (const highlight of [...highlights, ...(hasLiar === true ? [["lie", "lie"] as const] : [])]) {
    let at = random.below(kinds.length + 1);
    for (const kind of highlight) {
      kinds.splice(at, 0, kind);
      at += random.between(1, 3);
    }
  }
  const devices: CommandKind[] = people === undefined ? [] : ["addDevice", "addDevice"];
  return [...OPENING, ...devices, ...kinds];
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
    ...(MEMBER_CHANGES.includes(kind) &&
      random.chance(0.12) && { fillsAfterMs: random.spread(0.1, DEATH_MS_MAX) }),
  };
}
