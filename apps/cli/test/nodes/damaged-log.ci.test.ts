/**
 * A log is damaged while its node is stopped. The node reports this and repairs the log from a peer.
 */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import {
  expectRefusal,
  expectSame,
  expectVerified,
  IN_PROCESS,
  startNode,
  startPair,
  type Daemon,
} from "../../../../test/harness/daemons/index.ts";

const COUNT = 200;
const keys = Array.from({ length: COUNT }, (_, at) => `key-${at}`);

function valueOf(key: string): string {
  return `${key} has this value; `.repeat(10);
}

function logOf(node: Daemon, store: string): string {
  return join(node.dataDirectory, "stores", store, "intentions", "log.db");
}

/** Overwrites bytes wherever the text occurs. */
function damage(file: string, text: string): void {
  const bytes = readFileSync(file);
  let found = 0;
  for (let at = bytes.indexOf(text); at >= 0; at = bytes.indexOf(text, at + 1)) {
    bytes.fill("X", at, at + 8);
    found += 1;
  }
  expect(found, `${text} in ${file}`).toBeGreaterThan(0);
  // A running node has the file mapped, so it must keep its size.
  writeFileSync(file, bytes, { flag: "r+" });
}

/** Returns the id of the only root store. */
async function writeAll(node: Daemon): Promise<string> {
  const script = keys.map((key) => `put ${key} '${valueOf(key)}'\n`).join("");
  expect(await node.run(["-"], script)).toMatchObject({ code: 0, err: "" });
  const { store } = await node.json<{ store: { id: string } }>("store", "status");
  // The name of its directory has dashes.
  return store.id.replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
}

async function startWritten(): Promise<{ node: Daemon; store: string }> {
  const node = await startNode(IN_PROCESS);
  await node.answer("store", "create", "--root");
  return { node, store: await writeAll(node) };
}

async function expectAll(node: Daemon): Promise<void> {
  const { out, err } = await node.run(["-"], keys.map((key) => `get ${key}\n`).join(""));
  expect(err).toBe("");
  expect(out).toBe(keys.map((key) => `${valueOf(key)}\n`).join(""));
}

it("damaged records of a log are reported, and a rebuild restores them from a peer", async () => {
  const [node, peer] = await startPair(IN_PROCESS);
  const store = await writeAll(node);
  await expectSame(node, peer);
  await node.stop();
  for (const key of ["key-20", "key-100", "key-101"]) damage(logOf(node, store), valueOf(key));
  await node.start();

  const damaged = await node.run(["history", "key-100"]);
  expectRefusal(
    damaged,
    "log.db",
    "table witness, key 00000000000000",
    'run "store rebuild"',
    "from other members",
  );
  const verified = await node.run(["store", "verify", "--json"]);
  expect(verified.code).toBe(1);
  const { problems } = JSON.parse(verified.out) as { problems: string[] };
  expect(problems.join("\n")).toContain("witness ");
  expect(JSON.parse(verified.err)).toMatchObject({ error: { message: expect.stringContaining("problem") } });

  const { lost } = await node.json<{ lost: string[] }>("store", "rebuild");
  expect(lost.filter((line) => line.startsWith("witness "))).toHaveLength(3);
  await expectSame(node, peer);
  await expectAll(node);
  await expectVerified(node);
  await node.answer("put", "after", "the rebuild");
  await expectSame(node, peer);
  expect((await peer.json<{ forks: unknown[] }>("debug", "forks")).forks).toEqual([]);
  expect(readFileSync(`${logOf(node, store)}.damaged-1`).length, "kept aside").toBeGreaterThan(0);
});

it("a log that is not a database is reported, and the other stores of the node stay available", async () => {
  const { node, store } = await startWritten();
  await node.answer("store", "create", "other", "--root");
  await node.answer("put", "a", "1", "--store", "other");
  await node.stop();
  const log = logOf(node, store);
  const sound = readFileSync(log);
  writeFileSync(log, Buffer.alloc(sound.length, "not a database "));
  await node.start();
  expect(await node.answer("get", "a", "--store", "other")).toBe("1");
  expectRefusal(await node.run(["get", "key-1", "--store", store]), "the store is not open", log);
  const { warnings } = await node.json<{ warnings: string[] }>("node", "status");
  expect(warnings).toEqual([expect.stringContaining(log)]);
  const list = await node.json<{ stores: { problem: string }[] }>("store", "list");
  expect(list.stores.map(({ problem }) => problem).filter(Boolean)).toEqual([expect.stringContaining(log)]);

  await node.stop();
  writeFileSync(log, sound);
  await node.start();
  const values = await node.run(["-", "--store", store], keys.map((key) => `get ${key}\n`).join(""));
  expect(values.out).toBe(keys.map((key) => `${valueOf(key)}\n`).join(""));
});

it("a missing or empty log is reported and not replaced by a new one", async () => {
  const { node, store } = await startWritten();
  await node.stop();
  const log = logOf(node, store);
  const sound = readFileSync(log);
  for (const remains of [undefined, Buffer.alloc(0)]) {
    if (remains === undefined) rmSync(log);
    else writeFileSync(log, remains);
    await node.start();
    expectRefusal(
      await node.run(["get", "key-1", "--store", store]),
      "the store is not open",
      `${log} is gone`,
    );
    for (const command of [
      ["store", "rebuild"],
      ["get", "key-1"],
    ])
      expectRefusal(
        await node.run([...command, "--store", store]),
        `${log} is gone`,
        '"team join LINK"',
        '"store import BACKUP"',
      );
    await node.stop();
  }
  writeFileSync(log, sound);
  await node.start();
  await expectAll(node);
});

it("a changed value in the state is never shown, and the node repairs it, stopped or running", async () => {
  const { node, store } = await startWritten();
  const state = join(node.dataDirectory, "stores", store, "state", "state.db");
  await node.stop();
  damage(state, "key-77 has this value");
  await node.start();
  await expectAll(node);

  const damageRunning = async (): Promise<void> => {
    await node.stop();
    await node.start();
    damage(state, "key-78 has this value");
  };
  await damageRunning();
  expect(await node.answer("get", "key-78")).toBe(valueOf("key-78").trim());
  await damageRunning();
  await expectAll(node);
  await damageRunning();
  expectRefusal(
    await node.run(["store", "verify"]),
    /state\.db .* is damaged: .* it is rebuilt from the log/,
  );
  await expectVerified(node);
});
