import { describe, expect, test } from "vitest";
import { rows, rowsV1 } from "../src/index.ts";
import { DELETE, fieldsOf, fileNamed, INSERT, pair, replica, rowOf, sync, write } from "./replicas.ts";

const at = { table: "t", id: "a" };

test("tables tell the kinds and counts of their fields", async () => {
  const [ann] = await pair({ n: 1 });
  await write(
    ann,
    {
      kind: INSERT,
      id: "b",
      fields: { n: "x" },
      files: [fileNamed("a", 1)],
      sets: [{ field: "s", add: ["1", "2"] }],
    },
    { kind: INSERT, table: "u" },
  );
  await write(ann, { kind: DELETE, table: "u" });
  const fields = [
    ["image", "file"],
    ["n", "number"],
    ["n", "string"],
    ["s", "set"],
  ].map(([name, kind]) => ({ name, kind, count: 1 }));
  expect((await ann.methods.tables({})).tables).toEqual([{ name: "t", count: 2, fields }]);
});

test("a time of day compares instants, whatever the offsets", async () => {
  const [ann] = await pair({ due: "2030-01-08T10:00:00+02:00" });
  await write(ann, { kind: INSERT, id: "b", fields: { due: "2030-01-08T07:00:00-05:00" } });
  const idsOf = async (conditions: object): Promise<string> => {
    const query = { table: "t", where: JSON.stringify(conditions) };
    const ids = (await ann.methods.list(query)).rows.map(({ id }) => id);
    expect((await ann.methods.count(query)).count).toBe(ids.length);
    for await (const { id } of ann.methods.watch(query)) {
      expect(id).toBe(ids[0] ?? "");
      break;
    }
    return ids.join();
  };
  expect(await idsOf({ due: { lt: "2030-01-08T08:15Z" } })).toBe("a");
  expect(await idsOf({ $or: [{ due: { gte: "2030-01-08T13:00+01:00" } }] })).toBe("b");
  expect(await idsOf({ due: { gt: "2030-01-08T00:00Z", lt: "2030-02", contains: "+02" } })).toBe("a");
  expect(await idsOf({ due: "2030-01-08T08:00Z" })).toBe("a");
  expect(await idsOf({ due: { in: ["never", "2030-01-08T12:00Z"] } })).toBe("b");
  expect(await idsOf({ due: { not: "2030-01-08T08:00Z" } })).toBe("b");
});

test.each(["due", "-due", "due@de"])("the order %s sorts times by instants, over pages", async (term) => {
  const [ann] = await pair({ due: "2030-01-08T10:00:00+02:00" });
  await write(
    ann,
    { kind: INSERT, id: "b", fields: { due: "2030-01-08T07:00:00-05:00" } },
    { kind: INSERT, id: "c", fields: { due: "later" } },
  );
  const request = { table: "t", orderBy: [term] };
  const first = await ann.methods.list({ ...request, limit: 1 });
  const rest = await ann.methods.list({ ...request, cursor: first.next });
  expect([...first.rows, ...rest.rows].map(({ id }) => id).join()).toBe(term === "-due" ? "c,b,a" : "a,b,c");
});

test("an unknown table or field is refused with a suggestion, unless it is meant to be new", async () => {
  const ann = replica("ann");
  await expect(ann.methods.insert({ table: "issues" })).rejects.toThrow(
    'there is no table "issues". To create it, pass the option new',
  );
  const { id } = await ann.methods.insert({ table: "issues", fields: '{"title":"a"}', new: true });
  expect(id).toMatch(/^\w{22}$/);
  await expect(ann.methods.list({ table: "isues" })).rejects.toThrow('did you mean "issues"?');
  await expect(ann.methods.count({ table: "issues", where: '{"titel":1}' })).rejects.toThrow(
    'did you mean "title"?',
  );
  await expect(ann.methods.update({ table: "issues", id, fields: '{"titel":"b"}' })).rejects.toThrow(
    'did you mean "title"? To add it',
  );
  expect(ann.log).toHaveLength(1);
  expect(await ann.methods.count({ table: "isues", defaults: "{}" })).toEqual({ count: 0 });
});

test("an array becomes the content of a set, and merges like one", async () => {
  const [ann, ben] = await pair();
  await write(ann, { sets: [{ field: "s", add: ["1", "2"] }] });
  ben.pull(ann);
  await ann.methods.update({ ...at, fields: '{"s":[2,3]}' });
  await ben.methods.update({ ...at, fields: '{"s":[1,2,4]}' });
  sync(ann, ben);
  expect(await fieldsOf(ann)).toEqual({ s: [2, 3, 4] });
  await expect(ann.methods.update({ ...at, fields: '{"s":1}' })).rejects.toThrow("is a set: give an array");
});

test("a deleted row can be restored, and a mistyped id is an error", async () => {
  const [ann] = await pair({ n: 1 });
  await expect(ann.methods.delete({ ...at, id: "b" })).rejects.toMatchObject({ code: "not-found" });
  await ann.methods.delete(at);
  expect(await ann.methods.get(at)).toEqual({});
  await ann.methods.restore(at);
  expect((await ann.methods.get(at)).row).toMatchObject({ fields: '{"n":1}' });
});

test("conflicts come in pages, and explain says how to end one", async () => {
  const [ann, ben] = await pair();
  await write(ann, { fields: { p: 1, q: 1, same: 1 } });
  await write(ben, { fields: { p: 2, q: 2, same: 1 } });
  sync(ann, ben);
  const first = await ann.methods.conflicts({ limit: 1 });
  const second = await ann.methods.conflicts({ cursor: first.next });
  expect([...first.conflicts, ...second.conflicts].map(({ field }) => field)).toEqual(["p", "q"]);
  const { resolutions } = rows.explain!(ann.queryContext(), new TextEncoder().encode("t/a/p"));
  await ann.methods.update(resolutions.find(({ text }) => text === "keep 1")!.request);
  expect(await fieldsOf(ann)).toMatchObject({ p: 1 });
  expect((await ann.methods.conflicts({ table: "t" })).conflicts).toMatchObject([{ field: "q" }]);
});

test("a watch tells when a row enters and leaves its conditions", async () => {
  const [ann] = await pair({ n: 1 });
  const told: string[] = [];
  const next = [{ kind: INSERT, id: "b", fields: { n: 1 } }, { fields: { n: 2 } }];
  for await (const { kind, id } of ann.methods.watch({ table: "t", where: '{"n":1}' })) {
    if (told.push(`${rowsV1.WatchEvent_Kind[kind]} ${id}`) === 4) break;
    if (told.length > 1) await write(ann, { kind: INSERT, id: `other${told.length}` }, next.shift()!);
  }
  expect(told).toEqual(["PUT a", "READY ", "PUT b", "DELETE a"]);
});

describe("load", () => {
  test("inserts and updates in several writes, and keeps the order and the times", async () => {
    const [ann] = await pair({ n: -1 });
    const fresh = Array.from({ length: 260 }, (_, n) => JSON.stringify({ n }));
    const given = ['{"id":"a","n":-2}', '{"id":7,"$created":"2020-01-01T00:00:00Z"}'];
    expect(await ann.methods.load({ table: "t", rows: [...given, ...fresh] })).toEqual({
      inserted: 261,
      updated: 1,
      unchanged: 0,
    });
    expect(ann.log).toHaveLength(3);
    expect(
      (await ann.methods.list({ table: "t", where: '{"n":{"gte":0}}' })).rows.map(({ fields }) => fields),
    ).toEqual(fresh);
    expect(await rowOf(ann, "7")).toMatchObject({ createdMs: Date.UTC(2020, 0) });
    expect(await ann.methods.load({ table: "t", rows: given })).toEqual({
      inserted: 0,
      updated: 0,
      unchanged: 2,
    });
  });

  test.each([
    ['{"m":1}', 'row 301: "t" has no field "m"'],
    ['{"id":"b"}', "row 301: it has the same id as row 1"],
    ['{"$created":"soon"}', "row 301: $created must be"],
  ])("writes nothing if the last row is %s", async (last, text) => {
    const [ann] = await pair({ n: 1 });
    const all = ['{"id":"b"}', ...Array.from({ length: 299 }, () => "{}"), last];
    await expect(ann.methods.load({ table: "t", rows: all })).rejects.toThrow(text);
    expect(ann.log).toHaveLength(1);
  });
});
