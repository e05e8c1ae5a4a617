import { methodsOfStore } from "@lattice/api";
import { KvStoreClient } from "@lattice/kvstore";
import { toHex, utf8 } from "@lattice/model";
import { describe, expect, it, vi } from "vitest";
import { openRuntime, type Runtime } from "../src/index.ts";
import { dataDirectory } from "./data-directories.ts";

const CHILD_COUNT = 8;
const key = utf8("key");

function open(directory: string) {
  const listen = [{ host: "127.0.0.1" }];
  return openRuntime({ dataDirectory: directory, listen, serve: false, opensChildrenLater: true });
}

function kv({ client }: Runtime, store: string) {
  return methodsOfStore(client, { store, service: KvStoreClient });
}

function openCount({ node }: Runtime): number {
  return node.entries().filter(({ store }) => store !== undefined).length;
}

async function nodeWithChildren(): Promise<string> {
  const directory = dataDirectory();
  await using runtime = await open(directory);
  await runtime.client.store.create({ name: "root" });
  for (let at = 0; at < CHILD_COUNT; at++) {
    await runtime.client.store.create({ name: `child ${at}`, parent: "root" });
    await kv(runtime, `child ${at}`).put({ key, value: utf8(`value ${at}`) });
  }
  return directory;
}

describe("a node that opens its child stores later", () => {
  it("answers a write, a stream and a list of the roots before all stores are open", async () => {
    const directory = await nodeWithChildren();
    const calls = [
      (runtime: Runtime) => kv(runtime, "child 6").put({ key, value: key }),
      async (runtime: Runtime) => {
        for await (const event of kv(runtime, "child 0").watch({})) return event;
        throw new Error("the stream has ended");
      },
      async ({ client }: Runtime) =>
        expect((await client.store.list({ rootsOnly: true })).stores).toMatchObject([{ name: "root" }]),
    ];
    for (const call of calls) {
      await using runtime = await open(directory);
      // A call that waited for all stores would never end.
      vi.spyOn(runtime.node, "whenStarted").mockReturnValue(new Promise(() => {}));
      await call(runtime);
    }
    await using runtime = await open(directory);
    expect((await kv(runtime, "child 6").get({ key })).value).toEqual(key);
  });

  it("answers a read as soon as that store is open, by name or id", async () => {
    await using runtime = await open(await nodeWithChildren());
    expect((await kv(runtime, "child 5").get({ key })).value).toEqual(utf8("value 5"));
    const { row } = runtime.node.entries().findLast(({ store }) => store === undefined)!;
    expect((await runtime.client.store.status({ store: toHex(row.id) })).store?.name).toMatch(/^child/);
    expect(openCount(runtime)).toBeLessThanOrEqual(CHILD_COUNT);
    await expect(kv(runtime, "child 99").get({ key })).rejects.toMatchObject({ code: "not-found" });
  });

  it("makes lists and changes of a whole family wait for all stores", async () => {
    const directory = await nodeWithChildren();
    const calls = [
      (runtime: Runtime) => runtime.client.store.invite({ store: "root" }),
      (runtime: Runtime) => runtime.client.store.setName({ store: "root", name: "root" }),
      (runtime: Runtime) => runtime.client.store.list({}),
      (runtime: Runtime) => runtime.client.store.sync({ store: "root" }),
      (runtime: Runtime) => runtime.client.node.getStatus({}),
    ];
    for (const call of calls) {
      await using runtime = await open(directory);
      expect(openCount(runtime)).toBeLessThanOrEqual(CHILD_COUNT);
      await call(runtime);
      expect(openCount(runtime)).toBe(CHILD_COUNT + 1);
    }
  });

  it("can be closed meanwhile, and then has all its stores", async () => {
    const directory = await nodeWithChildren();
    await (await open(directory)).close();
    await using runtime = await open(directory);
    expect((await runtime.client.store.list({})).stores).toHaveLength(CHILD_COUNT + 1);
    expect(openCount(runtime)).toBe(CHILD_COUNT + 1);
  });
});
