/** The work for one child store does not grow with the number of its siblings. */
import { expect, it, vi } from "vitest";
import { Mesh } from "../../../test/harness/nodes/mesh.ts";
import { createChild, createRoot, invite, opened, put, share } from "../../../test/harness/nodes/steps.ts";

it("a new child leaves its siblings alone, and a change of the members beside it does not", async () => {
  await using mesh = new Mesh();
  const ann = await mesh.node("ann");
  const ben = await mesh.node("ben");
  const root = await createRoot(ann, "team");
  await share(ann, root, ben);
  const siblings = [await createChild(ann, root, "first"), await opened(ben, "first")];
  await mesh.pass(2_000);
  const refoldCounts = (): number[] => siblings.map(({ replica }) => replica.projection.refoldCount);
  const before = refoldCounts();

  await createChild(ann, root, "second");
  await opened(ben, "second");
  await mesh.pass(2_000);
  expect(refoldCounts()).toEqual(before);

  await Promise.all([createChild(ann, root, "third"), invite(ann, root), createChild(ann, root, "fourth")]);
  await mesh.pass(2_000);
  expect(refoldCounts().map((count, at) => count > before[at]!)).toEqual([true, true]);
});

it("a report on a family reads nothing from the log of an idle child", async () => {
  await using mesh = new Mesh();
  const ann = await mesh.node("ann");
  const ben = await mesh.node("ben");
  const root = await createRoot(ann, "team");
  await share(ann, root, ben);
  const child = await createChild(ann, root, "idle");
  await put(child, "key", "value");
  await mesh.pass(10_000);
  await ann.custody.report(root);

  const reads = (["get", "chain", "tipsOf"] as const).map((name) => vi.spyOn(child.log, name));
  expect((await ann.custody.report(root)).unconfirmedCount).toBe(0);
  expect(reads.map(({ mock }) => mock.calls.length)).toEqual([0, 0, 0]);
});
