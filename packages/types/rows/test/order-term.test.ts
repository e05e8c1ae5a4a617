import { expect, onTestFinished, test, vi } from "vitest";
import { orderTermOf } from "../src/index.ts";
import { INSERT, replica, write, type Replica } from "./replicas.ts";

/** Each row has its position as its id. */
async function tableOf(rows: readonly object[]): Promise<Replica> {
  const ann = replica("ann");
  await write(ann, ...rows.map((fields, at) => ({ kind: INSERT, id: String(at), fields })));
  return ann;
}

/** Lists one row on each page, so that every row follows a cursor. */
async function positionsBy(on: Replica, ...orderBy: string[]): Promise<number[]> {
  const positions: number[] = [];
  let cursor: Uint8Array = new Uint8Array();
  do {
    const page = await on.methods.list({ table: "t", orderBy, limit: 1, cursor });
    positions.push(...page.rows.map(({ id }) => Number(id)));
    cursor = page.next;
  } while (cursor.length > 0);
  return positions;
}

test.each([
  ["title", "Apple, Item 10, Item 2, Zoo, apple, Ärger, Éclair"],
  ["title@de", "apple, Apple, Ärger, Éclair, Item 2, Item 10, Zoo"],
  ["-title@de-AT", "Zoo, Item 10, Item 2, Éclair, Ärger, Apple, apple"],
  ["title@sv", "apple, Apple, Éclair, Item 2, Item 10, Zoo, Ärger"],
  ["title@qqq", "apple, Apple, Ärger, Éclair, Item 2, Item 10, Zoo"],
])("the order %s is %s", async (term, expected) => {
  const titles = ["Zoo", "Item 10", "Apple", "Éclair", "apple", "Item 2", "Ärger"];
  const ann = await tableOf(titles.map((title) => ({ title })));
  expect((await positionsBy(ann, term)).map((at) => titles[at]).join(", ")).toBe(expected);
});

test("texts that are equal in a language go by the next field, which keeps its own rules, and then by id", async () => {
  const ann = await tableOf([
    { title: "é1", rank: "a" },
    { title: "e\u03011", rank: "Z" },
    { title: "é01", rank: "a" },
    { rank: "z" },
  ]);
  expect(await positionsBy(ann, "title@en")).toEqual([3, 0, 1, 2]);
  expect(await positionsBy(ann, "-title@en")).toEqual([2, 1, 0, 3]);
  expect(await positionsBy(ann, "title@en", "rank")).toEqual([3, 1, 0, 2]);
});

test("an index for a language follows a change beyond what a plain index keeps", async () => {
  const start = "x".repeat(100);
  const ann = await tableOf([{ title: `${start}10` }, { title: `${start}9` }]);
  expect(await positionsBy(ann, "title@en")).toEqual([1, 0]);
  await write(ann, { id: "1", fields: { title: `${start}11` } });
  expect(await positionsBy(ann, "title@en")).toEqual([0, 1]);
});

test("a field whose name has an @ keeps its order, and takes a language too", async () => {
  const ann = await tableOf([
    { a: "a", "a@de": "a" },
    { a: "b", "a@de": "Z" },
  ]);
  expect(await positionsBy(ann, "a@de")).toEqual([1, 0]);
  expect(await positionsBy(ann, "a@de@de")).toEqual([0, 1]);
});

test.each(["", "german", "de_DE", "de-", "de-x"])('the language "%s" is refused', async (tag) => {
  await expect(positionsBy(await tableOf([{ title: "a" }]), `title@${tag}`)).rejects.toMatchObject({
    code: "invalid-argument",
    message: `invalid language "${tag}" in the order: use a tag such as de or pt-BR`,
  });
});

test("an engine without collators refuses a language, and nothing else", () => {
  vi.stubGlobal("Intl", undefined);
  onTestFinished(() => void vi.unstubAllGlobals());
  expect(() => orderTermOf("name\x1ffr")).toThrow("this JavaScript engine cannot sort by a language");
  expect(orderTermOf("-name")).toMatchObject({ field: "name", isReversed: true });
});
