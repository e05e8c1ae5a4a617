/** The commands for people and their devices, on real nodes in this process. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryDirectory } from "../harness.ts";
import { PHRASE, RealNode } from "../real-node.ts";

/** The identity of the reader in exports/people.lattice. */
const SERVER_SEED = new Uint8Array(32).fill(7);

const AFTER_LAPTOP =
  /phone .*\n.* tablet +owner [^]*recovery phrases:[^]*former members:[^]*laptop.* removed/;

/** Adds a device to the team alone, as a program can. The device is then in no account. */
async function addDevice(member: RealNode, device: RealNode): Promise<void> {
  await device.answer(`team join ${(await member.client.store.addDevice({ store: "team" })).token}`);
}

/** Ann owns the store with a laptop and a phone, and Ben is a writer without a phrase. */
async function openTeam(): Promise<Record<"laptop" | "phone" | "ben", RealNode>> {
  const [laptop, phone, ben] = await Promise.all([
    RealNode.serving("laptop"),
    RealNode.serving("phone"),
    RealNode.serving("ben"),
  ]);
  await laptop.answer("account save --name ann --phrase");
  await laptop.answer("store create team");
  await ben.joinWithoutAccount(await laptop.answer("peer invite"));
  await addDevice(laptop, phone);
  for (const node of [phone, ben, laptop]) await node.answer("store sync");
  return { laptop, phone, ben };
}

test("lists show devices below their person, and completion offers people or own devices", async () => {
  const { laptop, phone } = await openTeam();
  const list = await laptop.answer("peer list");
  expect(list).toMatch(/^ {10}ann, 2 devices\n\w{8} {2}├─ laptop +owner .*\n\w{8} {2}└─ phone +owner /m);
  expect(list).toMatch(/^\w{8} {2}ben +writer /m);
  expect(await laptop.answer("node status")).toMatch(/^person +ann, with a recovery phrase$/m);
  expect((await laptop.answer("peer invites")).match(/\(for a device\)/g)).toHaveLength(1);
  expect((await phone.answer("__complete fish peer revoke ")).split("\n").sort()).toEqual([
    "ann\towner",
    "ben\twriter",
  ]);
  expect(await phone.answer("__complete fish account remove-device ")).toBe("laptop\towner");
  await laptop.answer("account rename anna");
  expect(await laptop.answer("peer list")).toContain("anna, 2 devices");
});

test("an older device needs the phrase to be removed, and --keep spares one that it has added", async () => {
  const { laptop, phone } = await openTeam();
  const tablet = await RealNode.serving("tablet");
  await addDevice(laptop, tablet);
  for (const node of [tablet, phone]) await node.answer("store sync");
  expect(await phone.refusal("peer revoke laptop --yes")).toContain('add "--phrase"');
  const mistyped = PHRASE.replace("sausage", "sausge");
  expect(
    await phone.refusal("peer revoke laptop --yes --phrase", { env: { LATTICE_PHRASE: mistyped } }),
  ).toContain('"sausage"');
  expect(await phone.answer("peer revoke laptop --phrase --dry-run")).not.toMatch(/^devices /m);
  const stolen = `peer revoke laptop --phrase --since ${new Date().toISOString()}`;
  expect(await phone.answer(`${stolen} --dry-run`)).toMatch(/^devices .*\n +ann \(/m);
  expect(await phone.refusal(stolen)).toContain("ann (tablet) will be removed too");
  await phone.answer(`${stolen} --keep tablet`);
  expect(await phone.answer("peer list")).toMatch(AFTER_LAPTOP);
});

test("a hand-over needs --yes and the phrase, and lets the new owner remove the old one", async () => {
  const { laptop, ben } = await openTeam();
  expect(await laptop.refusal("peer hand-over ben --phrase")).toContain("--yes");
  expect(await laptop.refusal("peer hand-over ben --yes")).toContain('add "--phrase"');
  expect(await laptop.answer("peer hand-over ben --phrase --dry-run")).toMatch(
    /^ben: writer -> owner\n[^]*you and all other owners would become admins/,
  );
  expect(await laptop.answer("peer hand-over ben --phrase --yes --wait ben")).toContain(
    "ben is the only owner; you and all other former owners are now admins",
  );
  expect(await ben.answer("peer revoke ann --yes --force")).toMatch(
    /^ann: admin -> not a member\ndevices +ann \(laptop\)\n +ann \(phone\)/,
  );
});

test("the doctor names an owner without a phrase, and a new phrase covers its store", async () => {
  const node = await RealNode.serving("laptop");
  // A program's store has no phrase.
  await node.client.store.create({ name: "old" });
  await (await RealNode.serving("ben")).answer(`team join ${await node.answer("peer invite")}`);
  expect((await node.run("node doctor")).out).toMatch(
    /store old .*only owner.*\n.*no recovery phrase.*"account link"/,
  );
  const file = join(temporaryDirectory(), "words");
  expect((await node.run(`account save --name ann --save-phrase ${file}`)).err).toContain(
    "in old, the phrase can remove only",
  );
  expect(readFileSync(file, "utf8").split(" ")).toHaveLength(12);
  expect(await node.answer("node status")).toMatch(/ann, with a recovery phrase$/m);
});

test("a backup and the phrase are enough to recover", async () => {
  const tablet = await RealNode.serving("tablet");
  await tablet.answer(`store import ${join(import.meta.dirname, "../exports/people.lattice")} --phrase`);
  await tablet.answer("put rose red");
  expect(await tablet.answer("list")).toBe("KEY   VALUE\nrose  red\nvine  green");
});

test("an export of level 3 imports, and its phrase still recovers", async () => {
  const [server, tablet] = await Promise.all([
    RealNode.serving("server", { seed: SERVER_SEED }),
    RealNode.serving("tablet"),
  ]);
  await server.answer(`store import ${join(import.meta.dirname, "../exports/people.lattice")}`);
  await tablet.answer(`team join ${await server.answer("peer link")} --phrase`);
  expect(await tablet.answer("list")).toBe("KEY   VALUE\nrose  white\nvine  green");
  expect(await tablet.answer("peer list")).toMatch(AFTER_LAPTOP);
  await tablet.answer("put rose red --wait server");
  expect(await server.answer("history rose")).toMatch(/ann \(tablet\) .* red\n.*ann \(laptop\) .* white/);
});
