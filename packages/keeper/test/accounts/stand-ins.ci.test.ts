/** Each device of an account can stand in for the first one, and for a keeper. */
import { toHex } from "@lattice/model";
import { expect, it } from "vitest";
import type { Device } from "../../../../test/harness/nodes/device.ts";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { allOf, getFile, put, putFile } from "../../../../test/harness/nodes/steps.ts";
import { started } from "../scene.ts";
import {
  accountOf,
  dataOf,
  devicesIn,
  findingsOf,
  founder,
  invited,
  linked,
  read,
  savePhrase,
  teamsOf,
} from "./account-scene.ts";

const DAY_MS = 86_400_000;
const PHOTO = new Uint8Array(3000).fill(7);

async function pair(mesh: Mesh) {
  const laptop = await started(mesh, "laptop");
  await createTeam(laptop, "flat");
  const phrase = await savePhrase(laptop);
  const desktop = await linked(mesh, laptop, "desktop");
  await copied(mesh, laptop, "desktop");
  return { laptop, desktop, phrase };
}

async function createTeam(device: Device, name: string): Promise<void> {
  await device.client.node.createTeam({ name });
  await put(dataOf(device, name), "of", name);
  await putFile(device.node, dataOf(device, name), "photo", PHOTO);
}

async function copiesOf(device: Device): Promise<string[]> {
  return (await accountOf(device)).devices.flatMap(({ name, hasEverything }) => (hasEverything ? name : []));
}

function copied(mesh: Mesh, device: Device, to: string): Promise<void> {
  return mesh.until(async () => expect(await copiesOf(device)).toContain(to), 120_000);
}

async function expectTeams(device: Device, ...teams: string[]): Promise<void> {
  expect(await teamsOf(device)).toEqual(teams.map((team) => `${team}: member`));
  for (const team of teams) {
    expect(await read(device, team, "of")).toBe(team);
    expect(await getFile(device.node, dataOf(device, team), "photo")).toEqual(PHOTO);
  }
}

it("a recovered device knows at once that the first has the team", async () => {
  await using mesh = new Mesh();
  const laptop = await started(mesh, "laptop");
  const desktop = await started(mesh, "desktop");
  await createTeam(laptop, "flat");
  const phrase = await savePhrase(laptop);
  const { token: link } = await laptop.client.node.linkDevice({});
  const { node } = desktop.client;
  const { account } = await node.recoverAccount({ phrase, keeper: link });
  expect(account!.teams[0]!.copies.map((key) => toHex(key))).toEqual([toHex(laptop.node.self)]);
});

it("replaces each dead device from the last one, by the phrase and a team's link", async () => {
  await using mesh = new Mesh();
  const { laptop, desktop, phrase } = await pair(mesh);
  const replace = async (from: Device, name: string): Promise<Device> => {
    const keeper = (await from.client.store.link({ store: "flat" })).link;
    const device = await started(mesh, name);
    expect((await device.client.node.recoverAccount({ phrase, keeper })).failures).toEqual([]);
    return device;
  };
  laptop.losePower();
  await createTeam(desktop, "work");
  const third = await replace(desktop, "third");
  await createTeam(third, "yard");
  await copied(mesh, desktop, "third");
  desktop.losePower();
  const fourth = await replace(third, "fourth");
  await copied(mesh, third, "fourth");
  for (const device of ["laptop", "desktop"]) {
    const plan = await fourth.client.node.removeFromAccount({ device, phrase, dryRun: true });
    const done = await fourth.client.node.removeFromAccount({
      device,
      phrase,
      keep: plan.devices.slice(1),
    });
    expect(done).toMatchObject({ devices: [device], failures: [] });
  }
  for (const team of ["flat", "work", "yard"]) expect(devicesIn(fourth, team)).toEqual(["fourth", "third"]);
  await copied(mesh, fourth, "third");
  expect((await accountOf(third)).warnings).toEqual([]);
  third.losePower();
  await expectTeams(fourth, "flat", "work", "yard");
});

it("brings two devices together that have only known a dead one", async () => {
  await using mesh = new Mesh();
  const { laptop, desktop, phrase } = await pair(mesh);
  await desktop.stop();
  const tablet = await linked(mesh, laptop, "tablet");
  laptop.losePower();
  mesh.cut(desktop, tablet);
  await desktop.start();
  await createTeam(desktop, "work");
  await createTeam(tablet, "yard");
  mesh.heal(desktop, tablet);
  await mesh.until(() => expectTeams(desktop, "flat", "work", "yard"), 300_000);
  expect((await accountOf(tablet)).warnings.join()).toMatch(/"work" is not on this device.*with the phrase/);
  await tablet.client.node.recoverAccount({ phrase });
  await expectTeams(tablet, "flat", "work", "yard");
});

it("counts a second device as a copy while it has everything, and warns only after a silent week", async () => {
  await using mesh = new Mesh();
  const { laptop, desktop } = await pair(mesh);
  await createTeam(laptop, "work");
  expect(await laptop.client.node.getAccount({})).toMatchObject({ saved: false, warnings: [] });
  await copied(mesh, laptop, "desktop");
  expect(findingsOf(laptop) + findingsOf(desktop)).toBe("");
  await desktop.stop();
  await put(dataOf(laptop, "work"), "late", "v");
  expect(await copiesOf(laptop)).toEqual([]);
  expect(await accountOf(laptop)).toMatchObject({
    teams: [{ copies: [desktop.self] }, { copies: [] }],
    warnings: [],
  });
  mesh.skip(8 * DAY_MS);
  const { teams, warnings } = await accountOf(laptop);
  expect([teams[0]!.copies, warnings[0]]).toEqual([[], expect.stringContaining("start another device")]);
  await desktop.start();
  await copied(mesh, laptop, "desktop");
  expect((await accountOf(laptop)).warnings).toEqual([]);
});

it("fetches private files too, and leaves a device its own choice", async () => {
  await using mesh = new Mesh();
  const { laptop, desktop } = await pair(mesh);
  const { store } = await (await laptop.node.account()).privateStore("core:kvstore");
  await putFile(laptop.node, store!, "photo", PHOTO);
  await copied(mesh, laptop, "desktop");
  await desktop.node.fetchModes.set(desktop.node.open("flat"), "on-demand");
  await putFile(laptop.node, dataOf(laptop, "flat"), "other", PHOTO.subarray(1));
  await mesh.pass(30_000);
  expect(await copiesOf(laptop)).toEqual([]);
});

it("begins to fetch files when a team loses its keeper", async () => {
  await using mesh = new Mesh();
  const { laptop } = await founder(mesh);
  const desktop = await linked(mesh, laptop, "desktop");
  await putFile(laptop.node, dataOf(laptop, "flat"), "photo", PHOTO);
  await mesh.pass(30_000);
  expect(await copiesOf(laptop)).toEqual([]);
  await desktop.client.store.removeKeeper({ store: "flat", keeper: toHex(mesh.keeper().self), force: true });
  await copied(mesh, laptop, "desktop");
});

it("is no longer saved when its keeper has been silent for seven days", async () => {
  await using mesh = new Mesh();
  const { laptop } = await founder(mesh);
  expect(await accountOf(laptop)).toMatchObject({ saved: true, keepers: [expect.any(String)] });
  mesh.cut(laptop, mesh.keeper());
  await laptop.start();
  mesh.skip(6 * DAY_MS);
  expect(await accountOf(laptop)).toMatchObject({ saved: true, warnings: [] });
  mesh.skip(DAY_MS);
  expect(await accountOf(laptop)).toMatchObject({
    saved: false,
    teams: [{ saved: false }],
    warnings: [expect.stringContaining("flat: no keeper has answered for 7 days")],
  });
  mesh.keeper("next").start();
  await laptop.client.store.addKeeper({ store: "flat", token: mesh.keeper("next").token() });
  await mesh.until(
    async () => expect(await accountOf(laptop)).toMatchObject({ saved: true, warnings: [] }),
    120_000,
  );
});

it("does not recover through a member that has left", async () => {
  await using mesh = new Mesh();
  const { laptop, phrase } = await pair(mesh);
  const ben = await invited(mesh, laptop, "flat", "ben");
  const { link: token } = await ben.client.store.link({ store: "flat" });
  await ben.client.node.leaveTeam({ team: "flat" });
  const next = await started(mesh, "next");
  await allOf(next.client.node.joinTeam({ token, phrase }));
  expect(devicesIn(ben, "flat")).not.toContain("next");
  expect(await read(next, "flat", "of")).toBe("flat");
});
