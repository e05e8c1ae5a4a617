/** `Activity` and `Holders` of whole nodes, through the client. */
import { kvstore } from "@lattice/kvstore";
import { logstore, LogStoreClient } from "@lattice/logstore";
import { CHUNK_BYTES, hlcFromMs, utf8 } from "@lattice/model";
import { describe, expect, it } from "vitest";

import { keysOf, methodsOf, readFile } from "../../../test/harness/nodes/client-steps.ts";
import type { Device } from "../../../test/harness/nodes/device.ts";
import { Mesh } from "../../../test/harness/nodes/mesh.ts";
import { uploadFile } from "../src/index.ts";
import { founder, guest, store } from "./team.ts";

type StoreCalls = Device["client"]["store"];
type Request = NonNullable<Parameters<StoreCalls["activity"]>[0]>;
type Reply = Awaited<ReturnType<StoreCalls["activity"]>>;

function put(device: Device, key: string, name = store) {
  return keysOf(device, name).put({ key: utf8(key), value: utf8("v") });
}

function lineOf({ authorName, text, moreCount, cut }: Reply["changes"][number]): string {
  return `${authorName} ${text}${moreCount > 0 ? ` +${moreCount}` : ""}${cut ? " (cut)" : ""}`;
}

/** Reads all pages, and calls `between` after each. */
async function read({ client }: Device, request: Request = {}, between = async (): Promise<unknown> => 0) {
  const lines: string[] = [];
  let page: Reply | undefined;
  do {
    page = await client.store.activity({ store, ...request, ...(page && { cursor: page.next }) });
    lines.push(...page.changes.map(lineOf));
    await between();
  } while (page.next.length > 0);
  return { lines, position: page.position };
}

async function linesOf(device: Device, request: Request = {}): Promise<string[]> {
  return (await read(device, request)).lines;
}

describe("activity", () => {
  it("lists changes of data, members and the store as sentences, and filters them", async () => {
    await using mesh = new Mesh();
    const ann = await founder(mesh, { types: [kvstore, logstore] });
    await put(ann, "a/1");
    await put(ann, "a/1");
    const ben = await guest(mesh);
    await keysOf(ben, store).delete({ key: utf8("a/1") });
    await put(ben, "b");
    await ben.client.store.sync({ store });
    await ann.client.store.create({ name: "log", parent: store, type: "core:logstore" });
    await methodsOf(ann, { store: "log", service: LogStoreClient }).append({
      content: utf8("hi"),
    });
    expect(await linesOf(ann)).toMatchInlineSnapshot(`
      [
        "ann added the child store "log"",
        "ben added b",
        "ben deleted a/1",
        "ben joined as writer",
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
    expect(await linesOf(ann, { sinceMs: BigInt(mesh.clock.now() + 60_000) })).toEqual([]);
    expect(await linesOf(ann, { sinceMs: 1n })).toEqual(await linesOf(ann));
    const all = await linesOf(ann, { store: "", limit: 1 });
    expect(all[0]).toBe("ann appended hi");
    expect(all).toEqual(expect.arrayContaining(await linesOf(ann)));
    await expect(linesOf(ann, { member: "bem" })).rejects.toThrow('did you mean "ben"');
  });

  it("lists ten changes of a large batch, and finds the others by key", async () => {
    await using mesh = new Mesh();
    const ann = await founder(mesh);
    const writes = Array.from({ length: 5_000 }, (_, at) => ({ key: utf8(`k${at}`), value: utf8("v") }));
    await keysOf(ann, store).batch({ writes });
    const { changes } = await ann.client.store.activity({ store, limit: 1 });
    expect(changes.map(lineOf).slice(8)).toEqual(["ann added k8", "ann added k9 +4990"]);
    expect(await linesOf(ann, { prefix: utf8("k4999") })).toEqual(["ann added k4999"]);
  });

  it("lists an old write that arrives late, and marks it when it is cut", async () => {
    await using mesh = new Mesh();
    const ann = await founder(mesh);
    const ben = await guest(mesh);
    await ann.stop();
    await put(ben, "early");
    await ben.stop();
    await ann.start();
    await put(ann, "late");
    const { position } = await read(ann);
    await ben.start();
    await ben.client.store.sync({ store });
    await mesh.until(async () =>
      expect(await linesOf(ann, { since: position })).toEqual(["ben added early"]),
    );
    expect((await linesOf(ann)).slice(0, 2)).toEqual(["ann added late", "ben added early"]);
    await ann.client.store.revoke({ store, member: "ben", sinceMs: 1n });
    expect(await linesOf(ann, { since: position })).toEqual(["ann removed ben", "ben added early (cut)"]);
    expect(await linesOf(ann, { member: "ben" })).toEqual(["ben added early (cut)"]);
  });

  it.each([store, ""])(
    "lists each write once although others arrive between the pages of '%s'",
    async (name) => {
      await using mesh = new Mesh();
      const ann = await founder(mesh);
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
    await using mesh = new Mesh();
    const ann = await founder(mesh);
    const ben = await guest(mesh);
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
    await using mesh = new Mesh();
    const ann = await founder(mesh);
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
    await using mesh = new Mesh();
    const ann = await founder(mesh);
    const ben = await guest(mesh);
    await ben.client.store.setFileFetching({ store, fetch: "on-demand" });
    const file = await uploadFile(ann.client, { store, content: [new Uint8Array(CHUNK_BYTES + 1).fill(7)] });
    const { hash } = await keysOf(ann, store).put({ key: utf8("photo"), file });
    const holders = async ({ client }: Device, request: object = {}) => {
      const { have, lack } = await client.store.holders({ store, hash, ...request });
      return [have.toSorted(), lack];
    };
    await mesh.until(async () => expect(await holders(ann)).toEqual([["ann", "ben"], []]));
    for (const node of [ann, ben])
      await mesh.until(async () => expect(await holders(node, { file })).toEqual([["ann"], ["ben"]]));
    await readFile(ben, file, store);
    const { timestamp } = (await ann.client.store.history({ store, limit: 1 })).intentions[0]!;
    expect(await holders(ann, { file, timestamp })).toEqual([["ann", "ben"], []]);
    await expect(holders(ann, { timestamp: hlcFromMs(1) })).rejects.toThrow("no write with this hash");
    await ben.stop();
    expect(await holders(ann, { hash: (await put(ann, "new")).hash })).toEqual([["ann"], ["ben"]]);
  });
});
