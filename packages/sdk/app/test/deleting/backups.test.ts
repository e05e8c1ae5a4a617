import { LocalDevice } from "@lattice/handle/host";
import { expect, it } from "vitest";
import { z } from "zod";
import { Mesh } from "../../../../../test/harness/nodes/mesh.ts";
import { defineApp, ref, table, type Team } from "../../src/index.ts";
import { settleReads } from "../../src/open-teams.ts";
import { MESH_OPTIONS } from "../mesh-app.ts";

const tables = {
  columns: table({ title: z.string() }),
  cards: table({ column: ref("columns", { onDelete: "cascade" }) }),
};
const app = defineApp({ tables, window: "30d" });
type Board = Team<typeof app.schema>;
type Node = Awaited<ReturnType<Mesh["node"]>>;

const { signal } = new AbortController();

async function exported(node: Node) {
  const { header, batches } = await node.exporter.begin(node.open("notes"), { acceptAhead: false, signal });
  const all = [];
  for await (const batch of batches) all.push(batch);
  return { header, batches: all };
}

async function imported({ importer }: Node, { header, batches }: Awaited<ReturnType<typeof exported>>) {
  importer.check(header);
  for (const batch of batches) await importer.add(header.stores[batch.storeIndex]!, batch, signal);
  await importer.finish(header);
}

function appOn(node: Node) {
  const running = { node, close: async () => undefined };
  return app.on({ device: new LocalDevice({ start: async () => running, erase: () => undefined }) });
}

async function scene(mesh: Mesh) {
  const keeper = mesh.keeper();
  keeper.start();
  const node = await mesh.node("ann");
  await node.setName("ann");
  const token = keeper.token({ account: "ann" });
  const phrase = await appOn(node).newPhrase();
  const ann = await appOn(node).create({ name: "notes", token, phrase });
  await ann.tables.columns.insert({ id: "todo", title: "To do" });
  await ann.confirmed();
  const ben = await appOn(await mesh.node("ben")).join(await ann.invite(), { name: "ben" });
  return { ann, ben, link: [mesh.device("ben"), mesh.device("ann"), keeper] as const };
}

async function shown(team: Board) {
  await settleReads(team);
  const { entries, end } = await team.activity().ready();
  return {
    cards: (await team.tables.cards.list()).map(({ id }) => id),
    count: (await team.tables.cards.totals().ready()).count,
    orphans: (await team.orphans.ready()).map(({ row, parent }) => `${row.id} in ${parent.row?.id}`),
    trash: (await team.tables.columns.trash().ready()).map(({ row, by }) => `${row.id} by ${by.name}`),
    activity: [...entries.map(({ by, action, id }) => `${by.name} ${action} ${id}`), end],
  };
}

const WANTED = {
  cards: ["late"],
  count: 1,
  orphans: ["late in todo"],
  trash: ["todo by ann"],
  activity: ["ben added late", "ann deleted todo", "ben added early", "ann added todo", "start"],
};

async function deleteAfterCard(mesh: Mesh, { ann, ben, link }: Awaited<ReturnType<typeof scene>>) {
  await ben.tables.cards.insert({ id: "early", column: "todo" });
  await mesh.until(async () => (await ann.tables.cards.count()) === 1);
  mesh.cut(...link);
  await ann.tables.columns.delete("todo");
  await mesh.pass(1000);
}

it("reports a row whose write reuses a number that the delete has seen, after a backup", async () => {
  await using mesh = new Mesh(MESH_OPTIONS);
  const world = await scene(mesh);
  const device = mesh.device("ben");
  await mesh.pass(10_000);
  await world.ben.close();
  await device.stop();
  const backup = device.disk.image();
  world.ben = (await appOn(await device.start()).resume())!;
  await deleteAfterCard(mesh, world);
  await world.ben.close();
  await device.stop();
  device.disk.restore(backup);
  const ben = (await appOn(await device.start()).resume())!;
  await ben.tables.cards.insert({ id: "late", column: "todo" });
  mesh.heal(...world.link);
  await mesh.pass(60_000);
  expect([await shown(world.ann), await shown(ben)]).toEqual([WANTED, WANTED]);
  await ben.tables.columns.restore("todo");
  expect(await shown(ben)).toMatchObject({ cards: ["early", "late"], orphans: [], trash: [] });
  await Promise.all([world.ann.close(), ben.close()]);
});

it.each([false, true])("shows the same after an import of a signed export; pruned: %s", async (isPruned) => {
  await using mesh = new Mesh(MESH_OPTIONS);
  const world = await scene(mesh);
  const { ann, ben } = world;
  const [his, hers, keeper] = world.link;
  await deleteAfterCard(mesh, world);
  await ben.tables.cards.insert({ id: "late", column: "todo" });
  await imported(hers.node, await exported(his.node));
  expect(await shown(ann)).toEqual(WANTED);
  if (isPruned) {
    mesh.skip(31 * 86_400_000);
    await ann.tablesStore.prune({ force: true });
  }
  const file = await exported(hers.node);
  await Promise.all([ann.close(), ben.close()]);
  mesh.cut(hers, keeper);
  hers.loseDisk();
  await imported(await hers.start(), file);
  const back = (await appOn(hers.node).resume())!;
  expect(await shown(back)).toEqual({ ...WANTED, ...(isPruned && { activity: ["checkpoint"] }) });
  await back.close();
});
