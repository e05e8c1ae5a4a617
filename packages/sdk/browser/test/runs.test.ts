/** What the storage of a page reads, and what it does if the browser fails. The limits are the real ones. */
import { HANDLE_VERSION } from "@lattice/handle";
import { bytesKey, toHex, utf8, type LatticeError, type StoreId } from "@lattice/model";
import type { Storage } from "@lattice/storage";
import { indexedDB } from "fake-indexeddb";
import { describe, expect, it, vi } from "vitest";
import { FILE_LIMITS } from "../src/limits.ts";
import { resultOf } from "../src/storage/indexed-db.ts";
import { PageDisk } from "../src/storage/page-disk.ts";
import { encodeRun } from "../src/storage/runs/encode-run.ts";
import { Lease } from "../src/storage/lease.ts";
import { fake, fullDisk, keysOf, newDatabase, take, useFakeBrowser } from "./fake-browser.ts";

const RealBlob = Blob;
useFakeBrowser();

const keyAt = (at: number): string => `key ${String(at).padStart(5, "0")}`;
const valueAt = (at: number): Uint8Array => new Uint8Array(100).fill(at);

/** Each round fills the journal, with keys from all over the table. */
async function fill(storage: Storage, rounds: readonly number[]): Promise<void> {
  for (const round of rounds) {
    storage.transaction((table) => {
      for (let at = round; at < 30_000; at += 10) table("t").put(utf8(keyAt(at)), valueAt(at));
      table("small").put(Uint8Array.of(round), utf8("round"));
    });
    await storage.flush();
  }
}

async function open(database: string, opener: "openDurable" | "openLazy" = "openDurable") {
  const taken = await take(database);
  const onDamage = vi.fn<(error: LatticeError) => void>();
  return { ...taken, onDamage, storage: taken.file[opener](["t", "small"], onDamage) };
}

async function filled(rounds: readonly number[]): Promise<string> {
  const database = newDatabase();
  const { storage, file } = await open(database);
  await fill(storage, rounds);
  await file.idle();
  return database;
}

function countReads(): number[] {
  const reads: number[] = [];
  fake.onRead = ({ length }) => void reads.push(length);
  return reads;
}

async function runIdsOf(database: string): Promise<{ listed: number[]; stored: number[] }> {
  const { blocks } = await take(database);
  const listed = blocks.flatMap((record) => ("ids" in record ? record.ids : []));
  const stored = new Set(blocks.flatMap((record) => ("data" in record ? record.seq[0] : [])));
  return { listed: listed.toSorted((a, b) => a - b), stored: [...stored] };
}

describe("runs", () => {
  it("are not read to open, to count or for small tables, and only in pages for a key", async () => {
    const database = await filled([0, 1, 2, 3, 4, 5]);
    const reads = countReads();
    const { storage, blocks } = await open(database);
    const inMemory = blocks.filter(
      (record) => "bytes" in record && !("data" in record && record.data instanceof Blob),
    );
    expect(inMemory.reduce((sum, record) => sum + ("bytes" in record ? record.bytes : 0), 0)).toBeLessThan(
      1_000,
    );
    expect([storage.table("t").count(), [...storage.table("small").range()].length]).toEqual([18_000, 6]);
    expect(reads).toEqual([]);
    expect(storage.table("t").get(utf8(keyAt(12_340)))).toEqual(valueAt(12_340));
    for (let at = 9; at < 30_000; at += 1_000) expect(storage.table("t").has(utf8(keyAt(at)))).toBe(false);
    expect(reads.length).toBeLessThan(8);
    expect(Math.max(...reads)).toBeLessThan(2 * FILE_LIMITS.pageBytes);
  });

  it("are merged under a range that waits", async () => {
    const { storage, file } = await open(await filled([0]));
    const [forwards, backwards] = [false, true].map((reverse) => {
      const rows = Iterator.from(storage.table("t").range({ reverse }));
      rows.next();
      return rows;
    });
    for (const at of [0, 1, 2]) {
      storage.transaction((table) =>
        table("small").put(Uint8Array.of(at), new Uint8Array(FILE_LIMITS.journalBytes)),
      );
      await storage.flush();
    }
    await file.idle();
    const keys = keysOf(storage);
    expect(forwards!.map(([key]) => bytesKey(key)).toArray()).toEqual(keys.slice(1));
    expect(backwards!.map(([key]) => bytesKey(key)).toArray()).toEqual(keys.toReversed().slice(1));
  });

  it("stay as they are if a merge finds no room, and smaller merges go on", async () => {
    const database = await filled([0, 1, 2]);
    const { storage, file } = await open(database);
    fake.onPut = ({ data }) =>
      void (data instanceof ArrayBuffer && data.byteLength > 1_000_000 && fullDisk());
    await fill(storage, [3]);
    await file.idle();
    fake.onPut = () => {};
    await fill(storage, [4, 5]);
    await file.idle();
    const { listed, stored } = await runIdsOf(database);
    expect(stored).toEqual(listed);
    expect(listed.length).toBeLessThan(6);
    expect(keysOf((await open(database)).storage)).toHaveLength(18_000);
  });

  it("are stored as bytes if the browser refuses a Blob", async () => {
    fake.onPut = ({ data }) => {
      if (data instanceof Blob) throw new DOMException("", "UnknownError");
    };
    const database = await filled([0, 1]);
    expect((await runIdsOf(database)).listed).toHaveLength(2);
    expect(keysOf((await open(database)).storage)).toHaveLength(6_000);
  });

  const faults = {
    internal: (): never => {
      throw new DOMException("", "NotReadableError");
    },
    corrupt: (bytes: Uint8Array) => void (bytes[bytes.length >>> 1]! ^= 4),
  };

  it.each(["internal", "corrupt"] as const)(
    "fail a log with %s, also if the reader ignores it",
    async (code) => {
      const database = await filled([0]);
      const { storage } = await open(database);
      fake.onRead = faults[code];
      const error = expect.objectContaining({ code, message: expect.stringContaining("reload the page") });
      const careless = () =>
        storage.transaction((table) => {
          table("small").put(utf8("new"), utf8(""));
          expect(() => table("t").has(utf8(keyAt(10)))).toThrow(error);
        });
      expect(careless).toThrow(error);
      await storage.close();
      fake.onRead = () => {};
      const again = (await open(database)).storage;
      expect([keysOf(again).length, again.table("small").count()]).toEqual([3_000, 1]);
    },
  );

  it.each(["internal", "corrupt"] as const)(
    "remove a state after %s, so that it is rebuilt",
    async (code) => {
      const database = await filled([0]);
      const { storage, file, onDamage } = await open(database, "openLazy");
      storage.transaction((table) => table("small").put(utf8("new"), utf8("")));
      fake.onRead = faults[code];
      const error = expect.objectContaining({ code: "corrupt", details: { remedy: expect.any(String) } });
      expect(() => keysOf(storage)).toThrow(error);
      expect(onDamage.mock.calls).toEqual([[error]]);
      await storage.close();
      await file.save();
      expect((await take(database)).blocks).toEqual([]);
    },
  );
});

describe("the disk of a page", () => {
  async function openPlace(database: string) {
    const { lease, blocks } = await Lease.take({ database, tab: newDatabase(), term: 0, onLost: () => {} });
    const disk = await PageDisk.open(lease, blocks);
    const place = disk.placeOf(new Uint8Array(16) as StoreId);
    return { disk, place, state: place.openState(["t", "small"]) };
  }

  it("reads a state from its copy, and from IndexedDB if the copy is cut short or gone", async () => {
    const database = newDatabase();
    await fill((await openPlace(database)).state, [0]);
    const [[name, bytes]] = [...fake.files] as [[string, Uint8Array]];
    for (const copy of [bytes, bytes.subarray(0, 100_000), undefined]) {
      if (copy === undefined) fake.files.clear();
      else fake.files.set(name, copy);
      const reads = countReads();
      expect(keysOf((await openPlace(database)).state)).toHaveLength(3_000);
      expect(reads.length > 0).toBe(copy !== bytes);
    }
  });

  it("removes the copies of a removed store, and stray ones", async () => {
    fake.files.set("1", utf8("of a crashed merge"));
    const { disk, place, state } = await openPlace(newDatabase());
    await fill(state, [0]);
    expect([fake.files.size, fake.files.has("1")]).toEqual([1, false]);
    place.remove!();
    await disk.save();
    expect(fake.files.size).toBe(0);
  });

  it("works outside a worker", async () => {
    vi.stubGlobal("Blob", RealBlob).stubGlobal("FileReaderSync", undefined);
    const database = newDatabase();
    const { state } = await openPlace(database);
    await fill(state, [0, 1]);
    expect(keysOf(state)).toHaveLength(6_000);
    expect(keysOf((await openPlace(database)).state)).toEqual(keysOf(state));
  });
});

describe("the format", () => {
  async function create(version: number, records: readonly object[]): Promise<string> {
    const name = newDatabase();
    const opening = indexedDB.open(name, version);
    opening.onupgradeneeded = () => {
      const blocks = opening.result.createObjectStore("blocks", { keyPath: ["file", "seq"] });
      for (const record of records) blocks.put({ file: "file", ...record });
      opening.result.createObjectStore("meta").put(new Uint8Array(32).fill(7), "seed");
    };
    (await resultOf<{ close(): void }>(opening)).close();
    return name;
  }

  /** A block as release 0.2 writes it. A negative length deletes the row. */
  function oldBlock(seq: number, keys: string[], length: number): object {
    const values = new Uint8Array(keys.length * Math.max(0, length)).fill(seq);
    const section = { table: "t", keys, lengths: new Int32Array(keys.length).fill(length), values };
    return { seq, bytes: values.length, sections: [section] };
  }

  it("of version 1 is converted whole, wherever the conversion stops", async () => {
    const keys = Array.from({ length: 30 }, (_, at) => keyAt(at));
    const blocks = [oldBlock(1, keys, 100_000), oldBlock(2, [keyAt(0)], -1), oldBlock(3, [keyAt(1)], 1)];
    let isDone = false;
    for (let stop = 0; !isDone; stop++) {
      const database = await create(1, blocks);
      const { file } = await open(database);
      let putCount = 0;
      fake.onPut = () => void (putCount++ >= stop && fullDisk());
      await file.idle();
      isDone = putCount <= stop;
      fake.onPut = () => {};
      const again = await open(database);
      const rows = Array.from(again.storage.table("t").range(), ([key, value]) => [
        bytesKey(key),
        value.at(-1),
      ]);
      expect(rows).toEqual(keys.slice(1).map((key, at) => [key, at === 0 ? 3 : 1]));
      expect([again.storage.table("t").count(), again.lease.seed[0]]).toEqual([29, 7]);
      await again.file.idle();
      const { listed, stored } = await runIdsOf(database);
      expect([listed.length, stored]).toEqual([1, listed]);
    }
  });

  it("of version 2 has these records and bytes", async () => {
    const chunk = {
      segments: [{ table: "t", first: "a", last: "\xff", index: [44, 88] }],
      bytes: 88,
      data: Uint8Array.from(
        Buffer.from(
          "507567f503000000040000000100000006000000020000000700000003000000060000006f6e656162c3bf00" +
            "561a30160200000002000000000000000800000001000000180000000f0686a9000000002c000000c3bf0000",
          "hex",
        ),
      ),
    };
    const entries = [
      ["a", utf8("one")],
      ["b", undefined],
      ["\xff", utf8("")],
    ] as const;
    const written = await encodeRun(
      { tables: [["t", entries]], isBelow: () => true },
      FILE_LIMITS,
      async () => {},
    );
    expect({ ...written, data: toHex(written.data as Uint8Array) }).toEqual({
      ...chunk,
      data: toHex(chunk.data),
    });
    const database = await create(2, [
      { seq: "runs", ids: [5] },
      { seq: [5, 0], ...chunk },
      { ...oldBlock(1, ["c"], 1), counts: new Map([["t", 3]]) },
    ]);
    const table = (await open(database)).storage.table("t");
    expect(Array.from(table.range(), (row) => row.map(bytesKey).join("="))).toEqual([
      "a=one",
      "c=\x01",
      "\xff=",
    ]);
    expect([table.count(), table.get(utf8("a"))]).toEqual([3, utf8("one")]);
  });

  it("of a later version is refused", async () => {
    await expect(take(await create(HANDLE_VERSION + 1, []))).rejects.toMatchObject({
      code: "failed-precondition",
      message: expect.stringContaining("a newer version of this page"),
    });
  });
});
