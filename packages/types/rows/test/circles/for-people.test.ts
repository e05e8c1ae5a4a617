/** The methods for people and copies know no schema, and must not take a sealed value for data. */
import { utf8 } from "@lattice/model";
import { describe, expect, it } from "vitest";
import { rows } from "../../src/index.ts";
import { DELETE, INSERT, RESTORE } from "../replicas.ts";
import { BOARD, club, firstOf, STORED_NOTES, syncAll, tableIn } from "./club.ts";

const SECRET = { text: "a planted secret", rank: 1 };
const table = STORED_NOTES;

describe("a circle's stored name", () => {
  it("gives its people opened rows, and others an error", async () => {
    const { ann, ben, cara } = await club();
    await ben.write({ kind: INSERT, fields: SECRET });
    await syncAll(ann, ben, cara);
    const { rows: listed } = await cara.methods.list({ table, where: '{"rank":1}' });
    const { row } = await cara.methods.get({ table, id: "a" });
    const { rows: dumped } = await cara.methods.dump({ table });
    for (const json of [listed[0]!.fields, row!.fields, dumped[0]!])
      expect(JSON.parse(json)).toMatchObject(SECRET);
    await expect(cara.methods.list({ table, where: '{"text":"x"}' })).rejects.toThrow(
      '"text" of "notes" is sealed',
    );

    const { list, get, dump } = ann.methods;
    for (const read of [() => list({ table }), () => get({ table, id: "a" }), () => dump({ table })])
      await expect(read()).rejects.toThrow("you are not in the circle");
  });

  it("lets no outsider delete or restore a row, not even an admin", async () => {
    const { ann, ben, eve } = await club();
    await ben.write({ kind: INSERT, fields: SECRET }, { kind: INSERT, id: "gone", fields: SECRET });
    await ben.write({ kind: DELETE, id: "gone" });
    await syncAll(ann, ben, eve);
    for (const { methods } of [ann, eve]) {
      await expect(methods.delete({ table, id: "a" })).rejects.toThrow("you are not in the circle");
      await expect(methods.restore({ table, id: "gone" })).rejects.toThrow("you are not in the circle");
      for (const change of [
        { kind: DELETE, id: "a" },
        { kind: RESTORE, id: "gone" },
      ])
        await expect(methods.write({ changes: [{ ...change, table }] })).rejects.toThrow(
          "only an app can write",
        );
    }
    await syncAll(ann, ben, eve);
    expect(await ben.read()).toEqual({ a: SECRET });
  });

  it("is refused by the methods that cannot open it", async () => {
    const { ben } = await club();
    await ben.write({ kind: INSERT, fields: SECRET });
    const calls = [
      () => ben.methods.fields({ table }),
      () => ben.methods.conflicts({ table }),
      () => ben.methods.update({ table, id: "a", fields: '{"text":"plain"}' }),
      () => ben.methods.load({ table, rows: ['{"text":"plain"}'], new: true, dryRun: true }),
      () => firstOf(ben.methods.watch({ table })),
      () => firstOf(ben.methods.changes({ table })),
      async () => ben.store.state!.explain(utf8(`${table}/a/text`)),
    ];
    for (const call of calls) await expect(call()).rejects.toThrow("only an app can write");
    expect((await ben.methods.tables({})).tables).toEqual([]);
  });
});

it("more than a thousand tables of circles crowd no other out of the list", async () => {
  const { ann, ben } = await club();
  for (const start of [0, 400, 800]) {
    const names = Array.from({ length: 400 }, (_, at) => `notes${start + at}`);
    await ben.write(
      ...names.map((name) => ({ table: tableIn(BOARD, { name }), kind: INSERT, fields: SECRET })),
    );
  }
  await ben.write({ table: "tasks", kind: INSERT, fields: { title: "t" } });
  await syncAll(ann, ben);
  expect((await ann.methods.tables({})).tables.map(({ name }) => name)).toEqual(["tasks"]);
  expect(rows.notRecreated!(ann.store.state!.tables)).toMatch(/^1,?200 rows in circles$/);
});

it("a copy lacks the rows of circles, and says so while there are any", async () => {
  const { ben } = await club();
  const { tables } = ben.store.state!;
  await ben.write({ kind: INSERT, fields: SECRET }, { table: "tasks", kind: INSERT, fields: { title: "t" } });
  await rows.beforeRecreate!();
  const written = [...rows.recreate!(tables)].flatMap((op: { rows: { table: string }[] }) => op.rows);
  expect(written.map((row) => row.table)).toEqual(["tasks"]);
  expect(rows.notRecreated!(tables)).toBe("1 row in circles");
  await ben.write({ kind: DELETE });
  expect(rows.notRecreated!(tables)).toBeUndefined();
});
