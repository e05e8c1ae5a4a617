import { expect, it, onTestFinished, vi } from "vitest";
import { z } from "zod";
import { until } from "../../../../../test/harness/until.ts";
import { defineApp, file, ref, richText, setOf, storedAs, table } from "../../src/index.ts";
import { inMemory } from "../../src/memory.ts";

const fields = { due: z.string().default("never"), tags: setOf(z.string()), scan: file(), body: richText() };
const older = defineApp({ tables: { cards: table(fields), notes: table({ card: ref("cards") }) } });

it("shares all kinds of fields with an older version, under new names", async () => {
  const renamed = table({
    dueDate: storedAs("due", fields.due),
    labels: storedAs("tags", fields.tags),
    photo: storedAs("scan", fields.scan),
    details: storedAs("body", fields.body),
    due: storedAs("isDue", z.boolean().default(false)),
  });
  const newer = defineApp({
    tables: { tasks: storedAs("cards", renamed), notes: table({ task: storedAs("card", ref("tasks")) }) },
  });
  await using network = await inMemory(older, "ann", { name: "ben", app: newer });
  const [ann, ben] = network.members;
  const { cards } = ann.tables;
  const { tasks } = ben.tables;
  await cards.insert({ id: "old", due: "may", tags: ["a"], scan: await ann.upload(new Blob(["pdf"])) });
  await tasks.insert({ id: "new", dueDate: "june", labels: ["a"], photo: await ben.upload(new Blob(["x"])) });
  await ben.tables.notes.insert({ task: "new" });
  const text = await (await tasks.get("new"))!.details.open();
  text.doc.getText("text").insert(0, "typed");
  await text.close();
  await network.settled();
  expect(await cards.get("new")).toMatchObject({ due: "june", tags: ["a"], scan: { size: 1 } });
  expect((await (await cards.get("new"))!.body.open()).doc.getText("text").toJSON()).toBe("typed");
  expect(await ann.tables.notes.count({ card: "new" })).toBe(1);
  expect(
    await tasks.list({ where: { labels: { has: "a" }, due: false }, orderBy: "-dueDate" }),
  ).toMatchObject([
    { dueDate: "may", photo: { size: 3 }, $authors: { dueDate: { by: { name: "ann" } } } },
    { dueDate: "june" },
  ]);

  network.part(ben);
  await cards.update("old", { due: "july" });
  await (await tasks.get("old"))!.$set({ dueDate: "august", photo: undefined });
  await network.join(ben);
  const versions = (await tasks.get("old"))!.$conflicts.dueDate!;
  expect(versions.map(({ value }) => value).sort()).toEqual(["august", "july"]);
  await versions.find(({ value }) => value === "july")!.keep();
  await network.settled();
  const { due, scan, $conflicts } = (await cards.get("old"))!;
  expect([due, scan, $conflicts]).toEqual(["july", undefined, {}]);
});

it("refuses two names for the same data", () => {
  const cards = table({ due: fields.due, date: storedAs("due", fields.due) });
  expect(() => defineApp({ tables: { cards } })).toThrow("cards.date and due are stored under the same name");
  expect(() => defineApp({ tables: { a: table({}), b: storedAs("a", table({})) } })).toThrow(
    "a and b are stored",
  );
});

it("lets an admin copy rows into a table with a rule, and their authors edit them", async () => {
  const own = { text: z.string() };
  const app = defineApp({
    tables: { before: storedAs("posts", table(own)), posts: table(own, { write: "author" }) },
  });
  await using network = await inMemory(app, "ann", "ben");
  const [{ tables: ann }, { tables: ben }] = network.members;
  await ben.before.insert({ id: "a", text: "first" });
  await network.settled();
  for (const row of await ann.before.list())
    await ann.posts.upsert({ ...row, id: ann.posts.ownId(row.id, row.$author) });
  await network.settled();
  await ben.posts.update(ben.posts.ownId("a"), { text: "second" });
  expect(await ben.posts.list()).toMatchObject([{ text: "second", $author: { name: "ben" } }]);
});

it("warns a developer once of each mismatch between data and schema", async () => {
  vi.stubEnv("NODE_ENV", "development");
  const warn = vi.spyOn(console, "warn").mockImplementation(() => undefined);
  onTestFinished(() => void [vi.unstubAllEnvs(), warn.mockRestore()]);
  const first = defineApp({ tables: { ...older.schema.tables, lists: table({}) } });
  const newer = defineApp({
    tables: { cards: table({ tags: z.array(z.string()) }), notes: table({}, { write: "author" }) },
  });
  await using network = await inMemory(first, "ann", { name: "ben", app: newer });
  const { cards, notes, lists } = network.members[0].tables;
  await notes.insert({ card: await cards.insert({ tags: ["a"] }) });
  await lists.insert({});
  await until(() =>
    expect(warn.mock.calls.map(String).sort()).toEqual([
      'Lattice: cards.due has 1 value, but is not in the schema. If you renamed it, use storedAs("due", …).',
      "Lattice: cards.tags has 1 value stored as setOf(), but the schema says a plain value. Give the new kind a new name.",
      'Lattice: the table lists has 1 row, but is not in the schema. If you renamed it, use storedAs("lists", table(…)).',
      "Lattice: the table notes has 1 row, under another write rule, which the app does not show. Put the rule back, or copy the rows.",
    ]),
  );
});
