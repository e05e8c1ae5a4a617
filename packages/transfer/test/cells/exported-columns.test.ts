/** Single columns of an export, as spreadsheets save them. */
import { describe, expect, test } from "vitest";
import {
  cellsOfRow,
  createdOfCell,
  idsOfCell,
  kindsOfCell,
  withoutHints,
} from "../../src/cells/export-cells.ts";
import type { Json } from "../../src/row.ts";
import { exported, readExport, type Choices, type Value } from "./columns.ts";

const HUGE = 1.234_567_890_123_456_7e19;
const DAYS = ["2026-01-31", "2026-03-04"];
const LONG = "word ".repeat(8000);

/** A mark recognizes these spellings without the help of the stored value. */
const USUAL: [Json, string][] = [
  ["007", "7"],
  ["+1500", "1500"],
  ["1.10", "1.1"],
  ["12%", "12.00%"],
  ["'tis", "tis"],
  ["a\nb", "a\r\nb"],
  ["true", "TRUE"],
  [true, "WAHR"],
  [false, "FAUX"],
  [1234, "1.234"],
  [1234.5, "1\u202f234,50 €"],
  [0.12, "12,00 %"],
  [0.125, "125"],
  [0.861, "861,00 €"],
  [1 / 7, "0,142857142857143"],
  [0.1 + 0.2, "0.3"],
  ["2026-03-04", "3/4/26"],
  ["2026-03-04", "04/03/26"],
  ["1961-01-31", "31.01.61"],
  ["2026-03-04", "2026-03-04 00:00:00"],
  ["2026-03-04T13:05:00", "3/4/26 1:05 PM"],
  ["2026-01-31T10:30:00.000Z", "2026/01/31 10:30:00"],
  ["31.01.26", "31/01/2026"],
  ["05.12.25", "2025/05/12"],
  ["10:30", "10:30:00 AM"],
];
const RARE: [Json, string][] = [
  [HUGE, "1.23456789012346E+019"],
  [HUGE, "12345678901234500000"],
  ["5.", "5"],
  [1.8726, "18.726"],
  [12.5, "12. Mai"],
  [3.99, "Mrz 99"],
  ["5 Feb 2026", "05-Feb-26"],
  ["February 2026", "Feb-26"],
  ["Feb 2026", "02/01/26"],
  ["Thursday, February 5th, 2026", "2/5/2026"],
  ["5. März 2026", "05. Mär 26"],
  ["3:1", "03:01:00 AM"],
  ["2 PM", "02:00:00 PM"],
  ["1.2.3", "01.02.03"],
  ["SEPT2", "2-Sep"],
  ["12.345%", "0.12345"],
  ["2024-01-31T13:05:09.123", "2024-01-31T13:05:09,123"],
];

describe.each<Choices & { hasMarks?: boolean }>([{}, { hasMarks: false }, { isText: true }])(
  "with %j",
  (choices) => {
    const valueOf = (value: Json): Json =>
      choices.isText && typeof value !== "string" ? JSON.stringify(value) : value;

    test.each([...USUAL, ...RARE].filter(([value]) => !choices.isText || typeof value !== "number"))(
      "%j is untouched if it is saved as %j",
      (value, text) => {
        const values = [valueOf(value)];
        expect(readExport(values, [text], choices)).toEqual({
          values,
          faults: "",
          notes: expect.stringContaining("line 2"),
        });
      },
    );

    test.each<[Json, string]>([
      [12.46, "12.5"],
      [19.99, "20"],
      [1234.567, "$1,234.57"],
      [HUGE, "1.23457E+19"],
      [12.5, "1.25"],
      [5, "#VALUE!"],
      ["1.1", "1.10"],
      ["123456789012345678", "123456789012345000"],
      ["77E999", "1.79769313486232E+308"],
      ["2026-01-31", "46053"],
      ["2026-01-31", "########"],
      ["2026-01-31 10:30:15", "1/31/2026 10:30"],
      ["2026-01-31 10:30:00", "2026-01-31"],
      ["11:32:10.174", "11:32:10.17"],
      ["11:32:10.174", "32:10.2"],
      ["25/12/2025", "5/2/26"],
      ["Sep 2024", "45536"],
      ["12.345%", "12.35%"],
      ["Dvořák, Łódź", "Dvo?ák, Prague"],
      ["Müller", "Dr. MÃ¼ller"],
      [LONG, LONG.slice(0, 32_759)],
      [LONG, ""],
    ])("case %# may be damage", (value, text) => {
      const values = [valueOf(value)];
      expect(readExport(values, [text], choices)).toMatchObject({
        values,
        faults: expect.stringContaining("<converted keep>"),
      });
      expect(readExport(values, [text], { ...choices, converted: "keep" })).toMatchObject({
        values,
        faults: "",
      });
      const stored = readExport(values, [text], { ...choices, converted: "store" });
      expect([stored.faults, stored.values[0] === values[0]]).toEqual(["", false]);
    });
  },
);

test.each(USUAL)("%j saved as %j is untouched although the store has changed", (value, text) => {
  expect(readExport([value], [text], { stored: ["newer"] })).toMatchObject({ values: ["newer"], faults: "" });
  expect(readExport([value], [text], { stored: [], overwrite: true }).values).toEqual([value]);
});

test.each<[Value[], string, Value[], Choices?]>([
  [[1, 2], ".5|+3|(4)|1E+3", [0.5, 3, -4, 1000]],
  [[1234.5, 3], "1.234,50 €|2.500", [1234.5, 2500]],
  [[1.5, 2], "|2", [undefined, 2]],
  [[true, true], "WAHR|FALSCH", [true, false]],
  [["Tea", "007"], '"=1+1"|1902', ["=1+1", "1902"]],
  [
    ["Oct 2024", "1.2.10", "03/02/2024", "Café?"],
    "Nov 2024|2.1.13|02/03/2024|Tea?",
    ["Nov 2024", "2.1.13", "02/03/2024", "Tea?"],
  ],
  [DAYS, "1/31/2026|5/2/2026", ["2026-01-31", "2026-05-02"]],
  [DAYS, "1926-01-31|soon|5 Feb 2026", ["1926-01-31", "soon", "2026-02-05"]],
  [DAYS, "1/31/26|5/2/26", ["2026-01-31", "2026-05-02"], { yearsFrom: 1950 }],
  [DAYS, "1/31/26|5/2/26", ["2026-01-31", "5/2/26"], { text: ["v"] }],
  [["10:30", "08:00"], "10:30:00 AM|01:45:00 PM", ["10:30", "13:45"]],
  [["2026-01-31 10:30:00"], "31.01.2026 14:00", ["2026-01-31 14:00:00"]],
  [[4_917_012], "4917012", ["4917012"], { text: ["v"], new: true }],
  [["12", "n/a"], "12|n/a", [12, undefined], { number: ["v"], missing: ["n/a"], new: true }],
  [["10", "red", "2026-01-31"], "12.5||13.02.2026", ["12.5", "", "2026-02-13"], { isText: true }],
])("%j saved as %s becomes %j", (shown, texts, values, choices) => {
  expect(readExport(shown, texts.split("|"), choices)).toMatchObject({ values, faults: "" });
});

test.each<[Value[], string, string]>([
  [[12.5, 5], "12.5|2.345", "<decimal comma> as 2345"],
  [[1234, 5], "1.234|2.345", "<decimal comma> as 2345"],
  [[0.125, 0.375], "125|0.375", "<converted store>"],
  [DAYS, "2026-01-31|5/2/2026", "<dateOrder mdy>"],
  [DAYS, "1/31/26|5/2/26", "<yearsFrom 1950>"],
])("the untouched cells of %j do not decide %s", (shown, texts, named) => {
  expect(readExport(shown, texts.split("|"))).toMatchObject({
    values: shown,
    faults: expect.stringContaining(named),
  });
});

test("an export reads back exactly into another table", () => {
  const texts = [
    "",
    " ",
    "007",
    "12%",
    "1,5",
    "true",
    "null",
    '"a"',
    "=1",
    "a\rb",
    "\ud800",
    "31.01.2026",
    "#N/A",
  ];
  const values = [...texts, 1.234, 1e-7, HUGE, false, null, [1, "\u202e"], { a: 1 }, undefined];
  const cells = values.map((value) => exported(value).text);
  expect(readExport(values, cells, { stored: [], hasMarks: false })).toEqual({
    values,
    faults: "",
    notes: "",
  });
});

test("an early export has no hint for a text with a decimal comma", () => {
  const choices = { stored: [], hasMarks: false };
  expect(readExport([], ["1902", "1,5", "Tea"], choices).values).toEqual([1902, "1,5", "Tea"]);
});

test("a spreadsheet's numbers are numbers in another table", () => {
  const choices = { stored: [], hasMarks: false, delimiter: ";" };
  expect(readExport([1.5, 1234], ["1,5", "1.234"], choices).values).toEqual([1.5, 1234]);
});

test("$kinds has the store's kinds and the hints", () => {
  const fields = new Map<string, Json>(Object.entries({ zip: "123", note: "", rich: '"a"', plain: "12" }));
  const row = { id: "007", fields, kinds: new Map(Object.entries({ rich: "text", plain: "value" })) };
  const cells = cellsOfRow(row, ["id", ...fields.keys(), "$kinds"], { guards: true });
  const kinds = '{"rich":"text","plain":"value","id":"007","zip":"string","note":"empty"}';
  expect(cells).toEqual(["007", "123", "", String.raw`"\"a\""`, '"12"', kinds]);
  expect(withoutHints(kindsOfCell(kinds)!)).toEqual(row.kinds);
});

test.each<[string, Json, string]>([
  ["7", null, "007"],
  ["1.234", null, "1234"],
  ["1/31/26", null, "2026-01-31"],
  ["03:01:00", "3:1", "3:1"],
  ["123456789012345000", "123456789012345678", "123456789012345678"],
  ["1.23457E+17", "123456789012345678", "123456789012345678"],
  ['"=a"', null, "=a"],
])("the id %s with the hint %j may have been %s", (text, hint, id) => {
  expect(idsOfCell(text, hint)).toContain(id);
});

test("a new id in a copied line is not the hinted one", () => {
  expect(idsOfCell("8", "007")).not.toContain("007");
  expect(idsOfCell("1001", "2026-01-31")).not.toContain("2026-01-31");
});

test("a time of creation without its zone is in UTC", () => {
  expect(createdOfCell("2026/01/31 10:30:00.5")).toBe("2026-01-31T10:30:00.5Z");
});
