import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { LatticeError } from "@lattice/model";
import { expect, it, onTestFinished } from "vitest";
import { openLmdbStorage, verifyLmdbStorage } from "../src/index.ts";
import { noteDamage, stampOf } from "../src/lmdb/damage/suspect-mark.ts";

it("a storage that has failed one check opens again after it passes the next", async () => {
  const directory = mkdtempSync(join(tmpdir(), "lattice-storage-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const path = join(directory, "log.db");
  const open = () => openLmdbStorage({ path, tables: ["rows"], durability: "journal", checksums: true });
  await open().close();

  // A crash leaves a journal. Otherwise the opening creates one, which counts as a change of the files.
  writeFileSync(join(directory, "log.journal"), "");
  noteDamage(path, new LatticeError("corrupt", "a bad read"), stampOf(path));
  await verifyLmdbStorage(path);
  await expect(open().close()).resolves.toBeUndefined();
});
