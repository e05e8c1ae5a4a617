/** `Activity` and `Holders` on real nodes, through the client. */
import { downloadFile, methodsOfStore, uploadFile } from "@lattice/api";
import { KvStoreClient } from "@lattice/kvstore";
import { LogStoreClient } from "@lattice/logstore";
import { CHUNK_BYTES, hlcFromMs, utf8 } from "@lattice/model";
import { describe, expect, it, onTestFinished } from "vitest";
import { until } from "../../../test/harness/until.ts";
import { openRuntime, type Runtime } from "../src/index.ts";
import { dataDirectory } from "./data-directories.ts";

const store = "team";

type StoreCalls = Runtime["client"]["store"];
type Request = NonNullable<Parameters<StoreCalls["activity"]>[0]>;
type Reply = Awaited<ReturnType<StoreCalls["activity"]>>;

async function open(name: string, directory = dataDirectory()): Promise<Runtime> {
  const listen = [{ host: "127.0.0.1" }];
  const runtime = await openRuntime({ dataDirectory: directory, serve: false, listen });
  onTestFinished(() => runtime.close());
  await runtime.client.node.setName({ name });
  return runtime;
}

async function founder(directory = dataDirectory()): Promise<Runtime> {
  const ann = await open("ann", directory);
  await ann.client.store.create({ name: store });
  return ann;
}

async function guestOf(host: Runtime, directory = dataDirectory()): Promise<Runtime> {
  const ben = await open("ben", directory);
  await drain(ben.client.node.join({ token: (await host.client.store.invite({ store })).token }));
  return ben;
}

async function drain(stream: AsyncIterable<unknown>): Promise<void> {
  for await (const _ of stream);
}

function keysOf({ client }: Runtime, name = store) {
  return methodsOfStore(client, { store: name, service: KvStoreClient });
}

function put(runtime: Runtime, key: string, name = store) {
  return keysOf(runtime, name).put({ key: utf8(key), value: utf8("v") });
}

function lineOf({ authorName, text, moreCount, cut }: Reply["changes"][number]): string {
  return `${authorName} ${text}${moreCount > 0 ? ` +${moreCount}` : ""}${cut ? " (cut)" : ""}`;
}

/** Reads all pages, and calls `between` after each. */
async function read({ client }: Runtime, request: Request = {}, between = async (): Promise<unknown> => 0) {
  const lines: string[] = [];
  let page: Reply | undefined;
  do {
    page = await client.store.activity({ store, ...request, ...(page && { cursor: page.next }) });
    lines.push(...page.changes.map(lineOf));
    await between();
  } while (page.next.length > 0);
  return { lines, position: page.position };
}

async function linesOf(runtime: Runtime, request: Request = {}): Promise<string[]> {
  return (await read(runtime, request)).lines;
}

describe("activity", () => {
  it("lists changes of data, members and the store as sentences, and filters them", async () => {
    const ann = await founder();
    await put(ann, "a/1");
    await put(ann, "a/1");
    const ben = await guestOf(ann);
    await keysOf(ben).delete({ key: utf8("a/1") });
    await put(ben, "b");
    await ben.client.store.sync({ store });
    await ann.client.store.create({ name: "log", parent: store, type: "core:logstore" });
    await methodsOfStore(ann.client, { store: "log", service: LogStoreClient }).append({
      content: utf8("hi"),
    });
    expect(await linesOf(ann)).toMatchInlineSnapshot(`
      [
        "ann added the child store "log"",
        "ben added b",
        "ben deleted a/1",
        "ann admitted ben as writer",
        "ann invited a new writer",
        "ann changed a/1",
        "ann added a/1",
        "ann created the store",
      ]
    `);
    expect(await linesOf(ann, { member: "ben" })).toEqual(["ben added b", "ben deleted a/1"]);
    expect(await linesOf(ann, { prefix: utf8("a/"), member: "ann" })).toEqual([
      "ann changed a/1",
      "ann added a/1",
    ]);
    expect(await linesOf(ann, { sinceMs: BigInt(Date.now() + 60_000) })).toEqual([]);
    expect(await linesOf(ann, { sinceMs: 1n })).toEqual(await linesOf(ann));
    const all = await linesOf(ann, { store: "", limit: 1 });
    expect(all[0]).toBe("ann appended hi");
    expect(all).toEqual(expect.arrayContaining(await linesOf(ann)));
    await expect(linesOf(ann, { member: "bem" })).rejects.toThrow('did you mean "ben"');
  });

  it("lists ten changes of a large batch, and finds the others by key", async () => {
    const ann = await founder();
    const writes = Array.from({ length: 5_000 }, (_, at) => ({ key: utf8(`k${at}`), value: utf8("v") }));
    await keysOf(ann).batch({ writes });
    const { changes } = await ann.client.store.activity({ store, limit: 1 });
    expect(changes.map(lineOf).slice(8)).toEqual(["ann added k8", "ann added k9 +4990"]);
    expect(await linesOf(ann, { prefix: utf8("k4999") })).toEqual(["ann added k4999"]);
  });

  it("lists an old write that arrives late, and marks it when it is cut", async () => {
    const [anns, bens] = [dataDirectory(), dataDirectory()];
    const host = await founder(anns);
    const offline = await guestOf(host, bens);
    await host.close();
    await put(offline, "early");
    await offline.close();
    const ann = await open("ann", anns);
    await put(ann, "late");
    const { position } = await read(ann);
    await (await open("ben", bens)).client.store.sync({ store });
    await until(async () => expect(await linesOf(ann, { since: position })).toEqual(["ben added early"]));
    expect((await linesOf(ann)).slice(0, 2)).toEqual(["ann added late", "ben added early"]);
    await ann.client.store.revoke({ store, member: "ben", sinceMs: 1n });
    expect(await linesOf(ann, { since: position })).toEqual(["ann removed ben", "ben added early (cut)"]);
    expect(await linesOf(ann, { member: "ben" })).toEqual(["ben added early (cut)"]);
  });

  it.each([store, ""])(
    "lists each write once although others arrive between the pages of '%s'",
    async (name) => {
      const ann = await founder();
      await ann.client.store.create({ name: "other" });
      let count = 0;
      const write = () => put(ann, `k${count++}`, name === "" && count % 2 === 0 ? "other" : store);
      for (let at = 0; at < 5; at++) await write();
      const lines: string[] = [];
      let since: Uint8Array = new Uint8Array();
      for (let round = 0; round < 4; round++) {
        const part = await read(
          ann,
          { store: name, since, prefix: utf8("k"), limit: 2 },
          round < 3 ? write : undefined,
        );
        lines.push(...part.lines);
        since = part.position;
      }
      expect(lines.toSorted()).toEqual(
        Array.from({ length: count }, (_, at) => `ann added k${at}`).toSorted(),
      );
    },
  );

  it("refuses a position of another node or store, and invalid bytes", async () => {
    const ann = await founder();
    const ben = await guestOf(ann);
    await put(ann, "only here");
    await ann.client.store.create({ name: "other" });
    const { position: since } = await read(ann);
    await expect(read(ben, { since })).rejects.toThrow("the position is no longer valid");
    for (const name of ["other", ""])
      await expect(read(ann, { store: name, since })).rejects.toThrow("belongs to another list");
    await expect(read(ann, { since: since.subarray(0, -3) })).rejects.toThrow("invalid position");
    await expect(read(ann, { cursor: since })).rejects.toThrow("invalid cursor");
  });

  it("keeps an archived store closed, and lists its changes when it opens again", async () => {
    const ann = await founder();
    const before = await read(ann, { store: "" });
    await put(ann, "secret");
    await ann.client.store.archive({ store });
    await expect(read(ann)).rejects.toThrow("archived");
    const closed = await read(ann, { store: "", since: before.position });
    expect(closed.lines).toEqual([]);
    await ann.client.store.unarchive({ store });
    expect(await linesOf(ann, { store: "", since: closed.position })).toEqual([
      "ann unarchived the store",
      "ann archived the store",
      "ann added secret",
    ]);
  });
});

describe("the holders of a write", () => {
  it("have confirmed it, and hold the content of its file", async () => {
    const ann = await founder();
    const ben = await guestOf(ann);
    await ben.client.store.setFileFetching({ store, fetch: "on-demand" });
    const file = await uploadFile(ann.client, { store, content: [new Uint8Array(CHUNK_BYTES + 1).fill(7)] });
    const { hash } = await keysOf(ann).put({ key: utf8("photo"), file });
    const holders = async ({ client }: Runtime, request: object = {}) => {
      const { have, lack } = await client.store.holders({ store, hash, ...request });
      return [have.toSorted(), lack];
    };
    await until(async () => expect(await holders(ann)).toEqual([["ann", "ben"], []]));
    for (const node of [ann, ben])
      await until(async () => expect(await holders(node, { file })).toEqual([["ann"], ["ben"]]));
    await drain(downloadFile(ben.client, { store, file }));
    const { timestamp } = (await ann.client.store.history({ store, limit: 1 })).intentions[0]!;
    expect(await holders(ann, { file, timestamp })).toEqual([["ann", "ben"], []]);
    await expect(holders(ann, { timestamp: hlcFromMs(1) })).rejects.toThrow("no write with this hash");
    await ben.close();
    expect(await holders(ann, { hash: (await put(ann, "new")).hash })).toEqual([["ann"], ["ben"]]);
  });
});
