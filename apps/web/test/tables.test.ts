import { expect, it } from "vitest";
import { parseFloating } from "../src/fields/parse-number.ts";
import { valueOfText } from "../src/tables/field-text.ts";
import { rowTexts } from "../src/tables/row-texts.ts";

it.each([
  ["12345678901234567890", "number", "rounded to 12345678901234567000"],
  ["9007199254740993", "number", "rounded to 9007199254740992"],
  ["0.12345678901234567890", "number", "rounded to 0.12345678901234568"],
  ["1e-999", "number", "rounded to 0"],
  ["-1e999", "number", "too large"],
  ["[1, 1e999]", "array", "too large"],
  ['{"a": {"iban": 12345678901234567890}}', "object", "rounded"],
])("refuses %s, which would be stored as another %s", (text, kind, mistake) => {
  expect(valueOfText(text, kind)).toEqual({ mistake: expect.stringContaining(mistake) });
});

it.each(["0.1", "1.50", "-0.0", "15E-1", "1e21", "100000000000000000000", "9007199254740991", "0.00000012"])(
  "accepts the number %s",
  (text) => expect(valueOfText(text, "number")).toEqual({ value: Number(text) }),
);

it("accepts any digits in a text", () => {
  const digits = "12345678901234567890";
  expect(valueOfText(digits, "string")).toEqual({ value: digits });
  expect(valueOfText(`["\\"${digits}"]`, "array")).toEqual({ value: [`"${digits}`] });
});

it("refuses a rounded number in the form of a method", () => {
  expect(parseFloating("12345678901234567890")).toHaveProperty("mistake");
  expect(parseFloating(".5")).toEqual({ value: 0.5 });
});

it("searches the id, the files and all values of a row", () => {
  const fields = JSON.stringify({
    title: 'say "hi"',
    rank: 120,
    tags: ["bug"],
    place: { city: "Bern" },
    none: null,
  });
  const file = { field: "scan", name: "bill.pdf", type: "", size: 1n, hash: new Uint8Array(0) };
  expect(rowTexts({ id: "a", fields, files: [file] })).toEqual([
    "a",
    "bill.pdf",
    'say "hi"',
    "120",
    "bug",
    "city",
    "Bern",
  ]);
});
