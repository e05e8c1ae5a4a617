import { randomBytes } from "node:crypto";
import { expect, it, onTestFinished, vi } from "vitest";
import { until } from "../../../../../test/harness/until.ts";
import { MARK_CONFIRM_MS, MARK_DELAY_MS, MARK_PAUSE_MS, MARK_PAUSE_MS_MAX } from "../../src/limits.ts";
import { hashedName, writeMarks } from "../../src/news/mark-rows.ts";
import { PageMarks } from "../../src/news/page-marks.ts";
import { valueWhen, watched } from "../tracker.ts";
import { chatScene, deliver, write, type Chat } from "./chat-scene.ts";
import { fakePage } from "./fake-page.ts";

async function scene() {
  const { mesh, keeper, runningKeeper, ann, join } = await chatScene();
  const ben = await join("ben");
  await ben.savePhrase();
  const unread = ben.team.tables.messages.unread({ by: "room" });
  await watched(unread);
  const own = (await ben.app.account.open()) as unknown as Chat;
  const { client } = own.tablesStore;
  const timers = vi.spyOn(globalThis, "setTimeout");
  onTestFinished(() => timers.mockRestore());

  /** Ben reads a new message. Returns the timers that his mark has started. */
  async function read(id: string) {
    await write(ann.team, id);
    await valueWhen(unread, ({ total }) => total === 1);
    timers.mockClear();
    void unread.markRead("hall");
    return timers.mock.calls.splice(0);
  }
  async function storedClocks(): Promise<string[][]> {
    const { tables } = await client.tables({ prefix: "$read" });
    const { rows } = tables.length > 0 ? await client.dump({ table: "$read" }) : { rows: [] };
    return rows.map((row) => (JSON.parse(row) as { at: string[] }).at);
  }
  async function usedBytes(): Promise<number> {
    await own.confirmed();
    await mesh.pass(5_000);
    return runningKeeper.figures().usedBytes;
  }
  return { mesh, keeper, ann, ben, unread, own, timers, read, storedClocks, usedBytes };
}

it("writes a mark soon, later ones after a pause, and only the latest clock of each device", async () => {
  const { own, read, storedClocks } = await scene();
  const [[writeFirst, firstMs] = []] = await read("hall1");
  expect([firstMs, await storedClocks()]).toEqual([MARK_DELAY_MS, []]);
  writeFirst!();
  await until(async () => expect(await storedClocks()).toHaveLength(1));
  const first = await storedClocks();

  const [[writeSecond, secondMs] = []] = await read("hall2");
  expect(secondMs).toBeGreaterThan(MARK_DELAY_MS);
  expect(secondMs).toBeLessThanOrEqual(MARK_PAUSE_MS);
  expect([await read("hall3"), await storedClocks()]).toEqual([[], first]);
  writeSecond!();
  await until(async () => expect(await storedClocks()).not.toEqual(first));
  expect(await storedClocks()).toEqual([[expect.any(String)]]);
  // An export and the check of the schema use this list.
  expect((await own.tablesStore.client.tables({})).tables).toEqual([]);
});

it("the account is not saved until a keeper has its marks", async () => {
  const { mesh, keeper, ann, ben, own, read } = await scene();
  await ann.savePhrase();
  const bens = await watched(ben.app.account.isSaved);
  const anns = await watched(ann.app.account.isSaved);
  await until(() => bens.now() && anns.now());
  const [[writeMark] = []] = await read("hall1");
  expect(bens.now()).toBe(false);
  await until(() => anns.now());

  mesh.cut(ben.node, keeper);
  const seenCount = bens.seen.length;
  writeMark!();
  await until(async () => (await own.store.status()).unconfirmedCount > 0);
  await ben.team.flush();
  expect(bens.seen.slice(seenCount).filter(({ value }) => value)).toEqual([]);
  mesh.heal(ben.node, keeper);
  await until(() => bens.now());
});

it("the team's `confirmed` delivers the marks", async () => {
  const { mesh, keeper, ben, own, timers, read } = await scene();
  await own.confirmed();
  await read("hall1");
  await ben.team.confirmed();
  expect((await own.store.status()).unconfirmedCount).toBe(0);

  // Ann can still confirm for the team, but nobody can for the account.
  mesh.cut(ben.node, keeper);
  await read("hall2");
  const giveUps = () => timers.mock.calls.filter(([, ms]) => ms === MARK_CONFIRM_MS);
  const confirming = ben.team.confirmed();
  await until(() => giveUps().length > 0);
  giveUps()[0]![0]();
  await confirming;
  timers.mockClear();
  await ben.team.confirmed();
  expect([giveUps(), (await own.store.status()).unconfirmedCount]).toEqual([[], 1]);
});

it("writes less often in an account that is nearly full, except at a flush", async () => {
  const { mesh, ben, own, timers, read, storedClocks, usedBytes } = await scene();
  while ((await usedBytes()) < 4.3 * 2 ** 20) {
    const fields = JSON.stringify({ text: randomBytes(190_000).toString("base64") });
    await own.tablesStore.client.insert({ table: "drafts", fields, new: true });
  }
  const now = vi.spyOn(Date, "now").mockImplementation(() => mesh.clock.now());
  onTestFinished(() => now.mockRestore());
  await read("hall1");
  await ben.team.flush();
  const first = await storedClocks();
  const [[tryToWrite] = []] = await read("hall2");
  tryToWrite!();
  const nextTry = () => timers.mock.calls.find(([, ms = 0]) => ms > MARK_PAUSE_MS / 2)?.[0];
  await until(() => nextTry() !== undefined);
  expect(await storedClocks()).toEqual(first);

  now.mockImplementation(() => mesh.clock.now() + MARK_PAUSE_MS_MAX);
  nextTry()!();
  await until(async () => expect(await storedClocks()).not.toEqual(first));
  const second = await storedClocks();
  now.mockImplementation(() => mesh.clock.now());
  await read("hall3");
  await ben.team.flush();
  expect(await storedClocks()).not.toEqual(second);
});

it.each([
  { roomCount: 1, writerCount: 1, bytesMax: 370 },
  { roomCount: 3, writerCount: 2, bytesMax: 1100 },
])("a write for $roomCount rooms takes at most $bytesMax bytes on the keeper", async (load) => {
  const { own, usedBytes } = await scene();
  const writeAt = (at: number): Promise<void> => {
    const clock = (1n << 57n) + BigInt(at);
    const clocks = new Map(Array.from({ length: load.writerCount }, (_, n) => [hashedName(`${n}`), clock]));
    const rooms = Array.from({ length: load.roomCount }, (_, n) => JSON.stringify(`${n}`.padStart(26, "0")));
    return writeMarks(own.tablesStore, hashedName("scope"), new Map(rooms.map((room) => [room, clocks])));
  };
  await writeAt(0);
  const before = await usedBytes();
  for (let at = 1; at <= 20; at++) await writeAt(at);
  const bytes = ((await usedBytes()) - before) / 20;
  expect(bytes).toBeGreaterThan(0);
  expect(bytes).toBeLessThanOrEqual(load.bytesMax);
});

it("writes the marks of another tab, which may be closed", async () => {
  const { ben, storedClocks } = await scene();
  const entries = fakePage();
  const scope = hashedName(ben.team.id, "messages", "channel");
  const { key: deviceKey } = await ben.team.me.ready();
  new PageMarks({ scope, deviceKey }).raise('"a:b"', new Map([[hashedName("cy"), 1n]]));
  await ben.team.flush();
  expect([(await storedClocks()).length, Object.keys(entries)]).toEqual([1, []]);
});

it("writes a small mark for a long group", async () => {
  const { ann, ben, unread, own } = await scene();
  const room = '"'.repeat(70_000);
  await ann.team.tables.messages.insert({ room });
  await valueWhen(unread, ({ count }) => count(room) === 1);
  await unread.markRead(room);
  await ben.team.flush();
  const { rows } = await own.tablesStore.client.dump({ table: "$read" });
  expect([(await unread.ready()).total, rows.length, rows[0]!.length < 400]).toEqual([0, 1, true]);
});

it("gives up a mark that can never be written, and writes the others", async () => {
  const { own, storedClocks } = await scene();
  const warn = vi.spyOn(console, "warn").mockReturnValue();
  onTestFinished(() => warn.mockRestore());
  const clocksOf = (length: number) => new Map(Array.from({ length }, (_, n) => [hashedName(`${n}`), 1n]));
  const marks = new Map([1, 5000, 2].map((count) => [`${count}`, clocksOf(count)]));
  await writeMarks(own.tablesStore, hashedName("scope"), marks);
  expect(await storedClocks()).toHaveLength(2);
  expect(warn.mock.calls).toEqual([[expect.stringContaining("cannot be saved")]]);
});

it("keeps the marks of thousands of groups", async () => {
  const { ann, ben, unread } = await scene();
  const rooms = Array.from({ length: 2500 }, (_, n) => `room ${n}`);
  await ann.team.transaction(() => {
    for (const room of rooms) void ann.team.tables.messages.insert({ room });
  });
  await deliver(ann.team, ben.team);
  const entries = fakePage();
  for (const room of rooms.slice(1)) void unread.markRead(room);
  expect(Object.keys(entries)).toHaveLength(2499);
  await ben.team.close();
  expect(Object.keys(entries)).toEqual([]);
  vi.unstubAllGlobals();
  const again = (await ben.app.resume())!;
  expect((await again.tables.messages.unread({ by: "room" }).ready()).total).toBe(1);
});
