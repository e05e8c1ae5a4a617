/** A keeper that is added again still has its old copy, which lacks those who have joined since. */
import { toHex } from "@lattice/model";
import { expect, it } from "vitest";
import { Mesh } from "../../../test/harness/nodes/mesh.ts";
import type { Device } from "../../../test/harness/nodes/device.ts";
import { readRecords } from "../src/index.ts";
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

it("takes a team back from an admin that it has never seen, with that admin's token", async () => {
  await using mesh = new Mesh();
  const { keeper, laptop } = await moved(mesh);
  const ben = await invited(mesh, laptop, "flat", "ben", "admin");
  await mesh.pass(5_000);
  await laptop.stop();
  await ben.client.store.addKeeper({ store: "flat", token: mesh.keeper().token({ account: "b" }) });
  expect(keeper.operator.accounts()).toContainEqual(expect.objectContaining({ account: "b", teamCount: 1 }));
  await mesh.pass(5_000);
  await mesh.keeper("next").stop();
  await write(ben, "flat", "later");
  await ben.stop();
  mesh.keeper("next").start();
  await laptop.start();
  await mesh.until(async () => (await read(laptop, "flat", "later")) === "v");
});

it("says so if the new token has no room for the team", async () => {
  await using mesh = new Mesh();
  const { laptop } = await moved(mesh);
  const ben = await invited(mesh, laptop, "flat", "ben", "admin");
  const token = mesh.keeper().token({ account: "b", teamCountMax: 1 });
  await ben.client.node.createTeam({ name: "diary", keeper: token });
  await expect(ben.client.store.addKeeper({ store: "flat", token })).rejects.toThrow(
    "the keeper is added with its old token: the keeper refuses: the account may have 1 team",
  );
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
  const guests = readRecords(mesh.keeper().directory, () => undefined).filter(({ isGuest }) => isGuest);
  expect(guests.map(({ hostlessMs, releasedMs }) => hostlessMs ?? releasedMs)).toEqual([undefined]);
  expect(await read(await recover("phone"), "diary", "of")).toBe("diary");
});
