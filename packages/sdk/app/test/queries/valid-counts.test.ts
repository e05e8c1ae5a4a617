import * as v from "valibot";
import { expect, it, vi } from "vitest";
import { z } from "zod";
import { defineApp, order, ref, setOf, storedAs, table, type Fields } from "../../src/index.ts";
import { inMemory } from "../../src/memory.ts";
import { valueWhen, watched } from "../tracker.ts";

const long = "x".repeat(100);
const VALUES = [
  undefined,
  null,
  true,
  -1,
  0,
  0.5,
  7,
  "",
  " ",
  "a",
  "😀",
  long,
  [],
  ["a"],
  [""],
  [1],
  { a: 1 },
];
const FIELDS: readonly Fields[string][] = [
  z.string(),
  z.string().optional(),
  z.string().nullable(),
  z.string().min(2),
  z.string().min(1).max(80),
  z.string().trim().min(1),
  z.string().refine((text) => text !== long),
  z.string().optional().refine(Boolean),
  z.email(),
  z.enum(["a", "b"]).default("b"),
  z.enum(["a"]).catch("a"),
  z.int(),
  z.number().positive(),
  z.number().min(0).lt(7),
  z.boolean(),
  z.unknown(),
  z.array(z.string().min(1)),
  z.array(z.string()).min(1),
  z.object({ a: z.number() }),
  v.nullish(v.string()),
  v.pipe(v.pipe(v.string(), v.nonEmpty()), v.maxLength(80)),
  v.pipe(v.number(), v.integer(), v.minValue(0)),
  v.picklist(["a", ""]),
  v.pipe(
    v.optional(v.string()),
    v.check((text) => text !== "a"),
  ),
  storedAs("value", z.string().min(1)),
  setOf(z.string().min(1)),
  ref("t0").optional(),
  order(),
];

it("counts exactly the rows that a list has, whatever the schema and the value", async () => {
  const appOf = (fieldOf: (field: Fields[string]) => Fields[string]) => {
    const tables = FIELDS.map(
      (field, at) => [`t${at}`, table({ value: fieldOf(field), n: z.number() })] as const,
    );
    return defineApp({ tables: Object.fromEntries(tables) });
  };
  const loose = appOf(() => z.any().optional());
  await using network = await inMemory(loose, "ann", { name: "ben", app: appOf((field) => field) });
  const [ann, ben] = network.members;
  const warn = vi.spyOn(console, "warn").mockImplementation(() => undefined);
  await ann.transaction(() => {
    for (const each of Object.values(ann.tables))
      for (const [n, value] of VALUES.entries()) void each.insert({ value, n });
  });
  await network.settled();

  for (const each of Object.values(ben.tables)) {
    const counts = [await each.count(), await each.count({ n: { gte: 0 } }), await each.count({ $or: [{}] })];
    const total = await each.totals({ sum: "n" }).ready();
    const rows = await each.list();
    const sum = rows.reduce((all, { n }) => all + n, 0);
    expect([each.name, counts, total]).toEqual([
      each.name,
      counts.map(() => rows.length),
      { count: rows.length, sum },
    ]);
  }
  warn.mockRestore();
});

it("reports the rows that a count leaves out, and follows their repair", async () => {
  const title = z.string().refine((text) => text !== "bad");
  const older = defineApp({ tables: { posts: table({ title: z.string() }) } });
  const newer = defineApp({ tables: { posts: table({ title, size: z.number() }) } });
  await using network = await inMemory(newer, "ann", { name: "ben", app: older });
  const [ann, ben] = network.members;
  const { posts } = ann.tables;
  for (const id of ["a", "b", "c"]) await ben.tables.posts.insert({ id, title: "good" });
  await network.settled();

  expect(await posts.count()).toBe(0);
  const status = await watched(ann.status);
  expect(status.now().problems).toMatchObject([{ code: "invalid-rows", data: { count: 3, ids: "a\nb\nc" } }]);

  const totals = await watched(posts.totals({ by: "title", sum: "size" }));
  const stateAfter = async (write: Promise<unknown>) => {
    await write;
    await network.settled();
    return [Object.fromEntries(totals.now()), await posts.count(), status.now().invalidRowCount];
  };
  expect(await stateAfter(posts.update("a", { size: 5 }))).toEqual([{ good: { count: 1, sum: 5 } }, 1, 2]);
  expect(await stateAfter(ben.tables.posts.update("a", { title: "bad" }))).toEqual([{}, 0, 3]);
  expect(await stateAfter(posts.delete("a"))).toEqual([{}, 0, 2]);
});

it("keeps a running total right while a row turns valid, invalid and deleted", async () => {
  const appWith = (n: z.ZodType<number>) => defineApp({ tables: { costs: table({ n }) } });
  const even = z.number().refine((n) => n % 2 === 0);
  await using network = await inMemory(appWith(even), "ann", { name: "ben", app: appWith(z.number()) });
  const [ann, ben] = network.members.map(({ tables }) => tables.costs);
  const totals = ann!.totals({ sum: "n" });
  await watched(totals);
  for (const [write, sum] of [
    [() => ben!.insert({ id: "a", n: 2 }), 2],
    [() => ben!.insert({ id: "b", n: 4 }), 6],
    [() => ben!.update("a", { n: 3 }), 4],
    [() => ben!.delete("b"), 0],
  ] as const) {
    await write();
    await valueWhen(totals, (total) => total.sum === sum);
  }
  expect(totals.getSnapshot().value).toEqual({ count: 0, sum: 0 });
});

it("validates no row in the app if the node can check the schema", async () => {
  const title = z.string().min(1);
  const app = defineApp({ tables: { posts: table({ title, state: z.enum(["a", "b"]), rank: order() }) } });
  await using network = await inMemory(app, "ann");
  const { posts } = network.members[0].tables;
  await posts.count();
  for (const text of ["short", long]) await posts.insert({ title: text, state: "a" });
  await network.settled();
  const validate = vi.spyOn(title["~standard"], "validate");
  expect([await posts.count(), (await posts.totals().ready()).count, validate.mock.calls]).toEqual([
    2,
    2,
    [],
  ]);
});
