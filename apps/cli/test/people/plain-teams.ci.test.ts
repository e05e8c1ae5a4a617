/** "store create --root" makes a team of the account, and asks nothing for that. */
import { join } from "node:path";
import { expect, it } from "vitest";
import { temporaryDirectory } from "../../../../test/harness/daemons/index.ts";
import { until } from "../../../../test/harness/until.ts";
import { RealNode } from "../real-node.ts";

async function started(name: string, ...lines: string[]): Promise<RealNode> {
  const node = await RealNode.serving(name);
  for (const line of lines) await node.answer(line);
  return node;
}

it("lists a plain root in a new account, and keeps quiet about its phrase", async () => {
  const ann = await started("ann");
  const script = await ann.run("-", { input: "store create notes --root\nput hello world\nget hello\n" });
  expect([script.out, script.err]).toEqual(["world\n", ""]);
  for (const line of ["node status", "node doctor", "store status", "team list", "peer invite"]) {
    const { out, err } = await ann.run(line);
    expect(out + err).not.toMatch(/warning.*(phrase|keeper)|only on this device/);
  }
  expect(
    (await ann.client.store.activity({})).changes.map(({ authorName, text }) => `${authorName} ${text}`),
  ).toEqual(["ann invited a new writer", "ann added hello", "ann created the store"]);
  const { out, err } = await ann.run(["account", "status"]);
  expect(out).toMatch(
    /^saved +no\nphrase +only on this device\n[^]*^plain +notes: not all on another device$/m,
  );
  expect(err).toContain('run "account phrase"');
  const paper = join(temporaryDirectory(), "paper");
  expect(await ann.answer(`account save --save-phrase ${paper}`)).toMatch(/phrase +written down/);
});

it("links machines that have each made a root, and says what is safe", async () => {
  const laptop = await started("laptop", "store create notes --root", "put a 1");
  const desktop = await started("desktop", "store create photos --root", "put b 2");
  const phone = await started("phone");
  const paper = join(temporaryDirectory(), "paper");
  for (const other of [desktop, phone]) {
    const link = await laptop.answer(`account link --no-wait --save-phrase ${paper}`);
    await other.answer(`account join ${link} --yes`);
    await until(async () => expect(await laptop.answer("get b --team photos")).toBe("2"));
  }
  expect(await desktop.answer("get a --team notes")).toBe("1");
  await until(async () =>
    expect(await laptop.answer("account status")).toMatch(
      /saved +on your devices: everything is also on desktop, phone\n +the phrase alone would not/,
    ),
  );
  // The phrase that nobody has seen outranks the desktop in its own team, and the laptop's phrase now opens it.
  await desktop.runtime.close();
  const removal = await laptop.answer(`account remove-device desktop --yes --phrase-file ${paper}`);
  expect(removal).toMatch(/^photos: desktop: owner -> not a member$/m);
});

it("keeps its account and its phrase if a link fails", async () => {
  const laptop = await started("laptop");
  const desktop = await started("desktop", "store create photos --root");
  const paper = join(temporaryDirectory(), "paper");
  const link = await laptop.answer(`account link --no-wait --save-phrase ${paper}`);
  await (await started("phone")).answer(`account join ${link} --yes`);
  const before = await desktop.answer("account status");
  expect((await desktop.run(["account", "join", link, "--yes"])).err).toContain("already used");
  expect(await desktop.answer("account status")).toBe(before);
  expect(await desktop.answer("account phrase --save-phrase -")).toMatch(/^(\w+ ){11}\w+$/);
});

it("counts the copies of other members as copies, and not as a recovery", async () => {
  const ann = await started("ann", "store create notes --root", "put a 1");
  const ben = await started("ben");
  await ben.answer(`team join ${await ann.answer("peer invite")}`);
  await ann.answer("put b 2 --wait 1");
  expect(await ann.answer("account status")).toMatch(
    /saved +on other devices: each team .*\n +the phrase alone would not[^]*notes: also on ben/,
  );
  await ben.runtime.close();
  await ann.answer("put c 3");
  expect(await ann.answer("account status")).toMatch(/^saved +no$/m);
});

it("refuses a name that is taken, also for calls at the same time", async () => {
  const ann = await started("ann", "store create --root", "store create --root");
  for (const line of ["team create flat", "store create notes --root"]) {
    const results = await Promise.all([1, 2, 3].map(() => ann.run(line)));
    expect(results.map(({ code }) => code === 0).filter(Boolean)).toHaveLength(1);
  }
  for (const line of ["team create notes", "store create flat --root", "store copy flat --store notes"])
    expect((await ann.run(line)).err).toMatch(/^error: you already have a team named "\w+": choose/);
  expect((await ann.run("store name flat --store notes")).err).toContain('already have a team named "flat"');
  await ann.answer("store name notes --store notes");
  await ann.answer("team destroy notes --yes");
  await ann.answer("team create notes");
});
