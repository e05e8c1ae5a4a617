import { LocalDevice } from "@lattice/handle/host";
import type { Clock } from "@lattice/model";
import { expect, it } from "vitest";
import { Mesh } from "../../../../../test/harness/nodes/mesh.ts";
import { appOn, MESH_OPTIONS, titlesOf } from "../mesh-app.ts";

/** After this, a node opens its other teams by itself. */
const START_DELAY_MS = 400;

it("reads one team before it opens the others, and then syncs all", async () => {
  await using mesh = new Mesh(MESH_OPTIONS);
  const keeper = mesh.keeper();
  keeper.start();
  const before = await appOn(mesh, "ann");
  for (const name of ["one", "two", "three"]) {
    const team = await before.create({ name, token: keeper.token() });
    await team.tables.tasks.insert({ title: name });
    await team.close();
  }
  const resting = (clock: Clock): Clock => ({
    now: () => clock.now(),
    after: (ms, callback) => (ms === START_DELAY_MS ? () => {} : clock.after(ms, callback)),
  });
  const restart = async () => {
    await mesh.device("ann").stop();
    const node = await mesh.node("ann", {
      opensRootsLater: true,
      wrap: ({ clock }) => ({ clock: resting(clock) }),
    });
    const running = { node, close: async () => undefined };
    const device = new LocalDevice({ start: async () => running, erase: () => undefined });
    return { node, app: before.on({ device }) };
  };
  mesh.warnings.length = 0;

  const { node, app } = await restart();
  const team = (await app.resume({ store: "two" }))!;
  await mesh.pass(1_000);
  expect(node.livePeers()).toEqual([]);
  expect(await titlesOf(team)).toEqual(["two"]);
  expect(node.entries().flatMap((entry) => (entry.store ? node.storeName(entry) : []))).toEqual([
    "two",
    "app-tables",
  ]);
  await mesh.until(() => node.entries().every(({ store }) => store && node.livePeers(store).length === 1));

  const second = await restart();
  const { client } = (await second.app.resume({ store: "three" }))!.tablesStore;
  const written = client.insert({ table: "tasks", fields: "{}" });
  // A read waits behind a write, which needs all stores.
  await client.count({ table: "tasks" });
  expect(second.node.isStarting).toBe(false);
  await written;
  expect(await (await restart()).app.account.showPhrase()).toBeDefined();
  expect(await (await restart()).app.resume({ store: "none" })).toBeUndefined();

  // A command that names the team means the child with its tables.
  await restart();
  const tables = () => mesh.device("ann").client.dynamic.call({ store: "one", method: "Tables" });
  expect((await tables()).message).toEqual((await tables()).message);
  expect(mesh.warnings).toEqual([]);
});
