import { expect, it } from "vitest";
import { z } from "zod";
import { defineApp, file, ref, richText, setOf, table, type TableOptions } from "../../src/index.ts";
import { inMemory } from "../../src/memory.ts";
import { valueWhen, watched } from "../tracker.ts";

const appWith = (options: TableOptions) =>
  defineApp({
    tables: {
      rooms: table({}),
      posts: table(
        {
          text: z.string(),
          tags: setOf(z.string()),
          photo: file(),
          room: ref("rooms", { onDelete: "cascade" }).optional(),
          replyTo: ref("posts").optional(),
        },
        options,
      ),
      likes: table({ post: ref("posts", { onDelete: "cascade" }), also: setOf(ref("posts")) }),
    },
  });
/** Ann and Cara have the rule. Ben still runs the version without it. */
const teamWith = (options: TableOptions) =>
  inMemory(appWith(options), "ann", { name: "ben", app: appWith({}) }, "cara");

it("reports the rows of the old table, and lets an admin move them whole", async () => {
  await using network = await teamWith({ write: "author" });
  const [ann, ben, cara] = network.members;
  const photo = await ben.upload(new File(["pixels"], "roof.png"));
  await ben.tables.posts.insert({ id: "a", text: "first", tags: ["x"], photo });
  await ben.tables.posts.insert({ id: "b", text: "second", replyTo: "a" });
  await ben.tables.likes.insert({ post: "a", also: ["b"] });
  const room = await ben.tables.rooms.insert({});
  await ben.tables.posts.insert({ id: "hidden", text: "third", room });
  await ben.tables.rooms.delete(room);
  await network.settled();
  const before = await ben.tables.posts.list();

  expect(await cara.tables.posts.list()).toEqual([]);
  const status = await watched(cara.status);
  expect(status.now().problems).toContainEqual(
    expect.objectContaining({ code: "old-rows", data: { table: "posts", count: 2 } }),
  );
  await expect(cara.moveOldRows()).rejects.toMatchObject({ code: "permission-denied" });

  expect(await ann.moveOldRows()).toBe(2);
  await network.settled();
  const [a, b] = before.map(({ id, $author }) => cara.tables.posts.ownId(id, $author));
  const $author = { name: "ben" };
  const after = await cara.tables.posts.list();
  expect(after).toMatchObject([
    {
      id: a,
      text: "first",
      tags: ["x"],
      photo: { name: "roof.png" },
      $author,
      $created: before[0]!.$created,
    },
    { id: b, text: "second", replyTo: a, $author, $created: before[1]!.$created },
  ]);
  expect(await cara.tables.likes.list()).toMatchObject([{ post: a, also: [b] }]);
  expect([status.now().problems, await ben.tables.posts.count(), await ann.moveOldRows()]).toEqual([
    [],
    0,
    0,
  ]);
});

it("moves what an old version writes later, but replaces no row without force", async () => {
  await using network = await teamWith({ write: "admins" });
  const [ann, ben] = network.members;
  const texts = async () => (await ann.tables.posts.list({ orderBy: "id" })).map(({ text }) => text);
  for (const id of ["a", "b", "c"]) await ben.tables.posts.insert({ id, text: id });
  await network.settled();
  await ann.moveOldRows();
  await ann.tables.posts.delete("c");
  await network.settled();

  await watched(ann.status);
  await ben.transaction(() => {
    for (const id of ["a", "b", "c"]) void ben.tables.posts.restore(id);
    void ben.tables.posts.update("a", { text: "changed" });
    void ben.tables.posts.insert({ id: "d", text: "d" });
  });
  await valueWhen(ann.status, ({ problems }) => problems.some(({ code }) => code === "old-rows"));
  await expect(ann.moveOldRows()).rejects.toThrow(/^moved 2 rows, but not 2: the row "a" .* other values/);
  expect(await texts()).toEqual(["a", "b", "d"]);
  expect(await ann.moveOldRows({ force: true })).toBe(2);
  expect(await texts()).toEqual(["changed", "b", "c", "d"]);
});

it("gives a row to the person who inserted it, even if its id names another", async () => {
  await using network = await teamWith({ write: "author" });
  const [ann, ben, cara] = network.members;
  const id = await cara.tables.posts.insert({ text: "real" });
  await cara.tables.likes.insert({ post: id });
  await ben.tables.posts.insert({ id, text: "forged" });
  await network.settled();
  await ann.moveOldRows();
  expect(await ann.tables.posts.list({ orderBy: "text" })).toMatchObject([
    { text: "forged", $author: { name: "ben" } },
    { id, text: "real", $author: { name: "cara" } },
  ]);
  expect(await ann.tables.likes.list()).toMatchObject([{ post: id }]);
});

it("gives one row if two admins move it apart, and repairs a ref that arrives later", async () => {
  const older = { name: "ben", app: appWith({}) };
  await using network = await inMemory(appWith({ write: "author" }), "ann", older, {
    name: "cara",
    role: "admin",
  });
  const [ann, ben, cara] = network.members;
  await ben.tables.posts.insert({ id: "a", text: "first" });
  await network.settled();
  for (const member of network.members) network.part(member);
  await Promise.all([ann.moveOldRows(), cara.moveOldRows(), ben.tables.likes.insert({ post: "a" })]);
  await network.join();
  await ann.moveOldRows();
  const posts = await ann.tables.posts.list();
  expect([posts.map(({ $conflicts }) => $conflicts), await ann.tables.likes.list()]).toMatchObject([
    [{}],
    [{ post: posts[0]!.id }],
  ]);
});

it("moves a rich text as its plain text", async () => {
  const older = defineApp({ tables: { notes: table({ body: richText() }) } });
  const newer = defineApp({ tables: { notes: table({ body: z.string() }, { write: "author" }) } });
  await using network = await inMemory(newer, "ann", { name: "ben", app: older });
  const [ann, { tablesStore }] = network.members;
  await tablesStore.client.load({
    table: "notes",
    rows: ['{"body":"Hello","$kinds":{"body":"text"}}'],
    new: true,
  });
  await network.settled();
  await ann.moveOldRows();
  expect(await ann.tables.notes.list()).toMatchObject([{ body: "Hello" }]);
});

it("reports the old and the invalid rows of a circle, and counts neither", async () => {
  const appOf = (text: z.ZodString, write: "author" | "admins") =>
    defineApp({
      tables: {},
      circleTables: { posts: table({}, { write }), notes: table({ text }, { write: "author" }) },
    });
  const older = { name: "ben", app: appOf(z.string(), "author") };
  await using network = await inMemory(appOf(z.string().min(2), "admins"), "ann", older);
  const [ann, ben] = network.members;
  const bens = ben.circleWith([await ann.me.ready()]).tables;
  await bens.posts.insert({});
  for (const text of ["a", "bb"]) await bens.notes.insert({ text });
  await network.settled();

  const { id, tables } = ann.circleWith([await ben.me.ready()]);
  const counts = [
    await tables.posts.count(),
    await tables.notes.count(),
    await tables.notes.totals().ready(),
  ];
  const { problems } = await ann.status.ready();
  expect([counts, problems.filter(({ code }) => code.endsWith("-rows"))]).toMatchObject([
    [0, 1, { count: 1 }],
    [
      { code: "old-rows", data: { count: 1, circleId: id } },
      { code: "invalid-rows", data: { count: 1, circleId: id } },
    ],
  ]);
});
