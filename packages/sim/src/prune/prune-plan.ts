/** The plan of a team that prunes one child store: what its members do, one after the other. */
import { Prng } from "../prng.ts";

export const WINDOW_MS = 10_000;

/** How often each kind is drawn in any plan. */
const WEIGHTS = {
  write: 14,
  sync: 12,
  trickle: 3,
  replay: 1,
  prune: 7,
  erase: 1,
  goBack: 1,
  expire: 1,
  backUp: 1,
  restore: 1,
  fork: 1,
  loseDisk: 0,
  overflow: 0,
  rebuild: 1,
  redate: 1,
  revoke: 1,
  cut: 0,
  usurp: 0,
  lie: 0,
  flood: 0,
  forge: 0,
} as const;

export type DeedKind = keyof typeof WEIGHTS;

const FORKS = { fork: 7, backUp: 1, restore: 5, loseDisk: 1, replay: 4, prune: 10, erase: 3 };
const REVOCATIONS = { revoke: 7, cut: 3, usurp: 1, erase: 3 };
const RIVALS = { prune: 12, erase: 3, goBack: 3, expire: 3, overflow: 2 };
const LIES = { lie: 20, write: 10, erase: 6, replay: 2, sync: 9 };

/** A plan has one or two of these, because rare cases need several deeds of a kind. */
const THEMES: readonly Partial<Record<DeedKind, number>>[] = [
  ...[FORKS, REVOCATIONS, RIVALS, LIES].flatMap((theme) => [theme, theme, theme]),
  { forge: 5 },
];
/** It takes as long as several plans. */
const FLOOD_CHANCE = 0.02;

/** What happens in the middle of a switch. */
export type Upset = "kill" | "power" | "full" | "bad-part" | "write" | "delivery" | "newcomer";

export interface Deed {
  /** Only orders the deeds. Each starts when the one before has ended. */
  readonly atMs: number;
  readonly kind: DeedKind;
  /** Numbers of members wrap around, so that a plan stays valid if deeds are left out. */
  readonly who: number;
  readonly other: number;
  /** Seeds all other choices of the deed. */
  readonly pick: number;
  readonly pauseMs: number;
  readonly upset?: Upset;
  /** The number of steps of the simulation between the start of the switch and the upset. */
  readonly upsetStep?: number;
}

export interface PrunePlan {
  readonly seed: string;
  readonly type: "tally" | "kvstore";
  /** The roles of the others. The first member owns the store. */
  readonly roles: readonly ("admin" | "writer")[];
  readonly spansMax: number;
  readonly actions: readonly Deed[];
  readonly untilMs: number;
}

const YEAR_MS = 365 * 86_400_000;
const SWITCH_STEPS_MAX = 24;
const SWITCHING: readonly DeedKind[] = ["sync", "prune", "erase", "goBack"];
const UPSETS: readonly Upset[] = ["kill", "power", "full", "bad-part", "write", "delivery", "newcomer"];

export function makePrunePlan(seed: string): PrunePlan {
  const random = new Prng(BigInt(`0x${seed}`)).fork("plan");
  const others = Array.from({ length: random.pick([1, 2, 2, 2, 3]) }, () =>
    random.pick(["admin", "writer"] as const),
  );
  const weights = {
    ...WEIGHTS,
    ...(random.chance(0.4) && random.pick(THEMES)),
    ...random.pick(THEMES),
    ...(random.chance(FLOOD_CHANCE) && { flood: 2 }),
  };
  const kinds = (Object.keys(weights) as DeedKind[]).flatMap((kind) =>
    Array.from({ length: weights[kind] * random.pick([1, 1, 2]) }, () => kind),
  );
  return {
    seed,
    type: random.pick(["tally", "tally", "kvstore"]),
    roles: others,
    spansMax: random.pick([1, 1, 2, 3, 1000]),
    actions: Array.from({ length: random.between(10, 36) }, (_, at) => drawDeed(random, kinds, at)),
    untilMs: 0,
  };
}

function drawDeed(random: Prng, kinds: readonly DeedKind[], at: number): Deed {
  const kind = random.pick(kinds);
  return {
    atMs: at * 1_000,
    kind,
    who: random.below(12),
    other: random.below(12),
    pick: random.below(1_000_000),
    pauseMs: random.chance(0.01) ? YEAR_MS : random.pick([0, 20, 700, 3_000, WINDOW_MS + 1]),
    ...(SWITCHING.includes(kind) &&
      random.chance(0.3) && { upset: random.pick(UPSETS), upsetStep: random.below(SWITCH_STEPS_MAX) }),
  };
}
