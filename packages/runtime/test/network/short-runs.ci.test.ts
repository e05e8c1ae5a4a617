/** Programs that open a folder, do one job and close it, without any call that waits for a peer. */
import { createHash } from "node:crypto";
import { createServer, type Socket } from "node:net";
import { methodsOfStore } from "@lattice/api";
import { kvstore, KvStoreClient, mapOf, type KvMap } from "@lattice/kvstore";
import { utf8 } from "@lattice/model";
import { describe, expect, it, onTestFinished } from "vitest";
import { until } from "../../../../test/harness/until.ts";
import { folderDevice, openMap, openRuntime, type Runtime, type SharedMap } from "../../src/index.ts";
import { keeperToken, openKeeper } from "../../src/keeper/index.ts";
import { openShortRuntime } from "../../src/short-runtime.ts";
import { dataDirectory } from "../data-directories.ts";

const listen = [{ host: "127.0.0.1" }];
const CONTENT = new Uint8Array(3 << 20).map((_, at) => at % 251);
const digestOf = (bytes: Uint8Array): string => createHash("sha256").update(bytes).digest("hex");

type Job = (map: KvMap) => Promise<unknown>;

async function inRuntime(opening: Promise<Runtime>, store: string, job: Job): Promise<void> {
  await using runtime = await opening;
  await job(mapOf(methodsOfStore(runtime.client, { store, service: KvStoreClient })));
}

const DOORS: Record<string, (folder: string, store: string, job: Job) => Promise<void>> = {
  async openMap(folder, _, job) {
    await using map = await openMap(folder, { listen });
    await job(map);
  },
  async folderDevice(folder, store, job) {
    await using handle = await folderDevice(folder, { listen }).open(store, { type: kvstore });
    await job(mapOf(handle.client));
  },
  openRuntime: (folder, store, job) => inRuntime(openRuntime({ dataDirectory: folder, listen }), store, job),
  command: (folder, store, job) => inRuntime(openShortRuntime({ dataDirectory: folder, listen }), store, job),
};

const addOne: Job = async (map) => await map.set("count", String(Number((await map.get("count")) ?? 0) + 1));

async function startKeeper(): Promise<string> {
  const folder = dataDirectory();
  const running = await openKeeper({
    dataDirectory: folder,
    listen: [{ host: "127.0.0.1", port: 0 }],
    browsers: false,
  });
  onTestFinished(() => running.close());
  return keeperToken({ dataDirectory: folder, account: "jobs" });
}

/** Ann's map is open, and Ben's folder has joined it. */
async function pair(keeper?: string): Promise<{ ann: SharedMap; annFolder: string; ben: string }> {
  const annFolder = dataDirectory();
  const ben = dataDirectory();
  const ann = await openMap(annFolder, { listen, keeper });
  onTestFinished(() => ann.close());
  await (await openMap(ben, { listen, invite: await ann.invite({ role: "admin" }) })).close();
  return { ann, annFolder, ben };
}

async function putFile(map: Pick<SharedMap, "uploadFile" | "client">) {
  const file = await map.uploadFile(new Blob([CONTENT]));
  await map.client.put({ key: utf8("photo"), file });
  return file;
}

it.each(Object.entries(DOORS))(
  "a job through %s counts in turns with a member that is online",
  async (_, run) => {
    const { ann, ben } = await pair();
    for (const count of [2, 4]) {
      await addOne(ann);
      await run(ben, ann.id, addOne);
      expect(await ann.get("count")).toBe(String(count));
    }
  },
);

describe("a job", () => {
  it("judges its first write by the current state, and keeps the order of its writes", async () => {
    const { ann, ben } = await pair();
    await ann.set("old", "1");
    await DOORS["openMap"]!(ben, ann.id, async (map) => {
      const [wasThere] = await Promise.all([map.delete("old"), map.set("n", "1"), map.set("n", "2")]);
      expect(wasThere).toBe(true);
    });
    expect([await ann.get("old"), await ann.get("n")]).toEqual([undefined, "2"]);
  });

  it("counts in turns with another job, through a keeper", async () => {
    const { ann, annFolder, ben } = await pair(await startKeeper());
    await ann.close();
    const run = DOORS["command"]!;
    for (const folder of [annFolder, ben, annFolder]) await run(folder, ann.id, addOne);
    await run(ben, ann.id, async (map) => expect(await map.get("count")).toBe("3"));
  });

  it("works while its peer is down, and sends its writes in a later run that does nothing", async () => {
    const { ann, annFolder, ben } = await pair();
    await ann.close();
    for (const run of Object.values(DOORS)) await run(ben, ann.id, addOne);
    await using back = await openMap(annFolder, { listen });
    await DOORS["folderDevice"]!(ben, ann.id, async () => undefined);
    expect(await back.get("count")).toBe("4");
  });

  it("finds a child that a peer has created meanwhile, and hands on one of its own", async () => {
    const { ann, ben } = await pair();
    await using hers = await ann.createChild("hers", { type: kvstore });
    await addOne(mapOf(hers.client));
    {
      await using root = await folderDevice(ben, { listen }).open(ann.id, { type: kvstore });
      await using found = await root.child("hers", { type: kvstore });
      await addOne(mapOf(found.client));
      await using made = await root.createChild("his", { type: kvstore });
      await addOne(mapOf(made.client));
    }
    await using his = await ann.child("his", { type: kvstore });
    expect([await mapOf(hers.client).get("count"), await mapOf(his.client).get("count")]).toEqual(["2", "1"]);
  });

  it("hands its file to a keeper before it ends", async () => {
    const { ann, annFolder, ben } = await pair(await startKeeper());
    await ann.close();
    const job = await openMap(ben, { listen });
    const file = await putFile(job);
    await job.close();
    await using reader = await openMap(annFolder, { listen });
    expect(await reader.has("photo")).toBe(true);
    expect(digestOf(await (await reader.downloadFile(file)).bytes())).toBe(digestOf(CONTENT));
  });

  it("syncs as the guest of a program that has not started its network", async () => {
    const { ann, ben } = await pair();
    await addOne(ann);
    await using _owner = await openShortRuntime({ dataDirectory: ben, listen });
    await DOORS["openMap"]!(ben, ann.id, addOne);
    expect(await ann.get("count")).toBe("2");
  });
});

describe("a handle that is not the last", () => {
  it("hands on its write and its file when it closes", async () => {
    const { ann, ben } = await pair();
    const map = await openMap(ben, { listen });
    await using _child = await map.createChild("other", { type: kvstore });
    const { runtime } = map;
    const file = await putFile(map);
    await map.close();
    // The node stops without the last sync of its runtime, as in `process.exit()`.
    await runtime.node.close();
    expect(digestOf(await (await ann.downloadFile(file)).bytes())).toBe(digestOf(CONTENT));
  });

  it("waits for a silent peer only once", async () => {
    const { ann, ben } = await pair();
    const port = Number(/\/tcp\/(\d+)/.exec(ann.runtime.node.addresses().join())![1]);
    await ann.close();
    const dials: Socket[] = [];
    const silent = createServer((socket) => dials.push(socket.on("error", () => undefined).resume()));
    silent.listen(port, "127.0.0.1");
    onTestFinished(() => void silent.close());

    const device = folderDevice(ben, { listen });
    await using _held = await device.open(ann.id, { type: kvstore });
    const timedJob = async (): Promise<number> => {
      const startMs = performance.now();
      await DOORS["folderDevice"]!(ben, ann.id, addOne);
      return performance.now() - startMs;
    };
    const firstMs = await timedJob();
    // The next dial is new, and just as silent.
    for (const socket of dials) socket.destroy();
    let laterMs = 0;
    for (let count = 0; count < 5; count++) laterMs += await timedJob();
    expect(laterMs).toBeLessThan(firstMs / 2);
  });
});

it("a write that nobody awaits is kept if the map closes during its first sync", async () => {
  const { ann, ben } = await pair();
  const map = await openMap(ben, { listen });
  await Promise.all([map.set("k", "v"), map.close()]);
  await using again = await openMap(ben, { listen });
  expect([await again.get("k"), await ann.get("k")]).toEqual(["v", "v"]);
});

describe("a device without a keeper", () => {
  it.each([
    ["by itself", (map: SharedMap) => until(async () => expect((await filesOf(map))[0]?.here).toBe(true))],
    ["in synced()", (map: SharedMap) => map.synced()],
  ])("fetches a file %s, and reads it when its author has gone", async (_, fetch) => {
    const { ann, ben } = await pair();
    const file = await putFile(ann);
    await using map = await openMap(ben, { listen });
    await fetch(map);
    expect(await filesOf(map)).toMatchObject([{ here: true }]);
    await ann.close();
    expect(digestOf(await (await map.downloadFile(file)).bytes())).toBe(digestOf(CONTENT));
  });

  it("is not in sync while it lacks a file that no peer online has, which does not hold up synced()", async () => {
    const { ann, ben } = await pair();
    await ann.runtime.client.store.setFileFetching({ store: ann.id, fetch: "on-demand" });
    const cara = await openMap(dataDirectory(), { listen, invite: await ann.invite() });
    await putFile(cara);
    await until(async () => expect(await ann.has("photo")).toBe(true));
    // The node stops without the last sync of its runtime, as in a crash.
    await cara.runtime.node.close();
    await cara.close();

    await using map = await openMap(ben, { listen });
    const { peers, missing } = await map.runtime.client.store.sync({ store: map.id });
    expect(missing).toEqual([expect.stringMatching(/^this node lacks 1 file in .* \(photo\)/)]);
    expect(peers.filter(({ error }) => error === "")).toMatchObject([{ same: false }]);
    await map.synced();
  });
});

async function filesOf({ runtime, id }: SharedMap) {
  return (await runtime.client.store.listFiles({ store: id })).files;
}
