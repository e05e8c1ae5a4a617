/**
 * Invalid requests, and texts that people read, in cases that lower layers do not show.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import type { LatticeClient } from "@lattice/api";
import { kvstoreV1 } from "@lattice/kvstore";
import { utf8 } from "@lattice/model";
import { openRuntime } from "../src/index.ts";

async function newNode(): Promise<LatticeClient> {
  const dataDirectory = mkdtempSync(join(tmpdir(), "lattice-names-"));
  const runtime = await openRuntime({ dataDirectory, listen: [{ host: "127.0.0.1" }], serve: false });
  onTestFinished(async () => {
    await runtime.close();
    rmSync(dataDirectory, { recursive: true });
  });
  return runtime.client;
}

async function intentionCount(client: LatticeClient, store: string): Promise<bigint> {
  return (await client.store.status({ store })).intentionCount;
}

test("names of stores and nodes must be one line without control characters", async () => {
  const client = await newNode();
  await client.store.create({ name: "notes" });
  for (const name of ["a\nb", "\0", "a\u0085"]) {
    for (const refused of [
      client.store.setName({ store: "notes", name }),
      client.store.create({ name }),
      client.node.setName({ name }),
    ])
      await expect(refused).rejects.toThrow(/one line without control characters$/);
  }
});

test("the name of a store can have at most 256 bytes", async () => {
  const client = await newNode();
  const longest = "ö".repeat(128);
  await client.store.create({ name: longest });
  const before = await intentionCount(client, longest);
  const refusal = { code: "invalid-argument", message: "the name has 257 bytes; the maximum is 256" };
  await expect(client.store.setName({ store: longest, name: `${longest}x` })).rejects.toMatchObject(refusal);
  await expect(client.store.create({ name: `${longest}x` })).rejects.toMatchObject(refusal);
  await expect(client.store.create({ name: `${longest}x`, parent: longest })).rejects.toMatchObject(refusal);
  expect(await intentionCount(client, longest)).toBe(before);
  expect((await client.store.list({})).stores.map(({ name }) => name)).toEqual([longest]);
});

test("a writer cannot rename a store, and the attempt writes nothing", async () => {
  const owner = await newNode();
  const writer = await newNode();
  await owner.store.create({ name: "ours" });
  const { token } = await owner.store.invite({ store: "ours" });
  for await (const _ of writer.node.join({ token }));
  const before = await intentionCount(writer, "ours");
  await expect(writer.store.setName({ store: "ours", name: "mine" })).rejects.toMatchObject({
    code: "permission-denied",
    message:
      "a writer cannot rename the store, which needs the role admin: ask an admin or an owner; if none is left, make a copy of your own",
  });
  expect(await intentionCount(writer, "ours")).toBe(before);
});

const LISTS = ["history", "log", "floating"] as const;

test.each(LISTS)("an invalid cursor for %s is rejected", async (list) => {
  const client = await newNode();
  await client.store.create({ name: "s" });
  for (const cursor of [
    new Uint8Array(3),
    new Uint8Array(8),
    new Uint8Array(8).fill(255),
    new Uint8Array(41),
  ]) {
    await expect(client.store[list]({ store: "s", cursor })).rejects.toMatchObject({
      code: "invalid-argument",
      message: "invalid cursor; pass `next` of the previous page",
    });
  }
});

test("the summary of a write distinguishes bytes from text that looks like them", async () => {
  const client = await newNode();
  await client.store.create({ name: "s" });
  const summaryOf = async (value: Uint8Array): Promise<string> => {
    const message = kvstoreV1.PutRequest.toBinary({ key: utf8("k"), value, if: [] });
    await client.dynamic.call({ store: "s", method: "Put", message });
    return (await client.store.history({ store: "s", limit: 1 })).intentions[0]!.summary;
  };
  expect(await summaryOf(utf8("00ff"))).toContain('"value":"00ff"');
  expect(await summaryOf(new Uint8Array([0, 255]))).toContain('"value":"0x00ff"');
  expect(await summaryOf(new Uint8Array(9).fill(255))).toContain('"value":"0xffffffffffffffff…"');
});

test("a program's root makes no account, and cannot take the name of a team in one", async () => {
  const { store, node } = await newNode();
  await store.create({ name: "cache" });
  await store.copy({ store: "cache", name: "spare" });
  const { state, unlistedTeams } = await node.getAccount({ refresh: true });
  expect([state, unlistedTeams.map(({ name }) => name)]).toEqual(["none", ["cache", "spare"]]);
  await store.create({ name: "notes", inAccount: true });
  await expect(store.create({ name: "notes" })).rejects.toMatchObject({ code: "already-exists" });
  await node.destroyTeam({ team: "spare" });
  expect(await node.getAccount({})).toMatchObject({
    teams: [{ name: "notes", plain: true }],
    unlistedTeams: [{ name: "cache" }],
  });
});

test("a root needs no phrase from a person who has one, but no account", async () => {
  const { store, node } = await newNode();
  await node.createPerson(await node.newPhrase({}));
  await store.create({ name: "notes", inAccount: true });
  expect(await node.getAccount({ refresh: true })).toMatchObject({
    state: "none",
    unlistedTeams: [{ name: "notes" }],
  });
  expect((await node.getStatus({})).person).toMatchObject({ hasPhrase: true, uncovered: [] });
});

test("a program's phrase replaces one that nobody has asked for", async () => {
  const { store, node } = await newNode();
  await store.create({ name: "notes", inAccount: true });
  const { phrase } = await node.newPhrase({});
  await node.createPerson({ phrase });
  expect(await node.confirmPhrase({ phrase })).toMatchObject({
    phraseSaved: true,
    teams: [{ name: "notes" }],
  });
});
