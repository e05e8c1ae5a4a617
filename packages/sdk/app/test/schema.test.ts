import * as v from "valibot";
import { describe, expect, expectTypeOf, it, onTestFinished } from "vitest";
import { z } from "zod";
import { until } from "../../../../test/harness/until.ts";
import { defineApp, ref, setOf, table, type RichText, type RowOf, type StoredFile } from "../src/index.ts";
import { inMemory } from "../src/memory.ts";
import { alone, titles, tracker, watched } from "./tracker.ts";

describe("a schema", () => {
  it("gives rows their types", async () => {
    type Issue = RowOf<typeof tracker, "issues">;
    expectTypeOf<Issue["status"]>().toEqualTypeOf<"todo" | "doing" | "done">();
    expectTypeOf<Issue["rank"]>().toEqualTypeOf<number | undefined>();
    expectTypeOf<Issue["labels"]>().toEqualTypeOf<readonly string[]>();
    expectTypeOf<Issue["image"]>().toEqualTypeOf<StoredFile | undefined>();
    expectTypeOf<Issue["description"]>().toEqualTypeOf<RichText>();
    const { issues } = await alone();
    // @ts-expect-error: the title is missing
    expect(() => issues.insert({})).toThrow("issues.title: ");
    // @ts-expect-error: there is no such status
    expect(await issues.list({ where: { status: "late" } })).toEqual([]);
  });

  it("can be valibot's", async () => {
    const app = defineApp({
      tables: {
        pets: table({
          name: v.pipe(v.string(), v.trim(), v.minLength(1, "give a name")),
          legs: v.optional(v.number(), 4),
          tags: setOf(v.picklist(["old", "wild"])),
        }),
      },
    });
    await using team = await inMemory(app, "ann");
    const { pets } = team.members[0].tables;
    const id = await pets.insert({ name: " Rex ", tags: ["old"] });
    const pet = (await pets.get(id))!;
    expectTypeOf(pet.legs).toEqualTypeOf<number>();
    expect(pet).toEqual({ id, name: "Rex", legs: 4, tags: ["old"] });
    expect(() => pets.insert({ name: " " })).toThrow("pets.name: give a name");
    expect(pet.$check({ name: "" })).toBe("give a name");
    expect(pet.$check({ name: "Bo" })).toBeUndefined();
  });

  it.each([
    [{ a: { b: z.string() } }, "a must be a table({ … })"],
    [{ a: table({ b: "text" as never }) }, "a.b must be a Standard Schema"],
    [
      { a: table({ b: ref("isues") }), issues: table({}) },
      'refers to "isues", which is not a table; did you mean "issues"?',
    ],
    [{ a: table({ id: z.string() }) }, "id"],
    [{ a: table({ constructor: z.string() }) }, "a.constructor: every object has that name"],
  ])("is refused if it is wrong: %#", (tables, message) => {
    expect(() => defineApp({ tables: tables as never })).toThrow(message);
  });

  it("refuses values that would not come back as they were", async () => {
    const fields = {
      date: z.date().optional(),
      any: z.unknown().optional(),
      twice: z
        .number()
        .transform((n) => 2 * n)
        .optional(),
      slow: z
        .string()
        .refine(async () => true)
        .optional(),
    };
    await using team = await inMemory(defineApp({ tables: { a: table(fields) } }), "ann");
    const { a } = team.members[0].tables;
    const circle: unknown[] = [];
    circle.push(circle);
    expect(() => a.insert({ date: new Date() })).toThrow("a.date: a Date cannot be stored");
    expect(() => a.insert({ any: { n: [NaN] } })).toThrow("a.any: NaN cannot be stored");
    expect(() => a.insert({ any: circle })).toThrow("contains itself");
    expect(() => a.insert({ twice: 1 })).toThrow("remove the transform");
    expect(() => a.insert({ slow: "x" })).toThrow("must answer at once");
    expect(await a.count()).toBe(0);
  });
});

describe("bad input", () => {
  it("gets a clear error and writes nothing", async () => {
    const { ann, issues, comments } = await alone();
    const id = await issues.insert({ title: "a" });
    const list = await watched(issues.query());
    const loose = issues as unknown as Record<string, (...all: unknown[]) => unknown>;
    const cases: [() => unknown, string][] = [
      [
        () => loose.insert!({ title: "a", stauts: "done" }),
        'issues has no field "stauts"; did you mean "status"?',
      ],
      [() => loose.insert!(null), "must be a plain object, not null"],
      [
        () => loose.insert!({ title: "a", description: "x" }),
        "issues.description: a rich text is edited through",
      ],
      [() => loose.update!(id, { image: new Blob([]) }), "expected the result of team.upload(), not a Blob"],
      [() => loose.update!(id, { labels: ["a"] }), "issues.labels: expected { add: […], remove: […] }"],
      [() => loose.update!(undefined, {}), "the id of a row of issues must be a text, not undefined"],
      [() => issues.update(id, { title: undefined }), "issues.title: "],
      [() => issues.update(id, { title: "x".repeat(300_000) }), "is over the limit of 256"],
      [() => loose.query!({ where: { titel: "a" } }), 'did you mean "title"?'],
      [() => loose.query!({ where: { labels: "a" } }), "must be { has: … }"],
      [() => loose.query!({ where: { rank: { greater: 1 } } }), 'unknown operator "greater"'],
      [() => loose.query!({ orderBy: "description" }), "is a rich text, which a query cannot compare"],
      [() => loose.query!({ limit: -1 }), "limit must be a whole number"],
      [() => loose.query!({ order: "title" }), 'has no option "order"'],
      [
        () => (ann.tables as unknown as Record<string, typeof issues>)["isues"]!.query(),
        'no table "isues"; did you mean "issues"?',
      ],
      [() => ann.transaction(async () => {}), "a transaction cannot wait"],
    ];
    for (const [call, message] of cases) expect(call).toThrow(message);
    expect(list.seen).toEqual([]);
    await expect(issues.update("none", { title: "b" })).rejects.toMatchObject({ code: "not-found" });
    await expect(issues.insert({ id, title: "b" })).rejects.toMatchObject({ code: "already-exists" });
    await expect(comments.insert({ issue: "none", text: "" })).rejects.toThrow("none");
    expect(titles(await issues.list())).toEqual(["a"]);
    expect(await comments.count()).toBe(0);
  });
});

describe("rows of another version of the app", () => {
  const other = defineApp({
    tables: {
      issues: table({
        title: z.unknown().optional(),
        owner: z.string().optional(),
        labels: z.unknown().optional(),
      }),
    },
  });

  async function withOther() {
    const team = await inMemory(tracker, "ann", { name: "ben", app: other });
    onTestFinished(team.close);
    const [ann, ben] = team.members;
    return { settled: team.settled, ours: ann.tables.issues, theirs: ben.tables.issues };
  }

  it("get defaults, also in queries, and keep the fields that this one does not know", async () => {
    const { settled, ours, theirs } = await withOther();
    const id = await theirs.insert({ title: "a", owner: "ben" });
    await settled();
    expect(await ours.list({ where: { status: "todo" } })).toEqual([
      { id, title: "a", status: "todo", labels: [] },
    ]);
    expect(await ours.count({ status: "todo" })).toBe(1);
    await ours.update(id, { title: "b" });
    await ours.delete(id);
    await ours.restore(id);
    await settled();
    expect(await theirs.get(id)).toEqual({ id, title: "b", owner: "ben" });
  });

  it("are reported if they fail the schema, and the list is still full", async () => {
    const { settled, ours, theirs } = await withOther();
    const live = ours.query({ limit: 2 });
    const list = await watched(live);
    for (let n = 0; n < 40; n++)
      void theirs.insert(n % 2 === 0 ? { title: { n } } : { title: "a", labels: 7 });
    for (const title of ["b", "c", "d"]) void theirs.insert({ title });
    await settled();
    await settled();
    expect(titles(await ours.list({ limit: 2 }))).toEqual(["b", "c"]);
    await until(() => expect(titles(list.now())).toEqual(["b", "c"]));
    const { invalid } = live.getSnapshot();
    expect(invalid).toHaveLength(40);
    expect(invalid[1]!.problem).toBe("labels: expected a set");
    await expect(ours.get(invalid[0]!.id)).rejects.toThrow("fails the schema: title: ");
  });
});

describe("a default", () => {
  it("is drawn for each new row and stored, and an upsert does not draw it again", async () => {
    let count = 0;
    const app = defineApp({
      tables: { notes: table({ text: z.string(), code: z.number().default(() => ++count) }) },
    });
    await using team = await inMemory(app, "ann", "ben");
    const [ann, ben] = team.members.map(({ tables }) => tables.notes);
    await ann!.insert({ id: "a", text: "one" });
    for (const id of ["b", "c"]) await ann!.upsert({ id, text: "one" });
    const codes = async (notes = ann!) => (await notes.list({ orderBy: "id" })).map(({ code }) => code);
    const first = await codes();
    await team.settled();
    await ben!.upsert({ id: "b", text: "two" });
    await team.settled();
    expect([new Set(first).size, await codes(), await codes(ben)]).toEqual([3, first, first]);
  });
});

it("an old version of an app says that it leaves rows out", async () => {
  const withCurrencies = (...all: [string, ...string[]]) =>
    defineApp({ tables: { costs: table({ currency: z.enum(all) }) } });
  await using team = await inMemory(withCurrencies("EUR", "USD"), "ann", {
    name: "ben",
    app: withCurrencies("EUR"),
  });
  const [ann, ben] = team.members;
  const status = await watched(ben.status);
  const costs = await watched(ben.tables.costs.query());
  const id = await ann.tables.costs.insert({ currency: "USD" });
  await team.settled();
  expect([costs.now(), status.now()]).toMatchObject([
    [],
    {
      invalidRowCount: 1,
      warnings: [expect.stringMatching(/^1 row of "costs" is left out .* A newer version/)],
    },
  ]);
  await ann.tables.costs.update(id, { currency: "EUR" });
  await team.settled();
  expect(status.now()).toMatchObject({ invalidRowCount: 0, warnings: [] });
});

it("stops reporting invalid rows that are repaired or deleted after their query has ended", async () => {
  const appWith = (n: z.ZodNumber) => defineApp({ tables: { costs: table({ n }) } });
  await using team = await inMemory(appWith(z.number()), "ann", {
    name: "ben",
    app: appWith(z.number().max(1)),
  });
  const [
    {
      tables: { costs },
    },
    ben,
  ] = team.members;
  const countAfter = async (step: Promise<unknown>) => {
    await step;
    await team.settled();
    return (await ben.status.ready()).invalidRowCount;
  };
  await countAfter(Promise.all(["a", "b"].map((id) => costs.insert({ id, n: 2 }))));
  expect(await countAfter(ben.tables.costs.list())).toBe(2);
  expect(await countAfter(costs.update("a", { n: 1 }))).toBe(1);
  expect(await countAfter(costs.delete("b"))).toBe(0);
});
