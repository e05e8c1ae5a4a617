/** A keeper that is added again still has its old copy, which lacks those who have joined since. */
import { toHex } from "@lattice/model";
import { keeperOp } from "@lattice/node/internal/keeper";
import { expect, it } from "vitest";
import { Mesh } from "../../../test/harness/nodes/mesh.ts";
import type { Device } from "../../../test/harness/nodes/device.ts";
import { accountOf, founder, invited, read, write } from "./accounts/account-scene.ts";

/** The team `flat` and its founder's account move from the first keeper to `next`. */
async function moved(mesh: Mesh) {
  const scene = await founder(mesh);
  const { laptop } = scene;
  mesh.keeper("next").start();
  await move(mesh, laptop, { from: "keeper", to: "next" });
  return scene;
}

async function move(mesh: Mesh, { client, node }: Device, { from, to }: { from: string; to: string }) {
  await client.store.addKeeper({ store: "flat", token: mesh.keeper(to).token() });
  await mesh.pass(5_000);
  await client.store.removeKeeper({ store: "flat", keeper: toHex(mesh.keeper(from).self) });
  await mesh.until(
    () => expect(node.keepersOf(node.open("my-account"))).toEqual([mesh.keeper(to).self]),
    60_000,
  );
}

/** Ben has become an admin since, and is the only one online. */
async function withNewAdmin(mesh: Mesh) {
  const { keeper, laptop } = await moved(mesh);
  const ben = await invited(mesh, laptop, "flat", "ben", "admin");
  await mesh.pass(5_000);
  await laptop.stop();
  const token = mesh.keeper().token({ account: "b", teamCountMax: 1 });
  return { keeper, laptop, ben, token, addAgain: () => ben.client.store.addKeeper({ store: "flat", token }) };
}

/** Ben's connection ends between his request and the first sync. */
async function cutWhileAdding(mesh: Mesh) {
  const scene = await withNewAdmin(mesh);
  const { ben, addAgain } = scene;
  const failure = addAgain().catch(String);
  while (ben.node.keepersOf(ben.node.open("flat")).length < 2) await mesh.pass(1);
  mesh.cut(ben, mesh.keeper());
  expect(await failure).toMatch(
    /the first sync has failed: .*; it may still use an older token: add it again$/,
  );
  return scene;
}

async function teamsOn(mesh: Mesh, name = "keeper"): Promise<string[]> {
  return (await mesh.keeper(name).site.records())
    .filter(({ isGuest }) => isGuest !== true)
    .map(({ grant, releasedMs }) => `${releasedMs === undefined ? "kept" : "released"} for ${grant.account}`);
}

it("takes a team back from an admin that it has never seen, with that admin's token", async () => {
  await using mesh = new Mesh();
  const { laptop, ben, addAgain } = await withNewAdmin(mesh);
  await addAgain();
  expect(await teamsOn(mesh)).toEqual(["kept for b"]);
  await mesh.pass(5_000);
  await mesh.keeper("next").stop();
  await write(ben, "flat", "later");
  await ben.stop();
  mesh.keeper("next").start();
  await laptop.start();
  await mesh.until(async () => (await read(laptop, "flat", "later")) === "v");
});

it("takes it back at the second attempt if its old customer is suspended and the root has grown much", async () => {
  await using mesh = new Mesh();
  const { keeper, ben, addAgain } = await cutWhileAdding(mesh);
  await keeper.operator.setSuspended("a", true);
  const store = toHex(ben.node.open("flat").id);
  for (let left = 600; left >= 0; left -= 1)
    await ben.client.store.setName({ store, name: `flat${left || ""}` });
  mesh.heal(ben, mesh.keeper());
  await mesh.pass(60_000);
  await addAgain();
  expect(await teamsOn(mesh)).toEqual(["kept for b"]);
});

it("takes the new token as advised, after an outage", async () => {
  await using mesh = new Mesh();
  const { ben, addAgain } = await cutWhileAdding(mesh);
  await mesh.pass(300_000);
  mesh.heal(ben, mesh.keeper());
  await addAgain();
  expect(await teamsOn(mesh)).toEqual(["kept for b"]);
});

it("keeps a later token when the admin whose first sync has failed comes back", async () => {
  await using mesh = new Mesh();
  const { laptop, ben } = await cutWhileAdding(mesh);
  await mesh.pass(5_000);
  await ben.stop();
  await laptop.start();
  await laptop.client.store.addKeeper({ store: "flat", token: mesh.keeper().token({ account: "c" }) });
  mesh.heal(ben, mesh.keeper());
  await ben.start();
  await mesh.pass(180_000);
  expect(ben.node.livePeers(ben.node.open("flat"))).toContainEqual(mesh.keeper().self);
  expect(await teamsOn(mesh)).toEqual(["kept for c"]);
});

it("does not take a team back as the guest of another, at its old customer's cost", async () => {
  await using mesh = new Mesh();
  const { ben } = await withNewAdmin(mesh);
  await ben.client.node.createTeam({ name: "club", keeper: mesh.keeper().token({ account: "c" }) });
  const choice = { token: mesh.keeper().address(), host: ben.node.open("club").genesisHash };
  await expect((await ben.node.keepers()).add(ben.node.open("flat"), choice)).rejects.toThrow(
    "does not know this device",
  );
  expect((await teamsOn(mesh)).sort()).toEqual(["kept for c", "released for a"]);
});

it("hears no later member that has shown no token, because it would not know of a revocation", async () => {
  await using mesh = new Mesh();
  const { ben } = await withNewAdmin(mesh);
  const root = ben.node.open("flat");
  const addresses = [mesh.network.places.addressOf("keeper")];
  await root.submitNote(keeperOp({ identity: mesh.keeper().self, addresses, isPresent: true }));
  await mesh.pass(120_000);
  expect(ben.node.livePeers(root)).toEqual([mesh.keeper("next").self]);
  expect(await teamsOn(mesh)).toEqual(["released for a"]);
});

it("takes an account back from a device that it has never seen, and keeps it as a guest", async () => {
  await using mesh = new Mesh();
  const { keeper, laptop, recover } = await moved(mesh);
  laptop.loseDisk();
  const tablet = await recover("tablet", mesh.keeper("next").address());
  await tablet.client.node.createTeam({ name: "diary", keeper: mesh.keeper().token() });
  await write(tablet, "diary", "of", "diary");
  await tablet.client.store.addKeeper({ store: "flat", token: mesh.keeper().token() });
  await tablet.client.store.removeKeeper({ store: "flat", keeper: toHex(mesh.keeper("next").self) });
  await mesh.pass(60_000);
  await mesh.keeper("next").stop();
  expect((await accountOf(tablet)).saved).toBe(true);
  tablet.loseDisk();
  await keeper.sweep();
  const guests = (await mesh.keeper().site.records()).filter(({ isGuest }) => isGuest);
  expect(guests.map(({ hostlessMs, releasedMs }) => hostlessMs ?? releasedMs)).toEqual([undefined]);
  expect(await read(await recover("phone"), "diary", "of")).toBe("diary");
});
