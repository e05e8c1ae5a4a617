import { describe, expect, it } from "vitest";
import { z } from "zod";
import { until } from "../../../../../test/harness/until.ts";
import { defineApp, ref, richText, setOf, storedAs, table, type Live } from "../../src/index.ts";
import { inMemory } from "../../src/memory.ts";
import { alone } from "../tracker.ts";

const app = defineApp({
  tables: {
    cards: storedAs(
      "tasks",
      table({ title: storedAs("name", z.string()), labels: setOf(z.string()), text: richText() }),
    ),
    votes: table({ card: ref("cards", { onDelete: "cascade" }) }, { write: "author" }),
  },
  window: "30d",
});

type Entry = { by: { name: string }; action: string; table: string; fields: readonly string[] };

async function expectLines(
  live: Live<{ entries: readonly Entry[]; end: string }>,
  lines: string[],
): Promise<void> {
  const lineOf = (each: Entry) => [each.by.name, each.action, each.table, ...each.fields].join(" ");
  await until(async () => {
    const { entries, end } = await live.ready();
    expect([...entries.map(lineOf), end]).toEqual(lines);
  });
}

describe("activity", () => {
  it("follows a team, a table and a row, with typing as one entry", async () => {
    await using team = await inMemory(app, "ann", "ben");
    const [ann, ben] = team.members;
    const ofRow = ben.activity({ table: "cards", id: "a" });
    await expectLines(ofRow, ["start"]);
    await ann.tables.cards.insert({ id: "a", title: "" });
    for (const title of ["H", "Hi"]) await ann.tables.cards.update("a", { title });
    for (const labels of [{ add: ["x"] }, { remove: ["x"] }]) await ann.tables.cards.update("a", { labels });
    await team.settled();
    const text = await (await ben.tables.cards.get("a"))!.text.open();
    text.doc.getText("text").insert(0, "typed");
    await text.close();
    await ben.tables.votes.insert({ card: "a" });
    await ben.tables.cards.delete("a");
    await ben.undo();
    await team.settled();

    const latest = ["ben restored cards", "ben deleted cards"];
    const changes = ["labels", "labels", "title"].map((field) => `ann changed cards ${field}`);
    await expectLines(ofRow, [
      ...latest,
      "ben changed cards text",
      ...changes,
      "ann added cards title",
      "start",
    ]);
    expect((await ofRow.ready()).entries.slice(3).map(({ values }) => values)).toEqual([
      { labels: { add: [], remove: ["x"] } },
      { labels: { add: ["x"], remove: [] } },
      { title: "Hi" },
      { title: "" },
    ]);
    await expectLines(ann.activity({ limit: 3 }), [...latest, "ben added votes card", "limit"]);
    await expectLines(ann.activity({ table: "votes", limit: 1 }), ["ben added votes card", "start"]);
  });

  // With many rows, the node reads the log itself.
  it.each([1, 201])("of %i rows drops cut writes, and ends at an erasure", async (count) => {
    await using team = await inMemory(app, "ann", "ben", "cid");
    const [ann, ben, cid] = team.members;
    await ann.transaction(() => {
      for (let at = 0; at < count; at++) void ann.tables.cards.insert({ id: String(at), title: "secret" });
    });
    await team.settled();
    team.part(ann);
    await cid.tables.cards.update("0", { title: "cut" });
    await team.settled();
    await ben.tables.cards.delete("0");
    const feed = ben.activity({ limit: 300 });
    const added = [...Array<string>(count).fill("ann added cards title"), "start"];
    await expectLines(feed, ["ben deleted cards", "cid changed cards title", ...added]);
    await ann.remove(await cid.me.ready(), { force: true });
    await team.join();
    await expectLines(feed, ["ben deleted cards", ...added]);

    await ann.tablesStore.erase({ force: true });
    await expectLines(feed, ["checkpoint"]);
    await ann.tables.cards.insert({ id: "new", title: "x".repeat(5000) });
    await expectLines(feed, ["ann added cards title", "checkpoint"]);
    const ofRow = await ben.activity({ table: "cards", id: "new" }).ready();
    expect([ofRow.entries[0]!.values, ofRow.end]).toEqual([{}, "start"]);
  });

  it("refuses a wrong query", async () => {
    const { ann } = await alone();
    expect(() => ann.activity({ table: "isues" as "issues" })).toThrow('did you mean "issues"?');
    expect(() => ann.activity({ id: "a" })).toThrow("pass table too");
    expect(() => ann.activity({ limit: 0 })).toThrow("a whole number from 1");
  });
});
