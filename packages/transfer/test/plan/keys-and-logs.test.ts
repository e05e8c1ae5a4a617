/** How the lines of a file become keys or entries of a log. */
import { describe, expect, test } from "vitest";
import { textOfBytes, textOfPlain } from "../../src/shapes/bytes-text.ts";
import { MemoryTarget, type Choices } from "./memory-target.ts";

const TWINS = "key,value,key_base64,value_base64\r\n";

function keysOf(values: Readonly<Record<string, string>> = {}): MemoryTarget {
  const rows = Object.entries(values).map(([id, value]) => ({ id, value }));
  return new MemoryTarget(rows, { shape: "keys" });
}

describe("keys", () => {
  test.each<[string, Record<string, string>, Choices?]>([
    [`${TWINS}a,'=1,,PTE=\r\nb,'=2,,\r\n`, { a: "=1", b: "'=2" }],
    [`${TWINS}a,=1,,\r\nb,,,\r\n`, { a: "=1", b: textOfPlain("") }],
    [`${TWINS}'@a,edited,QGE=,PTE=\r\n`, { "@a": "edited" }],
    ["Name,ID\ntea,007\n", { "p/007": "tea" }, { prefix: "p/" }],
    ["sku,name,n\na,tea,1\n", { a: '{"name":"tea","n":"1"}' }],
    ["sku,name,n\na,tea,1\n", { tea: "1" }, { key: "2", value: "N" }],
    ["key;price\na;1.234,50\nb;0,5\nc;007\n", { a: "1234.50", b: "0.5", c: "007" }],
    ["key;price\na;1.234,50\n", { a: "1.234,50" }, { decimal: "keep" }],
    ["key;value\na;1,5\nb;192.168.100.200\n", { a: "1,5", b: "192.168.100.200" }],
    ["key;value\na;1,234\n", { a: "1,234" }],
    ['{"id":12345678901234567890,"n":[1.10]}', { "12345678901234567890": '{"n":[1.10]}' }],
    ['{"key":"a","value":1}\n{"key":"a","value":null}', { a: "null" }],
  ])("come from %j as %j", async (file, values, choices) => {
    const keys = keysOf();
    await keys.take(file, choices);
    expect(keys.plain).toEqual(keysOf(values).plain);
  });

  test.each<[string, string, Choices?]>([
    ['{"key":"a","value":"x","value_base64":"eA=="}', "are set"],
    ['{"key":"","value":"x"}', "is empty"],
    ['{"key":"a","value":"\\ud800"}', "not valid Unicode"],
    ['{"key":"a"}', '"value" is missing'],
    ['{"name":"a"}', "<key>"],
    ["name,n\na,1\na,2\n", "duplicates"],
    ["name,n\na,1\n", 'no column "price"', { value: "price" }],
  ])("refuse %j", async (file, cause, choices) => {
    await expect(keysOf().take(file, choices)).rejects.toThrow(cause);
  });

  test.each([
    ["01234", "1234"],
    ["1.10", "1.1"],
    ["2026-01-31", "1/31/26"],
    ["123456789012345678", "1.23457E+17"],
    ["Łódź", "?ód?"],
  ])("gain no copy of %s if a spreadsheet saves it as %s", async (key, cell) => {
    const keys = keysOf({ [key]: "007" });
    const file = (await keys.export()).replace(`\n${key},007`, `\n${cell},7`);
    expect((await keys.plan(file)).changes).toEqual([]);
  });

  test("7 and 007 each get their edit, although a spreadsheet saves both as 7", async () => {
    const keys = keysOf({ "007": "a", 7: "b" });
    await keys.take((await keys.export()).replace("\n7,b", "\n7,y").replace("\n007,a", "\n7,x"));
    expect(keys.plain).toEqual(keysOf({ "007": "x", 7: "y" }).plain);
  });

  test.each([Buffer.alloc(40_000, "word "), Buffer.alloc(40_000, 0xfe)])(
    "keep a value that a spreadsheet has cut or emptied (%#)",
    async (bytes) => {
      const keys = keysOf({ a: textOfBytes(bytes) });
      const file = await keys.export();
      for (const length of [32_759, 32_760, 0]) {
        const cut = file.replace(/[^,"\n]{33000,}/, (cell) => cell.slice(0, length));
        await expect(keys.take(cut)).rejects.toThrow("<converted ");
      }
    },
  );
});

test.each<[string, string[], Choices?]>([
  ["message\nup\ndown\nup\n", ["up", "down", "up"], { header: 1 }],
  ["time,level\n09:00,warn\n", ['{"time":"09:00","level":"warn"}']],
  ["time,level\n09:00,warn\n", ["warn"], { value: "level" }],
  ["time,value\n09:00,3\n", ['{"time":"09:00","value":"3"}']],
  ["hash,author\nab,ann\n", ['{"hash":"ab","author":"ann"}'], { header: 1 }],
  ['{"id":1,"n":1.10}\n{"n":2,"id":1}', ['{"id":1,"n":1.10}', '{"n":2,"id":1}']],
])("a log takes %j as %j", async (file, values, choices) => {
  const log = new MemoryTarget([], { shape: "log" });
  await log.take(file, choices);
  expect(log.column("value")).toEqual(values);
});
