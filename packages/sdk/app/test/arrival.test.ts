/** What an app is told about rows that are on their way. */
import { memoryDevices } from "@lattice/handle/memory";
import { rows } from "@lattice/rows";
import { expect, it, onTestFinished } from "vitest";
import { defineApp } from "../src/index.ts";
import { inMemory } from "../src/memory.ts";
import { titles, tracker, valueWhen } from "./tracker.ts";

const pruned = defineApp({ ...tracker.schema, window: "30d" });

function devices(...names: string[]) {
  const network = memoryDevices(names, { types: [rows] });
  onTestFinished(() => network.close());
  return network;
}

it("a join ends only when the rows in and after a checkpoint are there", async () => {
  const [hers, his] = devices("ann", "ben").devices;
  const ann = await pruned.create("team", { device: hers! });
  await Promise.all(Array.from({ length: 500 }, (_, at) => ann.tables.issues.insert({ title: `${at}` })));
  await ann.tablesStore.erase();
  await ann.tables.issues.insert({ title: "later" });
  const ben = await pruned.join(await ann.invite({ page: undefined }), { device: his! });
  expect(await ben.tables.issues.count()).toBe(501);
});

it("a script that resumes waits until it is up to date", async () => {
  const network = devices("ann", "ben");
  const [hers, his] = network.devices;
  const ann = await pruned.create("team", { device: hers! });
  await ann.tables.issues.insert({ title: "first" });
  const invite = await ann.invite({ page: undefined });
  const root = await his!.join(invite, { type: rows });
  await root.synced();
  await root.close();
  network.part(his!);
  await ann.tables.issues.insert({ title: "second" });
  const ben = (await pruned.resume({ device: his! }))!;
  await expect(ben.synced({ wait: false })).rejects.toMatchObject({ code: "unavailable" });
  const syncing = ben.synced();
  network.join();
  await syncing;
  expect(titles(await ben.tables.issues.list())).toEqual(["first", "second"]);
});

it("the only owner cannot sign out while it leaves members behind", async () => {
  await using team = await inMemory(tracker, "ann", "ben");
  const [ann, ben] = team.members;
  await expect(ann.signOut()).rejects.toThrow("is the only owner of its team");
  await ann.store.handOver((await ann.members.ready()).find(({ name }) => name === "ben")!.key);
  await team.settled();
  await ann.signOut();
  await ben.invite({ page: undefined });
});

it("an admin is told of rows that a removal has missed, and keeps them", async () => {
  await using team = await inMemory(pruned, "ann", "ben", "cara");
  const [ann, ben, cara] = team.members;
  const member = (await ann.members.ready()).find(({ name }) => name === "ben")!;
  team.part(ann);
  await ben.tables.issues.insert({ title: "confirmed" });
  await ben.confirmed();
  await ann.remove(member, { force: true });
  await team.join();
  const { warnings } = await valueWhen(ann.status, (status) => status.warnings.length > 1);
  expect(warnings).toEqual([
    expect.stringContaining("not connected: cara"),
    expect.stringContaining("has cut 1 earlier write of ben"),
  ]);
  expect(await ann.keepWrites(member)).toBe(1);
  await team.settled();
  expect(titles(await cara.tables.issues.list())).toEqual(["confirmed"]);
  await valueWhen(ann.status, (status) => status.warnings.length === 0);
});
