/** Sequences of actions that random changes would rarely produce. They run in store 0, which machine 0 has created. */
import { DAY_MS } from "@lattice/model/internal/time-units";
import { Role } from "@lattice/systemstore";
import type { Action } from "../plan/action.ts";
import type { Prng } from "../prng.ts";

export interface Stage {
  readonly random: Prng;
  readonly atMs: number;
  readonly machineCount: number;
  readonly honestCount: number;
  readonly storeCount: number;
}

/** A *scene* is a script that a plan plays among its random actions. It says which machines it needs. */
export interface Scene {
  /** The least number of honest machines. */
  readonly honestCount: number;
  readonly liarCount: number;
  /** The last honest machines join only in the scene. */
  readonly newcomerCount: number;
  readonly needsChild?: boolean;
  actions(stage: Stage): Action[];
}

/** No scene takes longer. */
export const SCENE_MS = 7_000;
const MONTH_MS = 31 * DAY_MS;
const { UNSPECIFIED: NONE, READER, WRITER, ADMIN, OWNER } = Role;

export const SCENES: readonly Scene[] = [
  { honestCount: 2, liarCount: 1, newcomerCount: 0, actions: backDating },
  { honestCount: 2, liarCount: 2, newcomerCount: 0, actions: collusion },
  { honestCount: 3, liarCount: 0, newcomerCount: 0, actions: mutualRevocation },
  { honestCount: 3, liarCount: 0, newcomerCount: 1, actions: removalWhileInviting },
  { honestCount: 4, liarCount: 0, newcomerCount: 2, actions: sharedToken },
  { honestCount: 3, liarCount: 0, newcomerCount: 1, actions: admissionByWriter },
  { honestCount: 2, liarCount: 0, newcomerCount: 0, needsChild: true, actions: archiveWhileWriting },
  { honestCount: 3, liarCount: 0, newcomerCount: 0, actions: lateRevocation },
  { honestCount: 2, liarCount: 0, newcomerCount: 0, actions: twoOwnersLeave },
  { honestCount: 4, liarCount: 0, newcomerCount: 0, actions: cutsByOthers },
  { honestCount: 2, liarCount: 0, newcomerCount: 0, needsChild: true, actions: leaveWhileApart },
];

/** A member that has not heard of the removal takes what the liar sends. */
function backDating(stage: Stage): Action[] {
  const { random, atMs, honestCount: liar } = stage;
  return [
    role(atMs, { by: 0, member: liar, role: random.pick([WRITER, ADMIN, OWNER]) }),
    ...writes(stage, { machines: [liar, liar, 1], fromMs: 200, forMs: 800 }),
    offline(stage, { machines: [0], fromMs: 1_200, forMs: 3_000 }),
    role(atMs + 1_500, { by: 0, member: liar, role: random.pick([NONE, NONE, READER, WRITER]) }),
    ...attacks(stage, { machine: liar, accomplice: liar, victim: 1 }),
  ];
}

function collusion(stage: Stage): Action[] {
  const { random, atMs, honestCount: liar } = stage;
  return [
    role(atMs, { by: 0, member: liar, role: random.pick([WRITER, ADMIN, OWNER]) }),
    ...writes(stage, { machines: [liar, liar, 1], fromMs: 200, forMs: 800 }),
    role(atMs + 1_500, { by: 0, member: liar, role: NONE }),
    ...attacks(stage, { machine: liar + 1, accomplice: liar, victim: random.below(liar) }),
    ...(random.chance(0.5)
      ? [{ atMs: atMs + 5_000, kind: "readmit", machine: 0, store: 0, member: liar } as const]
      : []),
  ];
}

/** Machine 1 is the senior admin, but does not hear that machine 2 has become an owner. */
function mutualRevocation(stage: Stage): Action[] {
  const { random, atMs } = stage;
  const lower = (): Role => random.pick([NONE, READER, WRITER]);
  return [
    role(atMs, { by: 0, member: 1, role: ADMIN }),
    role(atMs + 300, { by: 0, member: 2, role: ADMIN }),
    offline(stage, { machines: [1, 3], fromMs: 1_000, forMs: 3_000 }),
    role(atMs + 1_200, { by: 0, member: 2, role: OWNER }),
    role(atMs + random.between(1_200, 3_000), { by: 1, member: 2, role: lower() }),
    role(atMs + random.between(2_000, 3_000), { by: 2, member: 1, role: lower() }),
    ...writes(stage, { machines: [1, 2], fromMs: 500, forMs: 4_000 }),
  ];
}

function removalWhileInviting(stage: Stage): Action[] {
  const { random, atMs, honestCount } = stage;
  const newcomer = honestCount - 1;
  const removal = role(atMs + random.between(1_100, 2_500), {
    by: 0,
    member: 1,
    role: random.pick([NONE, WRITER]),
  });
  const invite = {
    kind: "invite",
    machine: 1,
    store: 0,
    newcomers: [newcomer],
    afterMs: random.below(500),
  } as const;
  return [
    role(atMs, { by: 0, member: 1, role: ADMIN }),
    ...(random.chance(0.7) ? [offline(stage, { machines: [0], fromMs: 1_000, forMs: 3_000 })] : []),
    { atMs: atMs + 1_200, ...invite, role: random.pick([WRITER, ADMIN]) },
    { ...removal, ...(random.chance(0.3) && { backMs: 2_000, keepsAdmitted: random.chance(0.5) }) },
    ...writes(stage, { machines: [1, newcomer, newcomer], fromMs: 1_500, forMs: 4_000 }),
  ];
}

/** Each newcomer can reach only one of two admins. */
function sharedToken(stage: Stage): Action[] {
  const { atMs, honestCount } = stage;
  const newcomers = [honestCount - 2, honestCount - 1];
  return [
    role(atMs, { by: 0, member: 1, role: ADMIN }),
    { atMs: atMs + 300, kind: "invite", machine: 0, store: 0, newcomers, role: WRITER, afterMs: 800 },
    apart(stage, { machines: [1, honestCount - 1], fromMs: 1_000, forMs: 5_500 }),
    ...writes(stage, { machines: newcomers, fromMs: 2_000, forMs: 5_000 }),
  ];
}

/** The newcomer reaches only a writer, which the inviter may be removing meanwhile. */
function admissionByWriter(stage: Stage): Action[] {
  const { random, atMs, honestCount } = stage;
  const newcomer = honestCount - 1;
  return [
    role(atMs + 100, { by: 0, member: 1, role: WRITER }),
    {
      atMs: atMs + 300,
      kind: "invite",
      machine: 0,
      store: 0,
      newcomers: [newcomer],
      role: WRITER,
      afterMs: 800,
    },
    offline(stage, { machines: [1, newcomer], fromMs: 1_000, forMs: 5_500 }),
    ...(random.chance(0.5)
      ? [role(atMs + 1_500, { by: 0, member: 1, role: random.pick([NONE, READER]) })]
      : []),
  ];
}

function archiveWhileWriting(stage: Stage): Action[] {
  const { random, atMs, storeCount } = stage;
  const store = random.below(Math.max(1, storeCount - 1));
  return [
    apart(stage, { machines: [0], fromMs: 0, forMs: 2_000 }),
    { atMs: atMs + 300, kind: "archive", machine: 0, store },
    ...writes(stage, { machines: [1], fromMs: 0, forMs: 3_000 }),
    ...(random.chance(0.5) ? [{ atMs: atMs + 4_000, kind: "unarchive", machine: 0, store } as const] : []),
  ];
}

/** The others build on the removed member's writes before and after the month. */
function lateRevocation(stage: Stage): Action[] {
  const { random, atMs } = stage;
  return [
    offline(stage, { machines: [0], fromMs: 0, forMs: 5_500 }),
    role(atMs + 300, { by: 0, member: 1, role: random.pick([NONE, READER]) }),
    ...writes(stage, { machines: [1, 2], fromMs: 0, forMs: 1_500 }),
    { atMs: atMs + 1_600, kind: "holiday", forMs: MONTH_MS },
    ...writes(stage, { machines: [1, 2], fromMs: 3_000, forMs: 2_500 }),
  ];
}

function twoOwnersLeave(stage: Stage): Action[] {
  const { random, atMs } = stage;
  const leave = (machine: number): Action => {
    const at = atMs + 1_500 + random.below(2);
    if (random.chance(0.7)) return { atMs: at, kind: "depart", machine, store: 0 };
    return role(at, { by: machine, member: machine, role: random.pick([READER, WRITER, ADMIN]) });
  };
  return [
    role(atMs, { by: 0, member: 1, role: OWNER }),
    ...(random.chance(0.5) ? [apart(stage, { machines: [0], fromMs: 1_400, forMs: 2_000 })] : []),
    leave(0),
    leave(1),
    ...writes(stage, { machines: [0, 1], fromMs: 2_000, forMs: 3_000 }),
  ];
}

/** The revoker has not received a new child store, so two other admins write the cuts there. */
function cutsByOthers(stage: Stage): Action[] {
  const { random, atMs, storeCount } = stage;
  const child = { machine: 1, store: storeCount };
  const write = (): Action => ({
    atMs: atMs + 1_000 + random.below(2_000),
    kind: "write",
    ...child,
    machine: 3,
    seed: random.uint32(),
  });
  return [
    role(atMs, { by: 0, member: 1, role: ADMIN }),
    role(atMs + 100, { by: 0, member: 2, role: ADMIN }),
    offline(stage, { machines: [0], fromMs: 600, forMs: 2_000 }),
    {
      atMs: atMs + 800,
      kind: "create",
      ...child,
      workload: random.below(2),
      parent: random.below(storeCount),
    },
    role(atMs + 1_000, { by: 0, member: 3, role: random.pick([NONE, READER]) }),
    // Both admins hear the revoker, but only one of them has the member's last writes.
    {
      atMs: atMs + 1_500,
      kind: "partition",
      sides: [0, 0, 1, 1],
      bridge: 0,
      oneWay: false,
      forMs: 5_000,
      flaps: 1,
    },
    ...Array.from({ length: 4 }, write),
  ];
}

/** The member must hand over its writes to child stores before the others hear that it leaves. */
function leaveWhileApart(stage: Stage): Action[] {
  return [
    apart(stage, { machines: [1], fromMs: 0, forMs: 5_000 }),
    { atMs: stage.atMs + 100, kind: "stop", machine: 1, forMs: 100 },
    ...writes(stage, { machines: [1], fromMs: 1_500, forMs: 1_000 }),
    { atMs: stage.atMs + 2_600, kind: "depart", machine: 1, store: 0 },
  ];
}

function role(atMs: number, change: { by: number; member: number; role: Role }): Action & { kind: "role" } {
  return { atMs, kind: "role", machine: change.by, store: 0, member: change.member, role: change.role };
}

interface Period {
  readonly machines: readonly number[];
  /** From the start of the scene. */
  readonly fromMs: number;
  readonly forMs: number;
}

/** A node syncs before it writes a cut. In a silent partition, it would wait for that until the scene is over. */
function offline(stage: Stage, period: Period): Action {
  return { ...apart(stage, period), isNoticed: true };
}

function apart(
  { atMs, machineCount }: Stage,
  { machines, fromMs, forMs }: Period,
): Action & { kind: "partition" } {
  const sides = Array.from({ length: machineCount }, (_, machine) => Number(machines.includes(machine)));
  return { atMs: atMs + fromMs, kind: "partition", sides, oneWay: false, forMs, flaps: 1 };
}

function writes({ random, atMs, storeCount }: Stage, { machines, fromMs, forMs }: Period): Action[] {
  return Array.from({ length: random.between(3, 7) }, () => ({
    atMs: atMs + fromMs + random.below(forMs),
    kind: "write",
    machine: random.pick(machines),
    store: random.below(storeCount),
    seed: random.uint32(),
  }));
}

function attacks(
  { random, atMs, storeCount }: Stage,
  roles: { machine: number; accomplice: number; victim: number },
): Action[] {
  return ["outstays: with back-dated writes", "outstays: with back-dated orders"].map((name, at) => ({
    atMs: atMs + 1_900 + at * 800,
    kind: "attack",
    ...roles,
    store: random.chance(0.5) ? 0 : random.below(storeCount),
    name,
    seed: random.uint32(),
  }));
}
