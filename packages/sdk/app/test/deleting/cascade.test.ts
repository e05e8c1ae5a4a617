import { rowsV1, storedName } from "@lattice/rows/client";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { z } from "zod";
import { defineApp, ref, setOf, storedAs, table, type Team } from "../../src/index.ts";
import { inMemory } from "../../src/memory.ts";
import { teamOver } from "../../src/open-team.ts";
import { parsePreview, type SavedPreview } from "../../src/preview/saved-preview.ts";
import { TableSchema } from "../../src/schema/table-schema.ts";
import type { TeamOptions } from "../../src/team-options.ts";
import { titles, valueWhen, watched } from "../tracker.ts";

const cascade = { onDelete: "cascade" } as const;
const tables = {
  columns: storedAs("lists", table({ title: z.string() })),
  cards: table({ title: z.string(), column: storedAs("list", ref("columns", cascade).optional()) }),
  comments: table({ title: z.string(), card: ref("cards", cascade) }, { write: "author" }),
};
const board = defineApp({ tables, window: "30d" });
type Board = Team<typeof board.schema>;

async function scene() {
  const team = await inMemory(board, "ann", "ben");
  onTestFinished(team.close);
  const [ann, ben] = team.members;
  await fill(ann);
  await team.settled();
  return { ...team, ann, ben };
}

function fill({ transaction, tables: { columns, cards, comments } }: Board): Promise<void> {
  return transaction(() => {
    for (const id of ["a", "b"]) {
      void columns.insert({ id, title: id });
      void cards.insert({ id, title: id, column: id });
      void comments.insert({ title: id, card: id });
    }
  });
}

/** Another tab on the same node. */
async function tabOf(stores: Pick<Team, "store" | "tablesStore">, more: object = {}, preview?: SavedPreview) {
  const schemas = Object.keys(tables).map((name) => new TableSchema(name, tables));
  const tab = await teamOver(stores, { schemas, ...more } as unknown as TeamOptions, preview);
  onTestFinished(tab.close);
  return tab as unknown as Board;
}

describe("a ref that cascades", () => {
  it("hides another person's rows, and reports a card that moves in meanwhile", async () => {
    const { ann, ben, part, join, settled } = await scene();
    const comments = await watched(ben.tables.comments.query());
    const total = await watched(ben.tables.comments.totals());
    part(ben);
    await ben.tables.columns.delete("a");
    await ann.tables.cards.update("b", { column: "a" });
    await join();
    expect([titles(comments.now()), total.now().count, await ann.tables.cards.count()]).toEqual([
      ["b"],
      1,
      1,
    ]);
    expect(await ann.orphans.ready()).toMatchObject([
      { table: "cards", row: { id: "b", column: "a" }, parent: { table: "columns", row: { title: "a" } } },
    ]);
    const status = await valueWhen(ben.status, ({ problems }) => problems.length > 0);
    expect(status.problems).toMatchObject([{ code: "orphans", data: { count: 1 } }]);

    await ben.undo();
    expect(titles(comments.now())).toEqual(["a", "b"]);
    await valueWhen(ben.status, ({ problems }) => problems.length === 0);
    await ben.redo();
    expect(titles(comments.now())).toEqual(["b"]);
    await ben.tables.columns.delete("a");
    await settled();
    expect([comments.now(), await ann.orphans.ready()]).toEqual([[], []]);
  });

  it("keeps the work of another tab through an undo and a redo", async () => {
    const { ann } = await scene();
    const tab = await tabOf(ann);
    const { columns, cards } = ann.tables;
    await columns.insert({ id: "c", title: "c" });
    const column = (await tab.tables.columns.get("c"))!;
    await column.$set({ title: "ca" });
    const held = column.$set({ title: "cat" });
    await ann.undo();
    await Promise.all([tab.flush(), held]);
    expect(await columns.get("c")).toMatchObject({ title: "cat" });
    expect(ann.history.getSnapshot().value.hadNoEffect).toBe(true);

    await columns.delete("a");
    expect(ann.history.getSnapshot().value.hadNoEffect).toBeUndefined();
    await ann.undo();
    expect(ann.history.getSnapshot().value.hadNoEffect).toBeUndefined();
    await tab.tables.cards.insert({ title: "new", column: "a" });
    await ann.redo();
    expect(titles(await cards.list({ orderBy: "title" }))).toEqual(["a", "b", "new"]);
  });

  it("reports two folders that were moved into each other, until one moves out", async () => {
    const app = defineApp({ tables: { folders: table({ parent: ref("folders", cascade).optional() }) } });
    await using network = await inMemory(app, "ann", "ben");
    const [ann, ben] = network.members;
    for (const id of ["a", "b"]) await ann.tables.folders.insert({ id });
    await network.settled();
    const orphans = await watched(ann.orphans);
    network.part(ben);
    await ann.tables.folders.update("a", { parent: "b" });
    await ben.tables.folders.update("b", { parent: "a" });
    await network.join();
    expect(await valueWhen(ann.orphans, ({ length }) => length > 0)).toMatchObject([
      { row: { id: "a" }, parent: { id: "b", row: undefined }, isInCycle: true },
      { row: { id: "b" }, parent: { id: "a", row: undefined }, isInCycle: true },
    ]);
    const status = await valueWhen(ben.status, ({ problems }) => problems.length > 0);
    expect(status.problems).toMatchObject([{ code: "orphans", data: { count: 2 } }]);

    await orphans.now()[0]!.row.$set({ parent: undefined });
    await valueWhen(ben.status, ({ problems }) => problems.length === 0);
  });

  it("has a trash, which a copy leaves out and an admin empties", async () => {
    const { ann, ben, part, join, settled } = await scene();
    // With `defaults` and without relations, a count includes the hidden rows.
    const stored = async ({ tablesStore: { client } }: Board) => {
      const names = ["cards", storedName("comments", "author"), "lists"];
      const replies = await Promise.all(names.map((name) => client.count({ table: name, defaults: "{}" })));
      return replies.map(({ count }) => count);
    };
    const trash = await watched(ann.tables.columns.trash());
    await ben.tables.columns.delete("a");
    await settled();
    expect(trash.now()).toMatchObject([{ row: { title: "a" }, by: { name: "ben" } }]);
    await expect(ben.emptyTrash()).rejects.toThrow("only admins");
    const copy = await ann.copy({ name: "copy" });
    expect([await stored(ann), await stored(copy)]).toEqual([
      [2, 2, 1],
      [1, 1, 1],
    ]);
    await copy.tables.columns.delete("b");
    await copy.emptyTrash();
    expect(await stored(copy)).toEqual([0, 0, 0]);
    await copy.close();

    part(ben);
    await ben.tables.comments.insert({ title: "late", card: "a" });
    await ann.emptyTrash({ force: true });
    await join();
    expect([trash.now(), await ann.tables.cards.trash().ready(), await stored(ann)]).toEqual([
      [],
      [],
      [1, 2, 1],
    ]);
    expect(await ann.orphans.ready()).toMatchObject([
      { row: { title: "late" }, parent: { id: "a", row: undefined } },
    ]);
  });

  it("leaves the other rows of a copy with the names of their authors", async () => {
    const { ann, ben, settled } = await scene();
    await ben.tables.comments.insert({ title: "his", card: "b" });
    await ben.tables.columns.delete("a");
    await settled();
    const names = (rows: readonly { $author: { name: string } }[]) =>
      rows.map(({ $author }) => $author.name).sort();
    const copy = await ann.copy({ name: "copy" });
    onTestFinished(copy.close);
    await valueWhen(copy.tables.comments.query(), (rows) => names(rows).join() === "ann,ben");
    const { rows } = await copy.tablesStore.client.list({ table: "$authors@admins" });
    expect(rows.map(({ id, fields }) => `${id} ${fields}`)).toContain(
      `${(await ben.me.ready()).id.slice(0, 32)} {"name":"ben"}`,
    );

    const second = await copy.copy({ name: "second" });
    onTestFinished(second.close);
    expect(names(await second.tables.comments.list())).toEqual(["ann", "ben"]);
  });

  it("names an orphan that fails the schema, although no query has met it", async () => {
    const { ann, ben, settled } = await scene();
    const status = await watched(ann.status);
    await ben.tablesStore.client.write({
      changes: [{ kind: rowsV1.Change_Kind.INSERT, table: "cards", id: "c", fields: '{"list":"gone"}' }],
    });
    await settled();
    expect(status.now().problems).toMatchObject([
      { code: "orphans" },
      { code: "invalid-rows", data: { table: "cards", ids: "c" } },
    ]);
    await ben.tables.cards.delete("c");
    await settled();
    expect(status.now().problems).toEqual([]);
  });

  it("corrects a saved preview", async () => {
    const { ann } = await scene();
    const page = new EventTarget();
    vi.stubGlobal("addEventListener", page.addEventListener.bind(page));
    onTestFinished(() => void vi.unstubAllGlobals());
    let saved: SavedPreview | undefined;
    const write = (text?: string) => void (saved ??= parsePreview(text));
    await (await tabOf(ann, { previews: { write } })).tables.comments.query().ready();
    page.dispatchEvent(new Event("pagehide"));
    await ann.tables.columns.delete("a");
    const live = (await tabOf(ann, {}, saved)).tables.comments.query();
    expect([titles(live.getSnapshot().value), titles(await live.ready())]).toEqual([["a", "b"], ["b"]]);
  });

  it("is checked where it is defined", () => {
    expect(() => ref("a", { onDelete: "restrict" as never })).toThrow(
      /^ref(: onDelete must be "cascade"| has no option| needs an object)/,
    );
    expect(() => defineApp({ tables: { a: table({ b: setOf(ref("a", cascade)) }) } })).toThrow(
      "a.b: a ref in a set cannot cascade",
    );
  });
});
