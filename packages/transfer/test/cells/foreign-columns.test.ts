/** Columns of files that other programs have written. */
import { expect, test } from "vitest";
import { readForeign, type Choices, type Value } from "./columns.ts";

const SEMICOLONS = { delimiter: ";" };
const NUMBERS = { kinds: ["number"] };
const DATES = { kinds: ["string"], sample: ["2026-01-31"] };

test.each<[string, Value[], Choices?]>([
  ["1|-2.5||1e+21", [1, -2.5, undefined, 1e21]],
  ["1250,50|12", [1250.5, 12], SEMICOLONS],
  ["1250,50|1,500", [1250.5, 1.5], SEMICOLONS],
  ["45,5|1.234|2,375", [45.5, 1234, 2.375], SEMICOLONS],
  ["1,250.50|1,500", [1250.5, 1500]],
  ["1,250.50|1,500", [1250.5, 1500], { decimal: "comma" }],
  ["3.5|2.345", [3.5, 2.345]],
  ["0.125|2.500", [0.125, 2.5], SEMICOLONS],
  ["$1,200.50|($8.78)|$.23|0", [1200.5, -8.78, 0.23, 0]],
  ["1'200.50|8.78-|+3|1,23,456.50", [1200.5, -8.78, 3, 123_456.5]],
  ["1\u202f200,50 €|\u22124,25 €", [1200.5, -4.25]],
  ["1\u00a0200|35\u202f000|7", [1200, 35_000, 7], SEMICOLONS],
  ["-000012,50|+000003,00", [-12.5, 3], SEMICOLONS],
  ["12%|7,5 %", [0.12, 0.075]],
  ["1.2345E+03|.5", [1234.5, 0.5]],
  ["3,10|4,5", [3.1, 4.5], { name: "price" }],
  ["+1500|(1)|007", [1500, -1, 7], { number: ["V"] }],
  ["1|n/a", [1, undefined], { missing: ["n/a"] }],
  ["TRUE|false|WAHR", [true, false, true]],
  ["vrai|Faux", [true, false], { kinds: ["boolean"] }],
  ['[1]|{"a":2}|null', [[1], { a: 2 }, null]],
  ["1902|true", ["1902", "true"], { kinds: ["string"] }],
  ["12|007|Tea", [12, "007", "Tea"], { kinds: ["string", "number"] }],
  ["13/2/2026|5/2/2026", ["2026-02-13", "2026-02-05"]],
  ["2/13/2026|5/2/2026 1:05 PM", ["2026-02-13", "2026-05-02T13:05:00"]],
  ["05.02.2026|2026/3/4|2026年3月5日", ["2026-02-05", "2026-03-04", "2026-03-05"]],
  ["5 févr. 2026|Thursday, February 5th, 2026|5. März 2026", ["2026-02-05", "2026-02-05", "2026-03-05"]],
  ["31.01.49|31.01.50", ["2049-01-31", "1950-01-31"], { yearsFrom: 1950 }],
  ["26/01/31", ["2026-01-31"], { yearsFrom: 1950, dateOrder: "ymd" }],
  ["31.01.2026|soon", ["2026-01-31", "soon"], DATES],
])("%s is read as %j", (texts, values, choices) => {
  expect(readForeign(texts.split("|"), choices)).toMatchObject({ values, faults: "" });
});

test.each<[string, string, Choices?]>([
  ["01234|12345", "<number v>"],
  ["+1500|+1600", "<number v>"],
  ["123 456 789", "<number v>"],
  ["192.168.100.200", "<number v>"],
  ["(1)|12-", "<number v>"],
  ["3,10|4,5", "<number v>"],
  ["1.1|1.10", "<number v>"],
  ["$1.50|$2,50", "<number v>"],
  ["12e34", "<number v>"],
  ["1|2|n/a", "<missing n/a>"],
  ["1|2|#DIV/0!", "<missing #DIV/0!>"],
  ["$1|2 €", "different units"],
  ["5%|5", "different units"],
  ["5/2/2026|6/2/2026", "<dateOrder dmy> or <dateOrder mdy>"],
  ["31.01.26", "<yearsFrom 1950>"],
  ["12345678901234567891", ""],
  ["faux|vero", ""],
  ["1.2.3|2.0.1", ""],
  ["31.01.2026", "", { kinds: ["string"], sample: ["30.01.2026"] }],
  ["31.01.2026", "", { text: ["v"] }],
  ["1,5", "", { decimal: "keep", ...SEMICOLONS }],
  ["1,5|31.01.2026", "", { isText: true }],
])("%s stays as written", (joined, note, choices) => {
  const values = joined.split("|");
  expect(readForeign(values, choices)).toEqual({ values, faults: "", notes: expect.stringContaining(note) });
});

test.each<[string, Choices, string, Choices, Value[]]>([
  ["1.234", {}, "<decimal comma> as 1234", { decimal: "comma" }, [1234]],
  ["1,500|200", {}, "<decimal point> reads it as 1500", { decimal: "point" }, [1500, 200]],
  ["3.5|2.500", {}, "<decimal comma>", { decimal: "comma" }, [3.5, 2500]],
  ["3.5|2.345", SEMICOLONS, "<decimal comma>", { decimal: "comma" }, [3.5, 2345]],
  ["3.5|4,5|2.345", NUMBERS, "<decimal point>", { decimal: "point" }, [3.5, 4.5, 2.345]],
  ["n/a", { number: ["v"] }, "<missing n/a>", { missing: ["n/a"] }, [undefined]],
  ["12345678901234567891", NUMBERS, "<text v>", { text: ["v"] }, ["12345678901234567891"]],
  ["5/2/2026", DATES, "<dateOrder mdy>", { dateOrder: "mdy" }, ["2026-05-02"]],
  ["13/2/26", DATES, "<yearsFrom 1950>", { yearsFrom: 1950 }, ["2026-02-13"]],
])("%s is refused until an option decides", (joined, column, named, options, values) => {
  const texts = joined.split("|");
  expect(readForeign(texts, column).faults).toContain(named);
  expect(readForeign(texts, { ...column, ...options })).toMatchObject({ values, faults: "" });
});

test.each(["50.", "５０", "8.78 CR"])("the figure %s is to be corrected, and not left out", (text) => {
  const texts = ["1", "2", text];
  const { values, notes } = readForeign(texts);
  expect(values).toEqual(texts);
  for (const said of [notes, readForeign(texts, NUMBERS).faults])
    expect(said).toMatch(/is not a number; correct it in the file$/);
});

test("a date is not read against the order that an option names", () => {
  const texts = ["13/2/2026", "1/2/2026"];
  const reason = '"13/2/2026" contradicts <dateOrder mdy>';
  expect(readForeign(texts, { ...DATES, dateOrder: "mdy" }).faults).toContain(reason);
  expect(readForeign(texts, { dateOrder: "mdy" })).toMatchObject({
    values: texts,
    notes: expect.stringContaining(reason),
  });
  expect(readForeign(texts, { ...DATES, dateOrder: "dmy" }).values).toEqual(["2026-02-13", "2026-02-01"]);
});

test("an ambiguous cell keeps its row's value, unless an option gives it another", () => {
  expect(readForeign(["1.234"], {}, [1234])).toMatchObject({ values: [1234], faults: "" });
  expect(readForeign(["1.234"], { decimal: "point" }, [1234]).values).toEqual([1.234]);
});

test("a file that is not an export can make the edits that look like spellings", () => {
  expect(readForeign(["7"], {}, ["007"]).values).toEqual(["7"]);
  expect(readForeign(["12"], {}, [12.4]).values).toEqual([12]);
});
