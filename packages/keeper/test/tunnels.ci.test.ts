/** Members that reach each other only through their keeper. */
import type { Store } from "@lattice/kernel";
import type { Node } from "@lattice/node";
import { expect, it } from "vitest";
import { Mesh } from "../../../test/harness/nodes/mesh.ts";
import { createChild, get, put, share } from "../../../test/harness/nodes/steps.ts";
import type { Grant } from "../src/index.ts";
import { createTeam } from "./kept-team.ts";

const VALUE_BYTES = 200_000;

async function teamOf(mesh: Mesh, count: number, grant: Partial<Grant> = {}) {
  mesh.keeper().start();
  const nodes: Node[] = [];
  for (let at = 0; at < count; at++) {
    nodes.push(await mesh.node(`m${at}`));
    mesh.network.move(`m${at}`, { router: "symmetric" });
  }
  const [owner, ...others] = nodes as [Node, ...Node[]];
  const stores = [await createTeam(owner, mesh.keeper().token(grant))];
  await mesh.pass(3_000);
  for (const node of others) stores.push(await share(owner, stores[0]!, node));
  await mesh.pass(10_000);
  expect(owner.diagnosis.ofConnection(stores[0]!, others[0]!.self).route).toMatch(/^through keeper/);
  return { owner, others, stores };
}

function agree([first, ...others]: readonly Store[]): boolean {
  return others.every(({ log }) => log.head.setSum.equals(first!.log.head.setSum));
}

it.each([2, 3, 6])("a write travels once between the keeper and each of %i members", async (count) => {
  await using mesh = new Mesh();
  const { stores } = await teamOf(mesh, count);
  for (const store of stores) {
    const before = mesh.network.carriedBytes;
    await put(store, "k", mesh.random.bytes(VALUE_BYTES));
    await mesh.pass(500);
    expect(agree(stores)).toBe(true);
    await mesh.pass(4_000);
    expect(Math.floor((mesh.network.carriedBytes - before) / VALUE_BYTES)).toBe(count);
  }
});

it("members go on through the tunnel while their keeper is full", async () => {
  await using mesh = new Mesh();
  const { owner, others, stores } = await teamOf(mesh, 2, { quotaBytes: 1 << 20 });
  // A full keeper still takes some writes to the root.
  const hers = await createChild(owner, stores[0]!);
  await mesh.pass(5_000);
  const his = others[0]!.entries().find(({ store }) => store?.parent !== undefined)!.store!;
  for (let at = 0; at < 15; at++) await put(hers, `k${at}`, mesh.random.bytes(VALUE_BYTES));
  await mesh.until(() => agree([hers, his]));
  await mesh.pass(70_000);
  await put(hers, "last", "hers");
  await mesh.pass(100);
  expect(await get(his, "last")).toBe("hers");
  const [status] = await (await owner.keepers()).status(stores[0]!);
  expect(status!.lackedWriteCount).toBeGreaterThan(0);
});
