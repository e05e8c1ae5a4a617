import fc from "fast-check";
import { expect, it } from "vitest";
import { utf8 } from "../../packages/model/src/index.ts";
import { fuzzRuns, mutateBytes } from "../../packages/proof/testkit/src/mutate-bytes.ts";
import { readSheet } from "../../packages/transfer/src/files/read-sheet.ts";
import { outcomeOf } from "./outcome.ts";

const CSV_FILES = [
  'key,value,key_base64,value_base64\r\na,"x ""y""\r\nz",,\r\n,,/w==,AAE=\r\nb,\'=1,,PTE=\r\n',
  'sep=;\nPrices\n\nid;name;price\n1;5" disk;1.234,50\n2;"a;b";0,5\nTotal;;1.235\n',
  'id | value\n a | "b \\"c\\""\n d | e\r',
];
const JSON_FILES = [
  '{"key":"a","value":"b"}\r\n{"key_base64":"/w==","value_base64":"AAE="}\n',
  '{"id":12345678901234567890,"tags":["x",{"y":[1.5e3,null]}],"__proto__":{"a":"\\ud83d\\"\\\\"}}\n\n{"id":"b"}',
];

it.each([
  ["csv", CSV_FILES],
  ["jsonl", JSON_FILES],
] as const)("arbitrary %s is refused, or gives each line at most once, in order", (format, files) => {
  const shapes = fc.constantFrom("table", "keys", "log");
  const property = fc.property(mutateBytes(files.map((file) => utf8(file))), shapes, (bytes, shape) => {
    const sheet = outcomeOf(["invalid-argument"], () =>
      readSheet(bytes, { format, nameOption: String }, shape),
    );
    if (sheet === undefined) return;
    const numbers = sheet.lines.map(({ number }) => number);
    expect(numbers).toEqual(numbers.toSorted((a, b) => a - b));
    const all = [...numbers, ...sheet.faults.map(({ line }) => line)];
    expect(new Set(all).size).toBe(all.length);
    expect(Math.max(0, ...all)).toBeLessThanOrEqual(
      Buffer.from(bytes)
        .toString()
        .split(/\r\n?|\n/).length,
    );
    for (const { cells } of sheet.lines) expect(cells.length).toBeLessThanOrEqual(sheet.columns.length);
  });
  fc.assert(property, fuzzRuns(300));
});
