import { existsSync } from "node:fs";
import { join } from "node:path";
import { utf8 } from "@lattice/model";
import { kvstore } from "@lattice/kvstore";
import { beforeEach, describe, expect, it } from "vitest";
import { openLmdbStorage, type Table } from "@lattice/storage";
import { temporaryDirectory } from "../../../test/harness/temporary-directory.ts";
import { LOG_TABLES, openStore, storePaths } from "../src/index.ts";

let directory: string;
beforeEach(() => {
  directory = temporaryDirectory();
});

const key = utf8("hello");
const value = utf8("world");

describe("a store on disk", () => {
  it("keeps its data when it is reopened", async () => {
    const first = await openStore({ directory, type: kvstore });
    await first.methods.put({ key, value });
    const digest = first.state!.digest();
    await first.close();

    const second = await openStore({ directory, type: kvstore });
    expect((await second.methods.get({ key })).value).toEqual(value);
    expect(second.state!.digest()).toEqual(digest);
    expect(second.id).toEqual(first.id);
    await second.close();
  });

  it("is opened, but never created, with create: false", async () => {
    const options = { directory: join(directory, "notes"), type: kvstore };
    await expect(openStore({ ...options, create: false })).rejects.toMatchObject({ code: "not-found" });
    expect(existsSync(options.directory)).toBe(false);
    const first = await openStore(options);
    await first.close();
    await using second = await openStore({ ...options, create: false });
    expect(second.id).toEqual(first.id);
  });

  it("lets other work run while it sends a large state", async () => {
    await using store = await openStore({ directory, type: kvstore });
    const writes = Array.from({ length: 1001 }, (_, at) => ({ key: utf8(`${at}`), value }));
    await store.methods.batch({ writes });
    const order: string[] = [];
    for await (const { batch } of store.methods.watch({ batched: true })) {
      if (batch === undefined) break;
      if (order.push(`${batch.changes.length} keys`) === 1) setImmediate(() => order.push("other work"));
    }
    expect(order).toEqual(["1000 keys", "other work", "1 keys"]);
  });

  it("sends watchers the current state, then its changes", async () => {
    const store = await openStore({ directory, type: kvstore });
    await store.methods.put({ key, value });
    const kinds: number[] = [];
    for await (const event of store.methods.watch({})) {
      kinds.push(event.kind);
      if (kinds.length === 2) await store.methods.delete({ key });
      if (kinds.length === 3) break;
    }
    expect(kinds).toEqual([1, 3, 2]);
    await store.close();
  });
});

describe("a write that was never sent", () => {
  const reopen = async () => {
    const store = await openStore({ directory, type: kvstore });
    const count = [...store.replica.offered.ids()].length;
    await store.close();
    return count;
  };

  /** Changes the log while the store is closed, like another program. */
  const change = async (body: (meta: Table) => void) => {
    const log = openLmdbStorage({
      path: storePaths(directory).log,
      tables: [...LOG_TABLES],
      durability: "journal",
    });
    log.transaction((table) => body(table("meta")));
    await log.close();
  };

  it("is still known as such after a restart or a crash", async () => {
    const store = await openStore({ directory, type: kvstore });
    await store.methods.put({ key, value });
    await store.close();
    expect(await reopen()).toBe(1);
    const opened = utf8("opened-on-boot");
    await change((meta) =>
      meta.put(opened, utf8(`another boot${new TextDecoder().decode(meta.get(opened))}`)),
    );
    expect(await reopen()).toBe(1);
  });

  it.each([
    ["closed it", (meta: Table) => meta.delete(utf8("opened-on-boot"))],
    ["was killed", (meta: Table) => meta.put(utf8("opened-on-boot"), utf8("some boot"))],
  ])("counts as sent if release 0.1 has since opened the store and %s", async (_, leave) => {
    const store = await openStore({ directory, type: kvstore });
    await store.methods.put({ key, value });
    const { wseq } = store.log.head;
    await store.close();
    await change((meta) => {
      leave(meta);
    });
    expect(await reopen()).toBe(wseq);
    expect(await reopen()).toBe(wseq);
  });
});
