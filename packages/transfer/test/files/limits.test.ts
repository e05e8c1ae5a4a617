import { expect, it } from "vitest";
import { FILE_BYTES_MAX } from "../../src/files/limits.ts";
import { read } from "./read.ts";

const wide = (cellCount: number): string => `key,value\na,b${",".repeat(cellCount - 2)}\n`;
const named = (count: number): string => JSON.stringify({ ...Array.from({ length: count }, () => 0) });

it("a row may have 65,536 cells", () => {
  expect(read(wide(65_536)).lines).toEqual([{ number: 2, cells: ["a", "b"] }]);
});

it.each([
  ["csv", "the file is larger than 500 MB", () => new Uint8Array(FILE_BYTES_MAX + 1)],
  ["csv", "the file has more than 10 million cells", () => "a,b,c,d,e\n".repeat(2_000_001)],
  ["csv", "line 2: the row has more than 65536 cells", () => wide(65_537)],
  ["csv", "line 2: the row is longer than 4 MiB", () => `key, value\na,${" ".repeat(4 << 20)}b\n`],
  ["jsonl", "line 2: the row is longer than 4 MiB", () => `{}\n{"a":"${"x".repeat(4 << 20)}"}`],
  ["jsonl", "line 1: the file has more than 65536 fields", () => named(65_537)],
  ["jsonl", "million cells: split it", () => `${"{}\n".repeat(200)}${named(60_000)}`],
] as const)("%s is refused if %s", (format, text, content) => {
  expect(() => read(content(), { format, delimiter: "," })).toThrow(text);
});
