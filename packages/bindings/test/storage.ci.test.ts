import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { LOG_TABLES } from "@lattice/kernel";
import { utf8 } from "@lattice/model";
import type { Storage } from "@lattice/storage";
import { describeStorage } from "@lattice/testkit";
import { describe, expect, it } from "vitest";
import { scansOfRuns } from "../../../test/harness/stores/scans-of-runs.ts";
import { temporaryDirectory } from "../../../test/harness/temporary-directory.ts";
import type { Sqlite } from "../src/index.ts";
import { Database } from "../src/sqlite/database.ts";
import { StoreFiles } from "../src/sqlite/store-files.ts";
import { connect } from "./sqlite.ts";

const origins = new WeakMap<Storage, Parameters<typeof open>>();

/** The new database ends the old one, as after a crash. */
async function open(sqlite: Sqlite, tables: readonly string[]): Promise<Storage> {
  const storage = new StoreFiles(new Database(sqlite), "store").open("log", tables);
  origins.set(storage, [sqlite, tables]);
  return storage;
}

describeStorage("the storage of a native app", {
  open: (tables) => open(connect(":memory:"), tables),
  reopen: (storage) => storage.close().then(() => open(...origins.get(storage)!)),
  crash: (storage) => open(...origins.get(storage)!),
  runs: 25,
});

const [TABLE] = LOG_TABLES;

function put(storage: Storage, key: string, value = utf8(key)): Promise<void> {
  storage.transaction((table) => table(TABLE).put(utf8(key), value));
  return storage.flush();
}

describe("the database", () => {
  it("syncs a log before its flush resolves, and a state only with the next log", async () => {
    const sqlite = connect(":memory:");
    const levels = [] as unknown[];
    const watched: Sqlite = (statement, values) => {
      if (statement === "COMMIT") levels.push(sqlite("PRAGMA synchronous", [])[0]![0]);
      return sqlite(statement, values);
    };
    const place = new StoreFiles(new Database(watched), "store").place();
    const log = place.openLog();
    const state = place.openState(LOG_TABLES);
    levels.length = 0;
    await put(state, "a");
    await put(log, "a");
    expect(levels).toEqual([1, 2]);
  });

  it("continues a range over a flush", async () => {
    const storage = await open(connect(":memory:"), LOG_TABLES);
    for (const key of "aceg") await put(storage, key);
    storage.transaction((table) => Array.from("bdfh", (key) => table(TABLE).put(utf8(key), utf8(key))));
    let seen = "";
    for (const [key] of storage.table(TABLE).range()) {
      seen += String.fromCharCode(...key);
      await storage.flush();
    }
    expect(seen).toBe("abcdefgh");
  });

  it("refuses a write when it is full, and can then be opened, read and emptied", async () => {
    const sqlite = connect(join(temporaryDirectory(), "db"));
    const storage = await open(sqlite, LOG_TABLES);
    await put(storage, "kept", new Uint8Array(50_000));
    sqlite("PRAGMA max_page_count = 1", []);
    await expect(put(storage, "lost", new Uint8Array(50_000))).rejects.toMatchObject({ code: "disk-full" });
    const place = new StoreFiles(new Database(sqlite), "store").place();
    expect(place.openLog().table(TABLE).count()).toBe(1);
    place.remove!();
    await put(place.openLog(), "later", new Uint8Array(40_000));
  });

  it("keeps no byte of a removed archive or store", async () => {
    const folder = temporaryDirectory();
    const files = new StoreFiles(new Database(connect(join(folder, "db"))), "store");
    const place = files.place();
    const has = (text: string) =>
      readdirSync(folder).some((name) => readFileSync(join(folder, name)).includes(text));
    await put(place.openLog(), "erased");
    await put(place.openNewLog(), "present");
    await files.blobs().write("name", utf8("content"));
    await place.archives!.replaceLog(7);
    expect([place.archives!.list(), place.archives!.open(7).table(TABLE).has(utf8("erased"))]).toEqual([
      [7],
      true,
    ]);
    place.archives!.remove(7);
    expect(["erased", "present", "content"].map(has)).toEqual([false, true, true]);
    place.remove!();
    expect([place.exists(), has("present"), has("content")]).toEqual([false, false, false]);
  });

  it("is refused to a second connection, and to an earlier device on the same one", async () => {
    const path = join(temporaryDirectory(), "db");
    const sqlite = connect(path);
    const earlier = await open(sqlite, LOG_TABLES);
    await expect(open(connect(path), LOG_TABLES)).rejects.toMatchObject({ code: "in-use" });
    await open(sqlite, LOG_TABLES);
    await expect(put(earlier, "a")).rejects.toThrow("a newer device has opened this database");
  });

  it.each([
    ["PRAGMA user_version = 2", "a newer version of this app has written the database"],
    ["CREATE TABLE own (a)", "give Lattice one of its own"],
  ])("is left alone after %s", (statement, text) => {
    const sqlite = connect(":memory:");
    sqlite(statement, []);
    expect(() => new Database(sqlite)).toThrow(text);
  });
});

it("a native app keeps the columns of its tables for the next start", async () => {
  const sqlite = connect(":memory:");
  expect(await scansOfRuns(() => new StoreFiles(new Database(sqlite), "store").place())).toEqual([
    true,
    false,
  ]);
});
