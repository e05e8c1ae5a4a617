import { describeStore, MemoryReplica } from "@lattice/testkit";
import fc from "fast-check";
import { expect, it } from "vitest";
import { counter } from "../src/index.ts";

describeStore(counter, {
  ops: fc.record({ name: fc.constantFrom("a", "b"), delta: fc.bigInt({ min: -3n, max: 3n }) }),
});

it("no count is lost when two members change a counter concurrently", async () => {
  const [alice, bob] = ["alice", "bob"].map((author) => new MemoryReplica(counter, { author }));
  await alice!.methods.increment({ name: "votes", amount: 5n });
  await bob!.methods.decrement({ name: "votes" });
  alice!.pull(bob!);
  expect(await alice!.methods.get({ name: "votes" })).toEqual({ value: 4n });
});

it("a copy has the same counters", async () => {
  const [alice, copy] = ["alice", "copy"].map((author) => new MemoryReplica(counter, { author }));
  for (const name of ["even", "votes", "votes", "votes"]) await alice!.methods.increment({ name });
  await alice!.methods.decrement({ name: "even" });
  for (const op of counter.recreate!(alice!.state.reader)) copy!.submit(op as object);
  expect((await copy!.methods.list({})).counters).toEqual([
    { name: "even", value: 0n },
    { name: "votes", value: 3n },
  ]);
});
