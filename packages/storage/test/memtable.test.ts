import fc from "fast-check";
import { expect, it } from "vitest";
import { bytesKey, utf8 } from "@lattice/model";
import { effort } from "../../../test/harness/effort.ts";
import { NONE } from "../src/lmdb/overlay/change-buffer.ts";
import { Memtable } from "../src/lmdb/overlay/memtable.ts";

const SQUASH_RUNS = effort(25, 100);

it("a memtable has the latest change of each key, in order, whatever was undone", () => {
  const keys = Array.from({ length: 150 }, (_, at) => String(at));
  const change = fc.tuple(fc.constantFrom(...keys), fc.option(fc.string(), { nil: undefined }));
  const round = fc.tuple(fc.array(change, { maxLength: 60, size: "max" }), fc.nat(40));
  fc.assert(
    fc.property(fc.array(round), (rounds) => {
      const memtable = new Memtable();
      const kept: [string, string | undefined][] = [];
      for (const [changes, undoCount] of rounds) {
        for (let left = undoCount; left > 0 && kept.pop(); left--) memtable.undo();
        for (const [key, value] of changes)
          memtable.set(utf8(key), value === undefined ? value : utf8(value));
        kept.push(...changes);
        const latest = new Map(kept);
        const rows = [...memtable.range({})].map(({ key, value }) => [
          bytesKey(key),
          value && bytesKey(value),
        ]);
        expect(rows).toEqual([...latest].toSorted(([a], [b]) => (a < b ? -1 : 1)));
        expect(memtable.rows()).toHaveLength(latest.size);
        expect(keys.filter((key) => (memtable.find(utf8(key)) === NONE) === latest.has(key))).toEqual([]);
      }
    }),
    { numRuns: 40 },
  );
});

it("a squashed memtable has the same rows, and keeps a row that is rewritten in turn only once", () => {
  const change = fc.tuple(fc.constantFrom("a", "b", "c"), fc.option(fc.string(), { nil: undefined }));
  fc.assert(
    fc.property(fc.array(fc.tuple(change, fc.boolean()), { size: "large" }), (steps) => {
      const memtable = new Memtable();
      const latest = new Map<string, string | undefined>();
      for (const [[key, value], isUndone] of steps) {
        memtable.set(utf8(key), value === undefined ? value : utf8(value));
        if (isUndone) memtable.undo();
        else latest.set(key, value);
        memtable.squash();
        for (const rows of [memtable.rows(), [...memtable.range({})]]) {
          expect(rows).toHaveLength(latest.size);
          expect(new Map(rows.map((row) => [bytesKey(row.key), row.value && bytesKey(row.value)]))).toEqual(
            latest,
          );
        }
      }
    }),
    { numRuns: SQUASH_RUNS },
  );
  const memtable = new Memtable();
  for (let length = 1; length <= 1000; length++) {
    memtable.set(utf8("tail"), new Uint8Array(length));
    memtable.squash();
  }
  expect(memtable.bytes).toBeLessThan(1200);
});
