import type { Store } from "@lattice/kernel";
import { kvstore } from "@lattice/kvstore";
import { defineOrderedStore } from "@lattice/store";
import { expect, it } from "vitest";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { createRoot, share } from "../../../../test/harness/nodes/steps.ts";

const RUN_COUNT = 1_200;

it("merges the writes of two nodes that were apart with one replay on each", async () => {
  let callCount = 0;
  const counter = defineOrderedStore({
    type: "test:counter",
    op: { "~standard": { validate: (value: unknown) => ({ value }) } },
    apply(state) {
      callCount += 1;
      state.set("count", (state.get("count") ?? 0) + 1);
    },
    read: (state): number => state.get("count") ?? 0,
  });
  await using mesh = new Mesh({ types: [kvstore, counter] });
  const ann = await mesh.node("ann");
  const ben = await mesh.node("ben");
  const hers = await createRoot(ann, "counter", { type: counter.type });
  const copies = [hers, await share(ann, hers, ben)];
  const write = (store: Store): Promise<unknown>[] =>
    Array.from({ length: 50 }, () => store.submit(counter.json.encode({})));
  mesh.cut(ann, ben);
  for (let count = 0; count < RUN_COUNT; count += 50) await Promise.all(copies.flatMap(write));
  callCount = 0;
  mesh.heal(ann, ben);
  const [outcome] = await ann.sync(hers);
  expect([outcome?.same, outcome?.error]).toEqual([true, ""]);
  for (const { state } of copies)
    expect(await state!.call("read", {})).toEqual({ value: `${2 * RUN_COUNT}` });
  expect(callCount).toBeLessThanOrEqual(copies.length * 2 * RUN_COUNT);
  expect(copies[0]!.state!.digest()).toEqual(copies[1]!.state!.digest());
});
