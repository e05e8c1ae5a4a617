/** Members that are neither healthy nor dead. */
import { setTimeout as delay } from "node:timers/promises";
import type { MemberProcess } from "../../../../packages/proof/testkit/src/clusters/index.ts";
import type { ChaosWorld } from "../chaos-world.ts";
import {
  canDelayDisks,
  delayDisk,
  FOREVER_MS,
  SYNCS,
  WRITES_AND_SYNCS,
  type DiskDelay,
} from "../delay-disk.ts";
import type { Draw, Fault, Undo } from "./fault.ts";
import { release, takeTarget } from "./target.ts";

const DELAYS_MS = [50, 300, 700, 1_500, 4_000];
const RUN_MS = 20;
const WAITS_MS = [80, 300, 700];

/** One time in four, it hits all members, as a shared disk would. */
export const slowDisk: Fault = {
  name: "slow-disk",
  weight: 3,
  sparesLeases: true,
  async begin(world, draw) {
    if (!canDelayDisks) return undefined;
    const ms = DELAYS_MS[draw.pick(DELAYS_MS.length)]!;
    const members = await takeTargets(world, draw, draw.pick(4) === 0 ? world.size : 1);
    return delayDisks(world, members, {
      calls: WRITES_AND_SYNCS,
      ms,
      what: `delay each write and sync by ${ms} ms`,
    });
  },
};

export const stalledDisk: Fault = {
  name: "stalled-disk",
  weight: 3,
  sparesLeases: true,
  async begin(world, draw) {
    if (!canDelayDisks) return undefined;
    const calls = draw.pick(2) === 0 ? SYNCS : WRITES_AND_SYNCS;
    return delayDisks(world, await takeTargets(world, draw, 1), {
      calls,
      ms: FOREVER_MS,
      what: `stall ${calls}`,
    });
  },
};

/** The process runs only in short slices, as under a tight quota. */
export const slowProcessor: Fault = {
  name: "slow-processor",
  weight: 2,
  async begin(world, draw) {
    const waitMs = WAITS_MS[draw.pick(WAITS_MS.length)]!;
    const member = await takeTarget(world, draw);
    if (member === undefined) return undefined;
    world.note(`let ${member.name} run for ${RUN_MS} of every ${RUN_MS + waitMs} ms`);
    const over = new AbortController();
    const slicing = slice(member, waitMs, over.signal);
    return async () => {
      over.abort();
      await slicing;
      world.note(`let ${member.name} run freely`);
      release(world, member);
    };
  },
};

async function slice(member: MemberProcess, waitMs: number, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    member.pause();
    await delay(waitMs);
    member.resume();
    await delay(RUN_MS);
  }
}

async function takeTargets(world: ChaosWorld, draw: Draw, count: number): Promise<MemberProcess[]> {
  const members = await Promise.all(Array.from({ length: count }, () => takeTarget(world, draw)));
  return members.filter((member) => member !== undefined);
}

async function delayDisks(
  world: ChaosWorld,
  members: readonly MemberProcess[],
  how: DiskDelay & { readonly what: string },
): Promise<Undo | undefined> {
  if (members.length === 0) return undefined;
  const names = members.map(({ name }) => name).join(" ");
  world.note(`${how.what} at ${names}`);
  const ends = await Promise.all(members.map(({ pid }) => delayDisk(pid, how)));
  return async () => {
    await Promise.all(ends.map((end) => end()));
    world.note(`restore the disk of ${names}`);
    release(world, ...members);
  };
}
