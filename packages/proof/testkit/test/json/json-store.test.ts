import { defineJsonStore, Refusal, type JsonStoreDefinition } from "@lattice/store";
import { checkConvergence } from "../../src/store/order-checks.ts";
import { describeStore, MemoryReplica } from "@lattice/testkit";
import fc from "fast-check";
import { expect, it } from "vitest";
import { effort } from "../../../../../test/harness/effort.ts";

interface Op {
  readonly tag: string;
  readonly isRemoval?: boolean;
}

// oxlint-disable-next-line typescript/no-explicit-any -- It stands in for the schemas of all types here.
const validate = (value: any) =>
  typeof value?.tag === "string" ? { value } : { issues: [{ message: "no tag" }] };

/** A removal takes away the additions that its author has seen. */
const definition: JsonStoreDefinition<Op, Op, unknown> = {
  type: "test:tags",
  op: { "~standard": { validate } },
  tracksSeen: true,
  apply(state, { tag, isRemoval }, { id, hasSeen }) {
    if (tag === "") throw new Refusal("the tag is empty");
    state.set("", { ...state.get(""), [tag]: true });
    if (!isRemoval) return state.set(`tag:${id}`, tag);
    for (const [key, each] of state.entries("tag:"))
      if (each === tag && hasSeen(key.slice(4))) state.delete(key);
  },
  read: (state) => state.entries("tag:").map(([, tag]) => tag),
};
const tags = defineJsonStore(definition);
const ops = fc.record({ tag: fc.constantFrom("a", "b", "é", ""), isRemoval: fc.boolean() });

describeStore(tags, { ops, runs: effort(10, 100) });

it("finds an apply that depends on the order", async () => {
  const type = defineJsonStore({ ...definition, apply: (state, { tag }) => state.set("last", tag) });
  await expect(checkConvergence({ type, ops: ops.map(type.json.encode) })).rejects.toThrow("order");
});

it.each<[string, Partial<typeof definition>, string]>([
  ["invalid operation: no tag", {}, "{"],
  ["the tag is empty", {}, '{"tag":""}'],
  ["the state can hold only JSON", { apply: (state) => state.set("a", new Set()) }, '{"tag":"a"}'],
  ["the entry is too large", { apply: (state) => state.set("a".repeat(4096), 1) }, '{"tag":"a"}'],
])("writes nothing, and says: %s", async (message, more, op) => {
  const replica = new MemoryReplica(defineJsonStore({ ...definition, ...more }), { author: "ann" });
  await expect(replica.methods.submit({ op })).rejects.toThrow(`test:tags: ${message}`);
  expect(replica.log).toEqual([]);
});

it.each<[string, object, object, string | undefined]>([
  ["an unknown field", { tag: "a", color: "red" }, { tag: "a" }, "color"],
  ["one in a list", { tag: "a", of: [{ at: 1, by: 2 }] }, { tag: "a", of: [{ at: 1 }] }, "of.0.by"],
  ["an unknown field that is null", { tag: "a", color: null }, { tag: "a" }, undefined],
])("does not drop data of an operation: %s", async (_name, given, kept, field) => {
  const op = { "~standard": { validate: () => ({ value: kept as Op }) } };
  const replica = new MemoryReplica(defineJsonStore({ ...definition, op }), { author: "ann" });
  const written = replica.methods.submit({ op: JSON.stringify(given) });
  if (field === undefined) await written;
  else await expect(written).rejects.toThrow(`version 1 has no field "${field}"`);
  expect(replica.log).toHaveLength(field === undefined ? 1 : 0);
});

it("accepts a field that the schema renames", async () => {
  const renamed = (value: unknown) => {
    const { label, tag = label } = value as { label?: string; tag?: string };
    return validate({ tag });
  };
  const op = { "~standard": { validate: renamed } };
  const replica = new MemoryReplica(defineJsonStore({ ...definition, op }), { author: "ann" });
  await replica.methods.submit({ op: '{"label":"a"}' });
  expect(await replica.methods.read({})).toMatchObject({ value: '["a"]' });
});

it("keeps the validator's words out of the state", () => {
  const replica = new MemoryReplica(tags, { author: "ann" });
  replica.submit({ op: "{}" });
  expect([...replica.refused.values()]).toEqual(["the operation fails its schema"]);
});

it.each([":", "\0", "\f", "\\"])("replaces an id that follows %j in an operation", (separator) => {
  const about = (digit: string) => tags.json.encode({ tag: `of${separator}${digit.repeat(80)}` });
  expect(tags.replaceIds!(about("a"), (id) => id.map(() => 0xbb))).toEqual(about("b"));
});

it("gives each type a service of its own", () => {
  expect(tags.service.typeName).toBe("lattice.json.v1.JsonTestTags");
});

it("refuses a window without recreate", () => {
  expect(() => defineJsonStore({ ...definition, window: "30d" })).toThrow("define recreate");
});
