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
    await each.answer(`join https://example.org/app#${invite.out.trim()}`);
    await each.answer(`put ${each === ben ? "ben" : "cara"} 1 --wait ann`);
  }
  return [ann, ben, cara];
}

test("a group joins with the link of an app, and a member adds a phrase, replaces it and leaves", async () => {
  const [ann, ben] = await group();
  expect(await ann.answer("peer invites")).toContain("open (2 of 3 have joined)");
  await ben.answer("person create ben --phrase");
  expect(await ben.answer("device list")).toMatch(/\(a recovery phrase\)$/);
  const replaced = await ben.run(
    `person replace-phrase --save-phrase ${join(temporaryDirectory(), "words")}`,
  );
  expect([replaced.code, replaced.err.includes("warning")]).toEqual([0, false]);
  await ben.answer("store wait ann");
  const link = await ann.answer("peer link");
  expect(await (await RealNode.serving("spy")).refusal(`person recover ${link}`)).toContain(
    "no present member",
  );
  expect(await ann.answer("peer list")).toMatch(/recovery phrases:\n\w+ +ben +writer [^\n]*$/);
  await ben.answer("store leave --person --yes");
  await until(async () =>
    expect(await ann.answer("peer list")).toMatch(/^(?![^]*recovery phrases)[^]*former members:[^]*ben/),
  );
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
