import { rowsV1 } from "@lattice/rows/client";
import { expect, it } from "vitest";
import { z } from "zod";
import { listOf } from "../../src/circles/address.ts";
import { circleSchemasOf } from "../../src/circles/circle-schema.ts";
import { defineApp, file, ref, richText, setOf, table, type TableOptions } from "../../src/index.ts";
import { inMemory } from "../../src/memory.ts";
import { valueWhen, watched } from "../tracker.ts";

const { UPSERT, DELETE } = rowsV1.Change_Kind;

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
    expect.objectContaining({ code: "old-rows", data: { table: "posts", count: 3 } }),
  );
  await expect(cara.moveOldRows()).rejects.toMatchObject({ code: "permission-denied" });

  expect(await ann.moveOldRows()).toBe(3);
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

it.each(["author", "admins"] as const)("keeps rows deleted, hidden or orphans under %s", async (write) => {
  await using network = await teamWith({ write });
  const [ann, ben] = network.members;
  const { rooms, posts, likes } = ben.tables;
  await rooms.insert({ id: "room" });
  for (const id of ["kept", "deleted"]) await posts.insert({ id, text: id });
  await posts.insert({ id: "hidden", text: "hidden", room: "room", replyTo: "kept" });
  for (const post of ["kept", "deleted", "hidden"]) await likes.insert({ id: post, post });
  await rooms.delete("room");
  await likes.delete("kept");
  await posts.delete("deleted");
  const orphan = { kind: UPSERT, table: "posts", id: "orphan", fields: '{"text":"orphan","room":"room"}' };
  await ben.tablesStore.client.write({ changes: [orphan] });
  await network.settled();

  expect(await ann.moveOldRows()).toBe(3);
  const { tables } = ann;
  const author = await ben.me.ready();
  const idOf = (name: string) => tables.posts.ownId(name, author);
  const shown = async () => [
    (await tables.posts.list({ orderBy: "text" })).map(({ text }) => text),
    (await tables.likes.list({ orderBy: "id" })).map(({ post }) => post),
  ];
  expect(await shown()).toEqual([["kept", "orphan"], []]);
  expect(await tables.posts.trash().ready()).toMatchObject([{ row: { id: idOf("deleted") } }]);
  expect(await ann.orphans.ready()).toMatchObject([{ row: { text: "orphan" } }]);

  await tables.posts.restore(idOf("deleted"));
  await tables.rooms.restore("room");
  await tables.likes.restore("kept");
  expect(await ann.moveOldRows()).toBe(0);
  expect(await shown()).toEqual([
    ["deleted", "hidden", "kept", "orphan"],
    ["deleted", "hidden", "kept"].map(idOf),
  ]);
  expect(await tables.posts.get(idOf("hidden"))).toMatchObject({ replyTo: idOf("kept") });
});

it("keeps a hidden tree hidden that needs several writes, below a parent without values", async () => {
  const appOf = (options: TableOptions) =>
    defineApp({
      tables: { folders: table({ in: ref("folders", { onDelete: "cascade" }).optional() }, options) },
    });
  await using network = await inMemory(appOf({ write: "author" }), "ann", { name: "ben", app: appOf({}) });
  const [ann, ben] = network.members;
  // Each child sorts before its parent.
  await ben.transaction(() => {
    void ben.tables.folders.insert({ id: "350" });
    for (let id = 349; id >= 100; id--) void ben.tables.folders.insert({ id: `${id}`, in: `${id + 1}` });
  });
  await ben.tables.folders.delete("350");
  await network.settled();
  const { folders } = ann.tables;
  expect([await ann.moveOldRows(), await folders.count()]).toEqual([250, 0]);
  await folders.restore(folders.ownId("350", await ben.me.ready()));
  expect([await folders.count(), await ann.orphans.ready()]).toEqual([251, []]);
});

it("lets each person move their own rows in a circle, and rewrite their refs to the team", async () => {
  const appOf = (write: "writers" | "author") =>
    defineApp({
      tables: { posts: table({}, { write }) },
      circleTables: {
        notes: table({ text: z.string() }, { write }),
        stars: table({ post: ref("posts") }, { write: "author" }),
      },
    });
  const older = { name: "ben", app: appOf("writers") };
  await using network = await inMemory(appOf("author"), "ann", older, "cara");
  const [ann, ben, cara] = network.members;
  const people = await Promise.all([ann, ben, cara].map(({ me }) => me.ready()));
  await ben.tables.posts.insert({ id: "a" });
  await network.settled();
  // This is how Ann and Cara wrote with the earlier version.
  const [notes, stars] = circleSchemasOf(older.app.schema, listOf(people.map(({ id }) => id)));
  const write = ({ tablesStore }: typeof ann, change: Partial<rowsV1.Change>) =>
    tablesStore.client.write({ changes: [{ kind: UPSERT, table: notes!.storedName, ...change }] });
  for (const id of ["own", "edited", "deleted"]) await write(cara, { id, fields: `{"text":"${id}"}` });
  await write(cara, { id: "deleted", kind: DELETE });
  const [anns, caras] = [ann, cara].map((team) => team.circleWith(people).tables);
  await write(cara, { table: stars!.storedName, id: caras!.stars.ownId("s"), fields: '{"post":"a"}' });
  await network.settled();
  await write(ann, { id: "edited", fields: '{"text":"forged"}' });
  await network.settled();

  await expect(ann.moveOldRows()).rejects.toThrow("moved 1 row, but 1 row of a circle still names an old id");
  await network.settled();
  await expect(cara.moveOldRows()).rejects.toThrow(
    'moved 1 row, but not 1: another person has edited the row "edited"',
  );
  await caras!.notes.restore(caras!.notes.ownId("deleted"));
  await network.settled();
  const $author = { name: "cara" };
  expect(await anns!.notes.list({ orderBy: "id" })).toMatchObject([
    { text: "deleted", $author },
    { text: "own", $author },
  ]);
  expect(await anns!.stars.list()).toMatchObject([{ post: ann.tables.posts.ownId("a", people[1]) }]);
  expect([await ann.moveOldRows(), await cara.moveOldRows({ force: true })]).toEqual([0, 1]);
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
