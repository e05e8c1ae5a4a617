/** A row of the list of members has one state, which claims no more than this node knows. */
import { expect, it } from "vitest";
import { Mesh } from "../../../test/harness/nodes/mesh.ts";
import { createRoot, share } from "../../../test/harness/nodes/steps.ts";

it("calls a member neither online nor offline while only another member reports it", async () => {
  await using mesh = new Mesh();
  const ann = await mesh.node("ann");
  const ben = await mesh.node("ben");
  const cara = await mesh.node("cara");
  const root = await createRoot(ann);
  for (const [name, node] of Object.entries({ ben, cara })) {
    await share(ann, root, node);
    await node.setName(name);
  }
  await mesh.pass(3_000);
  const rowOfBen = async (): Promise<string> => {
    const { peers } = await mesh.device("ann").client.store.listPeers({ store: root.system.name() });
    const { route, copy } = peers.find(({ name }) => name === "ben")!;
    return `${route}; ${copy}`;
  };

  // Cara's report outlasts Ben's node, until she notices that it is gone.
  mesh.cut(ann, ben);
  await mesh.until(async () => expect(await rowOfBen()).toMatch(/^unreachable, last seen by cara, /));
  expect(await rowOfBen()).not.toMatch(/online|offline/);
  await mesh.device("ben").stop();
  await mesh.until(async () => expect(await rowOfBen()).toMatch(/^offline, .*; has everything, last seen/));
});
