/** Maps on a team that a node's API has made, whose data is in a child store. */
import { randomBytes } from "node:crypto";
import { methodsOfStore } from "@lattice/api";
import { kvstore, KvStoreClient, mapOf } from "@lattice/kvstore";
import { idText } from "@lattice/model";
import { expect, onTestFinished, test } from "vitest";
import { until } from "../../../../test/harness/until.ts";
import { folderDevice, moveToKeeper, openMap, openRuntime, type OpenMapOptions } from "../../src/index.ts";
import { keeperToken, openKeeper } from "../../src/keeper/index.ts";
import { dataDirectory } from "../data-directories.ts";

const LOCAL = { listen: [{ host: "127.0.0.1" }], discovery: false, portMapping: false };
const type = { type: kvstore };

async function open(folder: string, options: OpenMapOptions = {}) {
  const map = await openMap(folder, { ...LOCAL, ...options });
  onTestFinished(() => map.close());
  return map;
}

async function flat() {
  const folder = dataDirectory();
  const daemon = await openRuntime({ ...LOCAL, dataDirectory: folder });
  onTestFinished(() => daemon.close());
  const id = idText((await daemon.client.node.createTeam({ name: "flat" })).id);
  const data = mapOf(methodsOfStore(daemon.client, { store: "flat/team-data", service: KvStoreClient }));
  await data.set("rent", "900");
  const invite = async (): Promise<string> =>
    (await daemon.client.store.invite({ store: id, role: "writer" })).token;
  return { folder, daemon, id, data, invite };
}

test("a map that has joined a team has its data at once, and makes no account", async () => {
  const { daemon, id, data, invite } = await flat();
  const writer = await open(dataDirectory(), { invite: await invite() });
  await writer.set("city", "Bern");
  await writer.confirmed();
  expect(await data.get("city")).toBe("Bern");

  const map = await open(dataDirectory(), { invite: await invite() });
  await writer.close();
  await daemon.close();
  expect([map.id, await map.get("rent"), await map.get("city")]).toEqual([id, "900", "Bern"]);
  expect([await map.children(), map.runtime.node.hasAccount]).toEqual([[], false]);
});

test("a map in the folder of a team has its keys, files and past, as a guest and as the owner", async () => {
  const { folder, daemon, id, data } = await flat();
  const content = randomBytes(600_000);
  const guest = await open(folder);
  expect([guest.id, await guest.get("rent")]).toEqual([id, "900"]);
  const file = await guest.uploadFile(new Blob([content]));
  await guest.client.put({ key: Buffer.from("lease"), file });
  const { files } = await daemon.client.store.listFiles({ store: "flat/team-data" });
  expect(files).toMatchObject([{ file }]);
  await guest.set("rent", "950");
  expect(await data.get("rent")).toBe("950");
  await guest.close();
  await daemon.close();

  const owner = await open(folder);
  expect(Buffer.from(await (await owner.downloadFile(file)).arrayBuffer()).equals(content)).toBe(true);
  const before = Date.now();
  await until(() => expect(Date.now()).toBeGreaterThan(before));
  await owner.set("rent", "1000");
  expect(await mapOf(owner.at(before)).get("rent")).toBe("950");
  expect(await owner.restore(before)).toMatchObject({ changedCount: 1 });
  expect(await owner.get("rent")).toBe("950");
});

test("a team does not give way to the map of an invite", async () => {
  const { folder } = await flat();
  const other = await open(dataDirectory());
  await expect(open(folder, { invite: await other.invite() })).rejects.toThrow("already has another map");
  expect(await (await open(folder)).get("rent")).toBe("900");
});

test("a watch of a map goes on in a data child that appears", async () => {
  const map = await open(dataDirectory());
  await map.set("old", "1");
  const changes = map.watch({ prefix: "" });
  expect((await changes.next()).value).toMatchObject({ key: "old" });
  await using data = await map.child("team-data", { ...type, create: true });
  await mapOf(data.client).set("new", "2");
  for await (const { key } of changes) if (key === "new") return;
  expect.unreachable();
});

test("a plain team moves to a keeper with the data in its child", async () => {
  const ofKeeper = dataDirectory();
  const listen = [{ host: "127.0.0.1", port: 0 }];
  await using _keeper = await openKeeper({ dataDirectory: ofKeeper, listen, browsers: false });
  const folder = dataDirectory();
  {
    await using team = await folderDevice(folder, LOCAL).create("flat", type);
    await (await team.child("team-data", { ...type, create: true, window: "30d" })).close();
    await mapOf(team.client).set("rent", "900");
  }
  const keeper = keeperToken({ dataDirectory: ofKeeper, account: "maps" });
  const { id, problems } = await moveToKeeper(folder, { ...LOCAL, keeper });
  await using map = await open(folder);
  expect([problems, map.id, map.isEncrypted, await map.get("rent")]).toEqual([[], id, true, "900"]);
  await using data = await map.child("team-data", type);
  expect(await mapOf(data.client).get("rent")).toBe("900");
});

test("a map refuses a team of tables, and says how to open that", async () => {
  const { daemon } = await flat();
  await daemon.client.node.createTeam({ name: "shop", type: "core:rows" });
  const { token: invite } = await daemon.client.store.invite({ store: "shop" });
  await expect(open(dataDirectory(), { invite })).rejects.toThrow("has a core:rows, not a map: open it with");
});
