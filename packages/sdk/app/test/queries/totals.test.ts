import { expect, expectTypeOf, it } from "vitest";
import { z } from "zod";
import { defineApp, ref, storedAs, table, type Total } from "../../src/index.ts";
import { inMemory } from "../../src/memory.ts";
import { alone, valueWhen, watched } from "../tracker.ts";

it("follows counts and sums, and keeps what has not changed", async () => {
  const { ann, issues } = await alone();
  await issues.insert({ id: "a", title: "a", rank: 0.1, labels: ["bug", "idea"] });
  await issues.insert({ id: "b", title: "b", status: "done" });
  const totals = issues.totals({ by: "status", sum: "rank" });
  expect(issues.totals({ sum: "rank", by: "status" })).toBe(totals);
  const { now, seen } = await watched(totals);
  const first = now();
  expectTypeOf(first).toEqualTypeOf<ReadonlyMap<"todo" | "doing" | "done", Total>>();
  expect(Object.fromEntries(first)).toEqual({ todo: { count: 1, sum: 0.1 }, done: { count: 1, sum: 0 } });
  expect(new Set((await issues.totals({ by: "labels" }).ready()).keys())).toEqual(
    new Set(["bug", "idea", null]),
  );

  await issues.update("a", { title: "changes no total" });
  await issues.insert({ id: "c", title: "c", rank: 1e20 });
  await valueWhen(totals, (all) => all.get("todo")?.count === 2);
  expect([seen.length, now().get("done") === first.get("done")]).toEqual([1, true]);
  await ann.transaction(() => {
    void issues.delete("c");
    void issues.update("b", { status: "doing" });
  });
  await valueWhen(totals, () => seen.length > 1);
  expect(Object.fromEntries(now())).toEqual({ todo: { count: 1, sum: 0.1 }, doing: { count: 1, sum: 0 } });

  await ann.transaction(() => {
    for (let at = 0; at < 501; at++) void issues.insert({ title: "more than one step takes" });
  });
  await valueWhen(totals, (all) => all.get("todo")?.count === 502);
  // @ts-expect-error -- A set is not a number.
  expect(() => issues.totals({ sum: "labels" })).toThrow("issues.labels is a set");
  // @ts-expect-error -- No such field.
  expect(() => issues.totals({ by: "statu" })).toThrow('did you mean "status"');
  await ann.close();
  expect(totals.getSnapshot().error?.code).toBe("closed");
});

it("counts one vote for each person, and every withdrawal, from devices that were apart", async () => {
  const shop = defineApp({
    tables: {
      items: table({ name: z.string() }),
      votes: table({ item: ref("items") }, { write: "author" }),
      movements: table({ item: ref("items"), change: storedAs("amount", z.int()) }),
    },
  });
  await using team = await inMemory(shop, "ann", "ben", { name: "phone", deviceOf: "ben" });
  const { items, votes, movements } = team.members[0].tables;
  const item = await items.insert({ name: "Tea" });
  const liked = await watched(votes.totals({ by: "item" }));
  const stock = await watched(movements.totals({ where: { item }, sum: "change" }));
  expect(stock.now()).toEqual({ count: 0, sum: 0 });
  await movements.insert({ item, change: 2 });
  await team.settled();
  for (const member of team.members) {
    team.part(member);
    await member.tables.votes.upsert({ id: member.tables.votes.ownId(item), item });
    await member.tables.movements.insert({ item, change: -1 });
  }
  await team.join();
  expect([liked.now().get(item)?.count, stock.now().sum]).toEqual([2, -1]);
});

it("leaves out the rows that a deleted parent hides, until it returns", async () => {
  const board = defineApp({
    tables: {
      columns: table({}),
      cards: table({ column: ref("columns", { onDelete: "cascade" }) }),
      comments: table({ card: ref("cards", { onDelete: "cascade" }) }),
    },
  });
  await using team = await inMemory(board, "ann");
  const { columns, cards, comments } = team.members[0].tables;
  for (const id of ["a", "b"])
    await Promise.all([
      columns.insert({ id }),
      cards.insert({ id, column: id }),
      comments.insert({ card: id }),
    ]);
  const counts = comments.totals({ by: "card" });
  await watched(counts);
  await columns.delete("a");
  expect([...(await valueWhen(counts, ({ size }) => size < 2)).keys()]).toEqual(["b"]);
  expect([
    await comments.count(),
    await comments.count({ card: "a" }),
    (await comments.totals().ready()).count,
  ]).toEqual([1, 0, 1]);
  await columns.restore("a");
  expect((await valueWhen(counts, ({ size }) => size > 1)).get("a")?.count).toBe(1);
});
