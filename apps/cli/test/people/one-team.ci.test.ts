/** The commands that act on one device, or in one team, beside an account. */
import { join } from "node:path";
import { toHex } from "@lattice/model";
import { expect, test } from "vitest";
import { temporaryDirectory } from "../harness.ts";
import { PHRASE, RealNode } from "../real-node.ts";

const NO_PHRASE = { env: { LATTICE_PHRASE: undefined } };

async function link(from: RealNode, name: string): Promise<RealNode> {
  const device = await RealNode.serving(name);
  await device.answer(`account join ${await from.answer("account link --no-wait")} --yes`);
  return device;
}

/** Ann owns the team with a laptop and a phone. */
async function openTeam(): Promise<Record<"laptop" | "phone", RealNode>> {
  const laptop = await RealNode.serving("laptop");
  await laptop.answer("account save --name ann --phrase");
  await laptop.answer("team create flat");
  return { laptop, phone: await link(laptop, "phone") };
}

/** A root from before the account, as a program makes it. */
async function createUnlisted({ runtime }: RealNode, name: string): Promise<void> {
  await runtime.node.createStore({ name, type: "core:kvstore", parent: undefined });
}

async function devicesIn(node: RealNode, store: string): Promise<string[]> {
  const { peers } = await node.client.store.listPeers({ store });
  return peers.map(({ person }) => person!.device).sort();
}

test("peer revoke removes one device by its name, and the account does not admit it again", async () => {
  const { laptop, phone } = await openTeam();
  const tablet = await link(phone, "tablet");
  await laptop.answer("store sync");
  expect(await phone.answer("peer list")).toMatch(/├─ laptop .*\(removing it needs the phrase\)\n/);
  expect(await laptop.refusal("peer revoke ann (phone) --since 1h")).toContain(
    "ann (tablet) will be removed too",
  );
  const { out, err } = await laptop.run("peer revoke phone --force");
  expect(out).toContain("ann (phone): owner -> not a member");
  expect(err).toContain("the device stays in your account");
  const key = toHex(tablet.runtime.node.self).slice(0, 8);
  await laptop.answer(`peer revoke ${key} --device --since 1h --yes --force`);

  await laptop.answer("account save");
  expect(await devicesIn(laptop, "flat")).toEqual(["laptop"]);
  expect((await laptop.client.node.getAccount({})).devices).toHaveLength(3);
});

test("team leave --this-device leaves the other devices in, and the account does not fetch the team again", async () => {
  const { laptop, phone } = await openTeam();
  expect(await phone.refusal("team leave flat")).toContain('all your devices leave "flat"');
  expect(await phone.refusal("team leave --this-device")).toContain('only this device leaves "flat"');
  expect((await phone.run("team leave --this-device --yes --phrase")).code).toBe(2);
  expect(await phone.answer("team leave --this-device --yes")).toContain("this node has left");
  await phone.answer("store delete flat --yes");
  await laptop.answer("account save");
  expect(await devicesIn(laptop, "flat")).toEqual(["laptop"]);
  expect((await phone.run("account status")).err).toContain('has deleted its copy of "flat"');
  expect(await phone.answer("store list")).not.toContain("flat");
  await phone.answer(`team join ${await laptop.answer("peer link")} --phrase`);
  expect(await devicesIn(phone, "flat")).toEqual(["laptop", "phone"]);
});

test("account link and account rename also cover the roots from before the account", async () => {
  const laptop = await RealNode.serving("laptop");
  await createUnlisted(laptop, "old");
  const paper = join(temporaryDirectory(), "paper");
  const phone = await RealNode.serving("phone");
  await phone.answer(
    `account join ${await laptop.answer(`account link --no-wait --save-phrase ${paper}`)} --yes`,
  );
  await createUnlisted(laptop, "unlisted");
  await laptop.answer("account rename anna");
  expect(await laptop.answer("peer list --team old")).toContain("anna, 2 devices");
  expect(await laptop.answer("peer list --team unlisted")).toMatch(/^\w{8} +anna +owner /m);
});

test("team join asks once for a phrase from before the account, which can then remove the device", async () => {
  const [ann, ben, next] = await Promise.all([
    RealNode.serving("ann"),
    RealNode.serving("ben"),
    RealNode.serving("next"),
  ]);
  await createUnlisted(ann, "plain");
  await ben.client.node.createPerson({ phrase: PHRASE, name: "ben", force: false });
  const invite = await ann.answer("peer invite");
  expect((await ben.run(`team join ${invite}`, NO_PHRASE)).err).toMatch(
    /"account save --force"\n.*--phrase-file/,
  );
  expect(JSON.parse(await ben.answer(`team join ${invite} --json`))).toMatchObject({ name: "plain" });
  await ben.answer(`team join ${invite}`, NO_PHRASE);
  expect(await ben.answer("team list")).toContain("plain");

  const teamLink = await ann.answer("peer link");
  expect((await next.run(`team join ${teamLink} --phrase --force`)).err).toContain('see "peer list"');
  await next.answer("peer revoke ben (ben) --phrase --force");
  expect(await devicesIn(next, "plain")).toEqual(["ann", "next"]);
});

test("store import --phrase recovers a copy that was imported without it", async () => {
  const tablet = await RealNode.serving("tablet");
  const backup = join(import.meta.dirname, "../exports/people.lattice");
  await tablet.answer(`store import ${backup}`);
  await tablet.answer(`store import ${backup} --phrase`);
  await tablet.answer("put rose red");
  expect(await tablet.answer("get rose")).toBe("red");
});
