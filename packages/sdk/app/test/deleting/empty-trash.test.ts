import { expect, it, vi } from "vitest";
import { z } from "zod";
import { defineApp, LatticeError, problemOf, ref, table } from "../../src/index.ts";
import { inMemory } from "../../src/memory.ts";

const tables = {
  trips: table({ title: z.string().optional() }),
  days: table({ title: z.string(), trip: ref("trips", { onDelete: "cascade" }) }, { write: "author" }),
};
const app = defineApp({ tables, window: "30d" });

it("restores no erased row, but one that never had values", async () => {
  await using team = await inMemory(app, "ann", "ben");
  const [ann, ben] = team.members;
  const { trips, days } = ann.tables;
  const trip = await trips.insert({ title: "a" });
  const bare = await trips.insert({});
  const day = await days.insert({ title: "a", trip });
  await trips.delete(trip);
  await ann.emptyTrash();
  await ann.undo();
  await team.settled();
  for (const restore of [
    () => days.restore(day),
    () => ben.tables.trips.restore(trip),
    () => ann.tablesStore.client.restore({ table: "trips", id: trip }),
  ])
    await expect(restore()).rejects.toThrow("is erased");
  team.part(ben);
  await Promise.all([trips.delete(bare), ben.tables.trips.delete(bare)]);
  await team.join();
  await trips.restore(bare);
  expect(await trips.list()).toEqual([{ id: bare }]);
});

it("needs force only for deletes that a writer lacks, and names the rows that this leaves invalid", async () => {
  await using team = await inMemory(app, "ann", "ben", "cara", { name: "dan", role: "reader" });
  const [ann, ben, , dan] = team.members;
  const { trips, days } = ann.tables;
  team.part(dan);
  const trip = await ben.tables.trips.insert({ title: "a" });
  const day = await ben.tables.days.insert({ title: "a", trip });
  await trips.delete(await trips.insert({ title: "b" }));
  await team.settled();
  team.part(ben);
  await trips.insert({ title: "c" });
  await ann.emptyTrash();

  await ben.tables.days.update(day, { title: "offline" });
  await trips.delete(trip);
  const advice = [{ kind: "force" }];
  expect(await ann.emptyTrash().catch(problemOf)).toMatchObject({
    code: "deletes-unconfirmed",
    data: { members: "ben" },
    advice,
  });
  // A node that is really alone first waits for a connection.
  vi.spyOn(ann.tablesStore, "synced").mockRejectedValueOnce(new LatticeError("unavailable", "alone"));
  expect(await ann.emptyTrash().catch(problemOf)).toMatchObject({ code: "unavailable", advice });
  expect(await ann.tablesStore.client.trash({ table: "trips" })).toMatchObject({
    rows: [{ row: { id: trip } }],
  });

  await ann.emptyTrash({ force: true });
  await team.join();
  const invalid = async () =>
    (await ann.status.ready()).problems.filter(({ code }) => code === "invalid-rows");
  expect([await days.list(), await invalid()]).toMatchObject([[], [{ data: { table: "days", ids: day } }]]);
  await days.delete(day);
  await team.settled();
  expect([await days.count(), await invalid()]).toEqual([0, []]);
});

it.each([
  ["an aborted signal", { force: true, signal: AbortSignal.abort() }, "cancelled"],
  ["an invalid option", { force: "yes" as never }, "force"],
])("leaves the hidden rows with their parent after %s", async (_, options, text) => {
  await using team = await inMemory(app, "ann");
  const [
    {
      tables: { trips, days },
      emptyTrash,
    },
  ] = team.members;
  const trip = await trips.insert({ title: "a" });
  await days.insert({ title: "a", trip });
  await trips.delete(trip);
  await expect(emptyTrash(options)).rejects.toThrow(text);
  await trips.restore(trip);
  expect(await days.count()).toBe(1);
});
