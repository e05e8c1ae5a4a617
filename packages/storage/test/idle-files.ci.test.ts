/** A process with many storages closes the files that it does not use, and its callers do not notice. */
import { existsSync, readFileSync, renameSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { readSeqBe, u64be } from "@lattice/model";
import { suiteDirectory, temporaryDirectory } from "../../../test/harness/temporary-directory.ts";
import { openLmdbStorage, type LmdbStorage, type LmdbStorageOptions } from "../src/index.ts";
import { IDLE_OVERLAY_BYTES_MAX, OPEN_FILES_COUNT_MAX } from "../src/limits.ts";

const LARGE = new Uint8Array(IDLE_OVERLAY_BYTES_MAX);

function open(path: string, options: Partial<LmdbStorageOptions> = {}): LmdbStorage {
  return openLmdbStorage({
    path,
    tables: ["t", "u"],
    durability: "journal",
    closesIdleFile: true,
    ...options,
  });
}

function put(storage: LmdbStorage, number: number, value: Uint8Array = u64be(number)): Promise<void> {
  storage.transaction((table) => table("t").put(u64be(number), value));
  return storage.flush();
}

const keysOf = (storage: LmdbStorage): number[] =>
  [...storage.table("t").range()].map(([key]) => readSeqBe(key));
const mapped = (): string[] => readFileSync("/proc/self/maps", "utf8").split("\n");
const isOpen = (path: string): boolean => mapped().some((line) => line.endsWith(path));

describe.runIf(process.platform === "linux")("with more storages than open files", () => {
  const directory = suiteDirectory();
  const others: LmdbStorage[] = [];
  /** Takes turns in direction, so that only the last one has to open its file. */
  const useOthers = (): void => others.reverse().forEach((other) => other.table("t").get(u64be(1)));

  beforeAll(() => {
    for (let count = 0; count < OPEN_FILES_COUNT_MAX; count++)
      others.push(open(join(directory, `${count}.db`), { durability: "lazy", syncsOnClose: false }));
  });

  afterAll(async () => {
    await Promise.all(others.map((other) => other.close()));
  });

  it.each(["journal", "lazy"] as const)(
    "a closed file opens again for reads, writes and close: %s",
    async (durability) => {
      const path = join(temporaryDirectory(), "a.db");
      const storage = open(path, { durability, overlayBytesMax: 1000 });
      await put(storage, 1, new Uint8Array(2000));
      await put(storage, 2);
      useOthers();
      expect(isOpen(path)).toBe(false);
      expect(keysOf(storage)).toEqual([1, 2]);
      expect(mapped().filter((line) => line.includes("lattice-") && line.endsWith(".db"))).toHaveLength(
        OPEN_FILES_COUNT_MAX,
      );
      await put(storage, 3);
      useOthers();
      await storage.close();
      await using again = open(path, { durability });
      expect(keysOf(again)).toEqual([1, 2, 3]);
    },
  );

  it("a file stays open during a range, and during a merge in another thread", async () => {
    const path = join(temporaryDirectory(), "a.db");
    await using storage = open(path, { durability: "lazy", overlayBytesMax: 0, inPlaceBytesMax: 300 });
    for (const number of [1, 2]) await put(storage, number);
    const range = storage.table("t").range()[Symbol.iterator]();
    range.next();
    useOthers();
    expect(range.next().value).toEqual([u64be(2), u64be(2)]);
    range.return?.();
    storage.transaction((table) => table("t").put(u64be(3), LARGE));
    const flushed = storage.flush();
    while (storage.bytesPending() > 0) await new Promise((resolve) => process.nextTick(resolve));
    useOthers();
    expect(isOpen(path)).toBe(true);
    await flushed;
    expect(keysOf(storage)).toEqual([1, 2, 3]);
  });

  it("a resident table is read without the file, and shows later merges", async () => {
    const path = join(temporaryDirectory(), "a.db");
    await using storage = open(path, { residentTables: ["t"], overlayBytesMax: 0, inPlaceBytesMax: 300 });
    // The first two merges are in this thread, and the third is in another one.
    for (const number of [1, 2, 3]) {
      await put(storage, number, number === 3 ? LARGE : undefined);
      useOthers();
      const table = storage.table("t");
      expect([keysOf(storage).at(-1), table.count(), table.get(u64be(1)), table.has(u64be(9))]).toEqual([
        number,
        number,
        u64be(1),
        false,
      ]);
      expect(isOpen(path)).toBe(false);
    }
  });

  it.each(["journal", "lazy"] as const)(
    "a large overlay is merged, but not before its flush: %s",
    async (durability) => {
      await using storage = open(join(temporaryDirectory(), "a.db"), { durability });
      await put(storage, 1, LARGE);
      useOthers();
      expect(storage.bytesPending()).toBe(0);
      storage.transaction((table) => table("t").put(u64be(2), LARGE));
      expect(keysOf(storage)).toEqual([1, 2]);
      useOthers();
      storage.rollback();
      expect(keysOf(storage)).toEqual([1]);
    },
  );

  it("a closed file stays locked against programs that know only LMDB's lock", async () => {
    const path = join(temporaryDirectory(), "a.db");
    await using _storage = open(path);
    useOthers();
    expect(isOpen(path)).toBe(false);
    const lock = new RegExp(`POSIX +ADVISORY +WRITE ${process.pid} \\S+:${statSync(`${path}-lock`).ino} 0 0`);
    expect(readFileSync("/proc/locks", "utf8")).toMatch(lock);
  });

  it("a closed file that was moved is reported, and is not replaced by an empty one", async () => {
    const path = join(temporaryDirectory(), "store", "a.db");
    await using storage = open(path);
    await put(storage, 1, LARGE);
    useOthers();
    renameSync(dirname(path), `${dirname(path)}.moved`);
    expect(() => keysOf(storage)).toThrow(`${path} was deleted, moved or replaced while in use`);
    expect(existsSync(dirname(path))).toBe(false);
    renameSync(`${dirname(path)}.moved`, dirname(path));
    expect(keysOf(storage)).toEqual([1]);
  });
});
