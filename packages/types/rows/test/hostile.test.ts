import { expect, test } from "vitest";
import { rowsV1, VALUE_BYTES_MAX } from "../src/index.ts";
import { fieldsOf, firstStep, pair, replica, rowOf, write } from "./replicas.ts";

const at = { table: "t", id: "a" };
const GRPC_BYTES_MAX = 4 << 20;

test.each<Partial<rowsV1.CellWrite>>([
  ...["", "id", "__proto__", "$created", "-f", "a\0b", "x".repeat(65)].map((field) => ({
    field,
    value: "1",
  })),
  ...["{", "1e999", " 1", "1.0", '1,"id":2', "undefined", "@[]", "[".repeat(33) + "]".repeat(33)].map(
    (value) => ({ value }),
  ),
  ...["null", "[]", "1]", `"${"x".repeat(511)}"`].map((element) => ({ element, value: "true" })),
  { element: "1", value: "2" },
  { value: `"${"x".repeat(VALUE_BYTES_MAX)}"` },
  { file: rowsV1.FileField.create() },
])("apply rejects an invalid cell, case %#", async (cell) => {
  const ann = replica("ann");
  ann.submit({ rows: [{ ...at, cells: [{ field: "f", ...cell }] }] });
  expect(ann.refused.size).toBe(1);
  expect(await rowOf(ann)).toBeUndefined();
});

test("unusual values come back unchanged", async () => {
  const fields = '{"constructor":"\\ud800","nested":{"__proto__":1},"\\"":"\uFEFF"}';
  const [ann] = await pair();
  await write(ann, { fields });
  expect(await fieldsOf(ann)).toEqual(JSON.parse(fields));
});

test("a field that is a value and a set at once shows the set, and the next write ends that", async () => {
  const [ann, ben] = await pair();
  await write(ann, { fields: { f: "value" } });
  await write(ben, { sets: [{ field: "f", add: ["1"] }] });
  ann.pull(ben);
  expect((await rowOf(ann))!.fields).toBe('{"f":[1]}');
  await write(ann, { fields: { f: "value" } });
  expect((await rowOf(ann))!.fields).toBe('{"f":"value"}');
});

test("a row far beyond its limits fits into a reply, and can be repaired", async () => {
  const [ann] = await pair({ title: "kept" });
  const huge = (letter: string) => JSON.stringify(letter.repeat(VALUE_BYTES_MAX - 2));
  const names = ["u", "v", "w", "x", "y", "z"];
  for (const letter of "ab")
    for (const field of names) ann.submit({ rows: [{ ...at, cells: [{ field, value: huge(letter) }] }] });
  ann.submit({ rows: [{ ...at, id: "b" }] });
  const events = await firstStep(ann, { queries: [{ table: "t", orderBy: ["u"] }] });
  expect(events.map(({ results }) => results[0]!.rows.map(({ id }) => id))).toEqual([["b"], ["a"]]);
  for (const event of events) expect(rowsV1.FollowEvent.toBinary(event).length).toBeLessThan(GRPC_BYTES_MAX);
  const page = await ann.methods.list({ table: "t", orderBy: ["-u"] });
  expect(page).toMatchObject({ partial: true, rows: [{ id: "a" }] });
  expect(rowsV1.ListReply.toBinary(page).length).toBeLessThan(GRPC_BYTES_MAX);
  expect((await ann.methods.list({ table: "t", orderBy: ["-u"], cursor: page.next })).rows).toMatchObject([
    { id: "b" },
  ]);
  await write(ann, { unset: names });
  expect(await rowOf(ann)).toMatchObject({ fields: '{"title":"kept"}', conflicts: [] });
});

test("a set far beyond its limit shows its first elements, and queries agree with that", async () => {
  const ann = replica("ann");
  const elementOf = (n: number): string => `"${1000 + n}${"x".repeat(500)}"`;
  for (const start of [0, 1300]) {
    const cells = Array.from({ length: 1300 }, (_, n) => ({
      field: "s",
      element: elementOf(start + n),
      value: "true",
    }));
    ann.submit({ rows: [{ ...at, cells }] });
  }
  expect(await fieldsOf(ann)).toHaveProperty("s.length", 2500);
  const countWith = async (n: number) =>
    (await ann.methods.count({ table: "t", where: `{"s":{"has":${elementOf(n)}}}` })).count;
  expect([await countWith(2499), await countWith(2500)]).toEqual([1, 0]);
});
