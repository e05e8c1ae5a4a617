import { toHex } from "@lattice/model";
import { allTables } from "@lattice/store";
import { MemoryReplica } from "@lattice/testkit";
import { expect, it, vi } from "vitest";
import { storedCircleTable } from "../../src/circles/index.ts";
import { rows, rowsV1 } from "../../src/index.ts";
import { GRAPH_COUNT_MAX, NAME_COUNT_MAX } from "../../src/limits.ts";
import { graphs } from "../../src/parents/hidden.ts";
import { indexOf, type IndexContext } from "../../src/select/table-indexes.ts";
import { DELETE, INSERT, RESTORE, UPSERT, write } from "../replicas.ts";
import { BOARD, club, firstOf, NOTES, reading, STORED_NOTES, syncAll, tableIn } from "./club.ts";

const NOTE = { kind: INSERT, fields: { text: "hello" } };

it("follows changes under the open name, and shows an outsider none", async () => {
  const { ben, cara, eve } = await club();
  await ben.write(NOTE);
  await syncAll(ben, cara, eve);
  const [ofCara, ofEve] = [cara, eve].map(({ methods }) => reading(methods.follow({ tables: [NOTES] })));
  const { position: since } = await ofCara!();
  await ofEve!();
  await ben.write({ fields: { text: "edited" } });
  await syncAll(ben, cara, eve);
  const changes = [{ table: NOTES, rows: [{ fields: '{"text":"edited"}' }] }];
  expect([await ofCara!(), await ofEve!()]).toMatchObject([{ changes }, { changes: [] }]);

  // A further circle does not spoil the position.
  const tables = [NOTES, tableIn({ people: [cara.key, eve.key] })];
  expect(await firstOf(cara.methods.follow({ tables, since }))).toMatchObject({ changes, isGap: false });
  expect(await firstOf(eve.methods.changes({ table: NOTES }))).toMatchObject({
    added: [],
    changed: [],
    deleted: [],
  });
});

it("makes a newcomer wait for the key, and then reloads all their streams", async () => {
  const { ann, ben, cara, eve } = await club();
  await ben.write({ ...NOTE, fields: { text: "hello", topic: "missing" } });
  await syncAll(ann, ben, eve);
  const access = reading(eve.methods.followAccess({ circle: BOARD }));
  expect(await access()).toEqual({ state: "outside", holders: [] });
  await ann.choose(eve, true);
  await eve.pull(ann);
  const { state, holders } = await access();
  expect([state, holders.map(({ key }) => toHex(key)).sort()]).toEqual([
    "waiting",
    [ben, cara].map(({ key }) => toHex(key)).sort(),
  ]);
  for (const kind of [UPSERT, DELETE])
    await expect(eve.write({ kind })).rejects.toThrow('lacks the key for the row "a" of "notes"');

  const table = NOTES;
  const follow = reading(eve.methods.follow({ tables: [table] }));
  const totals = reading(eve.methods.followTotals({ table }));
  const unread = reading(eve.methods.followUnread({ table }));
  const feed = reading(eve.methods.changes({ table, follow: true }));
  const orphans = reading(
    eve.methods.followOrphans({ relations: [{ table, field: "topic", parent: table }] }),
  );
  const { position: since } = await follow();
  const { resume } = await feed();
  expect([await totals(), await unread(), await orphans()]).toMatchObject([
    { totals: [] },
    { rows: [] },
    { count: 0 },
  ]);

  await ben.pull(ann);
  await ben.passKeysOn();
  await eve.pull(ben);
  expect(await access()).toEqual({ state: "open", holders: [] });
  const ended = [
    await follow(),
    await totals(),
    await unread(),
    await firstOf(eve.methods.follow({ tables: [table], since })),
  ];
  expect(ended.map(({ isGap }) => isGap)).toEqual([true, true, true, true]);
  for (const event of [await feed(), await firstOf(eve.methods.changes({ table, resume }))])
    expect([event.isReset, [...event.added, ...event.changed].length]).toEqual([true, 1]);
  expect(await orphans()).toMatchObject({ orphans: [{ table, parentTable: table, row: { id: "a" } }] });
});

it("is lost without people only once no member has a key, and until an admin clears it", async () => {
  const { ann, ben, cara } = await club();
  const state = async () => (await firstOf(ann.methods.followAccess({ circle: BOARD }))).state;
  await ben.write(NOTE);
  await ann.pull(ben);
  await ann.choose(ben, false);
  await ann.choose(cara, false);
  expect(await state()).toBe("outside");
  await ann.device.remove(ben.device);
  expect(await state()).toBe("outside");
  await ann.device.remove(cara.device);
  expect(await state()).toBe("lost");
  await ann.methods.clearCircle({ circle: BOARD });
  expect(await state()).toBe("outside");
});

it("is open while no row needs the missing key, and lost once no holder is left", async () => {
  const { ann, ben, cara, eve } = await club();
  await ben.write(NOTE, { ...NOTE, table: tableIn(BOARD, { name: "more" }) }, { ...NOTE, table: "t" });
  await ann.pull(ben);
  const access = reading(ann.methods.followAccess({ circle: BOARD }));
  expect((await access()).state).toBe("outside");
  await ann.choose(ben, false);
  await ann.choose(cara, false);
  await expect(eve.methods.clearCircle({ circle: BOARD })).rejects.toMatchObject({
    code: "permission-denied",
  });
  await ann.methods.clearCircle({ circle: BOARD });
  expect([(await ann.methods.tables({ prefix: "$" })).tables, await ann.read({ table: "t" })]).toEqual([
    [],
    { a: NOTE.fields },
  ]);

  await ann.choose(ann, true);
  expect((await access()).state).toBe("open");
  await ann.methods.restore({ table: STORED_NOTES, id: "a" });
  expect(await access()).toMatchObject({
    state: "waiting",
    holders: [{ isInside: false }, { isInside: false }],
  });
  await ann.device.remove(ben.device);
  await ann.device.remove(cara.device);
  ann.device.cipher.loadedCircles!.noteChange();
  let last = await access();
  while (last.state === "waiting") last = await access();
  expect(last).toEqual({ state: "lost", holders: [] });
});

it("hides the rows below a deleted parent, and leaves the graphs of ordinary tables alone", async () => {
  const { ann, ben } = await club();
  const ordinary = [{ table: "t", field: "topic", parent: "t" }];
  await ben.methods.countRelated({ table: "t", relations: ordinary });
  const graphKeys = () =>
    [...ben.store.state!.parts.queryContext.cached<Map<string, unknown>>(graphs as never)].map(
      ([key]) => key,
    );
  for (let at = 0; at <= GRAPH_COUNT_MAX; at++) {
    const table = tableIn({ people: [ann.key, ben.key] }, { name: `notes ${at}` });
    const relations = [...ordinary, { table, field: "topic", parent: table }];
    await ben.write({ ...NOTE, table }, { kind: INSERT, table, id: "b", fields: { topic: "a" } });
    const changes = [rowsV1.Change.create({ kind: DELETE, table, id: "a" })];
    await ben.methods.writeRelated({ changes, relations });
    expect(await ben.methods.countRelated({ table, relations })).toEqual({ count: 0 });
    await ben.write({ kind: RESTORE, table });
    expect(await ben.methods.countRelated({ table, relations })).toEqual({ count: 2 });
  }
  expect(graphKeys()).toEqual([JSON.stringify(ordinary)]);
});

it("opens only the rows that it sends", async () => {
  const { ben } = await club();
  await ben.write(
    ...Array.from({ length: 600 }, (_, rank) => ({
      kind: INSERT,
      id: `r${rank}`,
      fields: { text: "x", rank },
    })),
  );
  const open = vi.spyOn((await ben.device.cipher.circles()).get(BOARD), "open");
  for (const orderBy of [["-$created"], ["-rank"], ["-id"]]) {
    open.mockClear();
    expect([(await ben.select({ orderBy, limit: 50 })).length, open.mock.calls.length]).toEqual([50, 51]);
  }
  open.mockClear();
  await firstOf(ben.methods.followUnread({ table: NOTES, ownDevices: [ben.key] }));
  expect(open).not.toHaveBeenCalled();
});

it("keeps opened values out of the state, the indexes and the graphs, even of a field that a later app calls plain", async () => {
  const { ben } = await club();
  const text = "a planted secret";
  await ben.write({ kind: INSERT, fields: { text } });
  const table = tableIn(BOARD, { plainFields: ["text"] });
  const relations = [{ table, field: "text", parent: table }];
  const { read, cached } = ben.store.state!.parts.queryContext;
  const ask = async (): Promise<unknown[]> => [
    await ben.select({ table, orderBy: ["text"] }),
    await ben.select({ table, where: JSON.stringify({ text }) }),
    await ben.select({ table, where: '{"text":{"contains":"planted"}}' }),
    (await firstOf(ben.methods.followOrphans({ relations }))).orphans,
  ];
  await ask();
  // An index reads a row again after a write, in another way than at first.
  await ben.write({ fields: { rank: 1 } });
  expect((await ask()).slice(1)).toEqual([[], [], []]);
  expect(indexOf({ read, cached } as IndexContext, STORED_NOTES).column("text", null).keys).not.toContain(
    text,
  );

  const entries = allTables(rows).flatMap((name) => [...read.table(name).range()].flat());
  expect(Buffer.concat(entries).includes(text)).toBe(false);
});

it("lists the tables of circles only with a prefix, where they crowd out no other, and copies none", async () => {
  const ann = new MemoryReplica(rows, { author: "ann" });
  const count = NAME_COUNT_MAX + 1;
  const tables = Array.from({ length: count }, (_, at) =>
    storedCircleTable({ circleId: Uint8Array.of(at, at >> 8, ...new Uint8Array(14)), name: "notes" }),
  );
  ann.submit({ rows: tables.map((table) => ({ table, id: "a", birth: {} })) });
  const ordinary = ["$almost_the_id_of_circle:notes", "$zoo", "t"];
  await write(ann, ...ordinary.map((table) => ({ ...NOTE, table })));
  const names = async (prefix: string) =>
    (await ann.methods.tables({ prefix })).tables.map(({ name }) => name);
  expect(await names("")).toEqual(ordinary);
  expect((await names("$")).sort()).toEqual([...tables, ...ordinary.slice(0, 2)].sort());
  const copied = [...rows.recreate!(ann.state.reader, () => {})] as rowsV1.RowsOp[];
  expect(copied.flatMap((op) => op.rows.map(({ table }) => table))).toEqual(ordinary);
});
