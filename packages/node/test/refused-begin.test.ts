import { LOG_TABLES } from "@lattice/kernel";
import { expect, it } from "vitest";
import { Mesh } from "../../../test/harness/nodes/mesh.ts";
import { createRoot } from "../../../test/harness/nodes/steps.ts";
import { RECONSIDER_MS } from "../src/limits.ts";

it("a store that cannot be created because the disk is full leaves nothing behind", async () => {
  await using mesh = new Mesh();
  const fullDisk = mesh.device("full").disk;
  fullDisk.setFault("full");
  const openLog = () => fullDisk.open("log", LOG_TABLES);
  const node = await mesh.node("ann", {
    wrap: ({ placeOf }) => ({ placeOf: (id) => ({ ...placeOf(id), openLog }) }),
  });
  await expect(createRoot(node)).rejects.toThrow("full");
  expect(node.entries()).toEqual([]);
  await mesh.pass(RECONSIDER_MS + 1_000);
  expect(node.entries()).toEqual([]);
});
