/** The plan of a team on the kernel's stores: its features, and what its devices and attackers do, one after the other. */
import { DAY_MS } from "@lattice/model/internal/time-units";
import { Role } from "@lattice/systemstore";
import { Prng } from "../prng.ts";

export const WINDOW_MS = 10_000;

type Feature = "old" | "churn" | "mishaps" | "attackers" | "window" | "keys";

/** How often each kind of deed is drawn, in the plans that have all features of its group. */
const GROUPS = [
  { needs: [], weights: { write: 10, writeRoot: 1, sync: 10, trickle: 2, trickleRoot: 2, replay: 1 } },
  { needs: [], weights: { revoke: 1, runMaintenance: 0, cutAgain: 0, restart: 0, rebuild: 1, redate: 1 } },
  { needs: ["mishaps"], weights: { backUp: 1, restore: 1, fork: 2, loseDisk: 0, overflow: 0 } },
  { needs: ["old"], weights: { raise: 3 } },
  { needs: ["old", "attackers"], weights: { raiseEarly: 2 } },
  {
    needs: ["churn"],
    weights: { invite: 2, enrol: 2, addPerson: 1, addDevice: 2, closeInvites: 1, recover: 1 },
  },
  { needs: ["churn"], weights: { promote: 2, lower: 1, handOver: 0, promoteBesideRemoval: 0 } },
  { needs: ["churn"], weights: { removeDevice: 3, removePerson: 2, readmit: 1 } },
  { needs: ["attackers"], weights: { steal: 1, defect: 1, scribble: 3, strike: 2, stepDown: 1 } },
  { needs: ["attackers", "churn"], weights: { addKey: 3, addPuppet: 1, reconsent: 1, claim: 1, slip: 1 } },
  {
    needs: ["attackers", "churn"],
    weights: { lift: 1, reuse: 1, rejoin: 0, leak: 1, plant: 0, floodDevices: 0 },
  },
  { needs: ["window"], weights: { prune: 8, erase: 2, goBack: 1, expire: 1, usurp: 0 } },
  { needs: ["window", "attackers"], weights: { lie: 1, floodHeads: 0, forgeSnapshot: 0 } },
  { needs: ["keys"], weights: { deliver: 4, passOn: 3, settleKeys: 1, fillQuota: 1, raiseQuota: 1 } },
  { needs: ["keys", "attackers"], weights: { exactKey: 1, wrongKey: 2, privateKey: 2, twoKeys: 1 } },
  { needs: ["keys", "attackers"], weights: { forgedWrite: 2, withholdKey: 1, badToken: 1, floodKeeper: 1 } },
] as const satisfies { needs: readonly Feature[]; weights: object }[];

type KeysOfEach<T> = T extends unknown ? keyof T : never;
export type DeedKind = KeysOfEach<(typeof GROUPS)[number]["weights"]>;
type Weights = Partial<Record<DeedKind, number>>;

/** A plan has one or two of these, because rare cases need several deeds of a kind. It must allow the first kind. */
const THEMES: readonly Weights[] = [
  { fork: 8, restore: 6, loseDisk: 1, replay: 4, prune: 12, erase: 4 },
  { revoke: 7, runMaintenance: 3, cutAgain: 2, usurp: 1, erase: 4 },
  { prune: 14, erase: 4, goBack: 4, expire: 4, overflow: 2 },
  { lie: 25, erase: 8, replay: 2 },
  { lie: 40, prune: 10, erase: 12, sync: 14 },
  { forgeSnapshot: 6, scribble: 4 },
  { addKey: 10, strike: 6, reconsent: 5, removeDevice: 10, promoteBesideRemoval: 4 },
  { invite: 8, enrol: 9, reuse: 6, closeInvites: 5, addPuppet: 5, removePerson: 5, rejoin: 5, plant: 2 },
  { removePerson: 8, removeDevice: 6, readmit: 8, lift: 6, recover: 5, rejoin: 3 },
  { promote: 8, lower: 6, handOver: 4, strike: 5, promoteBesideRemoval: 3 },
  { claim: 6, slip: 5, reconsent: 5, defect: 4, removePerson: 5 },
  { deliver: 8, passOn: 6, restart: 3, privateKey: 4, wrongKey: 4, removeDevice: 4 },
];

/** Most plans contain one of the scenes whose kinds they allow. */
const SCENES: readonly (readonly DeedKind[])[] = [
  ["invite", "invite", "defect", "sync", "removePerson", "reuse"],
  ["invite", "sync", "removePerson", "sync", "rejoin"],
  ["invite", "sync", "enrol", "enrol", "reuse"],
  ["invite", "sync", "plant", "sync", "enrol", "write"],
  ["steal", "addKey", "stepDown", "removeDevice"],
  ["steal", "strike", "sync", "removeDevice"],
  ["addDevice", "sync", "promoteBesideRemoval"],
  ["raise", "sync", "addPerson", "addPerson", "recover"],
  ["invite", "leak", "write", "erase", "sync", "goBack", "reuse"],
  ["defect", "removePerson", "write", "sync", "readmit", "scribble"],
  // A thief erases, and the team goes back.
  ["write", "steal", "scribble", "erase", "sync", "removeDevice", "sync", "goBack"],
  // A checkpoint meets a write whose key only some have.
  ["privateKey", "sync", "prune", "passOn", "sync", "erase"],
  // Two removals at the same time.
  ["write", "passOn", "sync", "defect", "steal", "removePerson", "removeDevice", "write", "sync", "write"],
  // A join during a removal.
  ["write", "invite", "sync", "defect", "removePerson", "enrol", "write", "deliver", "sync", "write"],
  // Somebody joins, gets a key and is removed, and the members are as before.
  ["write", "addPerson", "passOn", "write", "defect", "removePerson", "write"],
  // A removed member supplies the next key.
  ["defect", "sync", "removePerson", "sync", "exactKey", "write"],
  // An inviter leaves, and keeps its token.
  ["defect", "addPuppet", "stepDown", "stepDown", "sync", "passOn", "write"],
  // A write arrives before its key.
  ["write", "write", "privateKey", "deliver", "deliver", "sync", "passOn"],
  // Only the keeper is online for a newcomer.
  ["write", "sync", "invite", "sync", "write", "deliver", "enrol", "recover"],
  // Devices that are apart see the same wrong key, and each replaces it.
  ["defect", "sync", "wrongKey", "sync", "settleKeys", "sync", "settleKeys"],
  // A thief is removed while the quota is full.
  ["write", "raiseQuota", "fillQuota", "steal", "floodKeeper", "badToken", "write", "removeDevice"],
];

/** What happens in the middle of a switch. */
const UPSETS = ["kill", "power", "full", "bad-part", "write", "delivery", "newcomer"] as const;
const SWITCHING: readonly DeedKind[] = ["sync", "prune", "erase", "goBack"];
const SWITCH_STEPS_MAX = 24;
/** Each takes as long as several plans. */
const FLOOD_CHANCE = 0.02;
/** Plans share their first members, because making recovery keys takes as long as a whole plan. */
const TEAM_COUNT = 24;
const LONG_PAUSES_MS = [1, 7, 21, 365].map((days) => days * DAY_MS);

export interface Deed {
  /** Only orders the deeds. Each starts when the one before has ended. */
  readonly atMs: number;
  readonly kind: DeedKind;
  /** Numbers of sites wrap around, so that a plan stays valid if deeds are left out. */
  readonly who: number;
  readonly other: number;
  /** Seeds all other choices of the deed. */
  readonly pick: number;
  readonly pauseMs: number;
  readonly upset?: (typeof UPSETS)[number];
  /** The number of steps of the simulation between the start of the switch and the upset. */
  readonly upsetStep?: number;
}

export interface Newcomer {
  /** Undefined for another device of the inviter's person. */
  readonly role?: Role;
  readonly hasPhrase?: boolean;
  /** Whether the inviter closes the invite at once. Default: mostly. */
  readonly closes?: boolean;
}

interface Team {
  /** Whether the root begins at level 3. */
  readonly hasPeople: boolean;
  /** `by` is the number of the device that lets it in. The creator's is 0. */
  readonly newcomers: readonly (Newcomer & { readonly by: number })[];
}

export interface KernelPlan {
  readonly seed: string;
  readonly team: Team;
  readonly siteCount: number;
  /** The site of each device of the team. */
  readonly homes: readonly number[];
  /** These four describe the child. */
  readonly type: "tally" | "kvstore";
  readonly isEncrypted: boolean;
  readonly hasWindow: boolean;
  readonly spansMax: number;
  readonly actions: readonly Deed[];
  readonly untilMs: number;
}

export function makeKernelPlan(seed: string): KernelPlan {
  const random = new Prng(BigInt(`0x${seed}`)).fork("plan");
  const team = drawTeam(new Prng(BigInt(random.below(TEAM_COUNT))));
  const hasWindow = random.chance(0.6);
  const has: Record<Feature, boolean> = {
    old: !team.hasPeople,
    window: hasWindow,
    // An encrypted root starts at level 3.
    keys: team.hasPeople && random.chance(0.45),
    churn: random.chance(hasWindow ? 0.5 : 0.95),
    attackers: random.chance(hasWindow ? 0.65 : 0.9),
    mishaps: random.chance(hasWindow ? 0.6 : 0.25),
  };
  const deviceCount = team.newcomers.length + 1;
  const siteCount = Math.min(deviceCount, random.pick([2, 2, 2, 2, 3, 3, 3, 4]));
  return {
    seed,
    team,
    siteCount,
    homes: random.shuffled(Array.from({ length: deviceCount }, (_, at) => at % siteCount)),
    type: random.pick(["tally", hasWindow ? "tally" : "kvstore", "kvstore"]),
    isEncrypted: has.keys,
    hasWindow,
    spansMax: random.pick([1, 1, 2, 3, 1000]),
    actions: drawKinds(random, has)
      .flatMap((kind) => drawDeeds(random, kind, has))
      .map((deed, at) => ({ atMs: at * 1_000, ...deed })),
    untilMs: 0,
  };
}

function drawTeam(random: Prng): Team {
  const hasPeople = random.chance(0.72);
  const roles = random.shuffled([
    random.pick([Role.ADMIN, Role.ADMIN, Role.ADMIN, Role.WRITER, Role.OWNER]),
    random.pick([Role.READER, Role.WRITER, Role.WRITER, Role.WRITER, Role.ADMIN]),
  ]);
  const people = roles.map((role, at) => {
    const mayInvite = at > 0 && roles[0]! >= Math.max(role, Role.ADMIN);
    return { by: mayInvite ? random.below(2) : 0, role, hasPhrase: hasPeople && random.chance(0.6) };
  });
  const more = Array.from({ length: random.between(0, 2) }, (_, at) =>
    hasPeople ? { by: random.below(3 + at) } : { by: 0, role: Role.WRITER },
  );
  return { hasPeople, newcomers: [...people, ...more] };
}

function drawKinds(random: Prng, has: Record<Feature, boolean>): DeedKind[] {
  const groups = GROUPS.filter(({ needs }) => needs.every((feature: Feature) => has[feature]));
  const usual: Weights = Object.assign({}, ...groups.map(({ weights }) => weights));
  const isAllowed = (kind: string): kind is DeedKind => kind in usual;
  const themes = THEMES.filter((theme) => isAllowed(Object.keys(theme)[0]!));
  const weights: Weights = {
    ...usual,
    ...(random.chance(0.4) && random.pick(themes)),
    ...random.pick(themes),
    ...(random.chance(FLOOD_CHANCE) && { floodDevices: 8, floodHeads: 3 }),
  };
  const kinds = Object.keys(weights)
    .filter(isAllowed)
    .flatMap((kind) => Array.from({ length: weights[kind]! * random.pick([1, 1, 2]) }, () => kind));
  const count = has.window ? random.between(8, has.churn ? 22 : 30) : random.between(4, 14);
  const drawn = Array.from({ length: count }, () => random.pick(kinds));
  const scenes = SCENES.filter((scene) => scene.every(isAllowed));
  if (scenes.length > 0 && random.chance(has.keys ? 0.9 : 0.5))
    drawn.splice(random.below(count), 0, ...random.pick(scenes));
  return drawn;
}

/** After most syncs, the devices of the site do what nodes do unasked. */
function drawDeeds(random: Prng, kind: DeedKind, has: Record<Feature, boolean>): Omit<Deed, "atMs">[] {
  const pauses = has.window ? [0, 20, 700, 3_000, WINDOW_MS + 1] : [1_000];
  const deed = {
    kind,
    who: random.below(12),
    other: random.below(12),
    pick: random.below(1_000_000),
    pauseMs: random.pick(random.chance(0.02) ? LONG_PAUSES_MS : pauses),
  };
  const upset = { upset: random.pick(UPSETS), upsetStep: random.below(SWITCH_STEPS_MAX) };
  return [
    { ...deed, ...(has.window && SWITCHING.includes(kind) && random.chance(0.3) && upset) },
    ...(kind === "sync" && random.chance(has.churn ? 0.7 : 0.2)
      ? [{ ...deed, kind: "runMaintenance" as const, pauseMs: 0 }]
      : []),
  ];
}
