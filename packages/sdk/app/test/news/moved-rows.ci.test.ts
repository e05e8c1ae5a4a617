/** Whether a row is read does not change when it moves to another group. */
import { joinClocks, rowsV1, decodeClocks } from "@lattice/rows/client";
import { expect, it } from "vitest";
import { MOVED_UNREAD_COUNT_MAX } from "../../src/limits.ts";
import { hashedName } from "../../src/news/mark-rows.ts";
import { elementsOf, MOVED_UNREAD } from "../../src/news/marks.ts";
import { watched } from "../tracker.ts";
import { chatScene, deliver, unreadIds, write, type Chat } from "./chat-scene.ts";

/** Ann writes, and Ben reads. */
async function scene() {
  const { mesh, ann, join } = await chatScene();
  const ben = await join("ben");
  const unreadOf = () => ben.team.tables.messages.unread({ by: "room" });
  const own = (await ben.app.account.open()) as unknown as Chat;

  async function read(room: string): Promise<void> {
    await deliver(ann.team, ben.team);
    await unreadOf().markRead(room);
  }
  async function move(id: string, room: string): Promise<void> {
    await ann.team.tables.messages.update(id, { room });
  }
  /** Checks the running count, and then one that starts from the stored marks. */
  async function expectUnread(...ids: string[]): Promise<void> {
    await watched(unreadOf());
    await deliver(ann.team, ben.team);
    expect(await unreadIds(ben.team)).toEqual(ids);
    await ben.team.close();
    ben.team = (await ben.app.resume())!;
    expect(await unreadIds(ben.team)).toEqual(ids);
    await watched(unreadOf());
  }
  return { mesh, ann, ben, join, client: own.tablesStore.client, read, move, expectUnread };
}

it("keeps an unread row unread and a read one read, wherever they move", async () => {
  const { ann, read, move, expectUnread } = await scene();
  await write(ann.team, "attic1", "hall2", "hall3");
  await read("hall");
  await move("attic1", "hall");
  await move("hall2", "cellar");
  await expectUnread("attic1");

  // The mark of its first room passes the row, which is no longer there.
  await move("hall2", "attic");
  await write(ann.team, "attic4");
  await read("attic");
  await expectUnread("attic1");
  await move("attic1", "attic");
  await expectUnread("attic1");

  await move("attic1", "cellar");
  await read("cellar");
  await move("attic1", "hall");
  await expectUnread();
});

it("tells apart the rows of one write, also if another person moves them", async () => {
  const { ann, ben, join, read, expectUnread } = await scene();
  const cy = await join("cy");
  await ann.team.transaction(() => {
    for (const id of ["a", "b", "c"]) void ann.team.tables.messages.insert({ id });
  });
  await deliver(ann.team, cy.team);
  await cy.team.tables.messages.update("a", { room: "attic" });
  await cy.team.tables.messages.update("b", { room: "cellar" });
  await deliver(cy.team, ann.team, ben.team);
  await read("attic");
  await expectUnread("b", "c");
  await read("hall");
  await expectUnread("b");
});

it("keeps both after an erasure has replaced the moves", async () => {
  const { ann, read, move, expectUnread } = await scene();
  await write(ann.team, "attic1", "hall2", "hall3");
  await read("hall");
  await move("attic1", "hall");
  await move("hall2", "cellar");
  await write(ann.team, "cellar4");
  await read("cellar");
  await move("hall3", "attic");
  await expectUnread("attic1");
  await ann.team.tablesStore.erase({ force: true });
  await expectUnread("attic1");
});

it("counts a mark of release 0.6 for the rows that had moved by then", async () => {
  const { mesh, ann, ben, client, read, move, expectUnread } = await scene();
  await write(ann.team, "cellar1", "attic2");
  await move("attic2", "hall");
  await deliver(ann.team, ben.team);
  let births: ReturnType<typeof decodeClocks> = new Map();
  for await (const { rows } of ben.team.tablesStore.client.followUnread({ table: "messages" })) {
    births = rows.map((row) => decodeClocks(row.births)).reduce(joinClocks);
    break;
  }
  await mesh.pass(1_000);
  const scope = hashedName(ben.team.id, "messages", "channel");
  const mark = rowsV1.Change.create({
    kind: rowsV1.Change_Kind.UPSERT,
    table: "$read",
    id: hashedName(scope, '"hall"'),
    defaults: JSON.stringify({ scope, group: '"hall"' }),
    sets: [{ field: "at", add: elementsOf(births).map((element) => JSON.stringify(element)) }],
  });
  await client.write({ changes: [mark] });
  await mesh.pass(1_000);
  await expectUnread("cellar1");

  await write(ann.team, "hall3");
  await read("hall");
  await move("cellar1", "hall");
  await mesh.pass(1_000);
  await expectUnread("cellar1");
});

it("stores the marks of moved rows in their documented form", async () => {
  const { ann, ben, client, read, move } = await scene();
  await write(ann.team, "hall1", "hall2");
  await move("hall1", "attic");
  await read("hall");
  await ben.team.flush();
  const { rows } = await client.list({ table: "$read" });
  const scope = hashedName(ben.team.id, "messages", "channel");
  const at = [expect.stringMatching(/^[\w+/-]{22}$/)];
  const marks = ['"hall"', '{"moved":true}'].map((group) => ({ scope, group, birthsOnlyMs: 0, at }));
  expect(new Set(rows.map(({ fields }) => JSON.parse(fields) as unknown))).toEqual(new Set(marks));
});

it("stores nothing for a row that moves after it was read, and a bounded list of the others", async () => {
  const { ann, ben, client, read } = await scene();
  const ids = Array.from({ length: MOVED_UNREAD_COUNT_MAX + 10 }, (_, at) => `${at}`);
  const { messages } = ann.team.tables;
  const storedCounts = async (): Promise<Record<string, number>> => {
    await ben.team.flush();
    const { rows } = await client.dump({ table: "$read" });
    const marks = rows.map((row) => JSON.parse(row) as { group: string; at: string[] });
    return Object.fromEntries(marks.map(({ group, at }) => [group, at.length]));
  };
  await write(ann.team, "hall1");
  await read("hall");
  await messages.update("hall1", { room: "attic" });
  await write(ann.team, "hall2");
  await read("hall");
  expect(await storedCounts()).toEqual({ '"hall"': 1 });

  await ann.team.transaction(() => ids.forEach((id) => void messages.insert({ id })));
  await ann.team.transaction(() => ids.forEach((id) => void messages.update(id, { room: "attic" })));
  await write(ann.team, "hall3");
  await read("hall");
  expect(await storedCounts()).toEqual({ '"hall"': 1, [MOVED_UNREAD]: MOVED_UNREAD_COUNT_MAX });
});
