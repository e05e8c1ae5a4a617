/** A program that has started without its invite can still join. */
import { openStore } from "@lattice/kernel";
import { kvstore, mapOf } from "@lattice/kvstore";
import { expect, onTestFinished, test, vi } from "vitest";
import { folderDevice, openMap, type OpenMapOptions, type SharedMap } from "../../src/index.ts";
import { keeperToken, openKeeper } from "../../src/keeper/index.ts";
import { dataDirectory } from "../data-directories.ts";

const LOOPBACK = { listen: [{ host: "127.0.0.1" }] };
const ANOTHER_MAP = "already has another map";

async function open(folder: string, options: OpenMapOptions = {}): Promise<SharedMap> {
  const map = await openMap(folder, { ...LOOPBACK, ...options });
  onTestFinished(() => map.close());
  return map;
}

async function idOf(folder: string, options: OpenMapOptions = {}): Promise<string> {
  await using map = await open(folder, options);
  return map.id;
}

function storeCountOf(map: SharedMap): number {
  return map.runtime.node.entries().length;
}

test("an empty map outlasts a failed join, and gives way to the invite once that works", async () => {
  const laptop = dataDirectory();
  const phone = dataDirectory();
  const first = await open(laptop);
  await first.set("city", "Bern");
  const invite = await first.invite();
  await first.close();
  await expect(open(phone, { invite })).rejects.toMatchObject({ code: "unavailable" });
  const empty = await idOf(phone);
  await expect(open(phone, { invite })).rejects.toMatchObject({ code: "unavailable" });
  expect(await idOf(phone)).toBe(empty);

  await open(laptop);
  expect(await idOf(phone, { invite })).toBe(first.id);
  const joined = await open(phone);
  expect([await joined.get("city"), storeCountOf(joined)]).toEqual(["Bern", 1]);
});

test.each<[string, (map: SharedMap) => Promise<unknown>]>([
  ["a deleted key", (map) => map.set("city", "Bern").then(() => map.delete("city"))],
  ["an invite", (map) => map.invite()],
  ["a child", async (map) => (await map.child("docs", { type: kvstore, create: true })).close()],
])("a map with %s does not give way", async (_, use) => {
  const folder = dataDirectory();
  await use(await open(folder, { phrase: await folderDevice(dataDirectory(), LOOPBACK).newPhrase() }));
  const invite = await (await open(dataDirectory())).invite();
  await expect(open(folder, { invite })).rejects.toThrow(ANOTHER_MAP);
});

test("an empty map with a keeper or another member does not give way", async () => {
  const place = { dataDirectory: dataDirectory() };
  const keeper = await openKeeper({ ...place, listen: [{ host: "127.0.0.1", port: 0 }], browsers: false });
  onTestFinished(() => keeper.close());
  const kept = dataDirectory();
  const joined = dataDirectory();
  await idOf(kept, { keeper: keeperToken({ ...place, account: "acme" }) });
  await idOf(joined, { invite: await (await open(dataDirectory())).invite() });
  const invite = await (await open(dataDirectory())).invite();
  for (const folder of [kept, joined]) await expect(open(folder, { invite })).rejects.toThrow(ANOTHER_MAP);
});

test("a write during the join keeps its map in the folder", async () => {
  const folder = dataDirectory();
  const own = await open(folder);
  const invite = await (await open(dataDirectory())).invite();
  const { node } = own.runtime;
  const join = node.join.bind(node);
  vi.spyOn(node, "join").mockImplementation(async function* (...given) {
    yield* join(...given);
    await own.set("city", "Bern");
  });
  await expect(open(folder, { invite })).rejects.toThrow(ANOTHER_MAP);
  await own.close();
  expect(await (await open(folder)).get("city")).toBe("Bern");
});

test("a map that is giving way refuses writes", async () => {
  const folder = dataDirectory();
  const own = await open(folder);
  const inviter = await open(dataDirectory());
  const { node } = own.runtime;
  const forget = node.forget.bind(node);
  vi.spyOn(node, "forget").mockImplementation(async (...given) => {
    await expect(own.set("city", "Bern")).rejects.toThrow("takes no new writes");
    return await forget(...given);
  });
  expect(await idOf(folder, { invite: await inviter.invite() })).toBe(inviter.id);
  await expect(own.set("city", "Bern")).rejects.toMatchObject({ code: "not-found" });
});

test("an empty store of the kernel stays, because its own program could not open the folder otherwise", async () => {
  const directory = dataDirectory();
  await (await openStore({ directory, type: kvstore })).close();
  const invite = await (await open(dataDirectory())).invite();
  await expect(open(directory, { invite })).rejects.toThrow(ANOTHER_MAP);
  await (await openStore({ directory, type: kvstore })).close();
});

test("a folder that has both maps, as after a kill, opens the joined one", async () => {
  const folder = dataDirectory();
  const inviter = await open(dataDirectory());
  const invite = await inviter.invite();
  await idOf(folder);
  const device = folderDevice(folder, LOOPBACK);
  await (await device.join(invite, { type: kvstore })).close();
  expect(await idOf(folder)).toBe(inviter.id);
  {
    await using found = await device.open(undefined, { type: kvstore });
    expect(found.id).toBe(inviter.id);
  }
  expect(storeCountOf(await open(folder, { invite }))).toBe(1);
});

test("a device's empty store gives way to a joined one of its name, until it gets a write", async () => {
  const type = { type: kvstore };
  await using theirs = await folderDevice(dataDirectory(), LOOPBACK).create("notes", type);
  const device = folderDevice(dataDirectory(), LOOPBACK);
  await using own = await device.create("notes", type);
  await (await device.join(await theirs.invite(), type)).close();
  for (const name of [undefined, "notes"]) {
    await using found = await device.open(name, type);
    expect(found.id).toBe(theirs.id);
  }
  await mapOf(own.client).set("city", "Bern");
  await expect(device.open(undefined, type)).rejects.toMatchObject({ code: "ambiguous" });
});
