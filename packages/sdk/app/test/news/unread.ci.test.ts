import { expect, expectTypeOf, it, onTestFinished } from "vitest";
import { z } from "zod";
import { failureOf } from "../../../../../test/harness/failure-of.ts";
import { until } from "../../../../../test/harness/until.ts";
import { defineApp, setOf, table } from "../../src/index.ts";
import { inMemory } from "../../src/memory.ts";
import { valueWhen, watched } from "../tracker.ts";
import { chatScene, deliver, tables, unreadIds, write, type Chat } from "./chat-scene.ts";

const chat = defineApp({ tables, account: {} });
const unreadOf = (team: Chat) => team.tables.messages.unread({ by: "room" });

it("counts a message that was written offline, and arrives after newer ones were read", async () => {
  await using club = await inMemory(chat, "ann", "ben", "cy");
  const [ann, ben, cy] = club.members;
  const unread = unreadOf(ann);
  expect(unreadOf(ann)).toBe(unread);
  const { now } = await watched(unread);
  club.part(cy);
  await write(cy, "hall1");
  await write(ben, "hall2", "attic3");
  await write(ann, "hall4");
  const before = await valueWhen(unread, ({ total }) => total === 2);
  expectTypeOf(before.count).parameter(0).toEqualTypeOf<string | undefined>();

  void unread.markRead("hall");
  expect([now().total, now().count("hall"), now().count("attic")]).toEqual([1, 0, 1]);
  expect([before.total, before.count("hall"), before.has({ id: "hall2" })]).toEqual([2, 1, true]);
  await club.join();
  expect(await unreadIds(ann)).toEqual(["attic3", "hall1"]);
  await unread.markRead(undefined);
  expect(now().total).toBe(2);
  await unread.markRead();
  await club.settled();
  expect(now().total).toBe(0);
});

it("follows edits, deletions, hidden rows and large writes, and reports nothing else", async () => {
  await using club = await inMemory(chat, "ann", "ben");
  const [ann, ben] = club.members;
  const { messages, rooms, pins } = ben.tables;
  const unread = unreadOf(ann);
  const { seen } = await watched(unread);
  await write(ben, "hall1");
  await valueWhen(unread, ({ total }) => total === 1);
  await unread.markRead("hall");
  await unread.markRead("hall");
  await messages.update("hall1", { text: "edited" });
  await write(ben, "attic2");
  await valueWhen(unread, ({ count }) => count("attic") === 1);
  await messages.update("attic2", { room: "cellar" });
  await valueWhen(unread, ({ count }) => count("cellar") === 1);
  await messages.delete("attic2");
  await valueWhen(unread, ({ total }) => total === 0);
  expect(seen.map(({ value }) => value.total)).toEqual([1, 0, 1, 1, 0]);

  await ben.transaction(() => {
    for (let at = 0; at < 600; at++) void messages.insert({});
  });
  await valueWhen(unread, ({ count }) => count("hall") === 600);
  expect(seen).toHaveLength(6);

  const pinned = ann.tables.pins.unread();
  await pins.insert({ room: await rooms.insert({ id: "hall" }) });
  await valueWhen(pinned, ({ total }) => total === 1);
  await rooms.delete("hall");
  await valueWhen(pinned, ({ total }) => total === 0);
});

it("agrees between the devices of one person, which have marked while apart", async () => {
  const { mesh, keeper, ann, start, join } = await chatScene();
  const ben = await join("ben");
  const cy = await join("cy");
  await ann.savePhrase();
  const phone = await start("phone");
  await phone.app.joinAccount(await ann.app.account.link());
  const onPhone = (await phone.app.resume())!;
  for (const team of [ann.team, onPhone]) await watched(unreadOf(team));
  await write(ben.team, "hall1", "attic2");
  await deliver(ben.team, ann.team, onPhone);

  mesh.cut(phone.node, keeper, ann.node, ben.node, cy.node);
  await unreadOf(onPhone).markRead("hall");
  await unreadOf(onPhone).markRead("attic");
  await write(onPhone, "hall3");
  await write(cy.team, "hall4", "cellar5");
  await deliver(cy.team, ann.team);
  await unreadOf(ann.team).markRead("hall");
  await Promise.all([ann.team.flush(), onPhone.flush()]);
  mesh.heal(phone.node, keeper, ann.node, ben.node, cy.node);

  await deliver(onPhone, ann.team, onPhone);
  for (const team of [ann.team, onPhone])
    await until(async () => expect(await unreadIds(team)).toEqual(["cellar5"]));
});

it("agrees between a person's devices in an app's own tests too", async () => {
  await using club = await inMemory(chat, "ann", "ben", { name: "phone", deviceOf: "ben" });
  const [ann, ben, phone] = club.members;
  await watched(unreadOf(phone));
  await write(ann, "hall1", "attic2");
  await club.settled();
  await unreadOf(ben).markRead("hall");
  await club.settled();
  expect(await unreadIds(phone)).toEqual(["attic2"]);
  expect(await phone.me.ready()).toMatchObject({ name: "ben", device: "phone", role: "writer" });
});

it("lets a reader mark, and keeps the marks through an erasure and a recovery by phrase", async () => {
  const { ann, start, join } = await chatScene();
  const ben = await join("ben");
  const phrase = await ben.savePhrase();
  await write(ben.team, "hall0");
  await deliver(ben.team, ann.team);
  await ann.team.setRole(await ben.team.me.ready(), "reader");
  await write(ann.team, "hall1", "attic2");
  await deliver(ann.team, ben.team);
  await unreadOf(ben.team).markRead("hall");
  await write(ann.team, "hall3");
  await deliver(ann.team, ben.team);
  await ann.team.tablesStore.erase({ force: true });
  await deliver(ann.team, ben.team);
  expect(await unreadIds(ben.team)).toEqual(["attic2", "hall3"]);
  await ben.team.close();
  await ben.syncAccount();

  const tablet = await start("tablet");
  expect(await tablet.app.recover({ phrase })).toEqual([]);
  expect(await unreadIds((await tablet.app.resume())!)).toEqual(["attic2", "hall3"]);
});

it("keeps the marks of two teams apart, and writes them when a team closes", async () => {
  const { keeper, ann, join } = await chatScene();
  const ben = await join("ben");
  const choir = await ann.app.create({ name: "choir", token: keeper.token() });
  const bensChoir = await ben.app.join(await choir.invite());
  await write(choir, "hall1");
  await write(ann.team, "hall2");
  await deliver(choir, bensChoir);
  await deliver(ann.team, ben.team);
  const unread = unreadOf(ben.team);
  await watched(unread);
  await unread.markRead("hall");
  await ben.team.close();
  expect(unread.getSnapshot().error?.code).toBe("closed");
  expect(await failureOf(unread.markRead())).toMatchObject({ code: "closed" });
  expect(await unreadIds(bensChoir)).toEqual(["hall1"]);
  expect(await unreadIds((await ben.app.resume({ store: "club" }))!)).toEqual([]);
});

it("goes on in the account that the device moves to", async () => {
  const { ann, start, join } = await chatScene();
  const ben = await join("ben");
  const unread = unreadOf(ben.team);
  await watched(unread);
  await write(ann.team, "hall1", "attic2", "cellar3");
  await deliver(ann.team, ben.team);
  await unread.markRead("hall");
  await ben.app.account.newPhrase();
  await ben.savePhrase();
  await unread.markRead("attic");
  await ben.team.flush();

  const phone = await start("phone");
  await phone.app.joinAccount(await ben.app.account.link());
  const onPhone = (await phone.app.resume())!;
  await until(async () => expect(await unreadIds(onPhone)).toEqual(["cellar3"]));
  await unreadOf(onPhone).markRead();
  await onPhone.flush();
  await valueWhen(unread, ({ total }) => total === 0);
});

it("fails on a device without an account, until it has one", async () => {
  const { ann, start } = await chatScene();
  const ben = await start("ben");
  await defineApp({ tables }).join(await ann.team.invite(), { device: ben.device });
  await write(ann.team, "hall1");
  const unread = unreadOf((await ben.app.resume())!);
  onTestFinished(unread.subscribe(() => undefined));
  expect(await failureOf(unread.markRead())).toMatchObject({
    code: "failed-precondition",
    message: expect.stringContaining("app.account.save()"),
  });
  await ben.app.account.save({ force: true });
  await valueWhen(unread, ({ total }) => total === 1);
  expect(unread.getSnapshot().error).toBeUndefined();
});

it("refuses mistakes at once", async () => {
  const tagged = { ...tables, posts: table({ tags: setOf(z.string()) }) };
  await using club = await inMemory(defineApp({ tables: tagged, account: {} }), "ann", {
    name: "ben",
    app: defineApp({ tables }),
  });
  const [ann, ben] = club.members;
  const { messages, posts } = ann.tables;
  // @ts-expect-error -- No such field.
  expect(() => messages.unread({ by: "rom" })).toThrow('did you mean "room"');
  // @ts-expect-error -- A row would be in several groups.
  expect(() => posts.unread({ by: "tags" })).toThrow("name a plain field or a ref");
  // @ts-expect-error -- A mark would cover the rows that a condition hides.
  expect(() => messages.unread({ where: {} })).toThrow('has no option "where"');
  // @ts-expect-error -- This happens with `onClick={unread.markRead}`.
  expect(() => messages.unread().markRead(new Event("click"))).toThrow("or no argument for all rows");
  expect(() => ben.tables.messages.unread()).toThrow("give defineApp the option account");
  expect(() => defineApp({ tables: { $read: table({}) } })).toThrow("$read belongs to Lattice");
});
