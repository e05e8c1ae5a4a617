/** "In sync" is a promise. These tests use real nodes with real sockets. */
import { randomBytes } from "node:crypto";
import { methodsOfStore, uploadFile } from "@lattice/api";
import { KvStoreClient } from "@lattice/kvstore";
import { utf8 } from "@lattice/model";
import { expect, it, onTestFinished } from "vitest";
import { until } from "../../../test/harness/until.ts";
import { openRuntime, type Runtime } from "../src/index.ts";
import { dataDirectory } from "./data-directories.ts";

async function open(directory = dataDirectory()): Promise<Runtime> {
  const runtime = await openRuntime({
    dataDirectory: directory,
    listen: [{ host: "127.0.0.1" }],
    serve: false,
  });
  onTestFinished(() => runtime.close());
  return runtime;
}

/** Ann and ben share "team" and its child "docs", and are in sync. */
async function team() {
  const directories = { ann: dataDirectory(), ben: dataDirectory() };
  const [ann, ben] = await Promise.all([open(directories.ann), open(directories.ben)]);
  await ben.client.node.setName({ name: "ben" });
  await ann.client.store.create({ name: "team" });
  await ann.client.store.create({ name: "docs", parent: "team" });
  const { token } = await ann.client.store.invite({ store: "team" });
  for await (const _ of ben.client.node.join({ token }));
  for (const each of [ann, ben]) await until(async () => expect(await isInSync(each)).toBe(true));
  return { ann, ben, directories };
}

async function isInSync({ client }: Runtime): Promise<boolean> {
  return (await client.node.attention({})).inSync;
}

async function needs({ client }: Runtime): Promise<string[]> {
  const { concerns } = await client.node.attention({});
  return concerns.filter(({ verdict }) => ["problem", "warning"].includes(verdict)).map(({ text }) => text);
}

function keysOf({ client }: Runtime, store: string) {
  return methodsOfStore(client, { store, service: KvStoreClient });
}

it("says once that a store with one member exists only here, and never that it is in sync", async () => {
  const ann = await open();
  expect(await isInSync(ann)).toBe(false);
  await ann.client.store.create({ name: "team" });
  await ann.client.store.create({ name: "docs", parent: "team" });
  const file = await uploadFile(ann.client, { store: "docs", content: [randomBytes(200_000)] });
  await keysOf(ann, "docs").put({ key: utf8("a"), file });
  const { concerns, inSync, inSyncRoots } = await ann.client.node.attention({});
  expect(concerns.filter(({ storeId }) => storeId.length > 0)).toMatchObject([
    { kind: "alone", verdict: "note" },
  ]);
  expect([inSync, inSyncRoots]).toEqual([false, []]);
});

it.each(["team", "docs"])("is not in sync while a member lacks a write to %s", async (store) => {
  const { ann, ben } = await team();
  for (let count = 0; count < 3; count++) {
    const key = utf8(`key ${count}`);
    await keysOf(ann, store).put({ key, value: utf8("1") });
    expect(await needs(ann)).toEqual([]);
    await until(async () => expect(await isInSync(ann)).toBe(true));
    expect((await keysOf(ben, store).get({ key })).value).toBeDefined();
  }
  await ben.close();
  await keysOf(ann, store).put({ key: utf8("late"), value: utf8("1") });
  expect(await isInSync(ann)).toBe(false);
  await until(async () =>
    expect(await needs(ann)).toEqual([
      expect.stringMatching(/^ben lacks 1 change, offline for .*; 1 change may exist only on this node$/),
    ]),
  );
  const { concerns } = await ann.client.node.attention({});
  expect(concerns.filter(({ peer }) => peer.length > 0)).toHaveLength(1);
});

it.each(["team", "docs"])("is not in sync while a file of %s exists only here", async (store) => {
  const { ann, ben } = await team();
  const file = await uploadFile(ann.client, { store, content: [randomBytes(200_000)] });
  await keysOf(ann, store).put({ key: utf8("photo"), file });
  const elsewhere = async (): Promise<bigint[]> =>
    (await ben.client.node.attention({})).concerns.flatMap(({ kind, count }) =>
      kind === "files-elsewhere" ? count : [],
    );
  await until(async () => expect(await elsewhere()).toEqual([1n]));
  await until(async () => expect(await isInSync(ben)).toBe(true));
  await ann.client.store.receipts({ store: "team", refresh: true });
  expect(await needs(ann)).toEqual(["1 file may exist only on this node"]);
  expect(await isInSync(ann)).toBe(false);
  await ann.client.store.wait({ store, members: ["2"] });
  expect(await elsewhere()).toEqual([]);
  await until(async () => expect(await isInSync(ann)).toBe(true));
});

it("is not in sync while no other member keeps a child store", async () => {
  const { ann, ben } = await team();
  await ben.client.store.syncChildren({ store: "team", pattern: "docs" });
  await ann.client.store.create({ name: "private", parent: "team" });
  expect(await isInSync(ann)).toBe(false);
  await keysOf(ann, "private").put({ key: utf8("a"), value: utf8("1") });
  await until(async () => expect(await needs(ann)).toEqual(["no other member keeps this store"]));
  expect([await isInSync(ann), await isInSync(ben)]).toEqual([false, false]);
});

it("counts conflicts up to a bound, until they are resolved", async () => {
  const { ann, ben, directories } = await team();
  const keys = Array.from({ length: 102 }, (_, at) => utf8(`key ${at}`));
  const write = (runtime: Runtime, value: string, chosen = keys) =>
    Promise.all(chosen.map((key) => keysOf(runtime, "docs").put({ key, value: utf8(value) })));
  await ben.close();
  await write(ann, "ann");
  await ann.close();
  const benAgain = await open(directories.ben);
  await write(benAgain, "ben");
  const annAgain = await open(directories.ann);
  const { addresses } = await benAgain.client.node.getStatus({});
  await annAgain.client.node.connectPeer({ address: addresses[0]! });
  await until(async () => expect(await needs(annAgain)).toEqual(["at least 100 conflicts"]));
  await annAgain.client.store.sync({ store: "docs" });
  await write(annAgain, "both", keys.slice(2));
  expect(await needs(annAgain)).toEqual(["2 conflicts"]);
});

it("a history that far outweighs its data is a note, unless it is small or archived", async () => {
  const ann = await open();
  await ann.client.store.create({ name: "team" });
  const { id } = await ann.client.store.create({ name: "busy", parent: "team" });
  const value = new Uint8Array(250_000);
  const write = async (store: string, count: number, keyOf = (_at: number) => "k") => {
    for (let at = 0; at < count; at++) await keysOf(ann, store).put({ key: utf8(keyOf(at)), value });
  };
  const notes = async () =>
    (await ann.client.node.attention({})).concerns.filter(({ kind }) => kind === "long-history");
  await write("busy", 40);
  expect(await notes()).toEqual([]);
  await Promise.all([write("busy", 280), write("team", 320, String)]);
  expect(await notes()).toMatchObject([
    { storeId: id, verdict: "note", remedy: expect.stringContaining("window") },
  ]);
  await ann.client.store.archive({ store: "busy" });
  expect(await notes()).toEqual([]);
});
