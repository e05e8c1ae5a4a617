/** Operations that a member writes without the checks of `submit`, and lists of refusals that grow large. */
import { toHex } from "@lattice/model";
import { defineJsonStore, defineOrderedStore, jsonClient, Refusal, type JsonState } from "@lattice/store";
import { MemoryReplica } from "@lattice/testkit";
import { expect, it } from "vitest";

type Fields = Partial<Record<string, string>>;

const nested = (depth: number): string => "[".repeat(depth) + "]".repeat(depth);
const refuse = (): never => {
  throw new Refusal("no");
};

function definitionOf(apply: (state: JsonState, op: Fields) => void, parse = (op: Fields): unknown => op) {
  return {
    type: "test:limits",
    op: { "~standard": { validate: (value: unknown) => ({ value: parse(value as Fields) }) } },
    apply,
    read: (state: Pick<JsonState, "entries">) => state.entries().length,
  };
}

function storeOf(...parts: Parameters<typeof definitionOf>) {
  const type = defineOrderedStore(definitionOf(...parts));
  const replica = new MemoryReplica(type, { author: "ann" });
  return { type, replica, ...jsonClient(type, replica.methods) };
}

const ODD = {
  "half a character": String.raw`{"x":"\ud800"}`,
  "half a character in a name": String.raw`{"\ud800":1}`,
  "an infinite number": '{"x":1e999}',
  "101 levels": `{"x":${nested(100)}}`,
  "100,000 levels": `{"x":${nested(100_000)}}`,
  "no JSON": "{",
};

it.each(Object.entries(ODD))("gives neither the schema nor apply an operation with %s", async (_, op) => {
  const seen: unknown[] = [];
  const { replica, query } = storeOf(refuse, (value) => ({ count: seen.push(value) }));
  replica.submit({ op });
  await expect(replica.methods.submit({ op })).rejects.toThrow("invalid operation");
  expect([seen.length, replica.refused.size, await query("refusals", {})]).toEqual([0, 1, []]);
});

const { "100,000 levels": _, ...APPLIED } = { ...ODD, "5,000 levels": `{"x":${nested(4999)}}` };

it.each(Object.entries(APPLIED))("still lets an unordered type apply an operation with %s", async (_, op) => {
  const type = defineJsonStore(definitionOf((state) => state.set("\ud800", JSON.parse(nested(200)))));
  const replica = new MemoryReplica(type, { author: "ann" });
  replica.submit({ op });
  expect(await jsonClient(type, replica.methods).read()).toBe(1);
});

it("stores an operation with 100 levels", async () => {
  const { submit, read } = storeOf((state, op) => state.set("😀", op));
  await submit({ x: JSON.parse(nested(99)) });
  expect(await read()).toBe(1);
});

it.each<[string, (state: JsonState) => unknown]>([
  ["half a character", (state) => state.set("\ud800", 1)],
  ["half a character", (state) => state.get("\ud800")],
  ["half a character", (state) => state.delete("\ud800")],
  ["half a character", (state) => state.entries("\ud800")],
  ["100 levels", (state) => state.set("a", JSON.parse(nested(101)))],
  ["100 levels", (state) => state.set("a", JSON.parse(nested(100_000)))],
])("refuses a use of the state, and speaks of %s (%#)", async (words, use) => {
  const { replica, submit, query } = storeOf((state) => void use(state));
  await expect(submit({})).rejects.toThrow(words);
  replica.submit({ op: "{}" });
  expect(await query("refusals", {})).toMatchObject([{ reason: expect.stringContaining(words) }]);
});

it("lists the schema's result, and no operation whose result is not JSON", async () => {
  const { replica, query } = storeOf(refuse, ({ text }) => ({ text: text!.slice(0, 1) }));
  for (const text of ["ab", "😀"]) replica.submit({ op: JSON.stringify({ text, extra: 1 }) });
  expect((await query("refusals", {})).map(({ op }) => op)).toEqual([{ text: "a" }]);
});

it("ends a page of refusals at 1 MiB, and goes on before its last id", async () => {
  const { replica, query } = storeOf(refuse);
  const op = JSON.stringify({ text: "x".repeat(600_000) });
  const ids = [1, 2, 3].map(() => toHex(replica.submit({ op }).op.id)).reverse();
  const page = async (filter: object) => (await query("refusals", filter)).map(({ id }) => id);
  expect([await page({}), await page({ before: ids[1] })]).toEqual([ids.slice(0, 2), ids.slice(2)]);
});

it("lists the refusals of one person, as they come and go", async () => {
  const { type } = storeOf((state, { needs, gives }) => {
    if (needs !== undefined && state.get(needs) === undefined) refuse();
    if (gives !== undefined) state.set(gives, true);
  });
  const ann = new MemoryReplica(type, { author: "ann", clock: 9n });
  const ben = new MemoryReplica(type, { author: "ben", clock: 1n });
  const [a, b] = ["a", "b"].map((needs) => ann.submit({ op: JSON.stringify({ needs }) }).op);
  const [person, first, second] = [a!.author, a!.id, b!.id].map((bytes) => toHex(bytes));
  const { query } = jsonClient(type, ann.methods);
  const hers = async (filter = {}) => (await query("refusals", { person, ...filter })).map(({ id }) => id);
  expect([await hers(), await hers({ before: second })]).toEqual([[second, first], [first]]);
  const his = ben.submit({ op: '{"needs":"c"}' }).op;
  ben.submit({ op: '{"gives":"b"}' });
  ann.pull(ben);
  expect([await hers(), await hers({ id: toHex(his.id) })]).toEqual([[first], []]);
  expect(ann.state.table("refusers").count()).toBe(2);
});
