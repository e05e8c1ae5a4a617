/** Takes the directories of Lattice's members away. No member may continue with an empty one. */
import { mkdirSync, renameSync, rmSync } from "node:fs";
import type { MemberProcess } from "../../../../packages/proof/testkit/src/clusters/index.ts";
import { until } from "../../../harness/until.ts";
import type { ChaosWorld } from "../chaos-world.ts";
import type { Fault } from "./fault.ts";
import { release, takeTarget } from "./target.ts";

/** The member must stop, and refuse to start at the empty path. */
export const unmount: Fault = {
  name: "unmount",
  weight: 1,
  isAlone: true,
  async begin(world, draw) {
    if (!(await isServing(world))) return undefined;
    const member = await takeTarget(world, draw);
    if (member === undefined) return undefined;
    world.note(`unmount the disk of ${member.name}`);
    const putBack = hideDirectory(world, member);
    await expectEnd(world, member);
    if (isInitial(world, member)) {
      member.start();
      await expectEnd(world, member);
    }
    return async () => {
      world.note(`mount the disk of ${member.name}`);
      await member.end("SIGKILL");
      putBack();
      member.start();
      release(world, member);
    };
  },
};

/** A majority starts with empty directories while the others are down. The data returns afterwards, for the checks. */
export const wipe: Fault = {
  name: "wipe",
  weight: 1,
  isAlone: true,
  async begin(world) {
    if (!(await isServing(world))) return undefined;
    const members = [...world.members];
    // All initial members together may found a new cluster.
    const count = Math.min(Math.floor(world.size / 2) + 1, world.size - 1);
    const wiped = members.filter((member) => isInitial(world, member)).slice(0, count);
    for (const { name } of members) world.busy.add(name);
    world.note(`kill -9 all, and wipe ${wiped.map(({ name }) => name).join(" ")}`);
    await Promise.all(members.map((member) => member.end("SIGKILL")));
    const putBacks = wiped.map((member) => hideDirectory(world, member));
    await Promise.all(wiped.map(startEmpty));
    return async () => {
      const leader = await world.cluster.maybeLeader();
      if (leader !== undefined) world.faults.push(`${leader.name} leads a cluster of wiped members`);
      world.note("start all with their data");
      await Promise.all(wiped.map((member) => member.end("SIGKILL")));
      for (const putBack of putBacks) putBack();
      for (const member of members) member.start();
      release(world, ...members);
    };
  },
};

/** A member that is still starting has no directory to lose. */
async function isServing({ cluster, members, busy }: ChaosWorld): Promise<boolean> {
  if (cluster.program.name !== "lattice") return false;
  const results = await Promise.allSettled(members.map((member) => cluster.untilServing(member)));
  return busy.size === 0 && results.every(({ status }) => status === "fulfilled");
}

function isInitial({ size }: ChaosWorld, { name }: MemberProcess): boolean {
  return Number(name.slice(1)) <= size;
}

/** Leaves an empty directory at the path, and returns a function that undoes this. */
function hideDirectory({ disks }: ChaosWorld, { name, dataDirectory }: MemberProcess): () => void {
  if (disks !== undefined) return disks.cover(name);
  const hidden = `${dataDirectory}-hidden`;
  renameSync(dataDirectory, hidden);
  mkdirSync(dataDirectory, { recursive: true });
  return () => {
    rmSync(dataDirectory, { recursive: true });
    renameSync(hidden, dataDirectory);
  };
}

async function expectEnd(world: ChaosWorld, member: MemberProcess): Promise<void> {
  await until(() => !member.isRunning);
  const last = member.output.trimEnd().split("\n").at(-1)!;
  if (!last.includes("was unmounted, removed or replaced"))
    world.faults.push(`${member.name} did not report its lost directory: ${last}`);
}

/** It may also exit, because a removed member that still runs remembers it. */
async function startEmpty(member: MemberProcess): Promise<void> {
  const { length } = member.output;
  member.start();
  await until(() => !member.isRunning || member.output.includes("needs all initial members", length));
}
