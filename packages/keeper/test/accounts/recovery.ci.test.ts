import { expect, it } from "vitest";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { join } from "../../../../test/harness/nodes/client-steps.ts";
import { get, put } from "../../../../test/harness/nodes/steps.ts";
import { backUpKeeper, founded, onKeeper, started } from "../scene.ts";
import {
  accountOf,
  createTeam,
  founder,
  invited,
  linked,
  read,
  savePhrase,
  teamsOf,
  write,
} from "./account-scene.ts";

it("brings back all teams with the phrase and the keeper's address, also one that the person has only joined", async () => {
  await using mesh = new Mesh();
  const { laptop, recover } = await founder(mesh, ["flat", "work"]);
  const ben = await invited(mesh, laptop, "flat", "ben");
  const phrase = await savePhrase(ben);
  expect((await accountOf(ben)).saved).toBe(true);
  for (const each of [laptop, ben]) each.loseDisk();
  const tablet = await recover();
  expect([await read(tablet, "flat", "of"), await read(tablet, "work", "of")]).toEqual(["flat", "work"]);
  const again = await started(mesh, "ben again");
  await again.client.node.recoverAccount({ phrase, keeper: mesh.keeper().address() });
  await write(again, "flat", "back");
  expect(await accountOf(again)).toMatchObject({ saved: true, teams: [{ name: "flat", role: "writer" }] });
});

it("ends a page's first join before the keeper has the account, but not the confirmation of its phrase", async () => {
  await using mesh = new Mesh();
  const { laptop } = await founder(mesh);
  const ben = await started(mesh, "ben");
  class AsPage {
    readonly transport: object;
    constructor({ transport }: { transport: object }) {
      this.transport = Object.assign(transport, { isPage: true });
    }
  }
  ben.node.service(AsPage);
  await invited(mesh, laptop, "flat", ben);
  expect(ben.node.livePeers((await ben.node.account()).open())).toEqual([]);
  const phrase = await savePhrase(ben);
  ben.loseDisk();
  const again = await started(mesh, "ben again");
  await again.client.node.recoverAccount({ phrase, keeper: mesh.keeper().address() });
  expect(await read(again, "flat", "of")).toBe("flat");
});

it("names the team whose keeper is down, brings the others back, and finishes later", async () => {
  await using mesh = new Mesh();
  const { laptop, phrase } = await founder(mesh);
  mesh.keeper("other").start();
  await laptop.client.node.createTeam({ name: "work", keeper: mesh.keeper("other").token() });
  laptop.loseDisk();
  await mesh.keeper("other").stop();
  const tablet = await started(mesh, "tablet");
  const { failures } = await tablet.client.node.recoverAccount({ phrase, keeper: mesh.keeper().address() });
  expect(failures).toEqual([expect.stringMatching(/^work: /)]);
  expect(await teamsOf(tablet)).toEqual(["flat: member", "work: missing"]);
  mesh.keeper("other").start();
  expect((await tablet.client.node.recoverAccount({ phrase })).failures).toEqual([]);
  expect(await teamsOf(tablet)).toEqual(["flat: member", "work: member"]);
});

it("returns to a keeper whose backup lacks a theft, and the thief does not", async () => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  const { laptop, phrase, recover } = await founder(mesh);
  const restore = await backUpKeeper(mesh, { keepsBars: true });
  const burner = await linked(mesh, laptop, "burner");
  const tablet = await recover();
  await Promise.all([laptop.stop(), burner.stop()]);
  const sinceMs = BigInt(Math.floor(mesh.clock.now()));
  await tablet.client.node.removeFromAccount({ device: "laptop", phrase, sinceMs, force: true });
  await tablet.stop();
  await restore();
  await Promise.all([laptop.start(), burner.start()]);
  await mesh.pass(120_000);
  for (const { node } of [laptop, burner])
    expect(node.livePeers(node.open("flat"))).not.toContainEqual(mesh.keeper().self);
  await Promise.all([laptop.stop(), burner.stop(), tablet.start()]);
  await mesh.until(async () => (await accountOf(tablet)).saved, 180_000);
});

it("asks ever more rarely if a keeper takes the request for the account, but refuses the device", async () => {
  await using mesh = new Mesh({ hasKeeperDirectories: true });
  const { laptop } = await founder(mesh);
  const phone = await linked(mesh, laptop, "phone");
  const restore = await backUpKeeper(mesh, { keepsBars: true });
  await phone.stop();
  await laptop.client.store.revokeDevice({ store: "my-account", device: "phone", force: true });
  await mesh.pass(5_000);
  await laptop.stop();
  await restore();
  await phone.start();
  const before = mesh.network.dialCount;
  await mesh.pass(20_000);
  expect(phone.node.livePeers(phone.node.open("flat"))).toEqual([mesh.keeper().self]);
  expect(mesh.network.dialCount - before).toBeLessThan(100);
  expect((await accountOf(phone)).saved).toBe(false);
});

it("tells a user of the released commands about the link, until the account is saved", async () => {
  await using mesh = new Mesh();
  const { ann, phrase } = await founded(mesh);
  const reminders = async () =>
    (await ann.client.node.attention({})).concerns.filter(({ kind }) => kind === "recovery-link");
  expect(await reminders()).toEqual([]);
  mesh.keeper("next").start();
  const added = await ann.client.store.addKeeper({ store: "team", token: mesh.keeper("next").token() });
  await mesh.pass(5_000);
  const removed = await ann.client.store.removeKeeper({
    store: "team",
    keeper: Buffer.from(mesh.keeper().self).toString("hex"),
  });
  expect([added.reminder, removed.reminder]).toEqual([
    undefined,
    expect.stringContaining("leads to none of the present keepers"),
  ]);
  expect(await reminders()).toMatchObject([{ verdict: "warning" }]);
  await expect(createTeam(mesh, ann, "flat")).rejects.toThrow("has a recovery phrase already");
  await expect(ann.client.node.saveAccount(await ann.client.node.newPhrase({}))).rejects.toThrow(
    "covers none",
  );
  await put(ann.node.open("notes"), "k", "v");
  expect(await ann.client.node.saveAccount({ phrase })).toMatchObject({ phraseSaved: true, warnings: [] });
  await onKeeper(ann);
  expect(await reminders()).toEqual([]);
  ann.loseDisk();
  const tablet = await started(mesh, "tablet");
  await tablet.client.node.recoverAccount({ phrase, keeper: mesh.keeper("next").address() });
  expect(await get(tablet.node.open("notes"), "k")).toBe("v");
});

it("merges the copies of one account that two devices have founded apart", async () => {
  await using mesh = new Mesh();
  const { ann, phrase } = await founded(mesh);
  const phone = await started(mesh, "phone");
  await join(phone, (await ann.client.store.addDevice({ store: "team" })).token);
  await mesh.pass(5_000);
  for (const each of [ann, phone]) mesh.cut(each, mesh.keeper());
  await Promise.all([ann, phone].map(({ client }) => client.node.saveAccount({ phrase, force: true })));
  for (const each of [ann, phone]) mesh.heal(each, mesh.keeper());
  for (const each of [ann, phone])
    await mesh.until(
      async () => expect(await accountOf(each)).toMatchObject({ devices: [{}, {}], saved: true }),
      600_000,
    );
  await createTeam(mesh, phone, "flat");
  await mesh.until(async () => expect(await read(ann, "flat", "of")).toBe("flat"), 60_000);
});
