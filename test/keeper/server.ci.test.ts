/** A keeper in a process of its own, on a server that fails it. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { KeeperDaemon } from "../harness/daemons/keeper-daemon.ts";
import { freePort } from "../harness/free-port.ts";
import { temporaryDirectory } from "../harness/temporary-directory.ts";
import { until } from "../harness/until.ts";
import { mayMount, NAME_SPACE } from "../harness/mount.ts";
import { IN_PROCESS, newKeeper, startNode, type Daemon } from "../harness/daemons/index.ts";

async function started<Started extends Daemon>(daemon: Started, ...flags: string[]): Promise<Started> {
  onTestFinished(() => daemon.kill());
  await daemon.start(...flags);
  return daemon;
}

async function founder(token: string): Promise<Daemon> {
  const ann = await startNode(IN_PROCESS);
  await ann.answer("store", "create", "team", "--root", "--encrypt");
  await ann.answer("keeper", "add", token);
  return ann;
}

it.each<[string, (path: string) => void]>([
  [
    "damaged",
    (path) =>
      writeFileSync(
        path,
        readFileSync(path).map((byte, at) => byte ^ Number(at === 7)),
      ),
  ],
  ["missing", (path) => rmSync(path)],
])("a keeper whose key is %s never starts as another", async (_, harm) => {
  const keeper = await started(newKeeper(IN_PROCESS));
  const path = join(keeper.dataDirectory, "keeper.key");
  const key = readFileSync(path);
  await keeper.stop();
  harm(path);
  await keeper.start();
  await keeper.stop();
  expect([readFileSync(path), await keeper.errors]).toEqual([
    key,
    expect.stringContaining("keeper.key was damaged or missing"),
  ]);
  for (const name of ["keys.json", "keys.json.spare"]) rmSync(join(keeper.dataDirectory, name));
  harm(path);
  expect(await keeper.run(["keeper", "--listen", "127.0.0.1:0", "--no-browsers"])).toMatchObject({
    code: 1,
    err: expect.stringMatching(/^error: .*keeper.key is damaged or missing.*restore it from the backup.*\n$/),
  });
});

it.runIf(mayMount)(
  "a keeper begins neither its data nor a backup on a disk that is not mounted",
  async () => {
    const disk = temporaryDirectory();
    const table = join(temporaryDirectory(), "fstab");
    writeFileSync(table, `/dev/sdb ${disk} ext4 nofail\n`);
    const wrapper = [...NAME_SPACE, "sh", "-c", `mount --bind '${table}' /etc/fstab && exec "$@"`, "sh"];
    const keeper = new KeeperDaemon({ directory: temporaryDirectory(), wrapper });
    const words = ["keeper", "--listen", "127.0.0.1:0", "--no-browsers"];
    for (const flag of ["--data", "--backup"]) {
      const { code, err } = await keeper.runProcess([...words, flag, join(disk, "keeper")]);
      expect([code, err]).toEqual([1, expect.stringContaining(`${disk} is not mounted`)]);
    }
    expect(readdirSync(disk)).toEqual([]);
  },
);

it.runIf(mayMount)(
  "a keeper on a full disk says so, starts after a kill, serves what it has, and goes on when there is room",
  async () => {
    const disk = temporaryDirectory();
    const holder = spawn(NAME_SPACE[0], [
      ...NAME_SPACE.slice(1),
      "sh",
      "-c",
      `mount -t tmpfs -o size=96m tmpfs '${disk}' && echo && cat`,
    ]);
    onTestFinished(() => void holder.stdin.end());
    await once(holder.stdout, "data");
    const outside = `/proc/${holder.pid}/root${disk}`;
    const port = await freePort();
    const wrapper = ["nsenter", `--target=${holder.pid}`, "--user", "--mount", "--preserve-credentials"];
    const keeper = await started(
      new KeeperDaemon({ directory: join(disk, "keeper"), wrapper, flags: ["--metrics", `${port}`] }),
    );
    const ann = await founder(await keeper.answer("keeper", "token", "acme", "--data", `${outside}/keeper`));
    await ann.answer("store", "create", "notes");
    await ann.answer("put", "before", "v", "--store", "notes", "--wait", "keeper");
    await keeper.kill();
    expect(() => writeFileSync(`${outside}/other`, Buffer.alloc(96 << 20))).toThrow("ENOSPC");

    await keeper.start();
    expect((await fetch(`http://127.0.0.1:${port}/health`)).status).toBe(503);
    await until(async () => {
      await ann.answer("put", "after", "v", "--store", "notes");
      expect((await ann.run(["node", "status"])).out).toContain(
        "because its disk is full: tell its operator",
      );
    });
    rmSync(`${outside}/other`);
    await until(() => ann.answer("store", "wait", "keeper", "--store", "notes"));
    await keeper.stop();
    expect(await keeper.errors).toContain("the disk is full");
  },
);

it("a team with many stores leaves descriptors for another, and no member sees a path of the server", async () => {
  const keeper = await started(
    new KeeperDaemon({ directory: temporaryDirectory(), wrapper: ["prlimit", "--nofile=256"] }),
  );
  const large = await founder(await keeper.token("large"));
  for (let at = 0; at < 40; at++) await large.answer("store", "create", `child${at}`, "--parent", "team");
  await large.run(["store", "sync", "--store", "team"]);
  const small = await founder(await keeper.token("small"));
  await small.answer("put", "key", "v", "--wait", "keeper");
  await keeper.stop();
  expect(await keeper.errors).not.toMatch(/too many open files|EMFILE/);
  expect(JSON.stringify(await large.run(["node", "doctor"]))).not.toContain(keeper.dataDirectory);
});
