/** A device that knows of a parent's delete treats the rows below it as deleted in its writes too. */
import { expect, it, onTestFinished } from "vitest";
import { z } from "zod";
import { defineApp, ref, richText, table } from "../../src/index.ts";
import { inMemory } from "../../src/memory.ts";

const cascade = { onDelete: "cascade" } as const;
const board = defineApp({
  tables: {
    columns: table({}),
    cards: table({ title: z.string(), column: ref("columns", cascade), body: richText() }),
    notes: table({ text: z.string(), card: ref("cards", cascade) }),
  },
});
const REFUSAL = 'is deleted with the row "todo" of "columns": restore that first';

async function scene() {
  const { members, settled, close } = await inMemory(board, "ann", "ben");
  onTestFinished(close);
  const [ann, ben] = members;
  const { columns, cards, notes } = ann.tables;
  await ann.transaction(() => {
    for (const id of ["todo", "done"]) void columns.insert({ id });
    void cards.insert({ id: "plan", title: "Plan", column: "todo" });
    void notes.insert({ id: "soon", text: "Soon", card: "plan" });
  });
  await settled();
  ben.onError(() => undefined);

  async function deleteColumn(): Promise<void> {
    await settled();
    await columns.delete("todo");
    await settled();
  }
  async function shown(): Promise<string[]> {
    await settled();
    const titles = (await cards.list()).map(({ title }) => title);
    return [...titles, ...(await notes.list()).map(({ text }) => text)];
  }
  return { ben, deleteColumn, shown };
}

it("refuses a write to a hidden row, and skips it in an undo", async () => {
  const { ben, deleteColumn, shown } = await scene();
  const { cards, notes } = ben.tables;
  await cards.update("plan", { title: "Plan B" });
  await deleteColumn();

  for (const write of [
    () => cards.update("plan", { title: "Plan C" }),
    () => cards.restore("plan"),
    () => notes.upsert({ id: "soon", text: "Later", card: "plan" }),
  ])
    await expect(write()).rejects.toThrow(REFUSAL);
  expect(await ben.undo()).toBe(true);
  expect(await shown()).toEqual([]);
});

it("refuses typing in the rich text of a hidden row", async () => {
  const { ben, deleteColumn, shown } = await scene();
  const { doc, close } = await (await ben.tables.cards.get("plan"))!.body.open();
  await deleteColumn();

  doc.getText("text").insert(0, "Hello");
  await expect(close()).rejects.toThrow(REFUSAL);
  expect(await shown()).toEqual([]);
});

it("takes a write that restores the parent, or gives the row another one", async () => {
  const { ben, deleteColumn, shown } = await scene();
  const { columns, cards } = ben.tables;
  await deleteColumn();
  await ben.transaction(() => {
    void cards.update("plan", { title: "Plan B" });
    void columns.restore("todo");
  });
  expect(await shown()).toEqual(["Plan B", "Soon"]);

  await deleteColumn();
  await cards.update("plan", { column: "done" });
  expect(await shown()).toEqual(["Plan B", "Soon"]);
});
