import { toHex } from "@lattice/model";
import { Role } from "@lattice/systemstore";
import { expect, it } from "vitest";
import type { Device } from "../../../../test/harness/nodes/device.ts";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { allOf } from "../../../../test/harness/nodes/steps.ts";
import { moment, started } from "../scene.ts";
import {
  accountOf,
  createTeam,
  devicesIn,
  findingsOf,
  founder,
  invited,
  linked,
  read,
  savePhrase,
  teamsOf,
  write,
} from "./account-scene.ts";

async function admitToAccount(mesh: Mesh, thief: Device, { self: member }: Device) {
  const admit = { member, role: Role.READER, secretHash: new Uint8Array(0), name: "" };
  await thief.node.open("my-account").submitSystem({ oneofKind: "admit", admit });
  await mesh.pass(5_000);
}

it("removes a stolen device and what it has linked from all teams, and cuts its writes", async () => {
  await using mesh = new Mesh();
  const { laptop } = await founder(mesh, ["flat", "work"]);
  const phone = await linked(mesh, laptop, "phone");
  await write(phone, "flat", "honest");
  const sinceMs = await moment(mesh);
  await write(phone, "work", "of", "loot");
  const burner = await linked(mesh, phone, "burner");
  await createTeam(mesh, laptop, "club");
  expect(devicesIn(laptop, "club")).toHaveLength(3);
  const reply = await laptop.client.node.removeFromAccount({ device: "phone", sinceMs });
  expect(reply).toMatchObject({
    devices: ["phone", "burner"],
    failures: [],
    warnings: [expect.stringMatching(/^this cuts \d+ writes of .*phone/)],
  });
  for (const team of ["flat", "work", "club"]) expect(devicesIn(laptop, team)).toEqual(["laptop"]);
  expect([await read(laptop, "flat", "honest"), await read(laptop, "work", "of")]).toEqual(["v", "work"]);
  await createTeam(mesh, laptop, "secret");
  await mesh.pass(60_000);
  for (const thief of [phone, burner]) expect((await teamsOf(thief)).join()).not.toContain("secret");
  await burner.stop();
  await mesh.until(async () => (await accountOf(phone)).state === "ended");
  expect(findingsOf(laptop)).toBe("");
});

it("asks for the phrase in a team that the stolen device has created, and warns until that is done", async () => {
  await using mesh = new Mesh();
  const { laptop, phrase } = await founder(mesh);
  const phone = await linked(mesh, laptop, "phone");
  await createTeam(mesh, phone, "club");
  await mesh.until(async () => expect(await read(laptop, "club", "of")).toBe("club"));
  const sinceMs = await moment(mesh);
  await write(phone, "club", "of", "loot");
  expect(await laptop.client.node.removeFromAccount({ device: "phone", sinceMs })).toMatchObject({
    needsPhrase: true,
    failures: [expect.stringMatching(/^club: /)],
  });
  await mesh.pass(60_000);
  expect(findingsOf(laptop)).toMatch(/club: phone was removed from the account, but is still in this team/);
  // The time of the first attempt still holds.
  expect((await laptop.client.node.removeFromAccount({ device: "phone", phrase })).failures).toEqual([]);
  expect([devicesIn(laptop, "club"), await read(laptop, "club", "of"), findingsOf(laptop)]).toEqual([
    ["laptop"],
    "club",
    "",
  ]);
});

it("undoes what a thief of the oldest device has destroyed and removed", async () => {
  await using mesh = new Mesh();
  const { laptop, phrase, recover } = await founder(mesh, ["flat", "work"]);
  const phone = await linked(mesh, laptop, "phone");
  const sinceMs = await moment(mesh);
  await laptop.client.node.removeFromAccount({ device: "phone", force: true });
  await laptop.client.node.destroyTeam({ team: "work" });
  await createTeam(mesh, laptop, "bait");
  await laptop.client.store.destroy({ store: "my-account" });
  await mesh.pass(5_000);
  const tablet = await recover();
  expect(await accountOf(tablet)).toMatchObject({
    state: "ended",
    warnings: [expect.stringContaining("the account was deleted")],
  });
  expect(
    (await tablet.client.node.removeFromAccount({ device: "laptop", sinceMs, phrase, keep: ["phone"] }))
      .failures,
  ).toEqual([]);
  await mesh.pass(120_000);
  expect([await read(tablet, "work", "of"), devicesIn(tablet, "flat")]).toEqual([
    "work",
    ["phone", "tablet"],
  ]);
  expect(findingsOf(tablet)).toContain("a removed device has added this team");
  await mesh.until(async () => (await accountOf(phone)).state === "active", 600_000);
});

it("does not admit what a thief has linked to a team that has removed the thief", async () => {
  await using mesh = new Mesh();
  const { laptop } = await founder(mesh);
  const phone = await linked(mesh, laptop, "phone");
  await laptop.client.store.revokeDevice({ store: "flat", device: "phone" });
  expect(findingsOf(laptop)).toContain("phone was removed from this team, but gets all future teams");
  await mesh.pass(5_000);
  await expect(linked(mesh, phone, "burner")).rejects.toThrow("not done");
  await mesh.pass(120_000);
  expect(devicesIn(laptop, "flat")).toEqual(["laptop"]);
});

it("deletes an account: leaves the shared teams, and destroys the others", async () => {
  await using mesh = new Mesh();
  const { laptop, phrase: hers } = await founder(mesh);
  const ben = await invited(mesh, laptop, "flat", "ben");
  await createTeam(mesh, ben, "diary");
  const phrase = await savePhrase(ben);
  const phone = await linked(mesh, ben, "phone");
  await expect(laptop.client.node.deleteAccount({ phrase: hers })).rejects.toThrow('only owner of "flat"');
  expect(await ben.client.node.deleteAccount({ phrase })).toEqual({ warnings: [] });
  expect([ben.node.entries(), ben.node.hasAccount, ben.node.people.hasPhrase]).toEqual([[], false, false]);
  await mesh.pass(5_000);
  expect(devicesIn(laptop, "flat")).toEqual(["laptop"]);
  expect(await accountOf(phone)).toMatchObject({ state: "ended" });
  await phone.client.node.deleteAccount({});
  expect(phone.node.entries()).toEqual([]);
});

it("takes a stranger out of the account, but not out of its teams", async () => {
  await using mesh = new Mesh();
  const { laptop } = await founder(mesh);
  const phone = await linked(mesh, laptop, "phone");
  const ben = await invited(mesh, laptop, "flat", "ben");
  await admitToAccount(mesh, phone, ben);
  expect(findingsOf(laptop)).toContain("is not a device of its person");
  await laptop.client.node.removeFromAccount({ device: toHex(ben.self), force: true });
  expect([devicesIn(laptop, "flat"), findingsOf(laptop)]).toEqual([["ben", "laptop", "phone"], ""]);
});

it("leaves alone what a teammate has linked from a device that a thief writes into the account", async () => {
  await using mesh = new Mesh();
  const { laptop } = await founder(mesh);
  const phone = await linked(mesh, laptop, "phone");
  const ben = await invited(mesh, laptop, "flat", "ben");
  await savePhrase(ben);
  const old = await linked(mesh, ben, "old");
  const fresh = await linked(mesh, old, "new");
  const sinceMs = await moment(mesh);
  await write(old, "flat", "of", "honest");
  await (await old.node.account()).signOut(new AbortController().signal);
  await admitToAccount(mesh, phone, old);
  await laptop.client.node.removeFromAccount({ device: "phone", sinceMs, force: true });
  expect([devicesIn(laptop, "flat"), await read(laptop, "flat", "of")]).toEqual([
    ["ben", "laptop", "new"],
    "honest",
  ]);
  await write(fresh, "flat", "alive");
});

it("names the devices that only a team has, and keeps them on request", async () => {
  await using mesh = new Mesh();
  const { laptop, phrase, recover } = await founder(mesh);
  const { token } = await laptop.client.store.addDevice({ store: "flat" });
  await allOf((await started(mesh, "desktop")).client.node.join({ token }));
  await mesh.pass(5_000);
  const tablet = await recover();
  const request = { device: "laptop", phrase, force: true, sinceMs: BigInt(Math.floor(mesh.clock.now())) };
  expect((await tablet.client.node.removeFromAccount({ ...request, dryRun: true })).teams).toMatchObject([
    { removal: { devices: ["laptop", "desktop"] } },
  ]);
  await tablet.client.node.removeFromAccount({ ...request, keep: ["desktop"] });
  expect(devicesIn(tablet, "flat")).toEqual(["desktop", "tablet"]);
});

it("does not call an account saved whose keeper has none of its teams", async () => {
  await using mesh = new Mesh();
  const { laptop } = await founder(mesh);
  const ben = await invited(mesh, laptop, "flat", "ben");
  const phrase = await savePhrase(ben);
  expect((await accountOf(ben)).saved).toBe(true);
  await ben.client.node.leaveTeam({ team: "flat", phrase });
  expect((await accountOf(ben)).saved).toBe(false);
});
