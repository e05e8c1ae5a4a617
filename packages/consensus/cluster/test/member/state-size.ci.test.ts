import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { openLmdbStorage } from "@lattice/storage";
import { afterEach, beforeEach, expect, it } from "vitest";
import { StateSize } from "../../src/quota/state-size.ts";

let directory: string;

beforeEach(async () => void (directory = await mkdtemp(join(tmpdir(), "lattice-"))));
afterEach(() => rm(directory, { recursive: true }));

it("the size stays the same while a snapshot replaces the state", async () => {
  const open = () =>
    openLmdbStorage({ path: join(directory, "state.db"), tables: ["rows"], durability: "checkpoint" });
  const machine = { storage: open() };
  const size = new StateSize({ machine, quotaBytes: 1 << 30 });
  const { fileBytes, usedBytes } = size;
  expect(fileBytes).toBeGreaterThan(0);
  await machine.storage.close();
  size.measure();
  size.applied({ hasSwept: false });
  expect(size).toMatchObject({ fileBytes, usedBytes });
  machine.storage = open();
  machine.storage.transaction((tx) => tx("rows").put(new Uint8Array([1]), new Uint8Array(99_999)));
  size.measure();
  expect(size.fileBytes).toBeGreaterThan(fileBytes);
  await machine.storage.close();
});

it("rows count while a checkpoint writes them, and rewriting rows in a sweep adds nothing", async () => {
  const path = join(directory, "state.db");
  await using storage = openLmdbStorage({
    path,
    tables: ["rows"],
    durability: "checkpoint",
    checksums: true,
  });
  const size = new StateSize({ machine: { storage }, quotaBytes: 1 << 30 });
  const put = (bytes: number) =>
    storage.transaction((tx) => tx("rows").put(new Uint8Array([1]), new Uint8Array(bytes)));
  put(99_999);
  size.applied({ hasSwept: false });
  const written = storage.checkpoint();
  while (storage.bytesPending() > 0) await new Promise((resolve) => process.nextTick(resolve));
  size.measure();
  expect(size.countedBytes).toBeGreaterThanOrEqual(100_000);
  await written;
  size.measure();
  put(50_000);
  size.applied({ hasSwept: true });
  expect(size.countedBytes).toBe(100_000);
});
