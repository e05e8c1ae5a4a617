/** A storage confirms nothing once its files are no longer those at its path, and leaves the files there alone. */
import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { readSeqBe, u64be } from "@lattice/model";
import { describe, expect, it } from "vitest";
import { temporaryDirectory } from "../../../test/harness/temporary-directory.ts";
import { claimDirectory, openLmdbStorage, type LmdbStorage, type LmdbStorageOptions } from "../src/index.ts";

const REPLACED = {
  code: "failed-precondition",
  message: expect.stringContaining("was deleted, moved or replaced while in use"),
};
const RESTORES = {
  "a rename": "mv data old && mv backup data",
  "rm and cp": "rm -r data && cp -r backup data",
  "cp over the files": "cp -a backup/. data",
};
/** With a limit of 0, each flush is a merge. */
const WRITERS: Record<string, Partial<LmdbStorageOptions>> = {
  "to the journal": {},
  "in a merge": { frameBytesMax: 0 },
  "in another thread": { frameBytesMax: 0, inPlaceBytesMax: 0 },
};

function scene(options: Partial<LmdbStorageOptions> = {}) {
  const cwd = temporaryDirectory();
  const data = join(cwd, "data");
  return {
    data,
    sh: (line: string): void => void execFileSync("sh", ["-c", line], { cwd }),
    open: (): LmdbStorage =>
      openLmdbStorage({ path: join(data, "log.db"), tables: ["t"], durability: "journal", ...options }),
    contents: (): string[][] =>
      readdirSync(data)
        .filter((name) => !name.endsWith("-lock") && statSync(join(data, name)).size > 0)
        .map((name) => [name, readFileSync(join(data, name), "base64")]),
  };
}

async function put(storage: LmdbStorage, number: number): Promise<void> {
  storage.transaction((table) => table("t").put(u64be(number), u64be(number)));
  await storage.flush();
}

const keysOf = (storage: LmdbStorage): number[] =>
  [...storage.table("t").range()].map(([key]) => readSeqBe(key));

describe.each(Object.entries(WRITERS))("a write %s", (_name, options) => {
  it.each(Object.entries(RESTORES))(
    "fails after a restore by %s, and so does close",
    async (_how, restore) => {
      const { sh, open, contents } = scene(options);
      const storage = open();
      await put(storage, 1);
      sh("cp -r data backup");
      await put(storage, 2);
      sh(restore);
      const before = contents();

      await expect(put(storage, 3)).rejects.toMatchObject(REPLACED);
      await expect(storage.close()).rejects.toMatchObject(REPLACED);
      expect(contents()).toEqual(before);
      await using restored = open();
      expect(keysOf(restored)).toEqual([1]);
    },
  );

  it("succeeds after changes that leave the content alone", async () => {
    const { sh, open } = scene(options);
    await using storage = open();
    await put(storage, 1);
    sh(
      "touch data/* && chmod 400 data/* && chmod 600 data/* && cp -al data links && mv data old && mv old data",
    );
    await put(storage, 2);
    expect(keysOf(storage)).toEqual([1, 2]);
  });
});

it.each([
  "rm -r data",
  "mv data old",
  "rm data/log.db",
  "rm data/log.journal",
  "cp data/log.journal new && mv new data/log.journal",
])("close fails after %s, even without a write", async (line) => {
  const { data, sh, open } = scene();
  const storage = open();
  await put(storage, 1);
  sh(line);
  const isThere = existsSync(data);
  await expect(storage.close()).rejects.toMatchObject(REPLACED);
  expect(existsSync(data)).toBe(isThere);
});

it("a read says what has happened if only the table of readers was overwritten", async () => {
  const { sh, open } = scene({ frameBytesMax: 0 });
  await using storage = open();
  await put(storage, 1);
  storage.table("t").get(u64be(1));
  // The binding ends its read transaction with a timer, and keeps the slot.
  await setTimeout(0);
  sh("dd if=/dev/zero of=data/log.db-lock bs=64 seek=2 count=8 conv=notrunc 2> /dev/null");
  expect(() => storage.table("t").get(u64be(1))).toThrow("was deleted, moved or replaced while in use");
});

it("a measurement says that the file was deleted", async () => {
  const { data, sh } = scene();
  await using storage = openLmdbStorage({
    path: join(data, "state.db"),
    tables: ["t"],
    durability: "checkpoint",
  });
  sh("rm -r data");
  expect(() => storage.size()).toThrow("was deleted, moved or replaced while in use");
});

it("a checkpoint fails after a copy over its file", async () => {
  const { data, sh, contents } = scene();
  await using storage = openLmdbStorage({
    path: join(data, "state.db"),
    tables: ["t"],
    durability: "checkpoint",
  });
  sh("cp -r data backup");
  await put(storage, 1);
  await storage.checkpoint();
  await put(storage, 2);
  sh(RESTORES["cp over the files"]);
  const before = contents();
  await expect(storage.checkpoint()).rejects.toMatchObject(REPLACED);
  expect(contents()).toEqual(before);
});

it("the former owner of a path leaves the lock and the files of the new one", () => {
  const { data, sh } = scene();
  const claim = () =>
    claimDirectory({ directory: data, lock: "lock", whatToDo: "stop it", contents: ["key"] });
  const former = claim();
  sh("mv data old");
  const present = claim();
  sh("touch data/key");
  former.release();
  expect(readdirSync(data).sort()).toEqual([".gitignore", "key", "lock", "lock.held"]);
  present.release();
});
