/** The column `$base` of a table's CSV export. */
import { describe, expect, test } from "vitest";
import { decodeBase, encodeBase, hasShown, originOf } from "../../src/transfer/tables/merge/base.ts";
import { ExportMarks, markOf, spreadMarks } from "../../src/transfer/tables/merge/row-marks.ts";
import type { StoredRow } from "../../src/transfer/tables/row-lines.ts";

const origin = originOf({ id: "a562a1d2-c431-8562-ae4d-b7141484f4eb", name: "shop" });
const NOTE = "x".repeat(200);
const ROWS: readonly StoredRow[] = [
  { id: "a", price: 1.5, note: NOTE, $created: "2026-01-02T00:00:00.000Z" },
  { id: "b", $created: "2026-01-03T00:00:00.000Z" },
];
const provenance = { origin, ...spreadMarks(ROWS.map(markOf))(0) };

/** Release 0.6 writes this for the first of `ROWS`. People keep such files, so it must stay readable. */
const SAVED_CELL =
  "b1.eyJvcmlnaW4iOiJsOENJZXJORFB5eUoiLCJtYXJrcyI6WyJySTJEUXJfMUZkMFMiLCJ3UUQ1WEJTZmFzQzciXSwic3VtIjoiYlkxNkhxdHFmeDJwIiwiaWQiOiJhIiwidmFsdWVzIjp7InByaWNlIjoxLjV9LCJoYXNoZXMiOnsibm90ZSI6Im5aWVRfTFdFc2dzaCJ9fQ.ljTlXr";

test("a base of release 0.6 has its origin, marks and values", () => {
  const base = decodeBase(SAVED_CELL)!;
  expect(base).toMatchObject({ ...provenance, id: "a", values: { price: 1.5 } });
  expect([NOTE, `${NOTE}.`, undefined].map((note) => hasShown(base, "note", note))).toEqual([
    true,
    false,
    false,
  ]);
});

test("a base fits into a cell of Excel, however wide its row is", () => {
  const cellOf = (fieldCount: number): string => {
    const fields = Array.from({ length: fieldCount }, (_, at) => [`f${at}`, "x".repeat(90)] as const);
    return encodeBase({ id: "a", ...Object.fromEntries(fields) }, provenance);
  };
  expect(cellOf(500).length).toBeLessThanOrEqual(32_767);
  expect(hasShown(decodeBase(cellOf(500))!, "f499", "x".repeat(90))).toBe(true);
  expect(cellOf(5000)).toBe("");
});

describe("the marks of the remaining lines", () => {
  const rowOf = (at: number): StoredRow => ({ id: `r${at}`, n: at, $created: new Date(at).toISOString() });
  const rows = Array.from({ length: 100 }, (_, at) => rowOf(at));
  const shareOf = spreadMarks(rows.map(markOf));

  /** The first `keptCount` lines remain, and the table has `lacking` besides their rows. */
  function classify(keptCount: number, lacking: readonly StoredRow[]): Record<string, number> {
    const marks = new ExportMarks();
    for (let at = 0; at < keptCount; at++) marks.add({ origin, ...shareOf(at) });
    const { shown, changed, added, uncertain } = marks.classify(lacking);
    return { shown: shown.length, changed: changed.length, added: added.length, uncertain: uncertain.length };
  }

  test("name each row of a deleted half", () => {
    const lacking = [...rows.slice(50, 98), { ...rowOf(98), n: 0 }, rowOf(-1)];
    expect(classify(50, lacking)).toEqual({ shown: 48, changed: 1, added: 1, uncertain: 0 });
  });

  test("account for all other rows by their sum", () => {
    const lacking = [rowOf(200), ...rows.slice(1)];
    expect(classify(1, lacking)).toEqual({ shown: 99, changed: 0, added: 1, uncertain: 0 });
  });

  test("do not guess if a row without a mark has changed", () => {
    const lacking = [{ ...rowOf(1), n: 0 }, ...rows.slice(2)];
    expect(classify(1, lacking)).toEqual({ shown: 3, changed: 0, added: 0, uncertain: 96 });
  });
});
