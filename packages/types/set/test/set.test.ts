import { describeStore, MemoryReplica } from "@lattice/testkit";
import fc from "fast-check";
import { expect, it } from "vitest";
import { set, setV1 } from "../src/index.ts";

const name = "tags";
const names = fc.constantFrom("a", "ab");
const elements = fc.array(fc.constantFrom("x", "xy", "\uFEFFx"), { minLength: 1, maxLength: 2 });

describeStore(set, {
  ops: fc.record({ kind: fc.constantFrom(1, 1, 2, 3), name: names, elements }),
  requests: {
    add: fc.record({ name: names, elements }),
    remove: fc.record({ name: names, elements }),
    watch: fc.record({ name: names }),
  },
  runs: 30,
});

function pair() {
  return [new MemoryReplica(set, { author: "ann" }), new MemoryReplica(set, { author: "ben" })] as const;
}

it.each(["remove", "clear"] as const)("a concurrent addition survives a later %s", async (method) => {
  const [ann, ben] = pair();
  await ann.methods.add({ name, elements: ["red", "blue"] });
  ben.pull(ann);
  await ann.methods.add({ name, elements: ["red"] });
  for (let count = 0; count < 3; count++) await ben.methods[method]({ name, elements: ["red", "blue"] });
  ann.pull(ben);
  ben.pull(ann);
  for (const each of [ann, ben]) expect((await each.methods.list({ name })).elements).toEqual(["red"]);
});

it("keeps one row for an element that is added again, and none for a removed one", async () => {
  const [ann] = pair();
  for (let count = 0; count < 5; count++) await ann.methods.add({ name, elements: ["red"] });
  expect(ann.state.reader.table("additions").count()).toBe(1);
  await ann.methods.remove({ name, elements: ["red"] });
  expect(ann.state.reader.table("additions").count()).toBe(0);
  expect(await ann.methods.has({ name, element: "red" })).toEqual({ has: false });
});

it("lists long sets in pages, and recreates them", async () => {
  const [ann, ben] = pair();
  const all = Array.from({ length: 1500 }, (_, at) => `${at}`).sort();
  for (const part of [all.slice(0, 800), all.slice(800)]) await ann.methods.add({ name, elements: part });
  await ann.methods.add({ name: "tag", elements: ["other"] });
  for (const op of set.recreate!(ann.state.reader)) ben.submit(op);
  const first = await ben.methods.list({ name });
  const second = await ben.methods.list({ name, cursor: first.next });
  expect([[...first.elements, ...second.elements], second.next.length]).toEqual([all, 0]);
  expect((await ben.methods.names({})).names).toEqual(["tag", "tags"]);
});

it("shows a set and its changes to a watcher", async () => {
  const [ann] = pair();
  const { ADDED, READY, REMOVED } = setV1.WatchEvent_Kind;
  await ann.methods.add({ name, elements: ["red"] });
  const events = [];
  for await (const { kind, element } of ann.methods.watch({ name })) {
    events.push([kind, element]);
    if (kind === REMOVED) break;
    if (kind === READY) await ann.methods.clear({ name });
  }
  expect(events).toEqual([
    [ADDED, "red"],
    [READY, ""],
    [REMOVED, "red"],
  ]);
});
