import {
  compareBytes,
  hlcFromMs,
  idHash,
  makeId,
  SetSum,
  sha256,
  utf8,
  type IntentionId,
} from "@lattice/model";
import { MemoryStorage } from "@lattice/storage";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { FingerprintTree, insertIds } from "../../src/log/fingerprint-tree.ts";

const TABLE = "fingerprints";
const idAt = (ms: number, name = "") => makeId(hlcFromMs(ms), sha256(utf8(`${ms} ${name}`)));

function treeOf(batches: readonly (readonly IntentionId[])[]): FingerprintTree {
  const storage = new MemoryStorage({ tables: [TABLE] });
  for (const ids of batches) {
    if (ids.length > 0) storage.transaction((table) => insertIds(table(TABLE), ids.toSorted(compareBytes)));
  }
  return new FingerprintTree(storage.table(TABLE));
}

function sumOf(ids: Iterable<IntentionId>): SetSum {
  const sum = new SetSum();
  for (const id of ids) sum.add(idHash(id));
  return sum;
}

function expectSame(
  tree: FingerprintTree,
  ids: readonly IntentionId[],
  bounds: readonly (IntentionId | undefined)[],
): void {
  const sorted = ids.toSorted(compareBytes);
  for (const from of bounds) {
    for (const to of bounds) {
      if (from && to && compareBytes(from, to) > 0) continue;
      const within = sorted.filter(
        (id) => (!from || compareBytes(id, from) >= 0) && (!to || compareBytes(id, to) < 0),
      );
      expect(tree.sum(from, to).encode()).toEqual(sumOf(within).encode());
      expect([...tree.ids(from, to)]).toEqual(within);
      for (const index of [0, 1, within.length >> 1, within.length - 1, within.length])
        if (index >= 0) expect(tree.nth(from, to, index)).toEqual(within[index]);
    }
  }
}

describe("a fingerprint tree", () => {
  it("has the sums, places and ids of any range, however the ids were added", () => {
    const time = fc.integer({ min: 1, max: 500 });
    fc.assert(
      fc.property(
        fc.array(fc.array(time, { maxLength: 120 }), { maxLength: 12 }),
        fc.array(time),
        (times, at) => {
          const batches = times.map((batch) => [...new Set(batch)].map((ms) => idAt(ms)));
          const ids = [...new Set(times.flat())].map((ms) => idAt(ms));
          expectSame(treeOf(batches), ids, [undefined, ...at.slice(0, 4).map((ms) => idAt(ms, "bound"))]);
        },
      ),
      { numRuns: 50 },
    );
  });

  it("stays right with several levels, appended or in any order", () => {
    const ids = Array.from({ length: 30_000 }, (_, at) => idAt(at + 1));
    const shuffled = ids.toSorted((a, b) => compareBytes(idHash(a), idHash(b)));
    const bounds = [undefined, ids[1], ids[14_999], idAt(29_000, "bound")];
    for (const order of [ids, shuffled]) {
      const batches = Array.from({ length: 15 }, (_, at) => order.slice(at * 2000, (at + 1) * 2000));
      expectSame(treeOf(batches), ids, bounds);
    }
  });

  it("is empty without ids", () => {
    expectSame(treeOf([]), [], [undefined, idAt(1)]);
  });
});
