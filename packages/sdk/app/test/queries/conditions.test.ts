import { memoryDevices } from "@lattice/handle/memory";
import { kvstore } from "@lattice/kvstore";
import { rows } from "@lattice/rows";
import { expect, it, onTestFinished } from "vitest";
import { z } from "zod";
import { defineApp, storedAs, table } from "../../src/index.ts";
import { alone, titles, valueWhen, watched } from "../tracker.ts";

it("selects the same rows with $or and words before and after the node has them", async () => {
  const { issues } = await alone();
  const cases = [
    [{ title: { words: " ROOF  cafe" } }, ["Café roof"]],
    [{ title: { search: "FE\u00a0ro\u00adof" } }, ["Café roof"]],
    [{ title: { words: " " } }, ["Café roof", "Roof", "Door"]],
    [{ $or: [{ title: { words: "door" } }, { title: { words: "caf" } }] }, ["Café roof", "Door"]],
    [{ $or: [{ status: "done" }, { labels: { has: "bug" } }], title: { words: "roof" } }, ["Roof"]],
    [{ $or: [] }, []],
  ] as const;
  const lives = await Promise.all(cases.map(([where]) => watched(issues.query({ where }))));
  void issues.insert({ title: "Café roof" });
  void issues.insert({ title: "Roof", labels: ["bug"] });
  void issues.insert({ title: "Door", status: "done" });
  expect(lives.map(({ now }) => titles(now()))).toEqual(cases.map(([, wanted]) => wanted));
  for (const [where, wanted] of cases)
    expect([titles(await issues.list({ where })), await issues.count(where)]).toEqual([
      wanted,
      wanted.length,
    ]);
});

it("finds an author's rows from a device that they add later, and those that an admin writes for them", async () => {
  const app = defineApp({
    tables: {
      notes: table({ title: storedAs("name", z.string()) }),
      posts: table({ title: z.string() }, { write: "author" }),
    },
  });
  const network = memoryDevices(["ann", "ben", "phone"], { types: [rows, kvstore] });
  onTestFinished(network.close);
  const ann = await app.create("team", { device: network.devices[0]! });
  const ben = await app.join(await ann.invite({ page: undefined }), { device: network.devices[1]! });
  const { notes, posts } = ann.tables;
  const { id } = await ben.me.ready();
  await notes.insert({ title: "by Ann" });
  await ben.tables.notes.insert({ title: "by Ben" });
  const bens = notes.query({ where: { $or: [{ $author: id }, { title: "none" }] }, orderBy: "title" });
  const total = notes.totals({ where: { $author: id } });
  const byAuthor = notes.totals({ by: "$author" });
  const [{ seen }] = await Promise.all([watched(bens), watched(total), watched(byAuthor)]);

  const phone = await app.join(await ben.addDevice({ page: undefined }), { device: network.devices[2]! });
  await phone.tables.notes.insert({ title: "by the phone" });
  expect(titles(await valueWhen(bens, ({ length }) => length > 1))).toEqual(["by Ben", "by the phone"]);
  expect(seen.every(({ isReady }) => isReady)).toBe(true);
  await valueWhen(total, ({ count }) => count === 2);
  expect((await valueWhen(byAuthor, (all) => all.get(id)?.count === 2)).size).toBe(2);
  expect(await notes.count({ $author: id })).toBe(2);

  await posts.insert({ id: posts.ownId("first", { id }), title: "for Ben" });
  expect(titles(await posts.list({ where: { $author: { in: [id] } } }))).toEqual(["for Ben"]);
  expect(await posts.count({ $author: (await ann.me.ready()).id })).toBe(0);
  await Promise.all([ann, ben, phone].map((team) => team.close()));
});

it("says what is wrong with a condition, in the app and at the node", async () => {
  const { ann, issues } = await alone();
  for (const [where, inApp, atNode] of [
    [{ $or: { title: "a" } }, "must be a list", "needs an array"],
    [{ $or: [{ $or: [] }] }, "without a further $or", 'without a further "$or"'],
    [{ $or: [{ title: { word: "a" } }] }, 'did you mean "words"', 'did you mean "words"'],
    [{ $or: Array.from({ length: 65 }, () => ({})) }, "conditions for 64", "conditions for 64"],
    [{ $author: "ann" }, "such as me.id", "a whole key"],
    [{ $author: await ann.me.ready() }, "such as me.id", "a whole key"],
  ] as const) {
    expect(() => issues.query({ where: where as never })).toThrow(inApp);
    await expect(
      ann.tablesStore.client.count({ table: "issues", where: JSON.stringify(where), defaults: "{}" }),
    ).rejects.toThrow(atNode);
  }
});
