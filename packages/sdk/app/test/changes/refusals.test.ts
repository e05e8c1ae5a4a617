import { expect, it } from "vitest";
import { z } from "zod";
import { defineApp, table } from "../../src/index.ts";
import { inMemory } from "../../src/memory.ts";

const app = defineApp({ tables: { trips: table({ title: z.string() }) } });

it("a write ends redo only if the node accepts it", async () => {
  await using team = await inMemory(app, "ann");
  const [
    {
      tables: { trips },
      undo,
      redo,
      history,
    },
  ] = team.members;
  const id = await trips.insert({ title: "a" });
  await undo();
  const refused = () => expect(trips.update("none", { title: "b" })).rejects.toThrow("no row");
  await refused();
  expect(history.getSnapshot().value).toEqual({
    canUndo: false,
    canRedo: true,
    nextRedo: { action: "insert", table: "trips", id, fields: [] },
  });
  await Promise.all([refused(), refused(), redo()]);
  expect(await trips.get(id)).toMatchObject({ title: "a" });
  await undo();
  void trips.insert({ title: "c" });
  expect([history.getSnapshot().value.canRedo, await redo()]).toEqual([false, false]);
});

it("count says how it differs from list", async () => {
  await using team = await inMemory(app, "ann");
  const counted = team.members[0].tables.trips.count({ where: { title: "a" } } as never);
  await expect(counted).rejects.toThrow("write count({ … }), not count({ where: { … } })");
});
