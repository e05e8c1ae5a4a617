import { expect, it } from "vitest";
import { read } from "./read.ts";

const JSONL = { format: "jsonl" } as const;

it("the names of all lines are the columns, and each line keeps its number and its text", () => {
  const long = '{"id":9007199254740993,"__proto__":[1]}';
  expect(read(`\ufeff{"id":"a","n":null}\r\n\r ${long}\nskipped`, { ...JSONL, skipLine: [4] })).toMatchObject(
    {
      columns: ["id", "n", "__proto__"],
      lines: [
        { number: 1, cells: ["a", null] },
        { number: 3, cells: [2 ** 53, undefined, [1]], source: long },
      ],
      faults: [],
    },
  );
});

it.each([
  ['{"key":"a"', "invalid JSON"],
  ["[1]", "expected one JSON object per line"],
  ['{"a":"\xe9"}', "--encoding windows-1252"],
  [`{"a":${"[".repeat(512)}${"]".repeat(512)}}`, "more than 512 levels"],
  [`{"a":${"[".repeat(100_000)}${"]".repeat(100_000)}}`, "more than 512 levels"],
])("an invalid line of JSON Lines is a fault, and the next one is read: %#", (line, text) => {
  expect(read(Buffer.from(`{}\n${line}\n{}`, "latin1"), { ...JSONL, skipInvalid: true })).toMatchObject({
    lines: [{ number: 1 }, { number: 3 }],
    faults: [{ line: 2, text: expect.stringContaining(text) }],
  });
});

it.each([
  ['\n[{"a":1},\n{"a":2}]', "convert an array with: jq -c '.[]'"],
  ['{\r\n  "a": 1\r\n}', "jq -c ."],
])("one JSON document gets one error: %j", (content, text) => {
  expect(() => read(content, JSONL)).toThrow(text);
});
