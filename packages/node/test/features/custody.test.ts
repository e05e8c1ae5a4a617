import type { Files } from "@lattice/files";
import { advice, adviceIn, LatticeError } from "@lattice/model";
import { expect, it } from "vitest";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { createRoot } from "../../../../test/harness/nodes/steps.ts";
import { checkFiles } from "../../src/index.ts";

it("errors from counting and checking files keep their advice", async () => {
  const remedy = advice("rebuild", "rebuild the store");
  const fail = () => Promise.reject(new LatticeError("failed-precondition", remedy));
  const nothing = async () => {};
  const files = { ifUsed: fail, add: nothing, drop: nothing, close: nothing } as unknown as Files;
  await using mesh = new Mesh();
  const node = await mesh.node("ann", { openFiles: () => files });
  const [part] = (await node.custody.report(await createRoot(node))).parts;
  expect(part!.filesProblem).toEqual(remedy);
  const { problems } = await checkFiles(files, part!, new AbortController().signal);
  expect(problems.flatMap(adviceIn)).toEqual(adviceIn(remedy));
});
