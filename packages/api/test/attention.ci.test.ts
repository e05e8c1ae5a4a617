/** "In sync" is a promise. */
import { utf8 } from "@lattice/model";
import { expect, it } from "vitest";
import { keysOf, putFile } from "../../../test/harness/nodes/client-steps.ts";
import type { Device } from "../../../test/harness/nodes/device.ts";
import { Mesh } from "../../../test/harness/nodes/mesh.ts";
import { founder, guest } from "./team.ts";

/** Ann and Ben share "team" and its child "docs", and are in sync. */
async function team(mesh: Mesh) {
  const ann = await founder(mesh);
  await ann.client.store.create({ name: "docs", parent: "team" });
  const ben = await guest(mesh);
  for (const each of [ann, ben]) await mesh.until(() => isInSync(each));
  return { ann, ben };
}

async function isInSync({ client }: Device): Promise<boolean> {
  return (await client.node.attention({})).inSync;
}

async function needs({ client }: Device): Promise<string[]> {
  const { concerns } = await client.node.attention({});
  return concerns.filter(({ verdict }) => ["problem", "warning"].includes(verdict)).map(({ text }) => text);
}

it("says once that a store with one member exists only here, and never that it is in sync", async () => {
  await using mesh = new Mesh();
  const ann = mesh.device("ann");
  await ann.start();
  expect(await isInSync(ann)).toBe(false);
  await ann.client.store.create({ name: "team" });
  await ann.client.store.create({ name: "docs", parent: "team" });
  await putFile(ann, "a", mesh.random.bytes(200_000), "docs");
  const { concerns, inSync, inSyncRoots } = await ann.client.node.attention({});
  expect(concerns.filter(({ storeId }) => storeId.length > 0)).toMatchObject([
    { kind: "alone", verdict: "note" },
  ]);
  expect([inSync, inSyncRoots]).toEqual([false, []]);
});

it("is not in sync while a member lacks a write to a child", async () => {
  const store = "docs";
  await using mesh = new Mesh();
  const { ann, ben } = await team(mesh);
  for (let count = 0; count < 3; count++) {
    const key = utf8(`key ${count}`);
    await keysOf(ann, store).put({ key, value: utf8("1") });
    expect(await needs(ann)).toEqual([]);
    await mesh.until(() => isInSync(ann));
    expect((await keysOf(ben, store).get({ key })).value).toBeDefined();
  }
  await ben.stop();
  await keysOf(ann, store).put({ key: utf8("late"), value: utf8("1") });
  expect(await isInSync(ann)).toBe(false);
  await mesh.until(async () =>
    expect(await needs(ann)).toEqual([
      expect.stringMatching(/^ben lacks 1 write, last seen .* ago; 1 write may exist only on this node$/),
    ]),
  );
  const { concerns } = await ann.client.node.attention({});
  expect(concerns.filter(({ peer }) => peer.length > 0)).toHaveLength(1);
});

it("is not in sync while a file of a child exists only here", async () => {
  const store = "docs";
  await using mesh = new Mesh();
  const { ann, ben } = await team(mesh);
  await ben.client.store.setFileFetching({ store: "team", fetch: "on-demand" });
  await putFile(ann, "photo", mesh.random.bytes(200_000), store);
  const elsewhere = async (): Promise<bigint[]> =>
    (await ben.client.node.attention({})).concerns.flatMap(({ kind, count }) =>
      kind === "files-elsewhere" ? count : [],
    );
  await mesh.until(async () => expect(await elsewhere()).toEqual([1n]));
  await mesh.until(() => isInSync(ben));
  await ann.client.store.receipts({ store: "team", refresh: true });
  expect(await needs(ann)).toEqual(["1 file may exist only on this node"]);
  expect(await isInSync(ann)).toBe(false);
  await ann.client.store.wait({ store, members: ["2"] });
  expect(await elsewhere()).toEqual([]);
  await mesh.until(() => isInSync(ann));
});

it("is not in sync while no other member keeps a child store", async () => {
  await using mesh = new Mesh();
  const { ann, ben } = await team(mesh);
  await ben.client.store.syncChildren({ store: "team", pattern: "docs" });
  await ann.client.store.create({ name: "private", parent: "team" });
  expect(await isInSync(ann)).toBe(false);
  await keysOf(ann, "private").put({ key: utf8("a"), value: utf8("1") });
  await mesh.until(async () => expect(await needs(ann)).toEqual(["no other member keeps this store"]));
  expect([await isInSync(ann), await isInSync(ben)]).toEqual([false, false]);
});

it("counts conflicts up to a bound, until they are resolved", async () => {
  await using mesh = new Mesh();
  const { ann, ben } = await team(mesh);
  const keys = Array.from({ length: 102 }, (_, at) => utf8(`key ${at}`));
  const write = (device: Device, value: string, chosen = keys) =>
    Promise.all(chosen.map((key) => keysOf(device, "docs").put({ key, value: utf8(value) })));
  await ben.stop();
  await write(ann, "ann");
  await ann.stop();
  await ben.start();
  await write(ben, "ben");
  await ann.start();
  await mesh.until(async () => expect(await needs(ann)).toEqual(["at least 100 conflicts"]));
  await ann.client.store.sync({ store: "docs" });
  await write(ann, "both", keys.slice(2));
  expect(await needs(ann)).toEqual(["2 conflicts"]);
});

it("a history that far outweighs its data is a note, unless it is small or archived", async () => {
  await using mesh = new Mesh({ hasRealDisks: true });
  const ann = await founder(mesh);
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
