import { describe, expect, it } from "vitest";
import { z } from "zod";
import { defineApp, ref, richText, table } from "../src/index.ts";
import { inMemory } from "../src/memory.ts";
import { watched } from "./tracker.ts";

const expenses = defineApp({
  tables: {
    costs: table({ amount: z.number() }, { write: "author" }),
    prices: table({ amount: z.number() }, { write: "admins" }),
    remarks: table({ cost: ref("costs") }),
  },
});

describe("a write rule", () => {
  it("lets only the author's devices and admins change a row, and fails at once for others", async () => {
    await using team = await inMemory(expenses, "ann", "ben", "cara", { name: "phone", deviceOf: "ben" });
    const [ann, ben, cara, phone] = team.members;
    const id = await ben.tables.costs.insert({ amount: 60 });
    await team.settled();
    const { costs, prices, remarks } = cara.tables;
    const { seen, now } = await watched(costs.query());
    const denied = expect.objectContaining({ code: "permission-denied" });
    expect(() => costs.update(id, { amount: 0.01 })).toThrow(`the row "${id}" of "costs" is not yours`);
    expect(() => now()[0]!.$set({ amount: 0.01 })).toThrow(denied);
    expect(() => costs.delete(id)).toThrow(denied);
    expect(() => prices.insert({ amount: 1 })).toThrow('only admins may write the rows of "prices"');
    expect(seen).toEqual([]);
    await remarks.insert({ cost: id });

    await phone.tables.costs.update(id, { amount: 61 });
    await team.settled();
    await ann.tables.costs.update(id, { amount: 62 });
    await ann.tables.prices.insert({ amount: 2 });
    await team.settled();
    expect([now()[0]!.amount, now()[0]!.$author.id, await prices.count()]).toEqual([
      62,
      (await ben.me.ready()).id,
      1,
    ]);
  });

  it("gives each person one row for a name", async () => {
    await using team = await inMemory(expenses, "ann", "ben", { name: "phone", deviceOf: "ben" });
    for (const [amount, { tables }] of team.members.entries()) {
      await tables.costs.upsert({ id: tables.costs.ownId("rent"), amount });
      await team.settled();
    }
    const { costs } = team.members[0].tables;
    expect((await costs.list({ orderBy: "amount" })).map(({ amount }) => amount)).toEqual([0, 2]);
    expect(() => costs.upsert({ id: "rent", amount: 1 })).toThrow('pass ownId("rent")');
  });

  it("ends an admin's right with the role", async () => {
    await using team = await inMemory(expenses, "ann", { name: "ben", role: "admin" });
    const [ann, ben] = team.members;
    await ben.tables.prices.insert({ amount: 1 });
    await team.settled();
    team.part(ben);
    await ann.setRole("ben", "writer");
    await ben.tables.prices.insert({ amount: 2 });
    await team.join();
    for (const { tables } of [ann, ben]) expect(await tables.prices.list()).toMatchObject([{ amount: 1 }]);
  });

  it("is checked where it is defined", () => {
    expect(() => table({}, { write: "owner" as never })).toThrow(
      'write must be "writers" or "author" or "admins", not "owner"',
    );
    expect(() => table({}, { writes: "author" } as never)).toThrow('did you mean "write"?');
    expect(() => defineApp({ tables: { a: table({ b: richText() }, { write: "author" }) } })).toThrow(
      "a.b: a table with a write rule",
    );
  });
});
