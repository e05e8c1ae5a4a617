import { toHex, utf8 } from "@lattice/model";
import fc from "fast-check";
import { fuzzRuns } from "@lattice/testkit";
import { describe, expect, it } from "vitest";
import {
  countKeys,
  countKeysIn,
  isConflicted,
  rangeConflicts,
  readHeads,
  readRegister,
  readValue,
} from "../../src/registers/read-registers.ts";
import { readRegisters } from "../../src/registers/register-tables.ts";
import { registerIndexes } from "../../src/registers/register-indexes.ts";
import { applyAll, dagOf, everyOrder, liveWrites, orderBy, shownFirst, type DagWrite } from "./dag.ts";

const numbers = fc.array(fc.nat(), { minLength: 30, maxLength: 30 });

describe("registers with random writes", () => {
  it("have identical tables after every causal order of a few writes", () => {
    fc.assert(
      fc.property(dagOf(6), (writes) => {
        const expected = applyAll(writes).dump();
        for (const order of everyOrder(writes)) expect(applyAll(order).dump()).toBe(expected);
      }),
      fuzzRuns(150),
    );
  });

  it("have identical tables after random causal orders of many writes", () => {
    fc.assert(
      fc.property(dagOf(30), numbers, numbers, (writes, one, two) => {
        const [first, second] = [one, two].map((by) => applyAll(orderBy(writes, by)).dump());
        expect(first).toBe(second);
      }),
      fuzzRuns(400),
    );
  });

  it("have identical tables even without causal order", () => {
    const shuffled = dagOf(20).chain((writes) =>
      fc.tuple(fc.constant(writes), fc.shuffledSubarray([...writes], { minLength: writes.length })),
    );
    fc.assert(
      fc.property(shuffled, ([writes, order]) => {
        expect(applyAll(order).dump()).toBe(applyAll(writes).dump());
      }),
      fuzzRuns(400),
    );
  });

  it("contain exactly the writes that no other write supersedes, and show the winner", () => {
    fc.assert(
      fc.property(dagOf(25), numbers, (writes, by) => {
        const state = applyAll(orderBy(writes, by));
        const registers = readRegisters(state, "r");
        const conflicts = [...rangeConflicts(registers, {})].map(([key]) => new TextDecoder().decode(key));
        expect(conflicts).toEqual(["a", "b"].filter((key) => liveWrites(writes, key).length > 1));
        for (const key of ["a", "b"]) {
          const expected = shownFirst(liveWrites(writes, key));
          const heads = readHeads(registers, utf8(key), 1000);
          expect(heads.map((head) => toHex(head.id))).toEqual(expected.map((write) => toHex(write.id)));
          expect(heads.map((head) => head.value)).toEqual(expected.map((write) => write.value));
          const values = new Set(expected.map(({ value }) => value && toHex(value)));
          expect(isConflicted(readRegister(registers, utf8(key)))).toBe(values.size > 1);
          expect(readValue(state, "r", utf8(key)).value).toEqual(expected[0]?.value);
          expect(readRegister(registers, utf8(key))?.shown.value).toEqual(expected[0]?.value);
        }
        const count = ["a", "b"].filter((key) => hasValue(writes, key)).length;
        expect([countKeys(registers), countKeysIn(registers, {})]).toEqual([count, count]);
      }),
      fuzzRuns(400),
    );
  });

  it("have indexes that can be rebuilt from the other tables", () => {
    const indexes = registerIndexes("r");
    fc.assert(
      fc.property(dagOf(25), (writes) => {
        const state = applyAll(writes);
        const expected = state.dump();
        for (const name of indexes.tables) {
          const keys = [...state.table(name).range()].map(([key]) => key);
          for (const key of keys) state.table(name).delete(key);
        }
        expect(indexes.fill(state, undefined)).toBeUndefined();
        expect(state.dump()).toBe(expected);
      }),
      fuzzRuns(300),
    );
  });

  it("keep graves only for superseded writes that have not arrived (2)", () => {
    fc.assert(
      fc.property(dagOf(25), (writes) => {
        const graves = applyAll(writes).table("r-graves");
        const owed = gravesOwed(writes);
        expect(graves.count()).toBe(owed.length);
        const counts = [...graves.range()].map(([, count]) => Buffer.from(count).readUInt32BE());
        expect(counts.sort(ascending)).toEqual(owed.sort(ascending));
      }),
      fuzzRuns(300),
    );
  });

  it("never replace the winner with an older write (4)", () => {
    fc.assert(
      fc.property(dagOf(20), numbers, (writes, by) => {
        const order = orderBy(writes, by);
        let before = "";
        for (const length of order.keys()) {
          const registers = readRegisters(applyAll(order.slice(0, length + 1)), "r");
          const row = readRegister(registers, utf8("a"));
          const after = row === undefined ? "" : toHex(row.winner.id).slice(0, 16);
          expect(after >= before).toBe(true);
          before = after;
        }
      }),
      fuzzRuns(100),
    );
  });
});

function hasValue(writes: readonly DagWrite[], key: string): boolean {
  return liveWrites(writes, key).some((write) => write.value !== undefined);
}

function gravesOwed(writes: readonly DagWrite[]): number[] {
  const owed: number[] = [];
  for (const key of ["a", "b"]) {
    const ofKey = writes.filter((write) => write.key === key);
    const counts = new Map<string, number>();
    for (const write of ofKey) {
      for (const id of new Set(write.supersedes.map(toHex))) counts.set(id, (counts.get(id) ?? 0) + 1);
    }
    for (const [id, count] of counts) {
      const applied = ofKey.some((write) => toHex(write.id) === id) ? 1 : 0;
      if (count > applied) owed.push(count - applied);
    }
  }
  return owed;
}

function ascending(a: number, b: number): number {
  return a - b;
}
