/** A node that starts before its network. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { connect, methodsOfStore } from "@lattice/api";
import { kvstore, KvStoreClient } from "@lattice/kvstore";
import { formatStoreId, systemClock, utf8 } from "@lattice/model";
import { parseEndpoint } from "@lattice/net";
import { Inventory, INVENTORY_TABLES } from "@lattice/node";
import { openLmdbStorage } from "@lattice/storage";
import { afterEach, describe, expect, it, vi } from "vitest";
import { breakNetwork } from "../../../../test/harness/nodes/break-network.ts";
import { until } from "../../../../test/harness/until.ts";
import {
  dataPaths,
  folderDevice,
  openMap,
  openRuntime,
  socketPath,
  type Runtime,
  type RuntimeOptions,
} from "../../src/index.ts";
import { LateTransport } from "../../src/network/late-transport.ts";
import { mapCalls } from "../../src/maps/map-calls.ts";
import { openShortRuntime } from "../../src/short-runtime.ts";
import { dataDirectory } from "../data-directories.ts";

const listen = [{ host: "127.0.0.1" }];
const key = utf8("key");
/** `START_DELAY_MS` and `ANSWER_DELAY_MS` of the node. */
const START_DELAYS_MS = [400, 50];

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
});

function open(directory: string, options: Partial<RuntimeOptions> = {}): Promise<Runtime> {
  return openShortRuntime({ dataDirectory: directory, listen, ...options });
}

function notes({ client }: Runtime) {
  return methodsOfStore(client, { store: "notes", service: KvStoreClient });
}

async function folderWithNotes(): Promise<string> {
  const directory = dataDirectory();
  await using runtime = await open(directory);
  await runtime.client.store.create({ name: "notes" });
  return directory;
}

/** From now on, only a call starts the network. Returns the spy on that start. */
function withoutDelays() {
  const after = systemClock.after.bind(systemClock);
  vi.spyOn(systemClock, "after").mockImplementation((ms, callback) =>
    START_DELAYS_MS.includes(ms) ? () => {} : after(ms, callback),
  );
  return vi.spyOn(LateTransport.prototype, "start");
}

describe("a node whose network starts later", () => {
  it("reads, writes and closes without it", async () => {
    const directory = await folderWithNotes();
    const start = withoutDelays();
    const runtime = await open(directory);
    await notes(runtime).put({ key, value: key });
    expect((await notes(runtime).get({ key })).value).toEqual(key);
    await runtime.close();
    expect(start).not.toHaveBeenCalled();
  });

  it.each([[["data"]], [["data", "other"]]])(
    "adopts a child that a crash has left out of %j",
    async (names) => {
      const directory = await folderWithNotes();
      const before = await open(directory);
      for (const name of names) await before.client.store.create({ name, parent: "notes" });
      const { id } = before.node.resolve("data").row;
      await before.close();
      const storage = openLmdbStorage({
        path: dataPaths(directory).inventory,
        tables: [...INVENTORY_TABLES],
        durability: "journal",
      });
      await new Inventory(storage).removeStores([id], { isNoted: false });
      await storage.close();
      rmSync(join(directory, "stores", formatStoreId(id)), { recursive: true });

      const start = withoutDelays();
      await using runtime = await open(directory);
      expect(runtime.node.entries().map(({ row }) => row.id)).toContainEqual(id);
      expect(runtime.node.isStarting).toBe(names.length > 1);
      expect(start).not.toHaveBeenCalled();
    },
  );

  it("joins if only a dial has started the network", async () => {
    await using inviter = await openMap(dataDirectory(), { listen });
    await inviter.set("city", "Bern");
    const invite = await inviter.invite();
    const folder = dataDirectory();
    withoutDelays();
    await using joiner = await open(folder);
    expect((await mapCalls(joiner.node).openMap({ folder, invite })).id).toBe(inviter.id);
    expect(joiner.node.whenNetworkStarted()).toBeUndefined();
  });

  it("warns itself and its guests of a failed start, stays alive, and syncs after a later try", async () => {
    const ben = dataDirectory();
    await using inviter = await open(await folderWithNotes());
    const { token } = await inviter.client.store.invite({ store: "notes" });
    await (await folderDevice(ben, { listen }).join(token, { type: kvstore })).close();
    await notes(inviter).put({ key, value: key });
    withoutDelays();
    const emitWarning = vi.spyOn(process, "emitWarning").mockReturnValue();
    const hold = vi.spyOn(globalThis, "setInterval");
    const release = vi.spyOn(globalThis, "clearInterval");
    await using waiter = await open(ben);
    const timer = hold.mock.results.map(({ value }) => value as NodeJS.Timeout).find((each) => each.hasRef());
    const log = vi.fn<NonNullable<RuntimeOptions["log"]>>();
    const guest = () => folderDevice(ben, { log }).open("notes", { type: kvstore });
    await using _early = await guest();

    const repair = breakNetwork();
    await waiter.node.whenNetworkStarted();
    await using _late = await guest();
    const text = expect.stringMatching(/the network did not start.*too many open files/);
    expect(emitWarning.mock.calls).toEqual([[text, "LatticeWarning"]]);
    await until(() =>
      expect(log.mock.calls).toEqual([
        ["error", text],
        ["error", text],
      ]),
    );
    expect(release).not.toHaveBeenCalledWith(timer);

    repair();
    await until(async () => expect((await notes(waiter).get({ key })).value).toEqual(key));
    expect(waiter.warnings).toEqual([]);
  });

  it("sends its writes and gets those of others in short runs, and ends without a peer too", async () => {
    const ben = dataDirectory();
    const inviter = await open(await folderWithNotes());
    const { token } = await inviter.client.store.invite({ store: "notes" });
    await (await folderDevice(ben, { listen }).join(token, { type: kvstore })).close();
    await notes(inviter).put({ key, value: key });
    withoutDelays();
    const his = utf8("his");
    await until(async () => {
      await using run = await open(ben);
      await notes(run).put({ key: his, value: his });
      expect((await notes(run).get({ key })).value).toEqual(key);
      expect((await notes(inviter).get({ key: his })).value).toEqual(his);
    });
    await inviter.close();
    await (await open(ben)).close();
  });

  it("has its addresses in the first call that shows them", async () => {
    const directory = await folderWithNotes();
    withoutDelays();
    const calls = [
      async ({ client }: Runtime) => (await client.node.getStatus({})).addresses,
      async ({ client }: Runtime) => (await client.store.listPeers({ store: "notes" })).peers[0]!.addresses,
    ];
    for (const call of calls) {
      await using runtime = await open(directory);
      expect(runtime.node.addresses()).toEqual([]);
      expect(await call(runtime)).not.toEqual([]);
    }
  });

  it("invites in its first call, and syncs later without any call", async () => {
    const ann = await folderWithNotes();
    const ben = dataDirectory();
    await using inviter = await open(ann);
    const { token } = await inviter.client.store.invite({ store: "notes" });
    await (await folderDevice(ben, { listen }).join(token, { type: kvstore })).close();
    await notes(inviter).put({ key, value: key });
    await using waiter = await open(ben, { serve: false });
    await until(() => waiter.node.livePeers().length > 0);
    await until(async () => expect((await notes(waiter).get({ key })).value).toEqual(key));
  });

  it("closes a transport that is still starting", async () => {
    const directory = await folderWithNotes();
    const start = withoutDelays();
    const runtime = await open(directory);
    void runtime.node.whenStarted();
    await runtime.close();
    expect(start.mock.settledResults).toMatchObject([{ type: "fulfilled" }]);
    expect((start.mock.contexts[0] as LateTransport).listening).not.toEqual([]);
    expect((start.mock.contexts[0] as LateTransport).addresses()).toEqual([]);
  });

  it("keeps the process alive until then, and no longer", async () => {
    const directory = await folderWithNotes();
    withoutDelays();
    const hold = vi.spyOn(globalThis, "setInterval");
    const release = vi.spyOn(globalThis, "clearInterval");
    const runtime = await open(directory, { serve: false });
    const timers = hold.mock.results
      .map(({ value }) => value as NodeJS.Timeout)
      .filter((each) => each.hasRef());
    expect(timers).toHaveLength(1);
    await runtime.close();
    expect(release).toHaveBeenCalledWith(timers[0]);
  });

  it("reports a failed start in its status, and when it closes", async () => {
    const directory = await folderWithNotes();
    withoutDelays();
    const runtime = await open(directory);
    vi.spyOn(process, "emitWarning").mockReturnValue();
    const repair = breakNetwork();
    const text = /the network did not start.*too many open files/;
    expect((await runtime.client.node.getStatus({})).warnings).toEqual([expect.stringMatching(text)]);
    await expect(runtime.close()).rejects.toThrow(text);
    repair();
    await (await open(directory)).close();
  });

  it("reports wrong options and a taken port at once", async () => {
    const directory = await folderWithNotes();
    withoutDelays();
    await expect(open(directory, { announce: ["no address"] })).rejects.toThrow(/no address/);
    await using other = await openRuntime({ dataDirectory: dataDirectory(), listen });
    const { port } = parseEndpoint(other.node.addresses()[0]!)!;
    await using taken = await open(directory, { listen: [{ host: "127.0.0.1", port }] });
    expect(taken.warnings).toEqual([expect.stringContaining(`port ${port} is not available`)]);
    vi.stubEnv("LATTICE_DISCOVERY", "perhaps");
    await expect(open(dataDirectory())).rejects.toThrow(/LATTICE_DISCOVERY/);
  });
});

describe("a folder device", () => {
  it("reads without the network, and starts it for a write", async () => {
    const directory = await folderWithNotes();
    const start = withoutDelays();
    await using store = await folderDevice(directory, { listen }).open("notes", { type: kvstore });
    await store.client.get({ key });
    expect(start).not.toHaveBeenCalled();
    await store.client.put({ key, value: key });
    expect(start).toHaveBeenCalledOnce();
  });

  it("opens its only store without a name, and closes it, without the network", async () => {
    const directory = await folderWithNotes();
    const start = withoutDelays();
    const store = await folderDevice(directory, { listen }).open(undefined, { type: kvstore });
    await store.client.get({ key });
    await store.close();
    expect(start).not.toHaveBeenCalled();
  });

  it("puts the network off with each answer, so that the reads of a closing app do not meet it", async () => {
    const directory = await folderWithNotes();
    const after = systemClock.after.bind(systemClock);
    const cancel = vi.fn<() => void>();
    vi.spyOn(systemClock, "after").mockImplementation((ms, callback) => {
      if (!START_DELAYS_MS.includes(ms)) return after(ms, callback);
      return ms === START_DELAYS_MS[1] ? cancel : () => {};
    });
    await using store = await folderDevice(directory, { listen }).open("notes", { type: kvstore });
    await store.client.get({ key });
    await store.client.get({ key });
    expect(cancel).toHaveBeenCalledOnce();
  });

  it("answers on its socket from the start", async () => {
    const directory = await folderWithNotes();
    withoutDelays();
    await using _store = await folderDevice(directory, { listen }).open("notes", { type: kvstore });
    await using client = await connect(socketPath(directory));
    expect((await client.node.getStatus({})).addresses).not.toEqual([]);
  });
});
