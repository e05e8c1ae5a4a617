import type { Store } from "@lattice/kernel";
import { kvstore } from "@lattice/kvstore";
import { jsonClient, type JsonClient } from "@lattice/store";
import { Role } from "@lattice/systemstore";
import { expect, it } from "vitest";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import {
  createChild,
  createRoot,
  invite,
  opened,
  redeem,
  share,
} from "../../../../test/harness/nodes/steps.ts";
import { versionedSeats, type Seats } from "../../../../test/harness/stores/versioned-seats.ts";
import { RECONSIDER_MS } from "../../src/limits.ts";

const [v1, v2, v3] = versionedSeats();
const seatsIn = (store: Store) => jsonClient(v3, (store as Store<JsonClient>).methods);

/** Ann is the admin of a store of version 1, and Ben is a writer. */
async function team(mesh: Mesh) {
  const nodes = {
    ann: await mesh.node("ann", { types: [v1] }),
    ben: await mesh.node("ben", { types: [v1] }),
  };
  const store = await createRoot(nodes.ann, "hall");
  await seatsIn(store).submit({ name: "early", count: 6 });
  await share(nodes.ann, store, nodes.ben);
  const restart = async (name: keyof typeof nodes, type: Seats): Promise<Store> => {
    await nodes[name].close();
    nodes[name] = await mesh.node(name, { types: [type] });
    return nodes[name].open("hall");
  };
  return { nodes, restart };
}

it("raises a store to each version that all members have reported", async () => {
  await using mesh = new Mesh();
  const { nodes, restart } = await team(mesh);
  const hers = await restart("ann", v3);
  await seatsIn(hers).submit({ name: "waiting", count: 5 });
  expect(await nodes.ann.sync(hers)).toMatchObject([{ same: true, error: "" }]);
  expect(hers.system.schemaNow()).toBe(1);

  const his = await restart("ben", v2);
  await mesh.until(() => his.system.schemaNow() === 2);
  await expect(seatsIn(hers).submit({ name: "five", count: 5 })).rejects.toThrow("at most 4 seats");
  await seatsIn(hers).submit({ name: "four", count: 4 });

  const last = await restart("ben", v3);
  await mesh.until(() => last.system.schemaNow() === 3);
  await nodes.ben.sync(last);
  expect(await seatsIn(last).read()).toEqual({ early: 6, waiting: 5, four: 4 });
});

it("raises a store whose members meet only a keeper", async () => {
  await using mesh = new Mesh();
  mesh.keeper().start();
  const start = (name: string, type: Seats) => mesh.node(name, { types: [kvstore, type] });
  const sync = (name: string) => mesh.device(name).client.store.sync({ store: "team" });
  const first = await start("ann", v1);
  const root = await createRoot(first, "team", { isEncrypted: true });
  await (await first.keepers()).add(root, { token: mesh.keeper().token() });
  await createChild(first, root, "hall", { type: v1.type });
  const token = await invite(first, root);
  await sync("ann");
  await first.close();

  const old = await start("ben", v1);
  await redeem(old, token);
  await opened(old, "hall");
  await sync("ben");
  await old.close();
  const waiting = await start("ann", v2);
  await sync("ann");
  expect(waiting.planUpgrade(waiting.open("hall"))).toMatchObject({
    schema: { from: 1, to: 2 },
    members: expect.arrayContaining([{ peer: old.self, readiness: "waiting" }]) as unknown[],
  });
  await waiting.close();

  const updated = await start("ben", v2);
  await sync("ben");
  await updated.close();
  const ann = await start("ann", v2);
  await mesh.until(() => ann.open("hall").system.schemaNow() === 2, 2 * RECONSIDER_MS);
});

it("pauses an old member after an upgrade, who keeps syncing and loses no offline write", async () => {
  await using mesh = new Mesh();
  const { nodes, restart } = await team(mesh);
  await nodes.ann.close();
  await seatsIn(nodes.ben.open("hall")).submit({ name: "offline", count: 6 });
  await nodes.ben.close();
  const hers = await restart("ann", v2);
  await nodes.ann.upgrade(hers);

  const old = await restart("ben", v1);
  await mesh.until(() => old.gate.find("needs-update") !== undefined);
  await expect(seatsIn(old).submit({ name: "late", count: 6 })).rejects.toMatchObject({
    code: "unsupported-schema",
  });
  await seatsIn(hers).submit({ name: "new", count: 4 });
  expect(await nodes.ann.sync(hers)).toMatchObject([{ same: true }]);
  expect(await seatsIn(old).read({ stale: true })).toEqual({ early: 6, offline: 6 });
  for (const store of [hers, await restart("ben", v2)])
    expect(await seatsIn(store).read()).toEqual({ early: 6, offline: 6, new: 4 });
});

it("does not raise the store of a sole member that only reads", async () => {
  await using mesh = new Mesh();
  const before = await mesh.node("ann", { types: [v1] });
  await createRoot(before, "hall");
  await before.close();
  const ann = await mesh.node("ann", { types: [v2] });
  await ann.migrate(ann.open("hall"));
  expect(ann.open("hall").system.schemaNow()).toBe(1);
});

it("derives one id for a child in all versions, and then raises it", async () => {
  await using mesh = new Mesh();
  const ann = await mesh.node("ann", { types: [kvstore, v1] });
  const ben = await mesh.node("ben", { types: [kvstore, v2] });
  const root = await createRoot(ann, "team");
  await share(ann, root, ben, Role.ADMIN);
  await ben.close();
  const wanted = { name: "seats", type: v1.type };
  const hers = await ann.ensureChild({ ...wanted, parent: root });
  await ann.close();
  const apart = await mesh.node("ben", { types: [kvstore, v2] });
  const his = await apart.ensureChild({ ...wanted, parent: apart.open("team") });
  expect([his.row.id, his.store!.system.schemaNow()]).toEqual([hers.row.id, 2]);
});
