import { describeStore, MemoryReplica } from "@lattice/testkit";
import fc from "fast-check";
import { expect, it } from "vitest";
import { counter } from "../src/index.ts";

const name = "votes";
const names = fc.constantFrom("a", "ab");
const add = fc.constantFrom(1n, -1n, 2n ** 63n - 1n).map((amount) => ({ oneofKind: "add", add: amount }));

describeStore(counter, {
  ops: fc.record({
    name: names,
    change: fc.oneof(add, add, fc.constant({ oneofKind: "reset", reset: true })),
  }),
  requests: { watch: fc.record({ name: names }) },
  runs: 30,
});

function pair() {
  return [
    new MemoryReplica(counter, { author: "ann" }),
    new MemoryReplica(counter, { author: "ben" }),
  ] as const;
}

it("two concurrent resets take back each addition once, and keep a concurrent one", async () => {
  const [ann, ben] = pair();
  expect(await ann.methods.add({ name, amount: 5n })).toEqual({ value: 5n });
  ben.pull(ann);
  for (const each of [ann, ben]) await each.methods.reset({ name });
  await ann.methods.add({ name });
  ann.pull(ben);
  ben.pull(ann);
  for (const each of [ann, ben]) expect(await each.methods.get({ name })).toEqual({ value: 1n });
});

it("keeps no row after a reset, and recreates the others", async () => {
  const [ann, ben] = pair();
  await ann.methods.add({ name, amount: -3n });
  await ann.methods.add({ name: "vote", amount: 2n });
  for (const op of counter.recreate!(ann.state.reader)) ben.submit(op);
  await ben.methods.reset({ name: "vote" });
  expect((await ben.methods.list({})).counters).toEqual([{ name, value: -3n }]);
  await ben.methods.reset({ name });
  expect(ben.state.dump()).toBe("");
});

it("refuses an addition that would overflow", async () => {
  const [ann] = pair();
  await ann.methods.add({ name, amount: 2n ** 63n - 1n });
  await expect(ann.methods.add({ name })).rejects.toThrow("64 bits");
});
