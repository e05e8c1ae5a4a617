/** Merges in another thread, while the storage is read and written. */
import { once } from "node:events";
import { cpSync, renameSync } from "node:fs";
import { join } from "node:path";
import { Worker } from "node:worker_threads";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { bytesKey, utf8 } from "@lattice/model";
import { system } from "@lattice/system";
import { temporaryDirectory } from "../../../../test/harness/temporary-directory.ts";
import { openLmdbStorage, startMergeThread, type Storage } from "../../src/index.ts";
import { IDLE_THREAD_MS } from "../../src/limits.ts";
import { Journal } from "../../src/lmdb/journal/journal.ts";

function open(directory: string, durability: "journal" | "lazy") {
  const storage = openOnly(directory, durability);
  onTestFinished(() => storage.close());
  return storage;
}

function openOnly(directory: string, durability: "journal" | "lazy") {
  const path = join(directory, "log.db");
  return openLmdbStorage({ path, tables: ["t"], durability, overlayBytesMax: 150, inPlaceBytesMax: 0 });
}

/** Two new keys make a merge due. */
function write(storage: Storage, rows: Record<string, string | undefined>): void {
  storage.transaction((table) => {
    for (const [key, value] of Object.entries(rows)) {
      if (value === undefined) table("t").delete(utf8(key));
      else table("t").put(utf8(key), utf8(value));
    }
  });
}

function expectRows(storage: Storage, rows: Record<string, string>): void {
  const table = storage.table("t");
  expect([...table.range()].map((row) => row.map(bytesKey))).toEqual(Object.entries(rows));
  expect(table.count()).toBe(Object.keys(rows).length);
  for (const key of "abc") expect(table.get(utf8(key))).toEqual(rows[key] && utf8(rows[key]));
}

function afterCrash(directory: string): Storage {
  const copy = temporaryDirectory();
  cpSync(directory, copy, { recursive: true });
  return open(copy, "journal");
}

/** Resolves when the next merge is about to go to the other thread. */
function holdMerge(): Promise<{ goOn(): void; endThread(): void }> {
  return new Promise((resolve) => {
    const spy = vi.spyOn(Worker.prototype, "postMessage").mockImplementation(function (
      this: Worker,
      ...message
    ) {
      spy.mockRestore();
      resolve({ goOn: () => this.postMessage(...message), endThread: () => void this.terminate() });
    });
  });
}

it("the thread ends when it is idle, never during a merge, and the next merge starts another", async () => {
  const path = join(temporaryDirectory(), "state.db");
  const storage = openLmdbStorage({ path, tables: ["t"], durability: "checkpoint" });
  const posted = vi.spyOn(Worker.prototype, "postMessage");
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(async () => {
    vi.useRealTimers();
    posted.mockRestore();
    await storage.close();
  });
  const merge = (key: string): Promise<void> => {
    write(storage, { [key]: "1" });
    return storage.checkpoint();
  };
  await merge("a");
  const first = posted.mock.contexts[0] as Worker;
  posted.mockImplementationOnce(function (this: Worker, ...message) {
    vi.advanceTimersByTime(IDLE_THREAD_MS);
    this.postMessage(...message);
  });
  await merge("b");
  const exited = once(first, "exit");
  vi.advanceTimersByTime(IDLE_THREAD_MS);
  await Promise.all([exited, merge("c")]);
  expect(posted.mock.contexts.map((thread) => thread === first)).toEqual([true, true, true, false]);
  expectRows(storage, { a: "1", b: "1", c: "1" });

  // A thread that is started ahead gets the next merge.
  vi.advanceTimersByTime(IDLE_THREAD_MS);
  startMergeThread();
  const [ahead] = (await once(process, "worker")) as [Worker];
  await merge("d");
  expect(posted.mock.contexts.at(-1)).toBe(ahead);
});

describe.each(["journal", "lazy"] as const)(
  "a merge in another thread, with durability %s,",
  (durability) => {
    it.each(["goOn", "endThread"] as const)("loses nothing that is written meanwhile: %s", async (end) => {
      const directory = temporaryDirectory();
      const storage = open(directory, durability);
      write(storage, { a: "1", b: "1" });
      const flushed = storage.flush();
      const merge = await holdMerge();
      write(storage, { a: undefined, c: "2" });
      expectRows(storage, { b: "1", c: "2" });
      merge[end]();
      await flushed;
      if (durability === "journal") expectRows(afterCrash(directory), { a: "1", b: "1" });
      await storage.flush();
      expectRows(storage, { b: "1", c: "2" });
      await storage.close();
      expectRows(open(directory, durability), { b: "1", c: "2" });
    });

    it.runIf(system.replacesOpenFiles)("does not go to another file that has taken the path", async () => {
      const directory = temporaryDirectory();
      const moved = temporaryDirectory();
      const storage = openOnly(directory, durability);
      renameSync(directory, moved);
      cpSync(moved, directory, { recursive: true });
      write(storage, { a: "1", b: "1" });
      await expect(storage.close()).rejects.toThrow("moved or replaced");
      for (const each of [directory, moved]) expectRows(open(each, durability), {});
    });
  },
);

it("if both the other thread and the journal fail, exactly the durable rows stay", async () => {
  const storage = open(temporaryDirectory(), "journal");
  write(storage, { a: "durable" });
  await storage.flush();
  write(storage, { a: "1", b: "1" });
  const flushed = storage.flush();
  const merge = await holdMerge();
  write(storage, { a: "2", c: "2" });
  expectRows(storage, { a: "2", b: "1", c: "2" });
  using _append = vi.spyOn(Journal.prototype, "append").mockRejectedValueOnce(new Error("no room"));
  merge.endThread();
  await expect(flushed).rejects.toThrow("no room");
  await expect(storage.flush()).rejects.toThrow("no room");
  expectRows(storage, { a: "durable" });
});

it("a lazy storage can be rolled back while a flush waits for the previous merge", async () => {
  const storage = open(temporaryDirectory(), "lazy");
  write(storage, { a: "1", b: "1" });
  const [merge] = await Promise.all([holdMerge(), storage.flush()]);
  write(storage, { a: "2", c: "2" });
  const flushed = storage.flush();
  await new Promise((resolve) => setImmediate(resolve));
  merge.goOn();
  storage.rollback();
  await flushed;
  expectRows(storage, { a: "1", b: "1" });
});
