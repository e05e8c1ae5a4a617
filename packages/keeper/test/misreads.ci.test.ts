/** A keeper logs a wrong read of its disk, even if the next read is right. */
import { mkdirSync, promises, writeFileSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { dirname, join } from "node:path";
import { sha256, storeIdOf, systemRandom, toHex, utf8, type Log } from "@lattice/model";
import { expect, it, onTestFinished, vi } from "vitest";
import { temporaryDirectory } from "../../../test/harness/temporary-directory.ts";
import { KeeperDirectory } from "../src/disk/keeper-directory.ts";
import { storeIn } from "../src/disk/layout.ts";

it("a wrong read of the check or of a store is logged with its path", async () => {
  const directory = temporaryDirectory();
  const log = vi.fn<Log>();
  const disk = new KeeperDirectory({ directory, random: systemRandom, log });
  const content = utf8("content");
  const name = toHex(sha256(content));
  const team = "ab".repeat(32);
  const store = storeIdOf(sha256(content));
  const path = join(storeIn(join(directory, "teams", team), store), "files", name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content);
  const spy = vi.spyOn(promises, "readFile").mockResolvedValueOnce(Buffer.from("rot"));
  syncBuiltinESMExports();
  onTestFinished(() => {
    spy.mockRestore();
    syncBuiltinESMExports();
  });
  expect(await disk.check(team, { withFiles: true, repairs: false })).toEqual([]);
  const opened = disk.open(team, () => undefined);
  await opened.inventory.close();
  opened.blobsOf(store).noteMisread?.(name);
  const line = ["warn", expect.stringContaining("check the disk"), { team, path }];
  expect(log.mock.calls).toEqual([line, line]);
});
