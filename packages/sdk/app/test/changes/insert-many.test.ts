import { expect, it } from "vitest";
import { z } from "zod";
import { defineApp, table } from "../../src/index.ts";
import { inMemory } from "../../src/memory.ts";
import { clubInMemory, texts } from "../circles/club.ts";
import { alone, annAndBen, titles, valueWhen, watched } from "../tracker.ts";

const many = <Row>(length: number, rowAt: (at: number) => Row): Row[] =>
  Array.from({ length }, (_, at) => rowAt(at));

it("stores defaults, keeps ids and order, and reaches live queries and other members", async () => {
  const { ann, ben, settled } = await annAndBen();
  const query = ann.tables.issues.query();
  await watched(query);
  const ids = await ann.tables.issues.insertMany([
    { title: "a\nb", rank: 1 },
    { title: "c" },
    { id: "z", title: "d" },
  ]);
  const expected = [
    { id: ids[0], title: "a\nb", status: "todo", rank: 1, labels: [] },
    { id: ids[1], title: "c", status: "todo", labels: [] },
    { id: "z", title: "d", status: "todo", labels: [] },
  ];
  expect(await valueWhen(query, (rows) => rows.length > 0)).toEqual(expected);
  await settled();
  expect([await ben.tables.issues.list(), ids[2], await ann.undo()]).toEqual([expected, "z", false]);
});

it("writes sets and files, checks refs, and replaces deleted rows", async () => {
  const { ann, issues, comments } = await alone();
  const image = await ann.upload(new File(["png"], "a.png"));
  await issues.insertMany([{ id: "a", title: "a", rank: 1, labels: ["bug"], image }]);
  expect(await issues.get("a")).toMatchObject({ labels: ["bug"], image: { name: "a.png" } });

  await comments.insertMany([{ issue: "a", text: "x" }]);
  await issues.delete("a");
  await expect(comments.insertMany([{ issue: "a", text: "y" }])).rejects.toMatchObject({ code: "not-found" });
  await issues.insertMany([{ id: "a", title: "again" }]);
  expect(await issues.list()).toEqual([{ id: "a", title: "again", status: "todo", labels: [] }]);
});

it("writes nothing if any row fails the schema or repeats an id", async () => {
  const { issues } = await alone();
  const rows = many(600, (at) => ({ title: at === 599 ? "" : "a" }));
  const details = expect.objectContaining({ row: "600", field: "title" });
  expect(() => issues.insertMany(rows)).toThrow(expect.objectContaining({ details }));
  const twice = many(600, (at) => ({ id: `${at % 599}`, title: "a" }));
  expect(() => issues.insertMany(twice)).toThrow('row 600: the id "0" is given twice');
  expect(() => issues.insertMany({ title: "a" } as never)).toThrow("must be an array");
  expect([await issues.insertMany([]), await issues.count()]).toEqual([[], 0]);
});

it("stops at the first write that fails, counts the rows before it, and keeps later writes in order", async () => {
  const { issues } = await alone();
  await issues.insert({ id: "700", title: "taken" });
  const failing = issues.insertMany(many(1001, (at) => ({ id: `${at}`, title: "a" })));
  const later = issues.update("499", { title: "b" });
  await expect(failing).rejects.toMatchObject({ code: "already-exists", details: { count: "500" } });
  await later;
  expect([await issues.count(), (await issues.get("499"))?.title]).toEqual([501, "b"]);
});

it("counts as unsaved, so a read waits for all its writes", async () => {
  const { issues } = await alone();
  void issues.insertMany(many(501, () => ({ title: "a" })));
  expect(await issues.count()).toBe(501);
});

it("joins a transaction", async () => {
  const { ann, issues, comments } = await alone();
  const insert = (issue: string): Promise<void> =>
    ann.transaction(() => {
      void issues.insertMany([{ id: "a", title: "a" }]);
      void comments.insert({ issue, text: "x" });
    });
  await expect(insert("missing")).rejects.toMatchObject({ code: "not-found" });
  await insert("a");
  expect(titles(await issues.list())).toEqual(["a"]);
  await ann.undo();
  expect(await issues.count()).toBe(0);
});

it("obeys write rules", async () => {
  const fields = { amount: z.number() };
  const app = defineApp({
    tables: { costs: table(fields, { write: "author" }), prices: table(fields, { write: "admins" }) },
  });
  await using team = await inMemory(app, "ann", "ben");
  const [ann, ben] = team.members;
  const { costs, prices } = ben.tables;
  expect(() => prices.insertMany([{ amount: 1 }])).toThrow("only admins");
  expect(() => costs.insertMany([{ amount: 1 }, { id: ann.tables.costs.ownId("x"), amount: 1 }])).toThrow(
    "not yours",
  );
  await costs.insertMany([{ amount: 2 }]);
  await team.settled();
  expect(await ann.tables.costs.list()).toMatchObject([{ amount: 2, $author: { name: "ben" } }]);
});

it("splits rows that are too large for one write, also if they grow by sealing", async () => {
  const { ann, ben, cara, settled } = await clubInMemory();
  const large = "€".repeat(20_000);
  const [event] = await ann.tables.events.insertMany(many(20, () => ({ title: large })));
  const { notes, replies } = ann.circle("board").tables;
  const [note] = await notes.insertMany(many(15, () => ({ text: large, event })));
  await replies.insertMany([{ note: note!, text: "secret" }]);
  await settled();

  const ofBen = ben.circle("board").tables;
  expect([await ben.tables.events.count(), await ofBen.notes.count({ event })]).toEqual([20, 15]);
  expect(texts(await ofBen.replies.list())).toEqual(["secret"]);
  const outside = async () => await cara.circle("board").tables.notes.insertMany([{ text: "x" }]);
  await expect(outside()).rejects.toMatchObject({ code: "permission-denied" });
});
