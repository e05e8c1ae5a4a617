/** What `defineApp` and the types refuse about circles. */
import { expect, expectTypeOf, it } from "vitest";
import { z } from "zod";
import {
  defineApp,
  file,
  ref,
  richText,
  setOf,
  storedAs,
  table,
  type AppSchema,
  type Circle,
  type CircleOf,
  type CircleRowOf,
} from "../../src/index.ts";
import { inMemory } from "../../src/memory.ts";
import { club, clubInMemory } from "./club.ts";

const text = z.string();
const events = table({ text }, { write: "writers" });

it.each<[string, Partial<AppSchema>, RegExp]>([
  ["no write rule", { circleTables: { a: table({ text }) } }, /a: a circle's table must say who may change/],
  ["a file", { circleTables: { a: table({ b: file() }) } }, /a\.b: a circle cannot have files/],
  ["a rich text", { circleTables: { a: table({ b: richText() }) } }, /a\.b: a circle cannot have/],
  ["a set", { circleTables: { a: table({ b: setOf(text) }) } }, /a\.b: a circle cannot have/],
  ["a long name", { circleTables: { ["é".repeat(21)]: events } }, /at most 40 bytes/],
  ["a long stored name", { circleTables: { a: storedAs("x".repeat(41), events) } }, /at most 40 bytes/],
  ["one stored name twice", { circleTables: { a: events, b: storedAs("a", events) } }, /under the same name/],
  ["a ref to nothing", { circleTables: { a: table({ b: ref("c") }) } }, /"c", which is not a table/],
  [
    "a ref into a circle",
    { tables: { a: table({ b: ref("notes") }) }, circleTables: { notes: events } },
    /a\.b: the team's tables cannot refer to a circle's/,
  ],
  [
    "a cascade out of a circle",
    { circleTables: { a: table({ b: ref("events", { onDelete: "cascade" }) }) } },
    /a\.b: .* cannot cascade/,
  ],
])("refuses %s", (_what, schema, message) => {
  expect(() => defineApp({ tables: { events }, ...schema })).toThrow(message);
});

it("keeps a circle's table apart from the team's of the same name, also in an app without accounts", async () => {
  const posts = table({ text, parent: ref("posts").optional() }, { write: "writers" });
  await using team = await inMemory(defineApp({ tables: { posts }, circleTables: { posts } }), "ann", "ben");
  const [ann] = team.members;
  const inChat = ann.circleWith(["ben"]).tables.posts;

  const open = await ann.tables.posts.insert({ text: "open" });
  await inChat.insert({ text: "answer", parent: await inChat.insert({ text: "closed" }) });

  await expect(inChat.insert({ text: "no", parent: open })).rejects.toThrow(/posts/);
  expect([await ann.tables.posts.count(), await inChat.count()]).toEqual([1, 2]);
});

it("refuses to compare a sealed field, in the types and at run time", async () => {
  const { ann } = await clubInMemory();
  const { notes } = ann.circle("board").tables;
  const sealed = /notes\.(text|cost) is sealed.*use filter/;

  // @ts-expect-error -- The field is sealed.
  expect(() => notes.query({ where: { text: "a" } })).toThrow(sealed);
  // @ts-expect-error -- The field is sealed.
  expect(() => notes.query({ where: { $or: [{ text: { search: "a" } }] } })).toThrow(sealed);
  // @ts-expect-error -- The field is sealed.
  expect(() => notes.query({ orderBy: "-text@en" })).toThrow(sealed);
  // @ts-expect-error -- The field is sealed.
  expect(() => notes.totals({ by: "text" })).toThrow(sealed);
  // @ts-expect-error -- The field is sealed.
  expect(() => notes.totals({ sum: "cost" })).toThrow(sealed);
  // @ts-expect-error -- The field is sealed.
  expect(() => notes.unread({ by: "text" })).toThrow(sealed);
  // @ts-expect-error -- The field is sealed.
  await expect(notes.count({ cost: 1 })).rejects.toThrow(sealed);

  const rows = await notes.list({ where: { event: null, $created: { gt: 0 } }, orderBy: "rank" });
  expectTypeOf(rows).toEqualTypeOf<readonly CircleRowOf<typeof club, "notes">[]>();
  expectTypeOf<(typeof rows)[number]["cost"]>().toEqualTypeOf<number>();
  expectTypeOf<keyof ReturnType<typeof ann.circle>["tables"]>().toEqualTypeOf<
    "notes" | "replies" | "messages"
  >();
});

it("has a type for any circle, and one for those of an app", async () => {
  const { ann } = await clubInMemory();
  const own: CircleOf<typeof club> = ann.circle("board");
  const any: Circle = own;

  expectTypeOf<keyof typeof own.tables>().toEqualTypeOf<"notes" | "replies" | "messages">();
  expect(await any.tables["notes"]!.count()).toBe(0);
});

it("says what an app without circleTables, and a team that is not encrypted, must do", async () => {
  const plain = defineApp({ tables: { events } });
  await using team = await inMemory(plain, "ann", { name: "ben", app: club });
  const [ann, ben] = team.members;

  expect(() => ann.circle("board")).toThrow(/give defineApp the option circleTables/);
  expect(() => ann.circles.getSnapshot()).toThrow(/give defineApp the option circleTables/);
  expect(() => ben.circleWith(["ann"])).toThrow(/circles need an encrypted team/);
  await expect(ben.circles.ready()).rejects.toThrow(/circles need an encrypted team/);
});
