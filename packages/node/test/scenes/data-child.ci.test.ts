/** A root with a data child takes no data. Between whole nodes, in simulated time. */
import { kvstore, type KvStoreClient } from "@lattice/kvstore";
import { logstore } from "@lattice/logstore";
import { utf8 } from "@lattice/model";
import type { Methods } from "@lattice/store";
import { expect, it } from "vitest";
import { contentOf } from "../../../../test/harness/nodes/client-steps.ts";
import type { Device } from "../../../../test/harness/nodes/device.ts";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import type { Entry, NodeParts } from "../../src/index.ts";
import { found, TEAM } from "./scene.ts";

const ENTRY = { key: utf8("k"), value: utf8("v") };
const REFUSAL = { code: "failed-precondition", details: { block: "has-data-child", child: "team-data" } };

const inRoot = ({ node }: Device): Methods<KvStoreClient> =>
  node.open("team").methods as Methods<KvStoreClient>;

/** A node creates a data child as soon as its root lists it. This makes it lack one, as in the moment before. */
class Absence {
  readonly drop: (entry: Entry) => Promise<void>;

  constructor({ stores }: NodeParts) {
    this.drop = (entry) => stores.remove([entry]);
  }
}

it("refuses new data in the root, but applies synced data and changes of the members", async () => {
  await using mesh = new Mesh();
  const [ann, ben] = await found(mesh, ["writer"]);
  await ann.stop();
  await inRoot(ben).put(ENTRY);
  await ben.stop();
  await ann.start();
  const child = await ann.node.createStore({ name: "team-data", type: "", parent: ann.node.open("team") });
  await expect(inRoot(ann).put(ENTRY)).rejects.toMatchObject(REFUSAL);
  await ann.client.store.invite({ ...TEAM, role: "reader" });

  await ben.start();
  await mesh.pass(5_000);
  expect((await inRoot(ann).get({ key: ENTRY.key })).value).toEqual(ENTRY.value);
  expect(ann.node.dataChildOf(ann.node.resolve("team"))?.row.id).toEqual(child.row.id);
  expect(ann.node.open("team").status().blocks).toEqual([]);
});

it("refuses data on a node that has not fetched the child", async () => {
  await using mesh = new Mesh();
  const [ann, ben] = await found(mesh, ["writer"]);
  await ann.client.store.create({ name: "team-data", parent: "team" });
  await mesh.pass(3_000);
  const root = ben.node.resolve("team");
  await ben.node.service(Absence).drop(ben.node.dataChildOf(root)!);
  expect([ben.node.hasDataChild(root), ben.node.dataChildOf(root)]).toEqual([true, undefined]);
  await expect(inRoot(ben).put(ENTRY)).rejects.toMatchObject(REFUSAL);

  // A call by the name of the team creates the child, and does not fall to the root.
  await contentOf(ben, "team");
  expect(ben.node.dataChildOf(root)?.store?.isOpen).toBe(true);
});

it("takes data beside a child of another name or type", async () => {
  await using mesh = new Mesh({ types: [kvstore, logstore] });
  const [ann] = await found(mesh, []);
  await ann.client.store.create({ name: "notes", parent: "team" });
  await ann.client.store.create({ name: "team-data", parent: "team", type: logstore.type });
  await inRoot(ann).put(ENTRY);
  expect(ann.node.hasDataChild(ann.node.resolve("team"))).toBe(false);
});
