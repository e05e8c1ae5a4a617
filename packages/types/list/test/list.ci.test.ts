import { describeStore, fuzzRuns, MemoryReplica } from "@lattice/testkit";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { list, type ListsClient } from "../src/index.ts";
import { idsOf, itemId, listedItem } from "../src/items.ts";

type Replica = MemoryReplica<ListsClient>;

const name = "todo";
const bytes = (text: string) => new TextEncoder().encode(text);
const position = fc.constantFrom(Uint8Array.of(1), Uint8Array.of(1, 0), Uint8Array.of(2));
const value = fc.constantFrom(bytes("x"), bytes("y"));
const values = fc.array(value, { minLength: 1, maxLength: 2 });
const insertion = fc
  .record({ name: fc.constant(name), position, values })
  .map((insert) => ({ change: { oneofKind: "insert", insert } }));
/** Names any write, also one that the author has not seen. */
const change = fc
  .record({ kind: fc.constantFrom("set", "move", "remove"), pick: fc.nat(9), value, position })
  .map(({ kind, pick, ...fields }) => (_: Replica, world: readonly Uint8Array[]) => ({
    change: {
      oneofKind: kind,
      [kind]: { id: itemId(world[pick % world.length] ?? new Uint8Array(40), 0), ...fields },
    },
  }));
const call = fc.record({ name: fc.constant(name), index: fc.nat(1), to: fc.nat(1), value, values });

describeStore(list, {
  ops: fc.oneof(insertion, change),
  requests: Object.fromEntries(
    ["append", "insert", "set", "move", "remove", "watch"].map((each) => [each, call]),
  ),
  runs: 30,
});

function pair() {
  return [new MemoryReplica(list, { author: "ann" }), new MemoryReplica(list, { author: "ben" })] as const;
}

async function shown({ methods }: Replica): Promise<string[]> {
  const texts = [];
  let cursor: Uint8Array = bytes("");
  do {
    const { items, next } = await methods.list({ name, cursor });
    texts.push(...items.map((item) => new TextDecoder().decode(item.value)));
    cursor = next;
  } while (cursor.length > 0);
  return texts;
}

async function merged(ann: Replica, ben: Replica): Promise<string> {
  ann.pull(ben);
  ben.pull(ann);
  expect(await shown(ben)).toEqual(await shown(ann));
  return (await shown(ann)).join("");
}

async function pairWith(text: string) {
  const [ann, ben] = pair();
  await ann.methods.append({ name, values: text.split("").map(bytes) });
  ben.pull(ann);
  return [ann, ben] as const;
}

it("property: behaves like an array, also between items that two members have inserted concurrently", async () => {
  const step = fc.record({
    kind: fc.constantFrom("insert", "insert", "move", "set", "remove", "merge"),
    at: fc.nat(),
    to: fc.nat(),
  });
  await fc.assert(
    fc.asyncProperty(fc.array(step, { maxLength: 40 }), async (steps) => {
      const [ann, ben] = pair();
      for (const [count, { kind, at, to }] of steps.entries()) {
        const writer = count % 3 === 0 ? ben : ann;
        if (kind === "merge") await merged(ann, ben);
        const model = await shown(writer);
        const index = at % (model.length + Number(kind === "insert"));
        if (Number.isNaN(index)) continue;
        const texts = [`${count}a`, `${count}b`];
        const request = {
          name,
          index,
          to: to % model.length || 0,
          value: bytes(texts[0]!),
          values: texts.map(bytes),
        };
        if (kind !== "merge") await writer.methods[kind](request);
        if (kind === "insert") model.splice(index, 0, ...texts);
        if (kind === "move") model.splice(request.to, 0, ...model.splice(index, 1));
        if (kind === "set") model[index] = texts[0]!;
        if (kind === "remove") model.splice(index, 1);
        expect(await shown(writer)).toEqual(model);
      }
    }),
    fuzzRuns(60),
  );
});

describe("concurrent writes", () => {
  it("move an item once, and keep its new value", async () => {
    const [ann, ben] = await pairWith("abc");
    await ann.methods.set({ name, index: 0, value: bytes("A") });
    await ann.methods.move({ name, index: 0, to: 2 });
    await ben.methods.move({ name, index: 0, to: 1 });
    expect(await merged(ann, ben)).toBe("bcA");
  });

  it("keep an insertion beside removed items, of which nothing stays", async () => {
    const [ann, ben] = await pairWith("abc");
    await ann.methods.insert({ name, index: 2, values: [bytes("x")] });
    await ann.methods.set({ name, index: 1, value: bytes("B") });
    for (const index of [2, 1]) await ben.methods.remove({ name, index });
    expect(await merged(ann, ben)).toBe("ax");
    for (const index of [1, 0]) await ann.methods.remove({ name, index });
    expect(ann.state.dump()).toBe("");
  });

  it("do not mix the items of two insertions", async () => {
    const [ann, ben] = await pairWith("ab");
    await ann.methods.insert({ name, index: 1, values: ["1", "2"].map(bytes) });
    await ben.methods.insert({ name, index: 1, values: ["3", "4"].map(bytes) });
    expect(["a1234b", "a3412b"]).toContain(await merged(ann, ben));
  });
});

it.each([
  ["at the end", (count: number) => count + 2],
  ["at the start", () => 0],
  ["after one item", () => 1],
  ["after the last new item", (count: number) => count + 1],
])("places stay short for insertions %s", async (_, indexOf) => {
  const [ann] = await pairWith("ab");
  for (let count = 0; count < 300; count++)
    await ann.methods.insert({ name, index: indexOf(count), values: [bytes("x")] });
  const { reader } = ann.state;
  expect(
    Math.max(...Array.from(idsOf(reader, name), (id) => listedItem(reader, id).place.length)),
  ).toBeLessThan(56);
});

it("lists long lists in pages, and recreates them in order", async () => {
  const [ann, ben] = pair();
  const all = Array.from({ length: 1200 }, (_, at) => `${at}`);
  for (const part of [all.slice(0, 600), all.slice(600)])
    await ann.methods.append({ name, values: part.map(bytes) });
  for (const op of list.recreate!(ann.state.reader)) ben.submit(op);
  expect(await shown(ben)).toEqual(all);
  expect((await ben.methods.names({})).names).toEqual([name]);
});

it("says which indexes exist", async () => {
  const [ann] = await pairWith("ab");
  await expect(ann.methods.remove({ name, index: 2 })).rejects.toThrow("the last index is 1, not 2");
  await expect(ann.methods.remove({ name })).rejects.toThrow("give the index or the id");
  await expect(ann.methods.move({ name, index: 0, to: 2 })).rejects.toThrow("at most 1, not 2");
});

it("keeps its order when the hashes of its writes change", async () => {
  const [ann] = await pairWith("ab");
  for (const text of "XYZ") await ann.methods.insert({ name, index: 1, values: [bytes(text)] });
  for (let clock = 1n; clock < 20n; clock++) {
    const redated = new MemoryReplica(list, { author: "ann", clock });
    for (const { op } of ann.log) redated.submit(op.payload);
    expect((await shown(redated)).join("")).toBe("aZYXb");
  }
});

it("follows an insertion whose id has changed", async () => {
  const [ann, ben] = pair();
  await ann.methods.append({ name, values: ["a", "b"].map(bytes) });
  await ann.methods.remove({ name, index: 1 });
  const { op } = ben.submit(ann.log[0]!.op.payload);
  ben.submit(list.replaceIds!(ann.log[1]!.op.payload, () => op.id));
  expect(await shown(ben)).toEqual(["a"]);
});
