/** The values that members with one version of a JSON type compare. */
import { defineJsonStore, jsonClient, type JsonStateReader } from "@lattice/store";
import { MemoryReplica } from "@lattice/testkit";
import { expect, it } from "vitest";

type Args = Record<string, string | number | boolean>;

/** The name of a type, the members of an enum, a list of one shape, or an object. */
type Shape = string | Set<string> | [Shape] | { [field: string]: Shape };

function issuesOf(shape: Shape, value: unknown, path: string[]): { message: string; path: string[] }[] {
  const issue = { message: "invalid", path };
  if (typeof shape === "string") return typeof value === shape ? [] : [issue];
  if (shape instanceof Set)
    return shape.has(value as string) ? [] : [Object.assign(issue, { values: [...shape] })];
  if (typeof value !== "object" || Array.isArray(value) !== Array.isArray(shape)) return [issue];
  return Object.entries(shape).flatMap(([key, part]) => issuesOf(part, (value as Args)[key], [...path, key]));
}

/** A Standard Schema for an object whose fields have these shapes. */
function objectOf(shapes: Record<string, Shape>) {
  const validate = (value: unknown) => {
    const issues = issuesOf(shapes, value, []);
    return issues.length > 0 ? { issues } : { value };
  };
  return { "~standard": { validate } };
}

async function answerOf(
  entries: Record<string, unknown>,
  types: Record<string, Shape>,
  read: (state: JsonStateReader, args: Args) => unknown,
): Promise<string[]> {
  const type = defineJsonStore({
    type: "test:samples",
    op: objectOf({}),
    apply: (state, op) => Object.entries(op as object).forEach(([key, value]) => state.set(key, value)),
    read: () => null,
    queries: { ask: { args: objectOf(types), read: (state, args) => read(state, args as Args) } },
  });
  const replica = new MemoryReplica(type, { author: "ann" });
  await jsonClient(type, replica.methods).submit(entries);
  return [...type.samples!(replica.state)].at(-1)!.answer.split("\n").slice(1);
}

it("asks a query with the keys of the first entries, and with their ends", async () => {
  const entries = { "player/ann": 3, "seat:14": 5 };
  const pointsOf = (state: JsonStateReader, { name }: Args): unknown => state.get(`player/${name}`);
  expect(await answerOf(entries, { name: "string" }, pointsOf)).toContain("3");
  const seatOf = (state: JsonStateReader, { seat, isExact }: Args): unknown =>
    isExact && state.get(`seat:${seat}`);
  expect(await answerOf(entries, { seat: "number", isExact: "boolean" }, seatOf)).toContain("5");
  expect(await answerOf(entries, {}, (state) => state.entries().length)).toEqual(["2"]);
});

it.each<[string, Shape, unknown]>([
  ["an enum", new Set(["open", "done"]), "open"],
  ["a list of texts", ["string"], ["ann"]],
  ["a list of numbers", ["number"], [1]],
  ["an object", { name: "string", side: new Set(["home"]) }, { name: "ann", side: "home" }],
])("asks a query whose argument is %s", async (_, field, value) => {
  const answers = await answerOf({ ann: 3 }, { field }, (_state, args) => args["field"]);
  expect(answers).toContain(JSON.stringify(value));
});

it("leaves out a query that fails, or that accepts none of the arguments", async () => {
  expect(await answerOf({ a: 1 }, {}, (state) => state.get("missing").field)).toEqual([]);
  expect(await answerOf({ a: 1 }, { filter: "bigint" }, () => 1)).toEqual([]);
});

it("stops a query that reads too much, even if it hides that", async () => {
  const endless = (state: JsonStateReader): unknown => {
    try {
      for (let key = "a"; ;) key = state.get(key);
    } catch {
      return "hidden";
    }
  };
  expect(await answerOf({ a: "b", b: "a" }, {}, endless)).toEqual([]);
});
