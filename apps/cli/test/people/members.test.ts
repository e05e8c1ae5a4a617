/** The commands for people and their devices, on real nodes in this process. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { toHex } from "@lattice/model";
import { openRuntime, type Runtime } from "@lattice/runtime";
import { putIdentity } from "@lattice/runtime/identity";
import { expect, onTestFinished, test } from "vitest";
import { until } from "../../../../test/harness/until.ts";
import { systemNodeAccess } from "../../src/node-access.ts";
import { COMMAND_WORDING } from "../../src/print/wording.ts";
import { run, temporaryDirectory, type Result } from "../harness.ts";

/** The phrase of the person in exports/people.lattice. It is a test vector of BIP 39. */
const PHRASE = "legal winner thank year wave sausage worth useful legal winner thank yellow";
/** The identity of the reader in that export. */
const SERVER_SEED = new Uint8Array(32).fill(7);

async function openNode(name: string, seed?: Uint8Array): Promise<Runtime> {
  const [dataDirectory, listen] = [temporaryDirectory(), [{ host: "127.0.0.1" }]];
  if (seed !== undefined) putIdentity(dataDirectory, seed);
  const node = await openRuntime({ dataDirectory, listen, wording: COMMAND_WORDING });
  onTestFinished(() => node.close());
  await node.client.node.setName({ name });
  return node;
}

function lattice({ dataDirectory }: Runtime, line: string, phrase = PHRASE): Promise<Result> {
  const env = { LATTICE_DATA: dataDirectory, LATTICE_PHRASE: phrase };
  return run(line.split(/ (?!\()/), { access: systemNodeAccess, env });
}

async function answer(node: Runtime, line: string): Promise<string> {
  const { code, out, err } = await lattice(node, line);
  expect(code, err).toBe(0);
  return out.trimEnd();
}

async function refusal(node: Runtime, line: string, phrase?: string): Promise<string> {
  const { code, out, err } = await lattice(node, line, phrase);
  expect(code, out).toBe(1);
  return err;
}

/** Ann owns the store with a laptop and a phone, and Ben is a writer. */
async function openTeam(): Promise<Record<"laptop" | "phone" | "ben", Runtime>> {
  const [laptop, phone, ben] = await Promise.all([openNode("laptop"), openNode("phone"), openNode("ben")]);
  await answer(laptop, "person create ann --phrase");
  await answer(laptop, "store create team");
  await answer(ben, `join ${await answer(laptop, "peer invite")}`);
  await answer(phone, `join ${await answer(laptop, "device add")}`);
  for (const node of [phone, ben, laptop]) await answer(node, "store sync");
  return { laptop, phone, ben };
}

test("lists show devices below their person, and completion offers people or own devices", async () => {
  const { laptop, phone } = await openTeam();
  const list = await answer(laptop, "peer list");
  expect(list).toMatch(/^ {10}ann, 2 devices\n\w{8} {2}├─ laptop +owner .*\n\w{8} {2}└─ phone +owner /m);
  expect(list).toMatch(/^\w{8} {2}ben +writer /m);
  expect(await answer(laptop, "node status")).toMatch(/^person +ann, with a recovery phrase$/m);
  expect((await answer(laptop, "peer invites")).match(/\(for a device\)/g)).toHaveLength(1);
  expect((await answer(phone, "__complete fish peer revoke ")).split("\n").sort()).toEqual([
    "ann\towner",
    "ben\twriter",
  ]);
  expect(await answer(phone, "__complete fish device remove ")).toBe("laptop\towner");
  await answer(laptop, "person rename anna");
  expect(await answer(laptop, "peer list")).toContain("anna, 2 devices");
});

test("an older device needs the phrase to be removed, and --keep spares one that it has added", async () => {
  const { laptop, phone } = await openTeam();
  const tablet = await openNode("tablet");
  await answer(tablet, `join ${await answer(laptop, "device add")}`);
  for (const node of [tablet, phone]) await answer(node, "store sync");
  expect(await refusal(phone, "device remove laptop --yes")).toContain('add "--phrase"');
  const mistyped = PHRASE.replace("sausage", "sausge");
  expect(await refusal(phone, "device remove laptop --yes --phrase", mistyped)).toContain('"sausage"');
  expect(await answer(phone, "device remove laptop --phrase --dry-run")).toMatch(/^devices .*\n +ann \(/m);
  expect(await refusal(phone, "device remove laptop --phrase")).toContain("ann (tablet) will be removed too");
  await answer(phone, "device remove laptop --phrase --keep tablet");
  expect(await answer(phone, "device list")).toMatch(
    /phone .*\n.* tablet +owner .*\n.* laptop .*\(removed\)$/,
  );
});

test("a name means a person or a device, and never the other by accident", async () => {
  const { laptop } = await openTeam();
  expect(await refusal(laptop, "device remove ben --yes")).toContain("no such device");
  expect(await refusal(laptop, "peer revoke ben (ben) --yes")).toContain('is one device: name "ben"');
  await answer(laptop, "device remove ben (ben) --yes");
  expect(await answer(laptop, "peer readmit ben (ben)")).toContain("-> writer");
});

test("a hand-over needs --yes and the phrase, and lets the new owner remove the old one", async () => {
  const { laptop, ben } = await openTeam();
  expect(await refusal(laptop, "peer hand-over ben --phrase")).toContain("--yes");
  expect(await refusal(laptop, "peer hand-over ben --yes")).toContain('add "--phrase"');
  expect(await answer(laptop, "peer hand-over ben --phrase --dry-run")).toMatch(/^ben: writer -> owner/);
  await answer(laptop, "peer hand-over ben --phrase --yes --wait ben");
  expect(await answer(ben, "peer revoke ann --yes --force")).toMatch(
    /^ann: admin -> not a member\ndevices +ann \(laptop\)\n +ann \(phone\)/,
  );
});

test("a phrase does not cover an older store, and the doctor names its owner", async () => {
  const node = await openNode("laptop");
  await answer(node, "store create old");
  await answer(node, "store upgrade");
  await answer(await openNode("ben"), `join ${await answer(node, "peer invite")}`);
  expect((await lattice(node, "node doctor")).out).toMatch(
    /store old .*only owner.*\n.*no recovery phrase.*"device add"/,
  );
  const file = join(temporaryDirectory(), "words");
  expect((await lattice(node, `person create ann --save-phrase ${file}`)).err).toMatch(/warning: .*: old\n/);
  expect(readFileSync(file, "utf8").split(" ")).toHaveLength(12);
  expect(await answer(node, "node status")).toContain("does not cover old");
  expect(await refusal(node, `person create --save-phrase ${file}2`)).toContain("--force");
  expect(await refusal(node, "person create --phrase")).toContain("--force");
  await answer(node, "person create --phrase --force");
});

test("the doctor says that a first owner without a phrase cannot remove her oldest device", async () => {
  const [laptop, phone, next] = await Promise.all([openNode("laptop"), openNode("phone"), openNode("next")]);
  const doctor = async (node: Runtime): Promise<string> => (await lattice(node, "node doctor")).out;
  await answer(laptop, "store create team");
  await answer(phone, `join ${await answer(laptop, "device add")}`);
  expect(await doctor(phone)).toMatch(
    /store team +laptop is the oldest device of a first owner without a recovery phrase.*\n.*"person create".*"peer hand-over/,
  );
  await answer(laptop, "store wait all");
  await until(async () => expect((await laptop.client.node.attention({})).inSync).toBe(true));
  await answer(next, "person create ann --phrase");
  await answer(next, `join ${await answer(laptop, "peer invite")}`);
  await answer(laptop, "peer role ann owner");
  expect(await doctor(laptop)).toContain("oldest device");
  await answer(laptop, "peer hand-over ann --yes --wait ann");
  for (const node of [laptop, next]) expect(await doctor(node)).not.toContain("oldest device");
  const key = toHex(laptop.node.self).slice(0, 8);
  expect(await answer(next, `device remove ${key} --yes --force`)).toContain("admin -> not a member");
});

test("the activity list shows each device as removed only once", async () => {
  const { laptop, ben } = await openTeam();
  const removals = async () => (await answer(laptop, "store activity")).match(/(?<= removed ).*/g);
  await answer(await openNode("pad"), `join ${await answer(ben, "device add")}`);
  await answer(laptop, "store sync");
  await answer(laptop, "device remove ben (pad) --yes --force");
  await answer(laptop, "peer revoke ben --yes --force");
  expect(await removals()).toEqual(["ben", "ben (pad)"]);
  // This also cuts the admission of the pad, and with it the link to Ben.
  await answer(laptop, "peer revoke ben --yes --force --since 1h");
  expect(await removals()).toEqual(["ben", "ben", "pad"]);
});

test("an upgrade can stop at level 1", async () => {
  const node = await openNode("laptop");
  await answer(node, "store create old");
  expect(await refusal(node, "store upgrade --level 2")).toContain("no level 2: choose 1 or 3");
  expect((await lattice(node, "store upgrade --level one")).code).toBe(2);
  expect(await answer(node, "store upgrade --level 1")).toMatch(/^level +0 -> 1$/m);
  expect((await lattice(node, "store upgrade --level 1")).err).toContain("nothing to upgrade");
  expect(await answer(node, "store upgrade")).toMatch(/^level +1 -> 3$/m);
});

test("a backup and the phrase are enough to recover", async () => {
  const tablet = await openNode("tablet");
  expect((await lattice(tablet, "person recover")).err).toContain('run "store import BACKUP" first');
  await answer(tablet, `store import ${join(import.meta.dirname, "../exports/people.lattice")}`);
  await answer(tablet, "person recover");
  await answer(tablet, "put rose red");
  expect(await answer(tablet, "list")).toBe("KEY   VALUE\nrose  red\nvine  green");
});

test("an export of level 3 imports, and its phrase still recovers", async () => {
  const [server, tablet] = await Promise.all([openNode("server", SERVER_SEED), openNode("tablet")]);
  await answer(server, `store import ${join(import.meta.dirname, "../exports/people.lattice")}`);
  await answer(tablet, `person recover ${await answer(server, "peer link")}`);
  expect(await answer(tablet, "list")).toBe("KEY   VALUE\nrose  white\nvine  green");
  expect(await answer(tablet, "device list")).toMatch(
    /phone .*\n.* tablet +owner .*\n.* laptop .*\(removed\)$/,
  );
  await answer(tablet, "put rose red --wait server");
  expect(await answer(server, "history rose")).toMatch(/ann \(tablet\) .* red\n.*ann \(laptop\) .* white/);
});
