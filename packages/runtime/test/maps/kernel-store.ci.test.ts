/** A node in a directory that `openStore` of the kernel has made. */
import { existsSync, linkSync, mkdirSync, readdirSync, renameSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import {
  admit,
  beginCopy,
  idText,
  openStore,
  placeIdentitySeed,
  storePaths,
  syncStores,
} from "@lattice/kernel";
import { kvstore, mapOf } from "@lattice/kvstore";
import { signerFromSeed, systemRandom, utf8 } from "@lattice/model";
import { openLmdbStorage } from "@lattice/storage";
import { expect, onTestFinished, test } from "vitest";
import { until } from "../../../../test/harness/until.ts";
import { folderDevice, moveToKeeper, openMap, openRuntime, type OpenMapOptions } from "../../src/index.ts";
import { dataDirectory } from "../data-directories.ts";

const LOCAL = { listen: [{ host: "127.0.0.1" }], discovery: false, portMapping: false, serve: false };

async function open(folder: string, options: OpenMapOptions = {}) {
  const map = await openMap(folder, { ...LOCAL, ...options });
  onTestFinished(() => map.close());
  return map;
}

async function kernelMap(directory = dataDirectory()) {
  const store = await openStore({ directory, type: kvstore });
  onTestFinished(() => store.close());
  await mapOf(store.methods).set("city", "Bern");
  return { directory, store, id: idText(store.id) };
}

test("copies keep their identities and history, find each other by a link, and invite", async () => {
  const { directory, store, id } = await kernelMap();
  const other = dataDirectory();
  const copy = await openStore({ directory: other, type: kvstore, copyOf: store });
  await admit(store, copy.author);
  await syncStores(store, copy);
  await mapOf(copy.methods).set("apart", "yes");
  await Promise.all([store.close(), copy.close()]);

  const laptop = await open(directory);
  expect([laptop.id, laptop.runtime.node.self, await laptop.get("city")]).toEqual([id, store.author, "Bern"]);
  await laptop.set("city", "Basel");
  const phone = await open(other, { invite: await laptop.link() });
  await until(async () =>
    expect([await laptop.get("apart"), await phone.get("city")]).toEqual(["yes", "Basel"]),
  );
  expect(await (await open(dataDirectory(), { invite: await laptop.invite() })).get("apart")).toBe("yes");
  await laptop.close();
  expect((await open(directory)).id).toBe(id);
});

test("a copy that has never synced gets its content over the network", async () => {
  const { directory, store } = await kernelMap();
  const other = dataDirectory();
  const copy = await openStore({ directory: other, type: kvstore, copyOf: store });
  await admit(store, copy.author);
  await Promise.all([store.close(), copy.close()]);
  {
    await using empty = await open(other);
    expect(empty.joinProblems).toMatchObject([{ text: expect.stringContaining("link() as the invite") }]);
  }
  const phone = await open(other, { invite: await (await open(directory)).link() });
  expect(phone.joinProblems).not.toContainEqual(
    expect.objectContaining({ text: expect.stringContaining("incomplete") }),
  );
  expect(await phone.get("city")).toBe("Bern");
  await phone.set("city", "Basel");
  await phone.confirmed();
});

test("the node is refused while the kernel has the store open, and leaves nothing", async () => {
  const { directory, store } = await kernelMap();
  const before = readdirSync(directory);
  await expect(open(directory)).rejects.toMatchObject({ code: "in-use" });
  expect(readdirSync(directory)).toEqual(before);
  await mapOf(store.methods).set("city", "Basel");
  await store.close();
  expect(await (await open(directory)).get("city")).toBe("Basel");
});

test("options that do not fit leave the store to the kernel", async () => {
  const { directory, store } = await kernelMap();
  await store.close();
  const invite = await (await open(dataDirectory())).invite();
  await expect(open(directory, { invite: "nonsense" })).rejects.toThrow("not an invite");
  await expect(open(directory, { invite })).rejects.toThrow("already has another map");
  await expect(open(directory, { token: "nonsense" })).rejects.toThrow("give the token");
  await expect(open(directory, { keeper: "127.0.0.1:1" })).rejects.toThrow("call moveToKeeper");
  await expect(moveToKeeper(directory, { ...LOCAL, token: "nonsense" })).rejects.toThrow("give the token");
  await using again = await openStore({ directory, type: kvstore });
  expect(await mapOf(again.methods).get("city")).toBe("Bern");
});

test("the kernel and a node take turns, and a node that only reads adds no write", async () => {
  const { directory, store } = await kernelMap();
  const { wseq } = store.log.head;
  await store.close();
  await (await openRuntime({ ...LOCAL, dataDirectory: directory })).close();
  await (await folderDevice(directory, LOCAL).open(undefined, { type: kvstore })).close();
  {
    await using map = await open(directory);
    expect(await map.get("city")).toBe("Bern");
    await expect(openStore({ directory, type: kvstore })).rejects.toMatchObject({ code: "in-use" });
  }
  {
    await using again = await openStore({ directory, type: kvstore });
    expect(again.log.head.wseq).toBe(wseq);
    await mapOf(again.methods).set("city", "Basel");
    await expect(open(directory)).rejects.toMatchObject({ code: "in-use" });
  }
  {
    await using map = await open(directory);
    await map.set("former", (await map.get("city"))!);
  }
  await using last = await openStore({ directory, type: kvstore });
  expect(await mapOf(last.methods).get("former")).toBe("Basel");
});

test("the kernel refuses the folder of a node that has no store of the kernel", async () => {
  const directory = dataDirectory();
  await (await open(directory)).close();
  await expect(openStore({ directory, type: kvstore })).rejects.toThrow("belongs to a node: open");
});

test("deleting the store leaves the node's other files", async () => {
  const { directory, store, id } = await kernelMap();
  await store.close();
  const options = { ...LOCAL, dataDirectory: directory };
  {
    await using runtime = await openRuntime(options);
    await runtime.client.store.create({ name: "other" });
    await runtime.client.store.destroy({ store: id });
    await runtime.client.store.delete({ store: id, force: true });
  }
  expect(existsSync(storePaths(directory).log)).toBe(false);
  await using runtime = await openRuntime(options);
  expect([runtime.node.self, (await runtime.client.store.list({})).stores]).toMatchObject([
    store.author,
    [{ name: "other" }],
  ]);
});

test("a node starts with a damaged log, and names the problem", async () => {
  const { directory, store } = await kernelMap();
  await store.close();
  await (await open(directory)).close();
  writeFileSync(storePaths(directory).log, "not a log".repeat(4_000));
  await using runtime = await openRuntime({ ...LOCAL, dataDirectory: directory });
  expect((await runtime.client.store.list({})).stores[0]!.problem).toContain("log.db");
});

test("a store of another type waits for that, and no map hides it", async () => {
  const type = { ...kvstore, type: "example:own" };
  const directory = dataDirectory();
  const store = await openStore({ directory, type });
  await mapOf(store.methods).set("city", "Bern");
  await store.close();
  await expect(open(directory)).rejects.toThrow("has a example:own, not a map");
  await (await openStore({ directory, type })).close();
  await using handle = await folderDevice(directory, LOCAL).open(undefined, { type });
  expect(await mapOf(handle.client).get("city")).toBe("Bern");
});

test("the empty map that an earlier release has made beside the store is ignored", async () => {
  const { directory, store, id } = await kernelMap();
  await store.close();
  const folder = dataDirectory();
  await (await open(folder)).close();
  for (const name of ["intentions", "identity.key"]) renameSync(join(directory, name), join(folder, name));
  expect((await open(folder)).id).toBe(id);
});

test("a store that has lost its log gets no empty map in its place, and opens when the log is back", async () => {
  const { directory, store, id } = await kernelMap();
  await store.close();
  const aside = join(dataDirectory(), "intentions");
  renameSync(join(directory, "intentions"), aside);
  await expect(open(directory)).rejects.toMatchObject({ code: "corrupt" });
  renameSync(aside, join(directory, "intentions"));
  expect((await open(directory)).id).toBe(id);
});

test("a store with a signer of its own needs that identity", async () => {
  const directory = dataDirectory();
  const seed = systemRandom.bytes(32);
  await (await openStore({ directory, type: kvstore, signer: signerFromSeed(seed) })).close();
  await expect(open(directory)).rejects.toThrow("placeIdentitySeed");
  expect(placeIdentitySeed(join(directory, "identity.key"), seed)).toBe(true);
  await (await open(directory)).set("key", "value");
});

test("a store with a signer of its own is not taken with another identity", async () => {
  const directory = dataDirectory();
  const options = { directory, type: kvstore, signer: signerFromSeed(systemRandom.bytes(32)) };
  {
    await using store = await openStore(options);
    await mapOf(store.methods).set("city", "Bern");
  }
  placeIdentitySeed(join(directory, "identity.key"), systemRandom.bytes(32));
  await expect(open(directory)).rejects.toThrow("is not the key of a member");
  await using store = await openStore(options);
  expect(await mapOf(store.methods).get("city")).toBe("Bern");
});

test("a copy that has synced but never written is taken", async () => {
  const { store, id } = await kernelMap();
  const directory = dataDirectory();
  {
    await using copy = await openStore({ directory, type: kvstore, copyOf: store });
    await admit(store, copy.author);
    await syncStores(store, copy);
  }
  expect((await open(directory)).id).toBe(id);
});

test("a node with data of its own leaves the store to the kernel, as earlier releases did", async () => {
  const { directory, store } = await kernelMap();
  await store.close();
  const folder = dataDirectory();
  renameSync(join(directory, "identity.key"), join(folder, "identity.key"));
  {
    await using map = await open(folder);
    await map.set("city", "Basel");
  }
  renameSync(join(directory, "intentions"), join(folder, "intentions"));
  await (await open(folder)).close();
  await using beside = await openStore({ directory: folder, type: kvstore });
  const map = await open(folder);
  expect([await mapOf(beside.methods).get("city"), await map.get("city")]).toEqual(["Bern", "Basel"]);
});

test("a log that release 0.6 has given a second name stays one log", async () => {
  const { directory, store, id } = await kernelMap();
  await store.close();
  const to = storePaths(join(directory, "stores", id));
  mkdirSync(dirname(to.log), { recursive: true });
  linkSync(storePaths(directory).log, to.log);
  {
    await using map = await open(directory);
    await map.set("city", "Basel");
  }
  expect(existsSync(to.log)).toBe(false);
  await using again = await openStore({ directory, type: kvstore });
  expect(await mapOf(again.methods).get("city")).toBe("Basel");
});

test("a store that release 0.6 has moved opens in the node, and the kernel begins no second log", async () => {
  const { directory, store, id } = await kernelMap();
  await store.close();
  await (await open(directory)).close();
  for (const name of ["intentions", "state"])
    renameSync(join(directory, name), join(directory, "stores", id, name));
  mkdirSync(join(directory, "intentions"));
  const placeholder = openLmdbStorage({
    path: storePaths(directory).log,
    tables: ["meta"],
    durability: "journal",
  });
  placeholder.transaction((table) => table("meta").put(utf8("format"), utf8("node")));
  await placeholder.close();
  expect(await (await open(directory)).get("city")).toBe("Bern");
  await expect(openStore({ directory, type: kvstore })).rejects.toThrow("belongs to a node: open");
});

test("another copy of the store in the node is not replaced", async () => {
  const { directory, store, id } = await kernelMap();
  await store.close();
  const { log } = storePaths(join(directory, "stores", id));
  mkdirSync(dirname(log), { recursive: true });
  writeFileSync(log, "another copy");
  await expect(open(directory)).rejects.toThrow("two copies of one store");
});

test("an unfinished copy is refused, and stays as it is", async () => {
  const { store } = await kernelMap();
  const directory = dataDirectory();
  const copy = beginCopy({ directory, type: kvstore });
  const { intention, signature } = store.history.genesis;
  await (await copy.open({ body: intention.body, signature })).close();
  const before = readdirSync(directory);
  await expect(open(directory)).rejects.toThrow("unfinished copy of a store: call copyStore again");
  expect(readdirSync(directory)).toEqual(before);
});
