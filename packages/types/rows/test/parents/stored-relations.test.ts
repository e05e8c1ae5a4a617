/** The methods for people, in a store whose admin has stored that cards belong to columns, and notes to cards. */
import { utf8 } from "@lattice/model";
import type { RestoredItem, StateReader } from "@lattice/store";
import { MemoryReplica } from "@lattice/testkit";
import { describe, expect, it } from "vitest";
import { relationChanges, RELATIONS_TABLE, rows, storedName, rowsV1 } from "../../src/index.ts";
import { DELETE, fileNamed, INSERT, replica, sync, write, type Replica } from "../replicas.ts";

const NOTES = storedName("notes", "author");
const IN_COLUMN = { table: "cards", field: "column", parent: "columns" };
const ON_CARD = { table: NOTES, field: "card", parent: "cards" };
const SCHEMA = [IN_COLUMN, ON_CARD].map((relation) => ({
  table: relation.table,
  isInCircles: false,
  fields: [relation.field],
  relations: [relation],
}));
const CARD = { table: "cards", id: "plan" };
const COLUMN = { table: "columns", id: "todo" };

async function board(schema = SCHEMA): Promise<Replica> {
  const ann = new MemoryReplica(rows, { author: "ann", role: "admin" });
  await ann.methods.write({ changes: relationChanges([], schema) });
  await write(
    ann,
    { kind: INSERT, ...COLUMN },
    { kind: INSERT, table: "columns", id: "done" },
    { kind: INSERT, ...CARD, fields: { column: "todo", n: 1 }, files: [fileNamed("a", 1)] },
    { kind: INSERT, table: "cards", id: "ship", fields: { column: "done", n: 1 } },
    { kind: INSERT, table: NOTES, id: "note", fields: { card: "plan" } },
  );
  return ann;
}

const idsOf = (list: readonly { id: string }[]): string[] => list.map(({ id }) => id);

async function cardsOf(on: Replica, relations: rowsV1.Relation[] = []): Promise<string[]> {
  return idsOf((await on.methods.list({ table: "cards", relations })).rows);
}

function copyOf(original: Replica): Replica {
  const copy = new MemoryReplica(rows, { author: "cara", role: "admin" });
  for (const op of rows.recreate!(original.state.reader, () => undefined)) copy.submit(op);
  return copy;
}

async function restore(on: Replica, past: StateReader, prefix: string): Promise<RestoredItem[]> {
  const steps = rows.past!.restore!(on.commandContext(), { past, prefix: utf8(prefix), dryRun: false });
  const items: RestoredItem[] = [];
  for await (const some of steps) items.push(...some);
  return items;
}

describe("a row that a deleted parent hides", () => {
  it("is missing in each query and in a copy, until the parent is restored", async () => {
    const ann = await board();
    const ben = replica("ben");
    ben.pull(ann);
    await write(ann, { ...CARD, fields: { n: 2 } });
    await write(ben, { ...CARD, fields: { n: 3 } });
    sync(ann, ben);
    const shown = async ({ methods }: Replica) => {
      const feed: rowsV1.Row[] = [];
      for await (const { added } of methods.changes({ table: "cards" })) feed.push(...added);
      return {
        list: idsOf((await methods.list({ table: "cards" })).rows),
        get: (await methods.get(CARD)).row?.id,
        count: (await methods.count({ table: "cards", where: '{"n":{"gt":0}}' })).count,
        tables: (await methods.tables({})).tables.map(({ name, count }) => `${count} ${name}`),
        dump: (await methods.dump({ table: "cards" })).rows.length,
        where: (await methods.dump({ table: "cards", where: '{"id":"plan"}' })).rows.length,
        feed: idsOf(feed),
        conflicts: idsOf((await methods.conflicts({})).conflicts),
      };
    };
    const before = await shown(ann);
    expect(before).toMatchObject({ list: ["plan", "ship"], where: 1, conflicts: ["plan"] });

    await ben.methods.delete(COLUMN);
    ann.pull(ben);
    const tables = ["1 cards", "1 columns"];
    const after = { list: ["ship"], count: 1, tables, dump: 1, where: 0, feed: ["ship"], conflicts: [] };
    expect([await shown(ann), await shown(copyOf(ann))]).toEqual([after, after]);
    await ann.methods.restore(COLUMN);
    expect(await shown(ann)).toEqual(before);
  });

  it("comes back through no write but the restore of that parent", async () => {
    const ann = await board();
    const { methods } = ann;
    await methods.delete(COLUMN);
    const writeCount = ann.log.length;
    for (const call of [
      () => methods.update({ ...CARD, fields: '{"n":2}' }),
      () => methods.update({ table: "notes@author", id: "note", fields: '{"card":"ship"}' }),
      () => methods.attach({ ...CARD, field: "image", file: fileNamed("b", 2) }),
      () => methods.insert({ ...CARD, fields: '{"n":2}' }),
      () => methods.load({ table: "cards", rows: ['{"id":"ship","n":2}', '{"id":"plan","n":2}'] }),
      () => methods.restore(CARD),
      () => write(ann, { ...CARD, fields: { n: 2 } }),
      () => write(ann, { ...CARD, fields: { n: 2 }, movedFrom: CARD }),
      () => methods.pushText({ ...CARD, field: "text", update: Uint8Array.of(0, 0) }),
      () => methods.download({ ...CARD, field: "image" }),
    ])
      await expect(call()).rejects.toThrow('is deleted with the row "todo" of "columns": restore that first');
    await methods.delete(CARD);
    expect(ann.log).toHaveLength(writeCount);
  });

  it("is reported by a restore that leaves out its parent, and stays hidden", async () => {
    const ann = await board();
    const past = ann.reopen().state.reader;
    await write(ann, { ...CARD, fields: { n: 2 } });
    await write(ann, { ...COLUMN, kind: DELETE });
    for (const prefix of ["cards/plan", "notes/"])
      expect(await restore(ann, past, prefix)).toMatchObject([{ action: "unchanged", isHidden: true }]);
    expect(await cardsOf(ann)).toEqual(["ship"]);
    await restore(ann, past, "c");
    expect(JSON.parse((await ann.methods.get(CARD)).row!.fields)).toMatchObject({ n: 1 });
  });

  it("is reported by the revert of its edit, and stays hidden", async () => {
    const ann = await board();
    const past = ann.reopen().state.reader;
    await write(ann, { ...CARD, fields: { n: 2 } });
    const task = { past, ops: [ann.log.at(-1)!.op], dryRun: false };
    await ann.methods.delete(COLUMN);
    const items: RestoredItem[] = [];
    for await (const some of rows.past!.revert!(ann.commandContext(), task)) items.push(...some);
    expect([items, await cardsOf(ann)]).toMatchObject([[{ isHidden: true }], ["ship"]]);
  });

  it("is hidden again by a restore to a time at which its parent was deleted", async () => {
    const ann = await board();
    await ann.methods.delete(COLUMN);
    const past = ann.reopen().state.reader;
    await ann.methods.restore(COLUMN);
    await restore(ann, past, "");
    expect(await cardsOf(ann)).toEqual(["ship"]);
  });

  it("leaves a watch with its parent, and returns with it", async () => {
    const ann = await board();
    await ann.methods.delete(COLUMN);
    const steps = [() => ann.methods.restore(COLUMN), () => ann.methods.delete(COLUMN)];
    const events: string[] = [];
    for await (const { kind, id } of ann.methods.watch({ table: "cards" })) {
      events.push(`${rowsV1.WatchEvent_Kind[kind]} ${id}`);
      if (id === "ship") continue;
      if (steps.length === 0) break;
      await steps.shift()!();
    }
    expect(events).toEqual(["PUT ship", "READY ", "PUT plan", "DELETE plan"]);
  });
});

it("keeps the row that a delete had not seen, until the parent is deleted again", async () => {
  const ann = await board();
  const ben = replica("ben");
  ben.pull(ann);
  await ann.methods.delete(COLUMN);
  await ben.methods.update({ table: "cards", id: "ship", fields: '{"column":"todo"}' });
  ann.pull(ben);
  expect(await cardsOf(ann)).toEqual(["ship"]);
  await ann.methods.delete(COLUMN);
  expect(await cardsOf(ann)).toEqual([]);
});

it("takes relations only from admins and from the request", async () => {
  const ann = await board([]);
  const ben = replica("ben");
  ben.pull(ann);
  await ben.methods.write({ changes: [{ ...COLUMN, kind: DELETE }], relations: [IN_COLUMN] });
  const row = { id: "cards@writers", cells: [{ field: "column", value: '"columns@writers"' }] };
  for (const table of [RELATIONS_TABLE, "$relations", "$relations@admins"])
    ben.submit({ rows: [{ ...row, table }], hasRules: true });
  ann.pull(ben);
  expect([await cardsOf(ann), await cardsOf(ann, [IN_COLUMN])]).toEqual([["plan", "ship"], ["ship"]]);
  ann.submit({ rows: [{ ...row, table: RELATIONS_TABLE }], hasRules: true });
  expect(await cardsOf(ann)).toEqual(["ship"]);
});

it("keeps the relations through a restore to a time before them", async () => {
  const ann = await board([]);
  await ann.methods.write({ changes: [{ ...COLUMN, kind: DELETE }], relations: [IN_COLUMN] });
  const task = { past: ann.reopen().state.reader, prefix: new Uint8Array(), dryRun: false };
  await ann.methods.write({ changes: relationChanges([], SCHEMA) });
  for await (const items of rows.past!.restore!(ann.commandContext(), task))
    expect(items.filter(({ action }) => action !== "unchanged")).toEqual([]);
  expect(await cardsOf(ann)).toEqual(["ship"]);
});

it("ignores what is not a relation in their table", async () => {
  const ann = await board();
  const fields = {
    a: 1,
    b: "",
    c: "@writers",
    d: "x@nobody",
    e: `${"x".repeat(200)}@writers`,
    f: "\0@admins",
  };
  await write(ann, { table: RELATIONS_TABLE, id: "cards@writers", fields });
  await ann.methods.delete(COLUMN);
  expect(await cardsOf(ann)).toEqual(["ship"]);
});

it("removes a relation only for a schema that has its field", async () => {
  const { methods } = await board();
  const stored = (await methods.list({ table: RELATIONS_TABLE })).rows;
  expect(stored.map(({ id, fields }) => `${id} ${fields}`)).toEqual([
    'cards@writers {"column":"columns@writers"}',
    'notes@author {"card":"cards@writers"}',
  ]);
  const cards = { table: "cards", isInCircles: false, relations: [] };
  expect(relationChanges(stored, SCHEMA)).toEqual([]);
  expect(relationChanges(stored, [{ ...cards, fields: ["n"] }])).toEqual([]);
  expect(relationChanges(stored, [{ ...cards, fields: ["column"] }])).toMatchObject([{ unset: ["column"] }]);
});
