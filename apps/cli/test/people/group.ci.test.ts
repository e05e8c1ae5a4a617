/** The commands of level 4, on real nodes. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { until } from "../../../../test/harness/until.ts";
import { temporaryDirectory } from "../harness.ts";
import { RealNode } from "../real-node.ts";

async function group(): Promise<[RealNode, RealNode, RealNode]> {
  const ann = await RealNode.serving("ann");
  const ben = await RealNode.serving("ben");
  const cara = await RealNode.serving("cara");
  await ann.answer("store create team --root --encrypt");
  const invite = await ann.run("peer invite --uses 3");
  expect(invite.err).toContain("it admits 3 people");
  for (const each of [ben, cara]) {
    await each.answer(`team join https://example.org/app#${invite.out.trim()}`);
    await each.answer(`put ${each === ben ? "ben" : "cara"} 1 --wait ann`);
  }
  return [ann, ben, cara];
}

async function phrasesOf({ client }: RealNode, person: string): Promise<number> {
  const { phrases } = await client.store.listPeers({ store: "team" });
  return phrases?.phrases.filter(({ name }) => name === person).length ?? 0;
}

test("a group joins with the link of an app, and a member replaces their phrase and leaves", async () => {
  const [ann, ben] = await group();
  expect(await ann.answer("peer invites")).toContain("open (2 of 3 have joined)");
  const first = join(temporaryDirectory(), "words");
  const second = join(temporaryDirectory(), "words");
  await ben.answer(`account phrase --save-phrase ${first}`);
  await ben.answer(`account new-phrase --phrase-file ${first} --save-phrase ${second}`);
  await ben.answer("store wait ann");
  const link = await ann.answer("peer link");
  expect(await (await RealNode.serving("spy")).refusal(`team join ${link} --phrase-file ${first}`)).toContain(
    "no present member",
  );
  expect(await phrasesOf(ann, "ben")).toBe(1);
  await ben.answer(`team leave team --yes --phrase-file ${second}`);
  await until(async () => {
    expect(await ann.answer("peer list")).toMatch(/former members:[^]*ben/);
    expect(await phrasesOf(ann, "ben")).toBe(0);
  });
});

test("a copy of a root says how to tell its members, who then write no more to the original", async () => {
  const [ann, ben] = await group();
  const [, advice] = /"(store archive .*)"/.exec((await ann.run("store copy next")).err)!;
  await ann.answer(`${advice} --wait all`);
  expect(await ben.refusal("put late 1")).toMatch(/ann has moved the team to the store \w{8}/);
});

test("a move is refused if a write has arrived since the copy", async () => {
  const [ann, ben] = await group();
  const [, advice] = /"(store archive .*)"/.exec((await ann.run("store copy next")).err)!;
  await ben.answer("put late 1 --wait all");
  expect(await ann.refusal(advice!)).toMatch(/after the copy, which lacks them.*--force/);
  await ann.answer(`${advice} --force`);
});
