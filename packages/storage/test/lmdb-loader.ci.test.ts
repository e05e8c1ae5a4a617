import { join } from "node:path";
import fc from "fast-check";
import { expect, it } from "vitest";
import { crc32, toHex } from "@lattice/model";
import { temporaryDirectory } from "../../../test/harness/temporary-directory.ts";
import { LmdbLoader, MemoryStorage, openLmdbStorage, type Storage, type TableReader } from "../src/index.ts";
import { rowChecksum } from "../src/lmdb/checksums/row-checksum.ts";

const tables = ["a"];
/** Some are as long as a part of a key in LMDB, or longer. */
const key = fc
  .tuple(fc.constantFrom(1, 2, 70, 1_900, 1_901, 4_000), fc.nat(3), fc.nat(3))
  .map(([length, first, last]) => new Uint8Array(length).fill(first).fill(last, -1));
const value = fc
  .tuple(fc.constantFrom(0, 10, 65, 900, 5_000), fc.nat(255))
  .map(([length, byte]) => new Uint8Array(length).fill(byte));
const changes = fc.array(fc.tuple(key, fc.option(value, { nil: undefined })), { maxLength: 20, size: "max" });

type Changes = readonly (readonly [Uint8Array, Uint8Array | undefined])[];

/** Returns what it found before each change. */
function write(storage: Pick<Storage, "transaction">, all: Changes): unknown[] {
  return storage.transaction((table) =>
    all.map(([at, bytes]) => [
      textOf(table("a").get(at)),
      bytes ? table("a").put(at, bytes) : table("a").delete(at),
    ]),
  );
}

function textOf(bytes: Uint8Array | undefined): string | undefined {
  return bytes && toHex(bytes);
}

function rowsOf(table: TableReader, reuse: { into?: Uint8Array } = {}): string[] {
  return Array.from(table.range(reuse), (row) => row.map(textOf).join("="));
}

it("a loaded file has the rows that were written, and reads into a buffer return the same", async () => {
  const property = fc.asyncProperty(changes, changes, changes, async (first, second, later) => {
    const path = join(temporaryDirectory(), "new", "state.db");
    const twin = new MemoryStorage({ tables });
    {
      await using loader = new LmdbLoader({ path, tables });
      for (const all of [first, second]) expect(write(loader, all)).toEqual(write(twin, all));
      expect(rowsOf(loader.table("a"))).toEqual(rowsOf(twin.table("a")));
      loader.finish();
    }
    await using storage = openLmdbStorage({ path, tables, durability: "checkpoint", checksums: true });
    expect(storage.table("a").count()).toBe(twin.table("a").count());
    const into = new Uint8Array(1_000);
    using view = storage.view();
    expect(rowsOf(view.table("a"), { into })).toEqual(rowsOf(twin.table("a")));
    expect(write(storage, later)).toEqual(write(twin, later));
    expect(rowsOf(storage.table("a"), { into })).toEqual(rowsOf(twin.table("a")));
    for (const [at] of [...first, ...later])
      expect(textOf(storage.table("a").get(at, into))).toBe(textOf(twin.table("a").get(at)));
  });
  await fc.assert(property, { numRuns: 15 });
});

it("the checksum of a row is the CRC-32 of its value", () => {
  fc.assert(
    fc.property(
      fc.uint8Array({ maxLength: 100, size: "max" }),
      (bytes) => rowChecksum(bytes) === crc32(bytes),
    ),
  );
});
