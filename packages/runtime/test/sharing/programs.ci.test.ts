/** Real processes that share a folder. The test's own process is one of them. */
import { spawnSync } from "node:child_process";
import { existsSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { kvstore, mapOf } from "@lattice/kvstore";
import { logstore } from "@lattice/logstore";
import { describe, expect, onTestFinished, test } from "vitest";
import { until } from "../../../../test/harness/until.ts";
import { folderDevice, openMap, type OpenMapOptions, type SharedMap } from "../../src/index.ts";
import { dataDirectory } from "../data-directories.ts";
import { keysOf, OFFLINE, Program, useBundle } from "./program.ts";

const UNKNOWN = { code: "unavailable", details: { outcome: "unknown" }, retry: false };

useBundle();

async function open(folder: string, options: OpenMapOptions = {}): Promise<SharedMap> {
  const map = await openMap(folder, { ...OFFLINE, ...options });
  onTestFinished(() => map.close());
  return map;
}

async function ownerAndGuest() {
  const folder = dataDirectory();
  const owner = await Program.withMap(folder);
  return { folder, owner, guest: await open(folder) };
}

test("first runs of a tool at the same time get one map, lose no write, and end", async () => {
  const folder = join(dataDirectory(), "new");
  const tools = [0, 1, 2].map(() => new Program(folder));
  await Promise.all(tools.map((tool) => tool.run("0")));
  const ids = await Promise.all(
    tools.map(async (tool, at) => {
      const id = await tool.run("open()");
      // Each ends at another time, so the others are in the middle of their writes.
      await tool.run(
        `(async () => { for (let n = 0; n <= ${at * 10}; n++) await map.set("${at} " + n, ""); })()`,
      );
      expect(await tool.end()).toBe(0);
      return id;
    }),
  );
  expect(existsSync(join(folder, "handles.sock"))).toBe(false);
  const map = await open(folder);
  expect(new Set(ids)).toEqual(new Set([map.id]));
  expect(await keysOf(map)).toHaveLength(1 + 11 + 21);
});

describe("when the owner closes", () => {
  test("it answers a write that has begun, and leaves a later one to the next owner", async () => {
    const { owner, guest } = await ownerAndGuest();
    await owner.run("hold()");
    const begun = guest.set("begun", "");
    await owner.run("held");
    await owner.run("void map.runtime.close()");
    const later = guest.set("later", "");
    await owner.run("release()");
    await Promise.all([begun, later]);
    expect(await keysOf(guest)).toEqual(["begun", "later"]);
    expect(guest.runtime.node.entries()).toHaveLength(1);
  });

  test("each of many writes happens once", async () => {
    const { folder, owner } = await ownerAndGuest();
    await using log = await folderDevice(folder, OFFLINE).create("log", { type: logstore });
    let ended: Promise<unknown> | undefined;
    const append = async (): Promise<void> => {
      for (let count = 0; count < 40; count++) {
        await log.client.append({ content: Uint8Array.of(count) });
        if (count === 5) ended ??= owner.end();
      }
    };
    await Promise.all([append(), append(), append(), append(), append()]);
    expect(await ended).toBe(0);
    expect((await log.client.read({})).entries).toHaveLength(200);
  });

  test("it does not wait for a guest that is suspended", async () => {
    const folder = dataDirectory();
    const owner = await open(folder);
    const guest = await Program.withMap(folder);
    await guest.run(
      `void setImmediate(() => { while (!process.getBuiltinModule("fs").existsSync(folder + "/go")); })`,
    );
    await owner.close();
    writeFileSync(join(folder, "go"), "");
    expect(await guest.run(`map.set("key", "value").then(() => map.get("key"))`)).toBe("value");
  });
});

describe("when the owner is killed", () => {
  test("a write that has begun fails with an unknown outcome, and is not sent again", async () => {
    const { owner, guest } = await ownerAndGuest();
    await guest.set("before", "");
    await owner.run("hold()");
    const failure = guest.set("begun", "").catch((error: unknown) => error);
    await owner.run("held");
    await owner.kill();
    expect(await failure).toMatchObject(UNKNOWN);
    await guest.set("later", "");
    expect(await keysOf(guest)).toEqual(["before", "later"]);
  });

  test.skipIf(process.platform !== "linux")("a busy guest's next write goes to the next owner", async () => {
    const { owner, guest } = await ownerAndGuest();
    // This process does not notice the end, because it handles no events meanwhile.
    const wait = `until [ $(ls /proc/${owner.pid}/task | wc -l) = 1 ] && grep -q zombie /proc/${owner.pid}/status; do :; done`;
    spawnSync("sh", ["-c", `kill -9 ${owner.pid}; ${wait}`]);
    await guest.set("key", "value");
    expect(await guest.get("key")).toBe("value");
  });

  test("while it starts, a waiting guest opens the map", async () => {
    const folder = dataDirectory();
    const owner = new Program(folder);
    const module = join(dataDirectory(), "never.mjs");
    writeFileSync(module, "await new Promise(() => {});");
    void owner.run(`open({ typeModules: [${JSON.stringify(module)}] })`);
    await until(() => existsSync(join(folder, "handles.sock")));
    const opening = open(folder);
    await owner.kill();
    expect(await keysOf(await opening)).toEqual([]);
  });

  test("a read that has begun is sent again", async () => {
    const { owner, guest } = await ownerAndGuest();
    await guest.set("key", "value");
    await owner.run("hold()");
    const read = guest.get("key");
    await owner.run("held");
    await owner.kill();
    expect(await read).toBe("value");
  });

  test("a watch misses nothing, also if its program was busy while the next owner wrote", async () => {
    const folder = dataDirectory();
    const owner = await Program.withMap(folder);
    const watcher = await Program.withMap(folder);
    await owner.run(`map.set("kept", "1").then(() => map.set("gone", "1"))`);
    await watcher.run(`globalThis.seen = new Map(); void (async () => {
      for await (const { key, value } of map.watch()) value === undefined ? seen.delete(key) : seen.set(key, value);
    })()`);
    await until(async () => (await watcher.run("seen.size")) === 2);
    await watcher.run(
      `void setImmediate(() => { while (!process.getBuiltinModule("fs").existsSync(folder + "/go")); })`,
    );
    await owner.kill();
    const next = await open(folder);
    await next.delete("gone");
    await next.set("new", "2");
    writeFileSync(join(folder, "go"), "");
    await until(async () =>
      expect(await watcher.run("Object.fromEntries(seen)")).toEqual({ kept: "1", new: "2" }),
    );
  });

  test("two guests go on, and one of them runs the node", async () => {
    const { folder, owner, guest } = await ownerAndGuest();
    await using other = await folderDevice(folder, OFFLINE).open(undefined, { type: kvstore });
    expect(() => guest.runtime).toThrow("another program runs the node");
    await owner.kill();
    await guest.get("key");
    await guest.set("key", "1");
    await guest.close();
    expect(await mapOf(other.client).get("key")).toBe("1");
  });
});

test("the owner finishes the write of a guest that was killed, and goes on", async () => {
  const folder = dataDirectory();
  const owner = await Program.withMap(folder);
  const guest = await Program.withMap(folder);
  await owner.run("hold()");
  void guest.run(`map.set("key", "value")`);
  await owner.run("held");
  await guest.kill();
  await owner.run("release()");
  await until(async () => (await owner.run(`map.get("key")`)) === "value");
  expect(await owner.end()).toBe(0);
});

describe("a guest that cannot take over", () => {
  test("does not create a deleted folder again", async () => {
    const folder = dataDirectory();
    const owner = await Program.withMap(folder);
    const guest = await openMap(folder, OFFLINE);
    rmSync(folder, { recursive: true });
    await owner.kill();
    await expect(guest.get("key")).rejects.toThrow("was deleted or replaced");
    await expect(guest.close()).rejects.toMatchObject({ code: "failed-precondition" });
    expect(existsSync(folder)).toBe(false);
  });
});

test("a signal ends the opening of a folder whose owner is suspended", async () => {
  const folder = dataDirectory();
  const owner = await Program.withMap(folder);
  process.kill(owner.pid, "SIGSTOP");
  const soon = () => ({ signal: AbortSignal.timeout(300) });
  await expect(open(folder, soon())).rejects.toMatchObject({ code: "timeout" });
  const opening = folderDevice(folder, OFFLINE).open(undefined, { type: kvstore, ...soon() });
  await expect(opening).rejects.toMatchObject({ code: "timeout" });
  process.kill(owner.pid, "SIGCONT");
  expect(await keysOf(await open(folder))).toEqual([]);
});
