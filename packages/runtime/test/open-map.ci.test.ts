import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { methodsOfStore } from "@lattice/api";
import { httpClient } from "@lattice/http-client";
import { kvstore, KvStoreClient, mapOf } from "@lattice/kvstore";
import { describe, expect, onTestFinished, test } from "vitest";
import { folderDevice, openMap, openRuntime, type OpenMapOptions } from "../src/index.ts";
import { dataDirectory } from "./data-directories.ts";

async function open(folder: string, options: OpenMapOptions = {}) {
  const map = await openMap(folder, { listen: [{ host: "127.0.0.1" }], serve: false, ...options });
  onTestFinished(() => map.close());
  return map;
}

/** Resolves when the map has this value. */
async function untilSet(map: Awaited<ReturnType<typeof open>>, key: string, wanted: string): Promise<void> {
  for await (const { value } of map.watch({ prefix: key })) if (value === wanted) return;
}

describe("a shared map", () => {
  test("takes a phrase, with which its owner returns on a new device", async () => {
    const phrase = await folderDevice(dataDirectory(), {
      listen: [{ host: "127.0.0.1" }],
      serve: false,
    }).newPhrase();
    const laptop = await open(dataDirectory(), { phrase });
    const phone = await open(dataDirectory(), { invite: await laptop.addDevice() });
    await laptop.close();
    const tablet = await open(dataDirectory(), { invite: await phone.link(), phrase });
    expect(await tablet.people()).toMatchObject([{ role: "owner", hasPhrase: true, devices: { length: 3 } }]);
  });

  test("has the warnings of its join", async () => {
    const phrase = await folderDevice(dataDirectory()).newPhrase();
    const map = await open(dataDirectory());
    await open(dataDirectory(), { invite: await map.invite(), phrase });
    // The phrase is another person's, so it cannot cover this device.
    const { joinProblems } = await open(dataDirectory(), { invite: await map.addDevice(), phrase });
    expect(joinProblems).toMatchObject([{ code: "other" }]);
  });

  test("syncs between two devices, also what they wrote while they were apart", async () => {
    const laptop = dataDirectory();
    const phone = dataDirectory();
    const first = await open(laptop);
    await first.set("from", "laptop");
    const invite = await first.invite();
    const joined = await open(phone, { invite });
    expect(await joined.get("from")).toBe("laptop");
    await first.close();
    await joined.set("written", "while the laptop was off");
    await joined.close();

    const alone = await open(laptop);
    expect(alone.id).toBe(first.id);
    await alone.set("also", "on the laptop");
    // The invite is used, and the folder has joined.
    const again = await open(phone, { invite });
    await Promise.all([
      untilSet(alone, "written", "while the laptop was off"),
      untilSet(again, "also", "on the laptop"),
    ]);
  });

  test("is a handle too", async () => {
    const first = await open(dataDirectory());
    await first.rename("laptop");
    await expect(first.operations.revoke({ member: "nobody" })).rejects.toMatchObject({ code: "not-found" });
    await expect(first.invite({ page: "https://example.org/" })).rejects.toThrow("set the option browsers");
    const joined = await open(dataDirectory(), { invite: await first.invite({ role: "admin" }) });
    await using docs = await joined.child("docs", { type: kvstore, create: true });
    await mapOf(docs.client).set("key", "value");
    await joined.confirmed();
    expect(await first.children()).toMatchObject([{ id: docs.id, name: "docs" }]);
    expect((await joined.members()).find(({ isMe }) => !isMe)).toMatchObject({
      name: "laptop",
      role: "owner",
      isConnected: true,
    });
  });

  test("opens without its invite and without the other device", async () => {
    const folder = dataDirectory();
    const first = await open(dataDirectory());
    const invite = await first.invite();
    await (await open(folder, { invite })).close();
    await first.close();
    for (const options of [{}, { invite }]) {
      const map = await open(folder, options);
      expect(map.id).toBe(first.id);
      await map.set("key", "value");
      await map.close();
    }
  });

  test("is not replaced by the map of another invite", async () => {
    const folder = dataDirectory();
    {
      await using map = await open(folder);
      await map.set("city", "Bern");
    }
    const invite = await (await open(dataDirectory())).invite();
    await expect(open(folder, { invite })).rejects.toThrow("already has another map: use an empty folder");
  });

  test("does not guess which of several maps is meant", async () => {
    const folder = dataDirectory();
    const map = await open(folder);
    await map.runtime.client.store.create({ name: "second" });
    await map.close();
    await expect(open(folder)).rejects.toThrow("has 2 maps: choose one with mapOf and methodsOfStore");
  });

  test("gives way to its copy once this device leaves it", async () => {
    const owner = await open(dataDirectory());
    await owner.set("city", "Bern");
    const folder = dataDirectory();
    const old = await open(folder, { invite: await owner.invite() });
    await owner.close();
    await old.runtime.client.store.copy({ store: old.id, name: "new" });
    await old.runtime.client.store.leave({ store: old.id });
    await old.close();
    const copy = await open(folder);
    expect([copy.id === old.id, await copy.get("city")]).toEqual([false, "Bern"]);
  });

  test("can be used over HTTP with the same functions", async () => {
    const folder = dataDirectory();
    const near = await open(folder, { web: { port: 0 } });
    await using client = httpClient({
      url: near.runtime.web!.url,
      token: readFileSync(join(folder, "lattice.token"), "utf8").trim(),
    });
    const far = mapOf(methodsOfStore(client, { store: near.id, service: KvStoreClient }));
    await far.set("size", { people: 134_000 });
    expect(await near.getJson("size")).toEqual({ people: 134_000 });
    expect(await far.delete("none")).toBe(false);
    const leaving = new AbortController();
    const seen: unknown[] = [];
    for await (const change of far.watch({ signal: leaving.signal })) {
      seen.push(change);
      if (seen.length === 1) await near.delete("size");
      else leaving.abort();
    }
    expect(seen).toMatchObject([{ value: '{"people":134000}' }, { key: "size", value: undefined }]);
    await near.set("bytes", Uint8Array.of(0xff));
    await expect(far.get("bytes")).rejects.toThrow("read it with getBytes");
  });
});

describe("a wrong argument", () => {
  test.each([
    [undefined, {}, "openMap: the path of the folder must be a string, not undefined"],
    ["x", null, "openMap needs an object with options such as { invite }, not null"],
    ["x", { invite: 5 }, "openMap: invite must be a string, not a number"],
    ["x", { listen: "127.0.0.1" }, "openMap: listen must be an array, not a string"],
  ])("openMap(%j, %j) says what is wrong", async (folder, options, message) => {
    const opening = openMap(folder as string, options as never);
    await expect(opening).rejects.toMatchObject({ name: "LatticeError", code: "invalid-argument" });
    await expect(opening).rejects.toThrow(message);
  });

  test.each([
    [undefined, "openRuntime needs an object with options such as { dataDirectory }, not undefined"],
    [{}, "openRuntime: dataDirectory must be a string, not undefined"],
    [{ dataDirectory: "x", types: ["core:kvstore"] }, "types must contain store types, not a string"],
    [
      { dataDirectory: "x", listen: ["127.0.0.1"] },
      "openRuntime: listen must contain objects such as { host",
    ],
    [
      { dataDirectory: "x", web: 8080 },
      "openRuntime: web needs an object with options such as { port }, not a number",
    ],
  ])("openRuntime(%j) says what is wrong", async (options, message) => {
    const opening = openRuntime(options as never);
    await expect(opening).rejects.toMatchObject({ name: "LatticeError", code: "invalid-argument" });
    await expect(opening).rejects.toThrow(message);
  });

  test("neither accepts a file as its folder, nor text that is not an invite", async () => {
    const file = join(dataDirectory(), "file");
    writeFileSync(file, "");
    await expect(openMap(file)).rejects.toThrow("it is a file");
    await expect(open(dataDirectory(), { invite: "hello" })).rejects.toThrow("this is not an invite");
  });
});
