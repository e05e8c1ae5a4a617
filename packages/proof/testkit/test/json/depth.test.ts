/** The limit on the depth of new operations and of the arguments of queries. */
import { defineJsonStore, jsonClient, type JsonState, type JsonStateReader } from "@lattice/store";
import { MemoryReplica } from "@lattice/testkit";
import { expect, it } from "vitest";

const TOO_DEEP = "it is nested more than 100 levels deep: make it flatter";
const textOf = (levels: number): string => `{"x":${"[".repeat(levels - 1)}${"]".repeat(levels - 1)}}`;
const opOf = (levels: number): object => JSON.parse(textOf(levels)) as object;
const copyOf = (value: unknown): unknown => (Array.isArray(value) ? value.map(copyOf) : value);
const descend = (): number => descend() + 1;

function storeOf(apply = (state: JsonState, op: object): void => state.set("op", op)) {
  const schema = {
    "~standard": { validate: (op: unknown) => ({ value: { x: copyOf((op as { x: unknown }).x) } }) },
  };
  const type = defineJsonStore({
    type: "test:depth",
    op: schema,
    apply,
    read: (state: JsonStateReader) => state.get("op"),
    queries: { echo: { args: schema, read: (_: unknown, args: unknown) => args } },
    recreate: (state: JsonStateReader) => [state.get("op") as object],
  });
  const replica = new MemoryReplica(type, { author: "ann" });
  return { type, replica, ...jsonClient(type, replica.methods) };
}

it("stores an operation with 100 levels", async () => {
  const { submit, read } = storeOf();
  await submit(opOf(100));
  expect(await read()).toEqual(opOf(100));
});

it.each([101, 7000, 200_000])("refuses %i levels before anything is written", async (levels) => {
  const { replica, submit, query, read } = storeOf();
  await expect(submit(opOf(levels))).rejects.toThrow(TOO_DEEP);
  await expect(replica.methods.submit({ op: textOf(levels) })).rejects.toThrow(TOO_DEEP);
  await expect(query("echo", opOf(levels))).rejects.toThrow(TOO_DEEP);
  expect([await read(), replica.refused.size]).toEqual([null, 0]);
});

it("copies a value that is deeper than a new operation may be", () => {
  const { type, replica } = storeOf();
  replica.submit({ op: textOf(500) });
  expect([...type.recreate!(replica.state.reader)]).toEqual([{ op: textOf(500) }]);
});

it("refuses an operation on which apply overflows the stack", async () => {
  await expect(storeOf(() => void descend()).submit(opOf(2))).rejects.toThrow("apply has run out of stack");
});
