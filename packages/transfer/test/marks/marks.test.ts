/** The column `$base` of an export. */
import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { MarkReader } from "../../src/marks/mark-reader.ts";
import { MARKED_COLUMNS_MAX, MarkWriter } from "../../src/marks/mark-writer.ts";
import type { Mark } from "../../src/marks/mark.ts";
import type { Json, Row } from "../../src/row.ts";

const KEY = new Uint8Array(32).fill(7);
const OTHER_KEY = new Uint8Array(32).fill(8);
const GOODS = { store: "a8f8d72c-704c-8443-be3b-5774a297cda6", table: "goods" };
const COLUMNS = ["Name", "price", "sold", "box"];
const ROWS = [
  rowOf("a", { Name: "Łódź tea", price: 1.5, box: { w: 2, h: [1, null] } }),
  rowOf("b", { Name: "Oil", sold: true }),
  rowOf("c", {}),
] as const;

function rowOf(id: string, fields: Record<string, Json>): Row {
  return { id, fields: new Map(Object.entries(fields)), created: "2027-01-09T15:40:48.724Z" };
}

function linesOf(name: string): string[] {
  return readFileSync(new URL(name, import.meta.url), "utf8")
    .trim()
    .split("\n");
}

function cellsOf(rows: readonly Row[], columns = COLUMNS, saltStart = 0): string[] {
  const random = { bytes: (length: number) => Uint8Array.from({ length }, (_, at) => saltStart + at) };
  const writer = new MarkWriter(KEY, { columns, random });
  for (const row of rows) writer.add(row);
  return rows.map((row) => writer.cellOf(writer.bodyOf(row)));
}

function markOf(cell: string): Mark {
  return new MarkReader([KEY], GOODS).read(cell) as Mark;
}

/** People keep their exports, so these marks must stay readable. */
const PINNED = linesOf("marks-0.7.txt");
const OF_RELEASE_0_6 = linesOf("export-0.6.csv")
  .slice(1)
  .map((line) => line.split(",").at(-1)!);
const ROWS_OF_0_6 = [
  rowOf("a", { Name: "Łódź tea", note: "x".repeat(200), price: 1.5 }),
  ROWS[1],
  rowOf("c", { price: 4 }),
] as const;

describe.each([
  { name: "a mark", cells: PINNED, rows: ROWS },
  { name: "a mark of release 0.6", cells: OF_RELEASE_0_6, rows: ROWS_OF_0_6 },
])("$name", ({ cells, rows: [a, b, c] }) => {
  const mark = markOf(cells[0]!);

  test("confirms only the values of its own row", () => {
    expect([mark.isOf("a"), mark.isOf("b")]).toEqual([true, false]);
    for (const [column, value] of a.fields) {
      expect(mark.hasShown("a", column, value)).toBe(true);
      expect(mark.hasShown("b", column, value)).toBe(false);
      for (const other of [undefined, null, "", "1.5", `${JSON.stringify(value)}.`])
        expect(mark.hasShown("a", column, other)).toBe(false);
    }
  });

  test("has shown no value in an empty cell, and in a column that the file has gained", () => {
    for (const column of ["sold", "gained", "constructor"])
      expect([undefined, null, "", 1.5].filter((value) => mark.hasShown("a", column, value))).toEqual([
        undefined,
      ]);
  });

  test("ignores the case of a column's name", () => {
    expect([mark.hasShown("a", "NAME", "Łódź tea"), mark.hasShown("a", "name", undefined)]).toEqual([
      true,
      false,
    ]);
  });

  test("is foreign in another table", () => {
    expect(new MarkReader([OTHER_KEY], { ...GOODS, table: "other" }).read(cells[0]!)).toBe("foreign");
  });

  test("is damaged if it is cut, or if any letter changes", () => {
    const cell = cells[0]!;
    const damaged = Array.from(cell).flatMap((letter, at) => [
      cell.slice(0, at),
      cell.slice(0, at) + (letter === "A" ? "B" : "A") + cell.slice(at + 1),
    ]);
    const reader = new MarkReader([KEY], GOODS);
    expect(new Set(damaged.map((each) => reader.read(each)))).toEqual(new Set(["damaged"]));
  });

  test("shows whether the rows that a file lacks are unchanged", () => {
    const hasShownAll = (lines: readonly number[], missing: readonly Row[]): boolean => {
      const reader = new MarkReader([KEY], GOODS);
      for (const at of lines) reader.read(cells[at]!);
      return reader.hasShownAll(missing);
    };
    expect(hasShownAll([0], [c, b])).toBe(true);
    // One line is copied, and one has been given another id.
    expect(hasShownAll([2, 0, 0], [b, c])).toBe(true);
    expect(hasShownAll([0], [b, rowOf("c", { price: 5 })])).toBe(false);
    expect(hasShownAll([0, 2], [b, rowOf("c", { price: 5 })])).toBe(false);
    expect(hasShownAll([0], [b, c, rowOf("d", {})])).toBe(false);
    expect(hasShownAll([], [a, b, c])).toBe(false);
  });
});

test("the writer gives the pinned marks", () => {
  expect(cellsOf(ROWS)).toEqual(PINNED);
});

test("an older key still reads its marks", () => {
  expect(new MarkReader([OTHER_KEY, KEY], GOODS).read(PINNED[0]!)).toHaveProperty("hasShown");
});

test("neither a value nor an empty cell shows in the length of a mark, or by comparison with others", () => {
  const answers = [true, true, false, undefined];
  const rows = answers.map((ill, at) => rowOf(`r${at}`, ill === undefined ? {} : { ill, well: ill }));
  const cells = [0, 1].flatMap((salt) => cellsOf(rows, ["ill", "well"], salt));
  const bodies = cells.map((cell) => cell.split(".")[2]!);
  const tags = bodies.flatMap((body) => body.match(/.{8}/g)!);
  expect(new Set(bodies.map(({ length }) => length)).size).toBe(1);
  expect(new Set(tags).size).toBe(tags.length);
});

test("columns that differ only in case stay apart", () => {
  const mark = markOf(cellsOf([rowOf("a", { Name: 1, name: 2 })], ["Name", "name"])[0]!);
  const shown = (column: string): number[] => [1, 2].filter((value) => mark.hasShown("a", column, value));
  expect([shown("Name"), shown("name")]).toEqual([[1], [2]]);
});

test("the order of names in an object does not count, but that of a list does", () => {
  const mark = markOf(PINNED[0]!);
  expect(mark.hasShown("a", "box", { h: [1, null], w: 2 })).toBe(true);
  expect(mark.hasShown("a", "box", { w: 2, h: [null, 1] })).toBe(false);
});

test("a mark covers the end of a long text", () => {
  const text = "€".repeat(50_000);
  const mark = markOf(cellsOf([rowOf("a", { Name: `${text}1` })])[0]!);
  expect([1, 2].map((end) => mark.hasShown("a", "Name", text + end))).toEqual([true, false]);
});

test("a mark fits into a cell of a spreadsheet, or is left out", () => {
  const cellOf = (length: number): string =>
    cellsOf(
      [rowOf("a", { f1999: 1 })],
      Array.from({ length }, (_, at) => `f${at}`),
    )[0]!;
  expect(cellOf(MARKED_COLUMNS_MAX).length).toBeLessThan(32_750);
  expect(markOf(cellOf(MARKED_COLUMNS_MAX)).hasShown("a", "f1999", 1)).toBe(true);
  expect(cellOf(MARKED_COLUMNS_MAX + 1)).toBe("");
});
