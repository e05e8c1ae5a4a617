/** A new phrase ends the old one as far as the rules allow, and the command says what the old words can still do. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { keeperToken, openKeeper } from "@lattice/runtime/keeper";
import { expect, onTestFinished, test } from "vitest";
import { temporaryDirectory } from "../harness.ts";
import { PHRASE, RealNode } from "../real-node.ts";

async function newToken(): Promise<string> {
  const dataDirectory = temporaryDirectory();
  const keeper = await openKeeper({
    dataDirectory,
    listen: [{ host: "127.0.0.1", port: 0 }],
    browsers: false,
  });
  onTestFinished(() => keeper.close());
  return keeperToken({ dataDirectory, account: "ann" });
}

/** Returns the file with the new words, and what the command has said. */
async function renew(node: RealNode, flags = ""): Promise<{ paper: string; err: string }> {
  const paper = join(temporaryDirectory(), "paper");
  const { code, err } = await node.run(`account new-phrase --save-phrase ${paper} ${flags}`.trim());
  expect(code, err).toBe(0);
  return { paper, err };
}

async function openKeptTeam(): Promise<{ laptop: RealNode; keeper: string }> {
  const laptop = await RealNode.serving("laptop");
  await laptop.answer("account save --name ann --phrase");
  await laptop.answer(`team create flat --keeper ${await newToken()}`);
  await laptop.answer("put rent 900");
  return { laptop, keeper: (await laptop.client.node.getAccount({ refresh: true })).keepers[0]! };
}

async function expectOldWordsToFail(keeper: string, links: readonly string[]): Promise<void> {
  const finder = await RealNode.serving("finder");
  for (const link of links) await finder.refusal(`team join ${link} --phrase --force`);
  await finder.refusal(`account recover ${keeper} --force`);
  expect(finder.runtime.node.entries()).toEqual([]);
}

test("with the old words, they recover nothing, and a device that has not moved does not bring them back", async () => {
  const { laptop, keeper } = await openKeptTeam();
  const phone = await RealNode.serving("phone");
  await phone.answer(`account join ${await laptop.answer("account link --no-wait")} --yes`);
  await laptop.runtime.node.createStore({ name: "unlisted", type: "core:kvstore", parent: undefined });
  const links = [
    await laptop.answer("peer link --team flat"),
    await laptop.answer("peer link --team unlisted"),
  ];
  const env = { LATTICE_PHRASE: `${"abandon ".repeat(11)}about` };
  expect(await laptop.refusal("account new-phrase --phrase --save-phrase -", { env })).toContain(
    "neither your present",
  );

  const { paper, err } = await renew(laptop, "--phrase");
  expect(err).not.toMatch(/still (works|open)/);
  await phone.answer("store sync");
  expect((await phone.run("account save")).err).toContain("laptop has given you a newer phrase");
  await phone.answer("store sync");
  await expectOldWordsToFail(keeper, links);

  await phone.answer(`account recover --bring-teams --yes --phrase-file ${paper}`);
  const next = await RealNode.serving("next");
  await next.answer(`account recover ${keeper} --phrase-file ${paper}`);
  expect(await next.answer("get rent")).toBe("900");
});

test("without the old words, the command says what they still open, and words that turn up end later", async () => {
  const { laptop, keeper } = await openKeptTeam();
  const { paper, err } = await renew(laptop);
  expect(err).toMatch(/in flat, the old phrase still works[^]*still open your earlier account/);
  const later = await renew(laptop, "--phrase");
  expect(later.err).toContain("your present one stays");
  await expectOldWordsToFail(keeper, [await laptop.answer("peer link")]);
  await laptop.answer(`account phrase --phrase-file ${paper}`);
});

test.each([
  ["with its words", "--phrase", true],
  ["without its words, if the device is older", "", false],
])("a phrase from before the account ends %s", async (_, flags, isPhraseOlder) => {
  const laptop = await RealNode.serving("laptop");
  const createPerson = () => laptop.client.node.createPerson({ phrase: PHRASE, name: "ann", force: false });
  if (isPhraseOlder) await createPerson();
  await laptop.runtime.node.createStore({ name: "old", type: "core:kvstore", parent: undefined });
  await createPerson();
  const { paper } = await renew(laptop, flags);
  const link = await laptop.answer("peer link");
  const next = await RealNode.serving("next");
  expect((await next.run(`team join ${link} --phrase`)).code).toBe(1);
  await next.answer(`team join ${link} --phrase`, { env: { LATTICE_PHRASE: readFileSync(paper, "utf8") } });
});

test("a lost phrase ends in a team whose device is older", async () => {
  const laptop = await RealNode.serving("laptop");
  await laptop.runtime.node.createStore({ name: "old", type: "core:kvstore", parent: undefined });
  await laptop.answer("account save --phrase");
  expect((await renew(laptop)).err).not.toContain("still works");
  await (await RealNode.serving("finder")).refusal(`team join ${await laptop.answer("peer link")} --phrase`);
});
