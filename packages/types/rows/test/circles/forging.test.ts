/** Eve is outside the circle, and has a modified node. */
import { expect, it } from "vitest";
import { rowsV1 } from "../../src/index.ts";
import { DELETE, fileNamed, INSERT, UPSERT } from "../replicas.ts";
import { club, firstOf, NOTES, STORED_NOTES, syncAll, type Member } from "./club.ts";

const birth = rowsV1.Birth.create();

/** A forged write of one field that replaces what the stored row shows. */
async function replacing(eve: Member, field: string, value: string) {
  const { writes } = (await eve.select({ table: STORED_NOTES, where: '{"id":"a"}' }))[0]!;
  return {
    field,
    value,
    supersedes: writes.filter(({ fields }) => fields.includes(field)).map(({ id }) => id),
  };
}

async function storedValue(on: Member, id: string): Promise<string> {
  return JSON.stringify(((await on.read({ table: STORED_NOTES }))[id] as { text: unknown }).text);
}

async function withTwoNotes() {
  const members = await club();
  const { ben, eve } = members;
  await ben.write(
    { kind: INSERT, fields: { text: "old", rank: 2 } },
    { kind: INSERT, id: "z", fields: { text: "z", rank: 1 } },
  );
  await eve.pull(ben);
  return members;
}

const FORGERIES: Record<string, (eve: Member) => Promise<Parameters<Member["forge"]>[0]>> = {
  "a plain value": async (eve) => ({ cells: [await replacing(eve, "text", '"forged"')] }),
  "a plain field": async (eve) => ({ cells: [await replacing(eve, "rank", "3")] }),
  "a replayed value": async (eve) => ({ cells: [await replacing(eve, "text", await storedValue(eve, "a"))] }),
  "another row's value": async (eve) => ({
    cells: [await replacing(eve, "text", await storedValue(eve, "z"))],
  }),
  "invalid base64": async (eve) => ({ cells: [await replacing(eve, "text", '{"$sealed":"a"}')] }),
  "a file": async () => ({ cells: [{ field: "image", file: fileNamed("f", 1) }] }),
  "a set": async () => ({ cells: [{ field: "tags", element: "1", value: "true" }] }),
  "an insertion": async () => ({ birth }),
};

it.each(Object.keys(FORGERIES))(
  "%s hides the row everywhere, until an insertion replaces it",
  async (name) => {
    const { ben, eve } = await withTwoNotes();
    await eve.forge(await FORGERIES[name]!(eve));
    await eve.forge({ id: "empty", birth });
    await ben.pull(eve);
    const table = NOTES;
    const idsOf = (list: { id: string }[]) => list.map(({ id }) => id);
    const seen = [
      idsOf(await ben.select({ orderBy: ["-rank"], limit: 1 })),
      idsOf(
        await ben.select({
          where: JSON.stringify({
            $author: { in: [eve.key, ben.key].map((key) => Buffer.from(key).toString("hex")) },
          }),
        }),
      ),
      idsOf((await firstOf(ben.methods.followUnread({ table }))).rows),
      idsOf((await firstOf(ben.methods.changes({ table }))).added),
      idsOf((await ben.methods.activity({ tables: [table] })).entries),
      idsOf((await ben.methods.dump({ table })).rows.map((row) => JSON.parse(row))),
    ];
    expect(seen).toEqual(seen.map(() => ["z"]));
    expect(await ben.methods.count({ table, defaults: "{}" })).toEqual({ count: 1 });
    expect((await firstOf(ben.methods.followTotals({ table, sum: "rank" }))).totals).toMatchObject([
      { count: 1, sum: 1 },
    ]);
    const relations = [{ table, field: "topic", parent: table }];
    await eve.forge({ id: "orphan", birth, cells: [{ field: "topic", value: '"missing"' }] });
    await ben.pull(eve);
    expect(await firstOf(ben.methods.followOrphans({ relations }))).toEqual({ orphans: [], count: 0 });

    await expect(ben.write({ fields: { text: "x" } })).rejects.toThrow('"notes" has no row "a"');
    expect(await ben.write({ kind: INSERT, expected: { fields: "", files: [] } })).toEqual([]);
    await ben.write({ kind: UPSERT, fields: { text: "new" } });
    expect(await ben.read()).toEqual({ a: { text: "new" }, z: { text: "z", rank: 1 } });
    expect((await ben.select())[0]!.conflicts).toEqual([]);
  },
);

it("leaves a forged version out of a conflict, and a removal does not bring it to light", async () => {
  const { ben, eve } = await withTwoNotes();
  await eve.forge({ cells: [await replacing(eve, "text", '"forged"')] });
  ben.device.clock.advance(1000);
  await ben.write({ fields: { text: "later" } });
  await ben.pull(eve);
  expect((await ben.select())[0]).toMatchObject({ fields: '{"rank":2,"text":"later"}', conflicts: [] });
  const { entries } = await ben.methods.activity({ tables: [NOTES], id: "a" });
  expect(entries.map(({ cells }) => cells.find(({ field }) => field === "text")!.value)).toEqual([
    '"later"',
    '"old"',
  ]);
  await ben.write({ unset: ["text"] });
  expect((await ben.read())["a"]).toEqual({ rank: 2 });
});

it("lists no forged row in the trash, and reads on to the limit", async () => {
  const { ben, cara, eve } = await withTwoNotes();
  await ben.write({ kind: DELETE });
  ben.device.clock.advance(1000);
  await eve.forge({ id: "forged", birth, isDeleted: true, cells: [{ field: "text", value: '"forged"' }] });
  await syncAll(ben, cara, eve);
  const { rows } = await cara.methods.trash({ table: NOTES, limit: 1 });
  expect(rows.map(({ row }) => row!.fields)).toEqual(['{"rank":2,"text":"old"}']);
  expect((await eve.methods.trash({ table: NOTES })).rows).toEqual([]);
});

it("exports every listed table, although a forger has written one without a name", async () => {
  const { ben, eve } = await withTwoNotes();
  await eve.forge({ table: STORED_NOTES.replace("notes", ""), birth });
  await ben.pull(eve);
  const { tables } = await ben.methods.tables({ prefix: "$" });
  const dumps = await Promise.all(tables.map(({ name }) => ben.methods.dump({ table: name })));
  expect(dumps.map(({ rows }) => rows.length)).toEqual([1, 2]);
});
