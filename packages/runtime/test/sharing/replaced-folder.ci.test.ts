/** A folder is deleted or restored from a backup while a program has a map in it. */
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { kvstore, mapOf } from "@lattice/kvstore";
import { expect, onTestFinished, test } from "vitest";
import { folderDevice, openMap } from "../../src/index.ts";
import { dataDirectory } from "../data-directories.ts";
import { keysOf, OFFLINE, Program, useBundle } from "./program.ts";

const REPLACED = { message: expect.stringContaining("was deleted, moved or replaced while in use") };
const REFUSED = { code: "failed-precondition", details: { cause: "replaced" } };
const LOCAL = { ...OFFLINE, listen: [{ host: "127.0.0.1" }] };

useBundle();

function scene() {
  const cwd = dataDirectory();
  return { folder: join(cwd, "data"), sh: (line: string) => void execFileSync("sh", ["-c", line], { cwd }) };
}

test.each(["cp -r backup/. data", "rm -r data/stores && cp -r backup/stores data"])(
  "after %s, writes and close fail, and the backup works",
  async (restore) => {
    const { folder, sh } = scene();
    {
      await using map = await openMap(folder, OFFLINE);
      await map.set("old", "yes");
    }
    sh("cp -r data backup");
    const owner = await Program.withMap(folder);
    // So much is merged into the databases, which the backup then shortens.
    await owner.run(
      `Promise.all(Array.from({ length: 40 }, (_, n) => map.set("" + n, "x".repeat(100_000))))`,
    );
    sh(restore);

    for (const key of ["7", "new"])
      await expect(owner.run(`map.set("${key}", "")`)).rejects.toMatchObject(REPLACED);
    await expect(owner.run("map.close()")).rejects.toMatchObject(REPLACED);
    await using map = await openMap(folder, OFFLINE);
    await map.set("next", "yes");
    expect(await keysOf(map)).toEqual(["next", "old"]);
  },
);

test("another program uses the backup while the first still runs", async () => {
  const { folder, sh } = scene();
  await (await openMap(folder, OFFLINE)).close();
  sh("cp -r data backup");
  const former = await Program.withMap(folder);
  await former.run('map.set("later", "")');
  sh("mv data old && mv backup data");

  await using map = await openMap(folder, OFFLINE);
  await map.set("next", "");
  await expect(former.run('map.set("lost", "")')).rejects.toBeDefined();
  await expect(former.run("map.close()")).rejects.toMatchObject(REPLACED);
  // The lock and the socket of the new owner are still there.
  await former.run("open()");
  await former.run('map.set("shared", "")');
  expect(await keysOf(map)).toEqual(["next", "shared"]);
});

test("after a deletion, no peer gets a write, and nothing brings the folder back", async () => {
  const { folder, sh } = scene();
  const map = await openMap(folder, LOCAL);
  const peer = await openMap(dataDirectory(), { ...LOCAL, invite: await map.invite() });
  onTestFinished(() => peer.close());
  await map.set("old", "yes");
  await map.confirmed();
  sh("rm -r data");

  await expect(map.set("new", "yes")).rejects.toMatchObject(REPLACED);
  await expect(map.close()).rejects.toMatchObject(REPLACED);
  expect([await keysOf(peer), existsSync(folder)]).toEqual([["old"], false]);
});

/** The backup is made while the owner runs, and lacks the guest's write. */
async function guestAfter(restore: string, { isTeam = false } = {}) {
  const { folder, sh } = scene();
  const owner = await Program.withMap(folder);
  const guest = await openMap(folder, OFFLINE);
  if (isTeam) await (await guest.child("team-data", { type: kvstore, create: true })).close();
  await guest.set("old", "");
  sh("mkdir backup && cp -r data/identity.key data/meta.* data/stores backup");
  await guest.set("lost", "");
  sh(restore);
  return { folder, owner, guest };
}

test.each([
  ["rm -r data && cp -r backup data", "closes"],
  ["cp -r backup/. data", "has a successor"],
])("after %s, a guest whose owner %s does not go on in the backup", async (restore, how) => {
  const { folder, owner, guest } = await guestAfter(restore);
  await using successor = how === "has a successor" ? await openMap(folder, OFFLINE) : undefined;
  // This write has the sequence number of the lost one.
  await successor?.set("old", "again");
  if (how === "closes") await expect(owner.run("map.close()")).rejects.toMatchObject(REPLACED);
  await owner.kill();

  await expect(guest.get("lost")).rejects.toMatchObject(REFUSED);
  await expect(guest.set("next", "")).rejects.toMatchObject(REFUSED);
  await expect(guest.close()).rejects.toMatchObject(REFUSED);
  await using map = await openMap(folder, OFFLINE);
  expect(await keysOf(map)).toEqual(["old"]);
});

test("a guest notices that a backup lacks its write to the data child of a team", async () => {
  const { owner, guest } = await guestAfter("cp -r backup/. data", { isTeam: true });
  await owner.kill();
  await expect(guest.get("lost")).rejects.toMatchObject(REFUSED);
  await expect(guest.close()).rejects.toMatchObject(REFUSED);
});

test("after a restore, the close of a guest fails", async () => {
  const { guest } = await guestAfter("cp -r backup/. data");
  await expect(guest.close()).rejects.toMatchObject(REFUSED);
});

test.each(["owner", "guest"])("each handle of the %s fails to close in a deleted folder", async (role) => {
  const { folder, sh } = scene();
  const map = await openMap(folder, OFFLINE);
  const device = folderDevice(folder, OFFLINE);
  const top = role === "owner" ? map : await device.create("first", { type: kvstore });
  const child = await top.createChild("child", { type: kvstore });
  const last = await top.createChild("last", { type: kvstore });
  await mapOf(child.client).set("lost", "");
  sh("rm -r data");
  for (const handle of [child, top, last, map]) await expect(handle.close()).rejects.toMatchObject(REFUSED);
});
