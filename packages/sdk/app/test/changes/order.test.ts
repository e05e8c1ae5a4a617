import { expect, it, onTestFinished, vi } from "vitest";
import { z } from "zod";
import { between, defineApp, order, table } from "../../src/index.ts";
import { inMemory } from "../../src/memory.ts";

it.each([
  ["the start", () => 0, 13],
  ["the end", (count: number) => count, 13],
  ["one gap", () => 1, 130],
  ["scattered places", (count: number) => 7919 % count, 60],
])("keeps 500 drops at %s in order, with short ranks", (_, placeIn, lengthMax) => {
  const ranks = ["001", "x"];
  while (ranks.length < 500) {
    const at = placeIn(ranks.length);
    ranks.splice(at, 0, between(ranks[at - 1], ranks[at]));
  }
  expect(ranks).toEqual([...new Set(ranks)].sort());
  expect(Math.max(...ranks.map(({ length }) => length))).toBeLessThanOrEqual(lengthMax);
});

it("finds room beside any rank, and refuses other values", () => {
  const first = "0000000000001";
  const last = "z".repeat(20);
  const ranks = [
    between(undefined, first),
    first,
    "a",
    between("a", "a1"),
    "a1",
    "b",
    last,
    between(last, undefined),
  ];
  expect(ranks).toEqual([...new Set(ranks)].sort());
  expect(() => between(undefined, "0")).toThrow("two values of an order() field");
});

it("takes the neighbours in either order", () => {
  const ranks = ["a", between("b", "a"), "b"];
  expect(ranks).toEqual([...new Set(ranks)].sort());
});

it("warns that nothing fits between equal ranks, and gives one right after them", () => {
  const warn = vi.spyOn(console, "warn").mockImplementation(() => undefined);
  onTestFinished(() => warn.mockRestore());
  expect(between("a", "a")).toMatch(/^a.{4}$/);
  expect(warn).toHaveBeenCalledExactlyOnceWith(expect.stringContaining("use moveRow()"));
});

it("puts new rows last, and shows a conflict only for two different new columns", async () => {
  const app = defineApp({ tables: { cards: table({ column: z.string().default("todo"), rank: order() }) } });
  await using network = await inMemory(app, "ann", "ben");
  const [ann, ben] = network.members;
  for (const id of ["c", "b", "a"]) await ann.tables.cards.insert({ id });
  await network.settled();
  network.part(ben);
  for (const [team, ofB, ofA] of [
    [ann, "todo", "doing"],
    [ben, "done", "done"],
  ] as const) {
    const [c, b, a] = await team.tables.cards.list({ orderBy: "rank" });
    await b!.$set({ column: ofB, rank: between(undefined, c!.rank) });
    await a!.$set({ column: ofA, rank: between(a!.rank, undefined) });
  }
  await network.join(ben);
  await ann.tables.cards.insert({ id: "0" });
  const cards = await ann.tables.cards.list({ orderBy: "rank" });
  expect(cards.map(({ id, $conflicts }) => [id, ...Object.keys($conflicts)].join())).toEqual([
    "b",
    "c",
    "a,column",
    "0",
  ]);
  expect(cards[0]!.column).toBe("done");
});
