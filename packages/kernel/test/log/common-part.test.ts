import fc from "fast-check";
import { LOG_TABLES, WitnessLog } from "../../src/index.ts";
import {
  encodeIntention,
  toHex,
  ZERO_ID,
  type Hlc,
  type Intention,
  type PubKey,
  type StoreId,
} from "@lattice/model";
import { MemoryStorage } from "@lattice/storage";
import { describe, expect, it, vi } from "vitest";
import { commonPart, descendsFrom } from "../../src/history/common-part.ts";
import { Lineage } from "../../src/log/lineage.ts";

const author = new Uint8Array(32).fill(1) as PubKey;

/** Intention n + 1 follows intention `parents[n]`. Intention 0 is the genesis. */
function treeOf(parents: readonly number[]): { log: WitnessLog; all: Intention[] } {
  const log = new WitnessLog(new MemoryStorage({ tables: [...LOG_TABLES] }));
  const all: Intention[] = [];
  for (const parent of [-1, ...parents]) {
    const prev = all[parent];
    all.push(
      encodeIntention({
        storeId: new Uint8Array(16).fill(prev ? 1 : 0) as StoreId,
        author,
        seq: (prev?.seq ?? -1) + 1,
        timestamp: BigInt(all.length + 1) as Hlc,
        storePrev: prev?.id ?? ZERO_ID,
        condition: [],
        ops: Uint8Array.of(1),
      }),
    );
  }
  log.write((writer) => all.map((each) => writer.append(each, { wallMs: 0, signature: undefined })));
  return { log, all };
}

describe("the common part of a chain", () => {
  it("is the intersection of the holders' ancestors, however the author forked", () => {
    const backs = fc.array(fc.constantFrom(0, 0, 0, 0, 1, 2, 7), { maxLength: 25, size: "max" });
    const picks = fc.array(fc.array(fc.nat(), { maxLength: 3 }), { minLength: 1, maxLength: 3 });
    const property = fc.property(backs, picks, (steps, picked) => {
      const parents = steps.map((back, at) => Math.max(0, at - back));
      const { log, all } = treeOf(parents);
      const past = (at: number): number[] => (at === 0 ? [] : [at, ...past(parents[at - 1]!)]);
      const holders = picked.map((tips) => tips.map((at) => at % all.length));
      const common = [...all.keys()].filter((at) => holders.every((tips) => tips.flatMap(past).includes(at)));
      const latest = common.filter((at) => !common.some((other) => parents[other - 1] === at));
      const found = commonPart(
        log,
        author,
        holders.map((tips) => tips.map((at) => all[at]!)),
      );
      expect(found.restCount).toBe(parents.length - common.length);
      expect(found.tips.map(({ id }) => toHex(id)).sort()).toEqual(latest.map((at) => toHex(all[at]!.id)));
      const tip = holders[0]![0] ?? 0;
      const ancestors = [...all.keys()].filter((at) => descendsFrom(log, all[tip]!, all[at]!));
      expect(ancestors).toEqual([0, ...past(tip).reverse()]);
    });
    fc.assert(property, { numRuns: 200 });
  });

  it("reports damage if the index has lost a write that it walks through", () => {
    const { log, all } = treeOf([0, 1, 2, 0, 4, 5]);
    log.write((writer) => writer.table("index").delete(all[2]!.id));
    const corrupt = expect.objectContaining({
      code: "corrupt",
      details: expect.objectContaining({ table: "index" }),
    });
    expect(() => descendsFrom(log, all[3]!, all[1]!)).toThrow(corrupt);
    expect(() => new Lineage(log).precedes(all[1]!, all[3]!)).toThrow(corrupt);
  });

  it("is found without a scan, also after a fork", () => {
    const { log, all } = treeOf([...Array.from({ length: 1000 }, (_, at) => at), 500]);
    const reads = vi.spyOn(log, "at");
    expect(commonPart(log, author, [[all[10]!]]).restCount).toBe(991);
    expect(reads.mock.calls.length).toBeLessThan(10);
  });
});
