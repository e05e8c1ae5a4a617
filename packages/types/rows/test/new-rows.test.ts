/** The short way for new rows beside the way through the registers. */
import { toHex } from "@lattice/model";
import { allTables } from "@lattice/store";
import { MemoryState } from "@lattice/testkit";
import fc from "fast-check";
import { expect, onTestFinished, test, vi } from "vitest";
import { effort } from "../../../../test/harness/effort.ts";
import { rows, rowsV1 } from "../src/index.ts";
import { isCanonical } from "../src/json.ts";
import { RECORD_CELL_COUNT_MAX, RECORD_VALUE_BYTES_MAX } from "../src/limits.ts";
import { RECORD_LAYOUT } from "../src/state/cells.ts";
import { NewRows } from "../src/state/new-rows.ts";
import { fileNamed, pair } from "./replicas.ts";

const mostly = <Value>(usual: Value, ...rare: Value[]) =>
  fc.oneof({ weight: 12, arbitrary: fc.constant(usual) }, fc.constantFrom(...rare));
const idAt = (time: number) => new Uint8Array(40).fill(time);
const FULL = "é".repeat(RECORD_VALUE_BYTES_MAX / 2 - 1);
/** A Yjs update that inserts "a" into the text "t". */
const UPDATE = Uint8Array.of(1, 1, 1, 0, 4, 1, 1, 116, 1, 97, 0);

function opAt(time: number) {
  const supersedes = mostly([], [idAt(time - 1)]);
  const cell = fc
    .tuple(
      fc.constantFrom("p", "pa", "A", "é", "\uffff", "😀"),
      fc.constantFrom<unknown>(1, "", "a\n", "😀", "x".repeat(99), null, true, [1], {}, FULL, `${FULL}!`),
      supersedes,
      mostly<object>(
        {},
        { value: "" },
        { element: "1", value: "true" },
        { value: "", file: fileNamed("a", 1) },
      ),
    )
    .map(([field, value, named, other]) => ({
      field,
      value: JSON.stringify(value),
      supersedes: named,
      ...other,
    }));
  const more = mostly(0, RECORD_CELL_COUNT_MAX - 3, RECORD_CELL_COUNT_MAX - 2).map((length) =>
    Array.from({ length }, (_, at) => ({ field: `m${at}`, value: "0" })),
  );
  const row = fc.record({
    table: mostly("t", "u"),
    id: fc.constantFrom("a", "b", "c", "😀"),
    isDeleted: mostly(false, true),
    supersedes,
    birth: fc.option(fc.record({ generation: mostly(0, 1), createdMs: mostly(undefined, 5), supersedes }), {
      nil: undefined,
    }),
    cells: fc
      .tuple(fc.uniqueArray(cell, { selector: ({ field }) => field, maxLength: 3 }), more)
      .map((parts) => parts.flat()),
    texts: mostly([], [{ field: "body", update: UPDATE }]),
  });
  return fc.record({
    id: fc.constant(idAt(time)),
    seq: fc.constant(time),
    isCut: mostly(false, true),
    payload: fc
      .uniqueArray(row, { selector: ({ id }) => id, minLength: 1, maxLength: 3 })
      // Neighbours with the same fields share work.
      .map((all) => {
        const last = all.at(-1)!;
        const cells = last.cells.map((each) => (each.value === "1" ? { ...each, value: "false" } : each));
        return [...all, { ...last, id: "d" }, { ...last, id: "e", cells }];
      })
      .map((all) => rowsV1.RowsOp.create({ rows: all })),
  });
}

test("any writes in any order give the same tables, indexes and events on both ways", async () => {
  const usual = { ...(await pair())[0].log[0]!.op, layout: RECORD_LAYOUT, hasSeen: () => false };
  const put = vi.spyOn(NewRows.prototype, "put");
  onTestFinished(() => put.mockRestore());
  const outcomeOf = (ops: readonly { isCut: boolean }[]) => {
    const state = new MemoryState(allTables(rows));
    const events = ops.map((op) => rows[op.isCut ? "applyCut" : "apply"]!(state, { ...usual, ...op }));
    return [
      events,
      allTables(rows).map((name) => Array.from(state.table(name).range(), (row) => row.map(toHex))),
    ];
  };
  const histories = fc
    .tuple(opAt(1), opAt(2), opAt(3))
    .chain((ops) => fc.shuffledSubarray(ops, { minLength: 3 }));
  let shortCount = 0;
  fc.assert(
    fc.property(histories, (ops) => {
      put.mockReturnValue(undefined);
      const expected = outcomeOf(ops);
      put.mockReset();
      expect(outcomeOf(ops)).toEqual(expected);
      shortCount += put.mock.results.filter(({ value }) => value !== undefined).length;
    }),
    { numRuns: effort(150, 5000) },
  );
  expect(shortCount).toBeGreaterThan(50);
});

test("a plain value is canonical only if JSON would write it so", () => {
  for (const unit of [...Array(256).keys(), 0x2028, 0xd7ff, 0xd800, 0xdfff, 0xe000]) {
    const letter = String.fromCharCode(unit);
    expect([unit, isCanonical(`"${letter}"`)]).toEqual([unit, JSON.stringify(letter).length === 3]);
  }
  const valid = ["0", "10", "9".repeat(15), "true", '""'];
  expect([...valid, "-0", "01", "9".repeat(16), "1\n", "true1", '"', ""].filter(isCanonical)).toEqual(valid);
});

test("a number with a fraction is canonical only if JSON would write it so", () => {
  const digits = fc.string({ unit: fc.constantFrom(..."0001599"), maxLength: 11, size: "max" });
  fc.assert(
    fc.property(digits, digits, (whole, fraction) => {
      const text = `${whole}.${fraction}`;
      expect(isCanonical(text)).toBe(String(Number(text)) === text);
    }),
    { numRuns: 2000 },
  );
});
