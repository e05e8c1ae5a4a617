/** The promises of docs/internals/guarantees.md that need a whole team. */
import { utf8 } from "@lattice/model";
import { admission, chainEndOf, signChain } from "@lattice/node/internal/people";
import { Role } from "@lattice/systemstore";
import { expect, it } from "vitest";
import { contentOf, put } from "../../../test/harness/nodes/client-steps.ts";
import { Mesh } from "../../../test/harness/nodes/mesh.ts";
import { createRoot, share } from "../../../test/harness/nodes/steps.ts";
import { founded, namesOn, onKeeper, TEAM } from "./scene.ts";

it("a changed write is not taken, although a later one of its author is signed", async () => {
  await using mesh = new Mesh();
  const ann = mesh.device("ann");
  const ben = mesh.device("ben");
  const own = await createRoot(await ann.start());
  const other = await share(ann.node, own, await ben.start());
  mesh.cut(ann, ben);
  await Promise.all(["a", "b"].map((key) => own.state!.call("put", { key: utf8(key), value: utf8("v") })));
  const ids = [...own.history.local.inIdOrder()].flat().map(({ id }) => id);
  const [first, last] = [...own.history.batchesOf(ids.slice(-2))].flatMap(({ items }) => items);
  const changed = first!.body.with(-1, first!.body.at(-1)! ^ 1);
  await other.ingest([{ body: changed, signature: first!.signature }, last!]);
  expect(await contentOf(ben)).toEqual({});
  await other.ingest([first!, last!]);
  expect(await contentOf(ben)).toEqual({ a: "v", b: "v" });
});

it("a keeper can neither write nor admit", async () => {
  await using mesh = new Mesh();
  const { ann } = await founded(mesh);
  const root = ann.node.open("team");
  const { signer } = mesh.keeper();
  const seat = { genesisHash: root.genesisHash, person: signer.publicKey, role: Role.READER };
  const write = { op: { oneofKind: "app", app: { schema: 1, payload: utf8("junk") } } } as const;
  const before = root.history.local.summary().count;
  const end = chainEndOf(root, signer.publicKey, mesh.clock.now());
  for (const step of [admission(signer, seat, {}), write])
    await root.ingest(signChain(signer, [step], { storeId: root.id, end }));
  expect([root.history.local.summary().count, await namesOn(ann)]).toEqual([before, ["ann"]]);
});

it("a write that is dated ahead loses against one whose author has seen it", async () => {
  await using mesh = new Mesh();
  const { ann, invite } = await founded(mesh);
  const ben = await invite("ben");
  ben.clock.jump(4 * 60_000);
  await put(ben, "k", "ahead");
  await mesh.until(async () => "k" in (await contentOf(ann)));
  await put(ann, "k", "later");
  await mesh.pass(2_000);
  expect([await contentOf(ann), await contentOf(ben)]).toEqual([{ k: "later" }, { k: "later" }]);
});

it("a wait for all after a removal ends only when the last member has it", async () => {
  await using mesh = new Mesh();
  const { ann, invite } = await founded(mesh);
  await invite("ben");
  const cara = await invite("cara");
  await cara.stop();
  await ann.client.store.revoke({ ...TEAM, member: "ben" });
  await onKeeper(ann);
  const wait = () => ann.client.store.wait({ ...TEAM, members: ["all"], timeoutMs: 20_000n });
  await expect(wait()).rejects.toThrow("cara");
  await cara.start();
  await wait();
  expect(await namesOn(cara)).toEqual(["ann", "cara"]);
});
