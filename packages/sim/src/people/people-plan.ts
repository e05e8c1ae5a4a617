/** The plan of a team whose people have several devices: what they and their attackers do, one after the other. */
import { Prng } from "../prng.ts";

/** How often each kind is drawn in any plan. */
const HONEST = {
  sync: 6,
  trickle: 3,
  write: 4,
  raise: 0,
  invite: 1,
  enrol: 1,
  addPerson: 1,
  addDevice: 2,
  closeInvites: 1,
  promote: 2,
  lower: 1,
  removeDevice: 3,
  removePerson: 2,
  readmit: 1,
  recover: 1,
  handOver: 0,
  promoteBesideRemoval: 0,
} as const;

const HOSTILE = {
  scribble: 2,
  addKey: 3,
  addPuppet: 1,
  reconsent: 1,
  strike: 2,
  stepDown: 1,
  claim: 1,
  slip: 1,
  lift: 1,
  reuse: 1,
  rejoin: 0,
  raiseEarly: 0,
  flood: 0,
} as const;

export type AttackKind = keyof typeof HOSTILE;
export type DeedKind = keyof typeof HONEST | AttackKind | "steal" | "defect";

const WEIGHTS: Readonly<Record<DeedKind, number>> = { ...HONEST, ...HOSTILE, steal: 1, defect: 1 };

/** A plan has one of these, because rare cases need several deeds of a kind. */
const THEMES: readonly Partial<Record<DeedKind, number>>[] = [
  { addKey: 8, strike: 5, reconsent: 4, removeDevice: 8, promoteBesideRemoval: 3 },
  { invite: 6, enrol: 7, reuse: 5, closeInvites: 4, addPuppet: 4, removePerson: 4, rejoin: 4 },
  { removePerson: 6, removeDevice: 5, readmit: 6, lift: 5, recover: 4, rejoin: 2 },
  { promote: 6, lower: 5, handOver: 3, strike: 4, promoteBesideRemoval: 2 },
  { claim: 5, slip: 4, reconsent: 4, defect: 3, removePerson: 4 },
];
/** Half of the plans contain one of these. */
const SCENES: readonly (readonly DeedKind[])[] = [
  ["invite", "invite", "defect", "sync", "removePerson", "reuse"],
  ["invite", "sync", "removePerson", "sync", "rejoin"],
  ["invite", "sync", "enrol", "enrol", "reuse"],
  ["steal", "addKey", "stepDown", "removeDevice"],
  ["steal", "strike", "sync", "removeDevice"],
  ["addDevice", "sync", "promoteBesideRemoval"],
];
const OLD_STORE = { raise: 6, raiseEarly: 2, addKey: 6 };
/** It takes as long as several plans. */
const FLOOD_CHANCE = 0.01;
/** Plans share their first members, because making recovery keys takes as long as a whole plan. */
export const TEAM_COUNT = 48;
/** So many of the teams begin below level 3. */
export const OLD_TEAM_COUNT = 8;
const WEEK_MS = 7 * 86_400_000;

export interface Deed<Kind = DeedKind> {
  /** Only orders the deeds. Each starts when the one before has ended. */
  readonly atMs: number;
  readonly kind: Kind;
  /** Seeds all choices of the deed. */
  readonly pick: number;
  readonly pauseMs: number;
}

export interface PeoplePlan {
  readonly seed: string;
  /** Seeds the first members. */
  readonly team: number;
  readonly siteCount: number;
  readonly actions: readonly Deed[];
  readonly untilMs: number;
}

export function makePeoplePlan(seed: string): PeoplePlan {
  const random = new Prng(BigInt(`0x${seed}`)).fork("plan");
  const team = random.below(TEAM_COUNT);
  const weights = {
    ...WEIGHTS,
    ...random.pick(THEMES),
    ...(isOldTeam(team) && OLD_STORE),
    ...(random.chance(FLOOD_CHANCE) && { flood: 8 }),
  };
  const kinds = (Object.keys(weights) as DeedKind[]).flatMap((kind) =>
    Array.from({ length: weights[kind] }, () => kind),
  );
  const drawn = Array.from({ length: random.between(4, 13) }, () => random.pick(kinds));
  if (random.chance(0.5)) drawn.splice(random.below(drawn.length), 0, ...random.pick(SCENES));
  const actions = drawn.map((kind, at) => ({
    atMs: at * 1_000,
    kind,
    pick: random.below(1_000_000),
    pauseMs: random.chance(0.03) ? random.pick([1, 3]) * WEEK_MS : 1_000,
  }));
  return { seed, team, siteCount: random.pick([2, 2, 2, 3]), actions, untilMs: 0 };
}

export function isOldTeam(team: number): boolean {
  return team < OLD_TEAM_COUNT;
}
