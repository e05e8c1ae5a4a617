import { expect, it } from "vitest";
import { z } from "zod";
import { failureOf } from "../../../../../test/harness/failure-of.ts";
import { defineApp, table, type Changes } from "../../src/index.ts";
import { inMemory } from "../../src/memory.ts";
import { chatScene, deliver, pagesOf, tables, write, type Chat } from "./chat-scene.ts";

const chat = defineApp({ tables });

/** Joins all pages. */
async function changesOf({ tables: { messages } }: Chat, since?: string) {
  const pages = await pagesOf(messages.changes({ since }));
  const idsOf = (kind: "added" | "changed") => pages.flatMap((page) => page[kind].map(({ id }) => id)).sort();
  return {
    added: idsOf("added"),
    changed: idsOf("changed"),
    deleted: pages.flatMap(({ deleted }) => deleted),
    isReset: pages[0]!.isReset,
    cursor: pages.at(-1)!.cursor,
  };
}

it("continues from a cursor on any device, and has the rows that arrive late", async () => {
  await using club = await inMemory(chat, "ann", "ben", "cy");
  const [ann, ben, cy] = club.members;
  club.part(cy);
  await write(cy, "hall1");
  void ann.tables.messages.insert({ id: "hall2", text: "Hello" });
  void ann.tables.messages.insert({ id: "hall3" });
  const [first] = await pagesOf(ann.tables.messages.changes());
  expect(first!.added).toMatchObject([{ room: "hall", text: "Hello", $author: { isMe: true } }, {}]);
  const now = await changesOf(ann, "now");
  expect(now).toEqual({ added: [], changed: [], deleted: [], isReset: false, cursor: first!.cursor });

  await ann.tables.messages.update("hall2", { text: "Hi" });
  await ann.tables.messages.delete("hall3");
  await club.join();
  const next = await changesOf(ben, now.cursor);
  expect(next).toMatchObject({ added: ["hall1"], changed: ["hall2"], deleted: ["hall3"], isReset: false });
  expect(await changesOf(cy, next.cursor)).toEqual({ ...now, cursor: next.cursor });
});

it("repeats all pages of a step that was not finished", async () => {
  await using club = await inMemory(chat, "ann");
  const [ann] = club.members;
  await ann.transaction(() => {
    for (let at = 0; at < 1200; at++) void ann.tables.messages.insert({});
  });
  const [first] = await pagesOf(ann.tables.messages.changes());
  expect(first!.more).toBe(true);
  expect((await changesOf(ann, first!.cursor)).added).toHaveLength(1200);
});

it("follows until the signal aborts or the team closes, and skips rows that fail the schema", async () => {
  const other = defineApp({ tables: { messages: table({ text: z.unknown() }) } });
  await using club = await inMemory(chat, "ann", { name: "ben", app: other });
  const [ann, ben] = club.members;
  const stop = new AbortController();
  const follow = (signal?: AbortSignal) =>
    ann.tables.messages.changes({ follow: true, signal })[Symbol.asyncIterator]();
  const stopped = follow(stop.signal);
  const closed = follow();
  await Promise.all([stopped.next(), closed.next()]);
  await ben.transaction(() => {
    void ben.tables.messages.insert({ text: 7 });
    void ben.tables.messages.insert({ text: "seven" });
  });
  for (const feed of [stopped, closed])
    expect(((await feed.next()).value as Changes).added).toMatchObject([{ text: "seven" }]);

  const ends = [stopped.next(), failureOf(closed.next())];
  stop.abort();
  expect(await ends[0]).toMatchObject({ done: true });
  await ann.close();
  expect(await ends[1]).toMatchObject({ code: "closed" });
});

it("writes cursors as the command and HTTP do, and reads both alphabets", async () => {
  await using club = await inMemory(chat, "ann");
  const [ann] = club.members;
  await write(ann, "hall1");
  const { cursor } = await changesOf(ann);
  const bytes = Buffer.from(cursor, "base64");
  expect(cursor).toBe(bytes.toString("base64url"));
  // This is in the digest, and gives the two characters in which the alphabets differ.
  bytes.set([0xfb, 0xff, 0xff], 18);
  for (const alphabet of ["base64", "base64url"] as const)
    expect(await changesOf(ann, bytes.toString(alphabet))).toMatchObject({ changed: ["hall1"], cursor });
});

it("reports a row as deleted when it stops fitting the schema", async () => {
  const other = defineApp({ tables: { messages: table({ text: z.unknown() }) } });
  await using club = await inMemory(chat, "ann", { name: "ben", app: other });
  const [ann, ben] = club.members;
  await write(ann, "hall1", "hall2");
  const { cursor } = await changesOf(ann);
  await club.settled();
  await ben.tables.messages.update("hall1", { text: 7 });
  await ben.tables.messages.delete("hall2");
  await ben.tables.messages.insert({ id: "hall2", text: 7 });
  await club.settled();
  const { added, changed, deleted } = await changesOf(ann, cursor);
  expect([added, changed, deleted.sort()]).toEqual([[], [], ["hall1", "hall2"]]);
});

it("adds each row once if a checkpoint replaces the store between two pages", async () => {
  const { ann } = await chatScene();
  const { messages } = ann.team.tables;
  await ann.team.transaction(() => {
    for (let at = 0; at < 1200; at++) void messages.insert({});
  });
  const pages: Record<"added" | "changed", readonly { id: string }[]>[] = [];
  for await (const page of messages.changes())
    if (pages.push(page) === 1) await ann.team.tablesStore.erase({ force: true });
  const added = pages.flatMap((page) => page.added.map(({ id }) => id));
  expect([added.length, new Set(added).size]).toEqual([1200, 1200]);
  expect(pages.flatMap(({ changed }) => changed)).not.toEqual([]);
});

it("crosses an erasure, and announces nothing twice after a removal", async () => {
  const { ann, join } = await chatScene();
  const bot = await join("bot", "reader");
  const ben = await join("ben");
  await write(ben.team, "hall1");
  await deliver(ben.team, ann.team, bot.team);
  const first = await changesOf(bot.team);
  await write(ann.team, "hall2");
  await ann.team.tablesStore.erase({ force: true });
  await deliver(ann.team, bot.team);
  const second = await changesOf(bot.team, first.cursor);
  expect(second).toMatchObject({ added: ["hall2"], isReset: false });

  await ann.team.remove(await ben.team.me.ready());
  await write(ann.team, "hall3");
  await deliver(ann.team, bot.team);
  expect(await changesOf(bot.team, second.cursor)).toMatchObject({
    added: ["hall3"],
    changed: ["hall1", "hall2"],
    isReset: true,
  });
});

it("refuses the cursor of the team that this one is a copy of", async () => {
  const { keeper, ann } = await chatScene();
  await write(ann.team, "hall1");
  const { cursor } = await changesOf(ann.team);
  const copy = await ann.team.copy({ name: "copy", token: keeper.token() });
  expect(await failureOf(changesOf(copy, cursor))).toMatchObject({
    code: "invalid-argument",
    message: expect.stringContaining("another team"),
  });
});

it("stops following when the device is removed, but still reads its copy", async () => {
  const { mesh, ann, join } = await chatScene();
  await write(ann.team, "hall1");
  await ann.team.confirmed();
  const { team } = await join("bot");
  const follow = () => team.tables.messages.changes({ follow: true })[Symbol.asyncIterator]();
  const feed = follow();
  await feed.next();
  const failure = failureOf(feed.next());
  await ann.team.remove(await team.me.ready());
  await mesh.pass(60_000);
  expect(await failure).toMatchObject({ code: "permission-denied" });
  expect(await failureOf(follow().next())).toMatchObject({ code: "permission-denied" });
  expect((await changesOf(team)).added).toEqual(["hall1"]);
});

it("starts a bot again with its first invite, when that has expired and nobody is reachable", async () => {
  const { mesh, keeper, ann, start } = await chatScene();
  const invite = await ann.team.invite();
  await write(ann.team, "hall1");
  await ann.team.confirmed();
  await (await (await start("bot")).app.join(invite)).close();
  mesh.skip(8 * 24 * 60 * 60_000);
  await Promise.all([keeper.stop(), ann.team.close(), mesh.device("ann").stop()]);
  expect((await changesOf(await (await start("bot")).app.join(invite))).added).toEqual(["hall1"]);
});

it("refuses a wrong cursor or option", async () => {
  await using club = await inMemory(chat, "ann");
  const [ann] = club.members;
  const [ofRooms] = await pagesOf(ann.tables.rooms.changes());
  for (const since of ["2030-01-31", "soon", ofRooms!.cursor])
    expect(await failureOf(changesOf(ann, since))).toMatchObject({ code: "invalid-argument" });
  // @ts-expect-error -- A time would miss late writes.
  expect(() => ann.tables.messages.changes({ since: Date.now() })).toThrow("since");
  // @ts-expect-error -- No such option.
  expect(() => ann.tables.messages.changes({ cursor: "" })).toThrow('has no option "cursor"');
});
