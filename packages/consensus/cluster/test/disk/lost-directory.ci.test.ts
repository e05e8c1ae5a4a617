/** Directories that vanish, as a whole or in part. */
import { cpSync, mkdirSync, readdirSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { LocalCluster } from "../../../../../test/harness/clusters/local-cluster.ts";
import { expectKey, startWithKey } from "../moves/moving.ts";

const LOST = "was unmounted, removed or replaced while its member ran";

async function expectToEnd(cluster: LocalCluster, name: string): Promise<void> {
  const ended = await cluster.clock.hurry(cluster.get(name).member.ended);
  expect(ended).toMatchObject({ reason: "failed", message: expect.stringContaining(LOST) });
}

function loseLogAndState(directory: string): void {
  for (const part of ["log", "state"]) rmSync(join(directory, part), { recursive: true });
}

test.each([
  ["removed", () => {}],
  ["unmounted", (path: string) => mkdirSync(path)],
])("an idle cluster of one whose directory is %s stops, and does not begin again", async (_, leave) => {
  await using cluster = await startWithKey(1);
  const path = cluster.directoryOf("m1");
  const disk = cluster.directoryOf("disk");
  renameSync(path, disk);
  leave(path);
  await expectToEnd(cluster, "m1");
  await expect(cluster.start("m1")).rejects.toThrow(LOST);
  expect(readdirSync(path)).toEqual(["recovery.json"]);
  rmSync(path, { recursive: true });
  renameSync(disk, path);
  await cluster.start("m1");
  await expectKey(cluster);
});

test("a member whose directory is swapped stops, and leaves the other one alone", async () => {
  await using cluster = await startWithKey(1);
  const path = cluster.directoryOf("m1");
  const copy = cluster.directoryOf("copy");
  await cluster.stop("m1");
  cpSync(path, copy, { recursive: true });
  const names = readdirSync(copy, { recursive: true });
  await cluster.start("m1");
  await cluster.leader();
  renameSync(path, cluster.directoryOf("old"));
  renameSync(copy, path);
  await expectToEnd(cluster, "m1");
  expect(readdirSync(path, { recursive: true })).toEqual(names);
});

test("a cluster of one that has lost its log and state does not begin again", async () => {
  await using cluster = await startWithKey(1);
  await cluster.stop("m1");
  loseLogAndState(cluster.directoryOf("m1"));
  await expect(cluster.start("m1")).rejects.toThrow(
    "log is missing or empty, but this member has run before",
  );
});

test("a member that has lost its log and state never votes under its id", async () => {
  await using cluster = await startWithKey();
  const { id } = cluster.get("m3").member;
  await cluster.stop("m3");
  loseLogAndState(cluster.directoryOf("m3"));
  expect((await cluster.clock.hurry(cluster.start("m3"))).member.id).not.toBe(id);
  await expectKey(cluster);
});
