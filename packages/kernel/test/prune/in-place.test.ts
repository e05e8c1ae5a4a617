/** A state that reads its snapshot in place answers like one that has copied it (pruning.md §3). */
import { kvstore } from "@lattice/kvstore";
import { sha256, u64be, utf8 } from "@lattice/model";
import { checkpoint } from "@lattice/proto";
import { MemoryStorage, type Range, type Table } from "@lattice/storage";
import fc from "fast-check";
import { describe, expect, it, vi } from "vitest";
import { effort, SEED } from "../../../../test/harness/effort.ts";
import { PART_BYTES, PART_CACHE_BYTES_MAX, PLACED_BYTES_MAX } from "../../src/base/limits.ts";
import { verifyStore } from "../../src/index.ts";
import { Snapshot } from "../../src/log/snapshot.ts";
import { compressPart } from "../../src/prune/compress-part.ts";
import { LayeredStorage } from "../../src/state/in-place/layered-storage.ts";
import { cachedPart } from "../../src/state/in-place/part-cache.ts";
import { PartRows } from "../../src/state/in-place/part-rows.ts";
import { Copy } from "./copy.ts";

const TABLE = "app/t";
const byte = (value: number): Uint8Array => Uint8Array.of(value);

/** Each list has the keys of a part. Their value is its number. */
function layeredOver(lists: readonly (readonly number[])[]) {
  const parts = lists.map((keys, at) =>
    compressPart(
      checkpoint.SnapshotRows.toBinary({ keys: keys.map(byte), values: keys.map(() => byte(at)) }),
    ),
  );
  const entries = parts.map((part) => ({ table: TABLE, hash: sha256(part), size: part.length }));
  const manifest = checkpoint.Manifest.toBinary({ schema: 2, layout: 2, isCompressed: true, parts: entries });
  const log = new MemoryStorage({ tables: ["snapshot"] });
  log.transaction((table) =>
    [manifest, ...parts].forEach((part, at) => table("snapshot").put(u64be(at), part)),
  );
  const snapshot = new Snapshot(log, { name: sha256(manifest), snapshot: sha256(manifest) });
  const storage = new MemoryStorage({ tables: ["meta", TABLE, "copy"] });
  const open = () =>
    new LayeredStorage({
      storage,
      snapshot,
      storeId: byte(1),
      open: undefined,
      tables: [TABLE],
      countOf: () => 0,
    });
  return { log, storage, snapshot, open, layered: open() };
}

describe("a layered table", () => {
  const key = fc.nat(24);
  const bound = (...names: string[]) =>
    fc.option(fc.tuple(fc.constantFrom(...names), key).map(([name, at]) => ({ [name]: byte(at) })));
  const range = fc
    .tuple(bound("gt", "gte"), bound("lt", "lte"), fc.boolean(), key)
    .map(([lower, upper, reverse, limit]): Range => ({ ...lower, ...upper, reverse, limit }));
  const sorted = (from: number) => fc.subarray([0, 1, 2, 3, 4, 5, 6].map((at) => from + at));
  const lists = fc.tuple(sorted(0), fc.oneof(sorted(6), fc.array(key, { maxLength: 3 })), sorted(13));
  const kind = fc.constantFrom("put", "put", "put", "delete", "throw", "rollback");
  const steps = fc.array(fc.record({ kind, key: key.map(byte), range }), { maxLength: 15 });

  it("keeps no expanded part after its reader has gone", () => {
    const { snapshot, layered } = layeredOver([[200, 201]]);
    const expanded = vi.spyOn(snapshot, "expanded");
    layered.transaction(() => layered.place(1, TABLE));
    const read = () => [layered.table(TABLE).get(byte(200)), expanded.mock.calls.length];
    expect(read()).toEqual([byte(0), 1]);
    layered.dropCache();
    expect(read()).toEqual([byte(0), 2]);
  });

  it("equals a copy, whatever the order of the snapshot, and whatever is rolled back", async () => {
    const property = fc.asyncProperty(lists, steps, async (keys, all) => {
      const { storage, snapshot, layered, open } = layeredOver(keys);
      layered.transaction((table) => {
        for (let index = 1; index <= keys.length; index++)
          for (const name of layered.place(index, TABLE) ? ["copy"] : ["copy", TABLE])
            for (const row of snapshot.rowsAt(index)) table(name).put(...row);
      });
      await storage.flush();
      for (const step of all) {
        const change = (table: Table) =>
          step.kind === "put" ? table.put(step.key, byte(9)) : table.delete(step.key);
        const read = (name: string, table = layered.table(name)) => [
          table.get(step.key),
          table.has(step.key),
          [...table.range(step.range)],
        ];
        const write = () =>
          layered.transaction((table) => {
            expect(change(table(TABLE))).toBe(change(table("copy")));
            expect(read(TABLE)).toEqual(read("copy"));
            if (step.kind === "throw") throw new Error("undone");
          });
        if (step.kind === "rollback") storage.rollback();
        else if (step.kind === "throw") expect(write).toThrow("undone");
        else write();
        expect(read(TABLE)).toEqual(read("copy"));
      }
      expect([...open().table(TABLE).range()]).toEqual([...storage.table("copy").range()]);
    });
    await fc.assert(property, { seed: SEED, numRuns: effort(150, 5_000) });
  });

  it("stores no row of a part until one of them is deleted", () => {
    const { storage, layered } = layeredOver([[1, 2, 3], [4]]);
    layered.transaction(() => [1, 2].map((index) => layered.place(index, TABLE)));
    expect(storage.table(TABLE).count()).toBe(0);
    layered.transaction((table) => table(TABLE).delete(byte(2)));
    expect(storage.table(TABLE).count()).toBe(2);
  });

  it("ends a transaction that has met a damaged part, even if it has caught the error", () => {
    const { log, layered, open } = layeredOver([[1]]);
    layered.transaction(() => layered.place(1, TABLE));
    log.transaction((table) => table("snapshot").put(u64be(1), byte(0)));
    const read = () => open().transaction((table) => expect(() => table(TABLE).get(byte(1))).toThrow("hash"));
    expect(read).toThrow("log.db is damaged");
  });

  it("places no more parts than the cache holds, which drops the one that was used longest ago", () => {
    const { layered } = layeredOver([[1], [2]]);
    const rows = Object.assign(PartRows.decode(Uint8Array.of(10, 1, 1, 18, 0))!, { bytes: PLACED_BYTES_MAX });
    const read = vi.fn<() => typeof rows>(() => rows);
    expect(PART_CACHE_BYTES_MAX).toBe(2 * rows.bytes);
    for (const slot of "abacab") cachedPart(slot, read);
    expect(read).toHaveBeenCalledTimes(4);
    using _ = vi.spyOn(PartRows, "decode").mockReturnValueOnce(rows);
    expect(layered.transaction(() => [1, 2].map((index) => layered.place(index, TABLE)))).toEqual([
      rows,
      undefined,
    ]);
  });

  it.each([
    ["an empty key", [10, 0, 18, 0]],
    ["a key without a value", [10, 1, 1]],
    ["a value that is cut off", [10, 1, 1, 18, 1]],
    ["a length that is cut off", [10, 1, 1, 18, 128]],
    ["a length of five bytes", [10, 1, 1, 18, 128, 128, 128, 128, 16]],
    ["an unknown field", [10, 1, 1, 18, 0, 26, 0]],
  ])("leaves a part with %s to the general decoder", (_, bytes) => {
    expect(PartRows.decode(Uint8Array.from(bytes))).toBeUndefined();
  });
});

describe("a store that reads in place", () => {
  /** Ben has the whole history, and Ann only its snapshot. */
  async function pair() {
    const type = { ...kvstore, layout: 1, layoutOf: () => 2 };
    const ann = await Copy.create("", { type, isEncrypted: true });
    const ben = await (await ann.put("bcdef", new Uint8Array(0.4 * PART_BYTES))).copyFor("ben");
    await ann.prune();
    expect(ann.store.replica.projection.cursor.isLayered).toBe(true);
    return { ann, ben };
  }

  it("keeps its rows through writes, a restart, a cut, a rebuild and the next switch", async () => {
    const { ann, ben } = await pair();
    const expectKeys = async (keys: string) => {
      expect([await ann.keys(), (await verifyStore(ann.store)).problems]).toEqual([keys, []]);
      const { tables } = ann.store.state!;
      for (const name of kvstore.tables)
        expect([...tables.table(name).range()]).toHaveLength(tables.table(name).count());
    };
    await ben.device.pull(ann.device);
    await (await ann.put("ac")).store.methods.delete({ key: utf8("d") });
    await expectKeys("abcef");
    await ann.reopen();
    await expectKeys("abcef");
    await ben.put("fg");
    await ann.device.pull(ben.device);
    await ann.pull(ben);
    await expectKeys("abcefg");
    await ann.cut(ben);
    await expectKeys("abcef");
    await ann.store.reproject();
    await expectKeys("abcef");
    ann.store.replica.projection.clear();
    await ann.store.catchUp();
    await expectKeys("abcef");
    await ann.prune();
    await expectKeys("abcef");
  });

  it("has the digest of the state that it has replaced", async () => {
    const ann = await Copy.create("abc", { type: { ...kvstore, layout: 1, layoutOf: () => 2 } });
    const digest = ann.store.state!.digest();
    expect((await ann.prune()).store.state!.digest()).toEqual(digest);
  });

  it("opens only once its node has the key again", async () => {
    const { ann } = await pair();
    const lock = vi.spyOn(ann.device.cipher, "isLocked").mockReturnValue(true);
    await expect(ann.reopen()).rejects.toMatchObject({ code: "unavailable" });
    lock.mockRestore();
    expect(await (await ann.reopen()).keys()).toBe("bcdef");
  });

  it("reports a damaged part, although the cache has its rows", async () => {
    const { ann } = await pair();
    ann.store.log.write((writer) => writer.table("snapshot").put(u64be(2), byte(0)));
    expect((await verifyStore(ann.store)).problems[0]).toContain("the part does not have its hash");
    await expect(ann.reopen().then(() => ann.keys())).rejects.toThrow("rebuild the store");
  });
});
