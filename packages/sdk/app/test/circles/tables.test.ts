/** A circle's table works like any other. */
import { createCollection, createLiveQueryCollection, createTransaction, eq } from "@tanstack/db";
import { expect, it, onTestFinished } from "vitest";
import { z } from "zod";
import { defineApp, feedOf, moveRow, table } from "../../src/index.ts";
import { inMemory } from "../../src/memory.ts";
import { collectionOptions, persist } from "../../src/tanstack.ts";
import { pagesOf } from "../news/chat-scene.ts";
import { titles, valueWhen, watched } from "../tracker.ts";
import { club, clubInMemory, texts } from "./club.ts";

async function board() {
  const team = await clubInMemory();
  const ofAnn = team.ann.circle("board");
  const ofBen = team.ben.circle("board");
  return { ...team, ofAnn, ofBen, ...ofAnn.tables };
}

it("shows a write at once, and filters, limits and pages", async () => {
  const { ann, ofBen, notes, settled } = await board();
  const own = await watched(notes.query());
  const written = ann.transaction(() => {
    for (let cost = 0; cost < 40; cost++) void notes.insert({ id: `n${100 + cost}`, text: `t${cost}`, cost });
  });
  expect(own.now()).toHaveLength(40);
  await written;
  await settled();

  const other = ofBen.tables.notes;
  expect(texts(await other.query({ filter: ({ cost }) => cost > 35, limit: 2 }).ready())).toEqual([
    "t36",
    "t37",
  ]);
  expect((await other.get("n107"))?.cost).toBe(7);
  const feed = feedOf(other, { orderBy: "-id", pageSize: 15 });
  await watched(feed);
  feed.loadOlder();
  expect((await valueWhen(feed, (rows) => rows.length === 30)).at(-1)!.text).toBe("t10");
});

it("merges fields, and shows and ends a conflict", async () => {
  const { ann, ofBen, notes, settled, part, join } = await board();
  const id = await notes.insert({ text: "first" });
  await settled();
  const row = await watched(notes.row(id));
  part(ann);
  await row.now()!.$set({ text: "ann", cost: 3 });
  await ofBen.tables.notes.update(id, { text: "ben" });
  await join();

  const versions = row.now()!.$conflicts.text!;
  expect(versions.map(({ value, by }) => `${value} by ${by.name}`).sort()).toEqual([
    "ann by ann",
    "ben by ben",
  ]);
  await versions.find(({ value }) => value === "ann")!.keep();
  await settled();
  expect(await ofBen.tables.notes.get(id)).toMatchObject({ text: "ann", cost: 3, $conflicts: {} });
});

it("makes one write and one step of undo across the team and two circles", async () => {
  const { ann, notes } = await board();
  const { messages } = ann.circleWith(["cara"]).tables;
  const [events, shown, sent] = await Promise.all([
    watched(ann.tables.events.query()),
    watched(notes.query()),
    watched(messages.query()),
  ]);
  const all = () => [...titles(events.now()), ...texts(shown.now()), ...texts(sent.now())];
  const write = (event: string) =>
    ann.transaction(() => {
      void ann.tables.events.insert({ id: "fair", title: "Fair" });
      void notes.insert({ text: "Budget", event });
      void messages.insert({ text: "Come" });
    });

  await expect(write("missing")).rejects.toThrow(/missing/);
  expect(all()).toEqual([]);
  await write("fair");
  await ann.flush();
  expect(all()).toEqual(["Fair", "Budget", "Come"]);
  await ann.undo();
  expect(all()).toEqual([]);
  await ann.redo();
  expect(all()).toEqual(["Fair", "Budget", "Come"]);
});

it("keeps the order of writes while the first one waits for a key", async () => {
  const { ann, notes } = await board();
  const event = await ann.tables.events.insert({ title: "Fair" });
  await Promise.all([notes.insert({ text: "Budget", event }), ann.tables.events.delete(event)]);
  expect(await notes.count({ event })).toBe(1);
});

it("has a trash, cascades, and lists orphans and activity", async () => {
  const { ann, ofAnn, ofBen, notes, replies, settled, part, join } = await board();
  const note = await notes.insert({ text: "Agenda" });
  await replies.insert({ note, text: "early" });
  await settled();
  part(ann);
  await notes.delete(note);
  await ofBen.tables.replies.insert({ note, text: "late" });
  await join();

  expect(texts(await replies.list())).toEqual(["late"]);
  expect((await notes.trash().ready()).map(({ row }) => row.text)).toEqual(["Agenda"]);
  expect(await ofAnn.orphans.ready()).toMatchObject([
    { table: "replies", row: { text: "late" }, parent: { row: { text: "Agenda" } } },
  ]);
  const { entries } = await ofBen.activity({ table: "notes" }).ready();
  expect(entries.map(({ action, values }) => [action, values.text])).toEqual([
    ["deleted", undefined],
    ["added", "Agenda"],
  ]);
  expect((await ann.activity().ready()).entries).toEqual([]);
  await notes.restore(note);
  expect(texts(await replies.list())).toEqual(["early", "late"]);
});

it("empties the trash of a circle that the admin is not in, once its people have the deletes", async () => {
  const { ann, ben, cara, settled, part, join } = await board();
  const { notes, replies } = ben.circleWith(["cara"]).tables;
  const note = await notes.insert({ text: "Old" });
  const reply = await replies.insert({ note, text: "Hidden" });
  await notes.insert({ text: "Kept" });
  await settled();
  part(cara);
  await notes.delete(note);
  await settled();

  await expect(ann.emptyTrash()).rejects.toThrow(/not confirmed by cara/);
  await join();
  await ann.emptyTrash();
  await settled();

  expect(await notes.trash().ready()).toEqual([]);
  await expect(replies.restore(reply)).rejects.toMatchObject({ code: "not-found" });
  expect(texts(await notes.list())).toEqual(["Kept"]);
});

it("clears one circle", async () => {
  const { ann, ofAnn, ofBen, settled } = await board();
  const chat = ann.circleWith(["ben"]).tables.notes;
  await Promise.all([chat.insert({ text: "Hello" }), ofBen.tables.notes.insert({ text: "Agenda" })]);
  await settled();
  await ofAnn.remove("ann");
  await ofAnn.clear();
  await settled();
  expect([await ofBen.tables.notes.count(), await chat.count()]).toEqual([0, 1]);
});

it("keeps the totals, unread rows and changes of each circle apart", async () => {
  const { ann, ben, ofBen, notes, settled } = await board();
  const event = await ann.tables.events.insert({ title: "Fair" });
  await notes.insert({ text: "a", event });
  await notes.insert({ text: "b" });
  await ann.circleWith(["ben"]).tables.notes.insert({ text: "c", event });
  await settled();
  const both = [ofBen.tables.notes, ben.circleWith(["ann"]).tables.notes];
  const unread = both.map((each) => each.unread({ by: "event" }));
  const unreadTotals = () => Promise.all(unread.map(async (each) => (await each.ready()).total));

  expect(
    await Promise.all(both.map(async (each) => (await each.totals({ by: "event" }).ready()).size)),
  ).toEqual([2, 1]);
  expect(await unreadTotals()).toEqual([2, 1]);
  await unread[0]!.markRead(event);
  expect(await unreadTotals()).toEqual([1, 1]);

  const [first] = await pagesOf(both[0]!.changes());
  await notes.insert({ text: "d" });
  await settled();
  const [next] = await pagesOf(both[0]!.changes({ since: first!.cursor }));
  expect([texts(first!.added).sort(), texts(next!.added)]).toEqual([["a", "b"], ["d"]]);
});

it("moves rows, and says who holds them", async () => {
  const { ann, notes, settled } = await board();
  for (const text of ["a", "b", "c"]) await notes.insert({ text });
  const list = await watched(notes.query({ orderBy: "rank" }));
  await moveRow(ann, list.now()[2]!, { list: list.now(), to: 0, orderBy: "rank" });
  await ann.confirmed();
  await settled();
  expect(texts(list.now())).toEqual(["c", "a", "b"]);
  await valueWhen(notes.query({ orderBy: "rank" }), ([top]) => top!.$heldBy.length === 2);
});

it("reports the rows of another version of the app that fail the schema", async () => {
  const newer = defineApp({
    tables: {},
    circleTables: { notes: table({ text: z.number() }, { write: "writers" }) },
    account: {},
  });
  await using team = await inMemory(club, "ann", { name: "ben", app: newer });
  const [ann, ben] = team.members;
  const id = await ben.circleWith(["ann"]).tables.notes.insert({ text: 7 });
  await team.settled();

  const live = ann.circleWith(["ben"]).tables.notes.query();
  expect(await live.ready()).toEqual([]);
  expect(live.getSnapshot().invalid).toMatchObject([{ id }]);
  expect((await ann.status.ready()).invalidRowCount).toBe(1);
});

it("feeds a collection, which compares sealed fields by itself", async () => {
  const { ann, ofAnn, notes } = await board();
  await notes.insert({ id: "a", text: "one" });
  await notes.insert({ id: "b", text: "two" });
  const inBoard = createCollection(collectionOptions(ofAnn, "notes", { syncMode: "on-demand" }));
  const events = createCollection(collectionOptions(ann, "events"));
  const found = createLiveQueryCollection((query) =>
    query.from({ note: inBoard }).where(({ note }) => eq(note.text, "two")),
  );
  onTestFinished(async () => {
    for (const each of [found, inBoard, events]) await each.cleanup();
  });
  await events.preload();
  expect(texts(await found.toArrayWhenReady())).toEqual(["two"]);

  const both = createTransaction({ mutationFn: persist }).mutate(() => {
    inBoard.update("b", (draft) => void (draft.cost = 5));
    events.insert({ id: "fair", title: "Fair" });
  });
  await both.isPersisted.promise;
  expect([(await notes.get("b"))!.cost, await ann.tables.events.count()]).toEqual([5, 1]);
});
