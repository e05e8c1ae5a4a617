import { readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { expect, it } from "vitest";
import { asOnSystem } from "../../../test/harness/as-on-system.ts";
import { temporaryDirectory } from "../../../test/harness/temporary-directory.ts";
import { claimDirectory, openLmdbStorage } from "../src/index.ts";

const KEY = Uint8Array.of(1);

it("where a commit may stay in the disk's cache, a merge is synced before its flush ends, and fails with that sync", async () => {
  const path = join(temporaryDirectory(), "log.db");
  await using storage = openLmdbStorage({ path, tables: ["t"], durability: "journal", frameBytesMax: 0 });
  const synced: string[] = [];
  asOnSystem({
    writesThrough: false,
    sync: (file) => void synced.push(`${basename(file)} ${readFileSync(file).includes("merged")}`),
  });
  storage.transaction((table) => table("t").put(KEY, Buffer.from("merged")));
  await storage.flush();
  expect(synced).toEqual(["log.db true"]);

  asOnSystem({
    sync: () => {
      throw Object.assign(new Error("the disk fails"), { code: "EIO" });
    },
  });
  storage.transaction((table) => table("t").put(KEY, Buffer.from("lost")));
  await expect(storage.flush()).rejects.toMatchObject({ details: { system: "EIO" } });
});

it("where processes have no start time, a later one with the id of a crashed owner does not block the directory", () => {
  asOnSystem({ processStart: () => undefined });
  const directory = temporaryDirectory();
  writeFileSync(join(directory, "lock"), `${process.ppid}\n\n`);
  const claim = () => claimDirectory({ directory, lock: "lock", whatToDo: "stop it", contents: [] });
  const claimed = claim();
  expect(claim).toThrow(`is in use by process ${process.pid}`);
  claimed.release();
});
