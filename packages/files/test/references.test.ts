import { utf8 } from "@lattice/model";
import { expect, it, onTestFinished, vi } from "vitest";
import { Mesh } from "../../../test/harness/nodes/mesh.ts";
import { createRoot, put, putFile } from "../../../test/harness/nodes/steps.ts";
import { referencesOf } from "../src/references.ts";

it("only a write that changes the references to files makes the node list them again", async () => {
  await using mesh = new Mesh();
  const node = await mesh.node("ann");
  const store = await createRoot(node);
  const references = referencesOf(store);
  expect(references().size).toBe(0);
  const file = await putFile(node, store, "photo", utf8("content"));
  expect([...references().values()]).toEqual([{ file, names: [utf8("photo")] }]);

  await put(store, "note", "text");
  const spy = vi.spyOn(store.type.files!, "inState");
  onTestFinished(() => spy.mockRestore());
  expect(references().size).toBe(1);
  expect(spy).not.toHaveBeenCalled();
  await put(store, "photo", "text");
  expect(references().size).toBe(0);
});
