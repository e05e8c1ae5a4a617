import { closeSync, openSync, readFileSync, writeFileSync, writeSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { open as openLmdb } from "lmdb";
import { describe, expect, it } from "vitest";
import { sha256Parts, toHex, utf8, type LatticeError } from "@lattice/model";
import { effort } from "../../../../test/harness/effort.ts";
import { temporaryDirectory } from "../../../../test/harness/temporary-directory.ts";
import { openLmdbStorage, type CheckpointedStorage, type LmdbStorageOptions } from "../../src/index.ts";
import { verifyFile } from "../../src/lmdb/checksums/verify-file.ts";

const PAGE_BYTES = 4096;
const FLIP_COUNT = effort(300, 6_000);
const TABLES = ["a", "b"];
const CORRUPT = expect.objectContaining({ code: "corrupt" }) as Error;

function open(path: string, options: Partial<LmdbStorageOptions> = {}): CheckpointedStorage {
  return openLmdbStorage({ path, tables: TABLES, checksums: true, ...options, durability: "checkpoint" });
}

const keyOf = (at: number): Uint8Array => utf8(`key-${String(at).padStart(4, "0")}`);
const valueOf = (at: number): Uint8Array => utf8(`value-${at}-`.padEnd(at % 50 === 0 ? 5000 : 40, "."));

/** A file with branches, overflow pages, a long key and free pages. Its last two checkpoints have the same rows. */
async function written(options: Partial<LmdbStorageOptions> = {}): Promise<string> {
  const path = join(temporaryDirectory(), "state.db");
  await using storage = open(path, options);
  for (const start of [0, 1, 1]) {
    storage.transaction((table) => {
      for (let at = start; at < 300; at += 2) table("a").put(keyOf(at), valueOf(at));
      table("b").put(new Uint8Array(3000).fill(7), utf8("long"));
    });
    await storage.checkpoint();
  }
  return path;
}

function contentOf(storage: Pick<CheckpointedStorage, "table">): string {
  return toHex(sha256Parts(...TABLES.flatMap((name) => [...storage.table(name).range()].flat())));
}

/** Flips a bit of the byte at `offset` in each copy of `text`, also under a storage that is open. */
function flip(path: string, text: string, offset: number): void {
  const bytes = readFileSync(path);
  const fd = openSync(path, "r+");
  for (let at = bytes.indexOf(text); at >= 0; at = bytes.indexOf(text, at + 1))
    writeSync(fd, Uint8Array.of(bytes[at + offset]! ^ 0x40), 0, 1, at + offset);
  closeSync(fd);
}

it("a flipped bit anywhere in a closed file is found at opening, or does no harm", async () => {
  const original = await written();
  const whole = readFileSync(original);
  await using sound = open(original);
  const expected = contentOf(sound);
  const path = join(temporaryDirectory(), "state.db");
  // LMDB's own numbers are at the start of pages and between the rows.
  const places = [...whole.keys()].filter(
    (at) => at % PAGE_BYTES < 200 || ![0, 0x2e, 7].includes(whole[at]!),
  );
  let foundCount = 0;
  const flips = fc.sample(fc.noBias(fc.tuple(fc.nat(places.length - 1), fc.nat(7))), 2 * FLIP_COUNT);
  for (const [count, [at, bit]] of flips.entries()) {
    // Larger pages have more unused bytes, so they can need more flips.
    if (count >= FLIP_COUNT && foundCount > FLIP_COUNT / 5) break;
    const bytes = Buffer.from(whole);
    bytes[places[at]!]! ^= 1 << bit;
    writeFileSync(path, bytes);
    const where = `bit ${bit} of byte ${places[at]}`;
    let storage;
    try {
      storage = openLmdbStorage({
        path,
        tables: TABLES,
        checksums: true,
        durability: "lazy",
        syncsOnClose: false,
      });
    } catch (error) {
      expect(error, where).toEqual(CORRUPT);
      foundCount += 1;
      continue;
    }
    expect(contentOf(storage), where).toBe(expected);
    storage.transaction((table) => {
      for (let key = 0; key < 300; key += 25) table("a").put(keyOf(key), valueOf(key));
    });
    await storage.close();
    expect(() => verifyFile(path), where).not.toThrow();
  }
  expect(foundCount).toBeGreaterThan(FLIP_COUNT / 5);
});

describe("a bit that flips while the file is open", () => {
  type Read = (storage: Pick<CheckpointedStorage, "table">) => unknown;
  const get: Read = (storage) => storage.table("a").get(keyOf(123));
  const has: Read = (storage) => storage.table("a").has(keyOf(123));
  const range: Read = (storage) => [...storage.table("a").range({ gte: keyOf(120), lt: keyOf(130) })];
  const back: Read = (storage) => [...storage.table("a").range({ lte: keyOf(123), reverse: true, limit: 1 })];
  const large: Read = (storage) => storage.table("a").get(keyOf(100));

  it.each([
    ["a value", "get", "value-123-", 20, get],
    ["a value", "range", "value-123-", 20, range],
    ["a large value", "get", "value-100-", 4500, large],
    ["a key", "get", "key-0123value", 7, get],
    ["a key", "has", "key-0123value", 7, has],
    ["a key", "range", "key-0123value", 0, range],
    ["a key", "reverse range", "key-0123value", 7, back],
  ])("in %s fails a %s, and everything after it", async (_what, _how, text, offset, read) => {
    for (const isView of [false, true]) {
      const path = await written();
      const told: LatticeError[] = [];
      await using storage = open(path, { onDamage: (error) => told.push(error) });
      storage.transaction((table) => table("b").put(keyOf(1), keyOf(1)));
      const view = storage.view();
      flip(path, text, offset);
      expect(() => read(isView ? view : storage)).toThrow(
        /state\.db \(table a.*\) is damaged: a row does not match/,
      );
      expect(() => storage.table("b").get(keyOf(1))).toThrow(CORRUPT);
      expect(() => view.table("a").get(keyOf(1))).toThrow(CORRUPT);
      await expect(storage.checkpoint()).rejects.toEqual(CORRUPT);
      expect(told).toEqual([CORRUPT]);
    }
  });

  it("undoes a transaction whose body has caught the error", async () => {
    const path = await written();
    await using storage = open(path);
    flip(path, "value-123-", 20);
    const body = (): void => expect(() => get(storage)).toThrow(CORRUPT);
    expect(() => storage.transaction(body)).toThrow(CORRUPT);
  });

  it("is found by verifying, and stays visible in a defragmented file", async () => {
    const path = await written();
    const told: LatticeError[] = [];
    await using storage = open(path, { onDamage: (error) => told.push(error) });
    await Promise.all([storage.verify(), storage.defragment()]);
    storage.transaction((table) => {
      for (let at = 150; at < 300; at++) table("a").delete(keyOf(at));
      table("b").put(keyOf(0), new Uint8Array(100_000));
    });
    await storage.checkpoint();
    storage.transaction((table) => table("b").delete(keyOf(0)));
    flip(path, "value-123-", 20);
    const before = storage.size().file;
    await storage.defragment();
    expect(storage.size().file).toBeLessThan(before);
    await expect(storage.verify()).rejects.toEqual(CORRUPT);
    expect(told).toEqual([CORRUPT]);
  });
});

describe("a file of a release without checksums", () => {
  it("gets them at opening, also for tables that are not opened", async () => {
    const path = await written({ checksums: false });
    const plain = open(path, { checksums: false });
    const expected = contentOf(plain);
    await plain.close();
    await open(path, { tables: ["b"] }).close();
    await using storage = open(path);
    expect(contentOf(storage)).toBe(expected);
    flip(path, "value-123-", 20);
    expect(() => contentOf(storage)).toThrow(CORRUPT);
  });

  it("gets new ones after that release has written to it again", async () => {
    const path = await written();
    const root = openLmdb({ path, noSubdir: true, overlappingSync: false, maxDbs: 2 });
    const database = (name: string) => root.openDB({ name, keyEncoding: "binary", encoding: "binary" });
    database("a").putSync(keyOf(1), utf8("changed"));
    database("a").removeSync(keyOf(2));
    database("@storage").putSync(utf8("generation"), utf8("0"));
    await root.close();
    await using storage = open(path);
    expect([1, 2].map((at) => storage.table("a").get(keyOf(at)))).toEqual([utf8("changed"), undefined]);
    flip(path, "changed", 0);
    await expect(storage.verify()).rejects.toEqual(CORRUPT);
  });
});

it("finds nothing wrong under random writes, and knows the size of each table", async () => {
  const change = fc.record({
    first: fc.nat(2000),
    count: fc.nat(400),
    bytes: fc.option(fc.constantFrom(0, 1, 37, 700, 2030, 4072, 9001), { freq: 3 }),
  });
  const directory = temporaryDirectory();
  let run = 0;
  const property = fc.asyncProperty(fc.array(change, { minLength: 8, maxLength: 16 }), async (changes) => {
    await using storage = open(join(directory, `${run++}.db`));
    let verified = storage.verify();
    for (const [round, { first, count, bytes }] of changes.entries()) {
      storage.transaction((table) => {
        for (let at = first; at < first + count; at++)
          if (bytes === null) table("a").delete(keyOf(at));
          else table("a").put(keyOf(at), new Uint8Array(bytes).fill(round));
      });
      await Promise.all([storage.checkpoint(), verified]);
      verified = storage.verify();
    }
    await verified;
    const rows = [...storage.table("a").range()].flat();
    expect(storage.size().tables!.get("a")).toBe(rows.reduce((sum, { length }) => sum + length, 0));
  });
  await fc.assert(property, { numRuns: effort(4, 30) });
});
