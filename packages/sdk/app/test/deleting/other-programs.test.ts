/** The rows that an app shows as deleted, as programs without its schema see them. */
import { expect, it, onTestFinished } from "vitest";
import { z } from "zod";
import { until } from "../../../../../test/harness/until.ts";
import { defineApp, ref, storedAs, table, type Team } from "../../src/index.ts";
import { inMemory } from "../../src/memory.ts";
import { teamOver } from "../../src/open-team.ts";
import { tableSchemasOf, type Tables } from "../../src/schema/table-schema.ts";
import type { TeamOptions } from "../../src/team-options.ts";
import { clubInMemory } from "../circles/club.ts";

type Stores = Pick<Team, "store" | "tablesStore">;

const columns = storedAs("lists", table({ title: z.string() }));
const plain = defineApp({ tables: { columns, cards: table({ column: storedAs("list", ref("columns")) }) } });
const cascading = defineApp({
  tables: { columns, cards: table({ column: storedAs("list", ref("columns", { onDelete: "cascade" })) }) },
});

async function fill({ tables }: Team<typeof cascading.schema>): Promise<void> {
  for (const id of ["a", "b"]) {
    await tables.columns.insert({ id, title: id });
    await tables.cards.insert({ id, column: id });
  }
  await tables.columns.delete("a");
}

async function listed({ tablesStore }: Stores, name = "cards"): Promise<string[]> {
  return (await tablesStore.client.list({ table: name })).rows.map(({ id }) => id);
}

/** Opens another version of the app on the same node. */
async function open(stores: Stores, tables: Tables): Promise<void> {
  const team = await teamOver(stores, { schemas: tableSchemasOf(tables) } as unknown as TeamOptions);
  onTestFinished(team.close);
}

it("are deleted for them from the start of a team, and until a version ends the cascade", async () => {
  await using team = await inMemory(cascading, "ann", "ben");
  const [ann, ben] = team.members;
  await fill(ben);
  expect(await listed(ben)).toEqual(["b"]);

  await ben.tablesStore.client.delete({ table: "lists", id: "b" });
  await team.settled();
  expect([await ann.tables.cards.count(), await ann.orphans.ready()]).toEqual([0, []]);

  await open(ann, plain.schema.tables);
  await until(async () => expect(await listed(ben)).toEqual(["a", "b"]));
});

it("are named in the warning of a restore that leaves out their parent", async () => {
  await using team = await inMemory(cascading, "ann");
  const [{ tables, tablesStore }] = team.members;
  await tables.cards.insert({ id: "a", column: await tables.columns.insert({ id: "a", title: "a" }) });
  const thenMs = Date.now() + 1;
  await until(() => Date.now() > thenMs);
  await tables.columns.delete("a");
  expect(await tablesStore.restore(thenMs, { prefix: "cards/a" })).toMatchObject({
    unchangedCount: 0,
    warnings: ["1 row stays deleted with a parent: restore that first"],
  });
});

it("are left out of an app's copy before an admin has that app, and by all afterwards", async () => {
  await using team = await inMemory(plain, "ann", { name: "ben", app: cascading });
  const [ann, ben] = team.members;
  await fill(ben);
  await team.settled();
  const copy = await ben.copy({ name: "copy" });
  expect([await listed(ben), await listed(copy)]).toEqual([["a", "b"], ["b"]]);
  await copy.close();
  const byCommand = { name: "second", withoutAccount: true };
  await expect(ben.store.operations.copyTeam(byCommand)).rejects.toThrow("copy the team in its app");

  await ann.setRole("ben", "admin");
  await until(async () => expect(await listed(ann)).toEqual(["b"]));
  expect((await ben.store.operations.copyTeam(byCommand)).warnings).toEqual([]);
});

it("are deleted in each circle", async () => {
  const { ben } = await clubInMemory();
  const { notes, replies } = ben.circle("board").tables;
  for (const id of ["a", "b"]) {
    await notes.insert({ id, text: id });
    await replies.insert({ id, note: id, text: id });
  }
  await notes.delete("a");
  const { tables } = await ben.tablesStore.client.tables({ prefix: "$" });
  expect(await listed(ben, tables.find(({ name }) => name.endsWith(":replies"))!.name)).toEqual(["b"]);
});
