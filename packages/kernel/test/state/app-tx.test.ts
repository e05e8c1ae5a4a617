/** The tables of a store type, which store only the last value of a row in each transaction. */
import { kvstore } from "@lattice/kvstore";
import { SetSum, toHex } from "@lattice/model";
import { MemoryStorage, VALUE_BYTES_MAX, type Table } from "@lattice/storage";
import type { StateTable } from "@lattice/store";
import fc from "fast-check";
import { expect, test, vi } from "vitest";
import { effort } from "../../../../test/harness/effort.ts";
import { appTable } from "../../src/base/tables.ts";
import { AppTx } from "../../src/state/app-tx.ts";
import { rowHash } from "../../src/state/digest-table.ts";
import { PendingSums } from "../../src/state/pending-sums.ts";

const NAME = kvstore.tables[0]!;
const STORED_NAME = appTable(NAME);
const KEY = Uint8Array.of(1);
const TOO_LARGE = new Uint8Array(VALUE_BYTES_MAX + 1);

function emptyState() {
  const storage = new MemoryStorage({ tables: [STORED_NAME] });
  const sums = new PendingSums(new Map([[STORED_NAME, new SetSum()]]));
  const transaction = <T>(body: (tx: AppTx, stored: Table) => T): T =>
    storage.transaction((table) => {
      const tx = new AppTx(table, sums, kvstore);
      const result = body(tx, table(STORED_NAME));
      tx.finish();
      return result;
    });
  return { stored: storage.table(STORED_NAME), sum: sums.of(STORED_NAME), transaction };
}

test("a row that changes many times in a transaction is stored once", () => {
  const { stored, transaction } = emptyState();
  transaction((tx) => tx.table(NAME).put(KEY, Uint8Array.of(0)));
  const put = transaction((tx, table) => {
    const spy = vi.spyOn(table, "put");
    for (let value = 1; value <= 100; value++) tx.table(NAME).put(KEY, Uint8Array.of(value));
    return spy;
  });
  expect(put).toHaveBeenCalledOnce();
  expect(stored.get(KEY)).toEqual(Uint8Array.of(100));
});

test("a write after the transaction is refused", () => {
  const { transaction } = emptyState();
  transaction((tx) => tx.table(NAME).put(KEY, Uint8Array.of(0)));
  const unused = transaction((tx) => tx);
  const used = transaction((tx) => tx.table(NAME));
  for (const table of [unused.table(NAME), used]) expect(() => table.put(KEY, KEY)).toThrow("invariant");
});

test("a pending value does not change with the arrays of the store type", () => {
  const { stored, transaction } = emptyState();
  transaction((tx) => {
    const value = Uint8Array.of(1);
    tx.table(NAME).put(KEY, Uint8Array.of(0));
    tx.table(NAME).put(KEY, value);
    value.fill(2);
    tx.table(NAME).get(KEY)!.fill(3);
  });
  expect(stored.get(KEY)).toEqual(Uint8Array.of(1));
});

type Call = (table: StateTable) => unknown;

const key = fc.integer({ min: 1, max: 3 }).map((byte) => Uint8Array.of(byte));
const value = fc.uint8Array({ max: 2, maxLength: 1 });
const put = fc.tuple(key, value).map(
  (row): Call =>
    (table) =>
      table.put(...row),
);
const call = fc.oneof(
  { weight: 12, arbitrary: put },
  {
    weight: 3,
    arbitrary: key.map((at): Call => (table) => [table.get(at), table.has(at), table.count()]),
  },
  {
    weight: 2,
    arbitrary: key.map(
      (at): Call =>
        (table) =>
          table.delete(at),
    ),
  },
  key.map(
    (at): Call =>
      (table) =>
        table.put(at, TOO_LARGE),
  ),
  fc.constant<Call>((table) => [...table.range()]),
);
const write = fc.record({ calls: fc.array(call, { maxLength: 4 }), isRefused: fc.boolean() });

function outcomeOf(each: Call, table: StateTable): unknown {
  try {
    return each(table);
  } catch (error) {
    return (error as Error).message;
  }
}

test("reads, errors, rows and the digest are those of a plain table, wherever a transaction ends", () => {
  fc.assert(
    fc.property(fc.array(fc.array(write, { maxLength: 5 }), { maxLength: 3 }), (steps) => {
      const { stored, sum, transaction } = emptyState();
      const outcomes = steps.flatMap((writes) =>
        transaction((tx) =>
          writes.map(({ calls, isRefused }) => {
            tx.begin();
            const own = calls.map((each) => outcomeOf(each, tx.table(NAME)));
            if (isRefused) tx.undo();
            return own;
          }),
        ),
      );

      let rows: ReturnType<StateTable["range"]> = [];
      const expected = steps.flat().map(({ calls, isRefused }) =>
        new MemoryStorage({ tables: [NAME] }).transaction((table) => {
          for (const row of rows) table(NAME).put(...row);
          const own = calls.map((each) => outcomeOf(each, table(NAME)));
          if (!isRefused) rows = [...table(NAME).range()];
          return own;
        }),
      );
      const expectedSum = new SetSum();
      for (const row of rows) expectedSum.add(rowHash(...row));

      expect(outcomes).toEqual(expected);
      expect([...stored.range()]).toEqual(rows);
      expect(toHex(sum.encode())).toBe(toHex(expectedSum.encode()));
    }),
    { numRuns: effort(300, 10_000) },
  );
});

test("a range is not continued after a write to one of its rows", () => {
  emptyState().transaction((tx) => {
    const table = tx.table(NAME);
    for (const byte of [1, 2]) table.put(Uint8Array.of(byte), Uint8Array.of(0));
    expect(() => {
      for (const [each] of table.range()) table.put(each, Uint8Array.of(1));
    }).toThrow("a range is not continued");
  });
});
