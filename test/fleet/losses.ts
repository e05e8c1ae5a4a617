/** Disks that are wiped or unmounted under running processes. Each loss lasts at least until the keeper has told of it. */
import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { HONEST, sql } from "../harness/engines/index.ts";
import { MEMORY_BUCKET_PATH, memoryBucket } from "../harness/engines/memory-bucket.ts";
import type { Machine } from "../harness/fleet/machine.ts";
import { until } from "../harness/until.ts";
import type { Scene } from "./scene.ts";

const LEASE_MS = 10_000;

const HARMS = {
  "wiped while it runs": wipeDirectory,
  "left without the disk of its caches": unmountCaches,
  "led to an empty database": unmountDatabase,
  "led to an empty bucket": unmountBucket,
};

export type Loss = keyof typeof HARMS;

export const LOSSES = Object.keys(HARMS) as readonly Loss[];

export function isLoss(fault: string): fault is Loss {
  return fault in HARMS;
}

export function lose(scene: Scene, machine: Machine, loss: Loss): Promise<void> {
  return HARMS[loss](scene, machine);
}

async function wipeDirectory({ pause, random }: Scene, machine: Machine): Promise<void> {
  // The process may create files meanwhile, which makes a deletion fail.
  await until(() => {
    for (const name of readdirSync(machine.dataDirectory))
      rmSync(join(machine.dataDirectory, name), { recursive: true, force: true });
    return true;
  });
  await untilSaid([machine], "keeper.key is damaged or gone");
  await pause(random(LEASE_MS));
  await machine.kill();
  machine.wipe();
  await machine.start();
}

/** An empty disk first hides the caches, and its own go when it is unmounted. Each machine has a mount namespace. */
async function unmountCaches({ fleet, pause, random }: Scene, machine: Machine): Promise<void> {
  const caches = join(machine.dataDirectory, "cache");
  const enter = [`--target=${machine.pid}`, "--user", "--mount", "--preserve-credentials"];
  const warningCount = (): number =>
    readFileSync(fleet.logFile, "utf8").split("was emptied or unmounted").length - 1;

  for (const command of [
    ["mount", "-t", "tmpfs", "tmpfs", caches],
    ["umount", "--lazy", caches],
  ]) {
    const count = warningCount();
    execFileSync("nsenter", [...enter, ...command]);
    await until(() => warningCount() > count);
    // The next loss shows only once the process has written its note again.
    await until(() => existsSync(`/proc/${machine.pid}/root${caches}/README`));
    await pause(random(LEASE_MS));
    // The disk below must be empty when it shows again. The mount hides it only from the machine.
    for (const name of command[0] === "mount" ? readdirSync(caches) : [])
      rmSync(join(caches, name), { recursive: true, force: true });
  }
}

async function unmountDatabase({ fleet, pause, random }: Scene): Promise<void> {
  await sql(fleet.databaseUrl, "alter schema lattice rename to unmounted");
  await untilSaid(fleet.machines, "has lost the keeper's data");
  await pause(random(LEASE_MS));
  await sql(fleet.databaseUrl, "alter schema unmounted rename to lattice");
}

async function unmountBucket({ fleet, pause, random }: Scene): Promise<void> {
  const front = fleet.bucket!;
  const empty = memoryBucket();
  const { pathname } = new URL(front.url);
  front.behaviour = (request) =>
    empty({ ...request, path: request.path.replace(pathname, MEMORY_BUCKET_PATH) });
  await untilSaid(fleet.machines, "has lost keeper.json");
  await pause(random(LEASE_MS));
  front.behaviour = HONEST;
}

async function untilSaid(machines: readonly Machine[], text: string): Promise<void> {
  for (const machine of machines) await until(async () => expect(await machine.health()).toContain(text));
}
