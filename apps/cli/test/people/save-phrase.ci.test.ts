/** A phrase leaves the device only after `--save-phrase` has written it, and a bad target changes nothing. */
import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { temporaryDirectory, type Result } from "../harness.ts";
import { RealNode } from "../real-node.ts";

const NO_PHRASE = { env: { LATTICE_PHRASE: undefined } };

/** Runs a command whose reader has gone, as in `lattice … | true`. */
async function runUnread(node: RealNode, line: string): Promise<Result> {
  const { output, errors, exit } = node.start(line.split(" "), NO_PHRASE);
  output.on("error", () => {});
  output.destroy();
  return { code: await exit, out: output.text, err: errors.text };
}

async function phraseOn({ client }: RealNode): Promise<string> {
  return (await client.node.showPhrase({})).phrase;
}

it.each(["account link --no-wait", "account new-phrase"])(
  "%s keeps the phrase on the device if the output does not take it",
  async (command) => {
    const ann = await RealNode.serving("ann");
    await ann.answer("team create flat");
    const { code, err } = await runUnread(ann, `${command} --save-phrase -`);
    expect([code, err]).toEqual([1, expect.stringContaining("cannot print the phrase")]);
    expect(err.includes("the new phrase is in use")).toBe(command === "account new-phrase");

    const phrase = await phraseOn(ann);
    const printed = await ann.run("account phrase --save-phrase -");
    expect([printed.code, printed.out]).toEqual([0, `${phrase}\n`]);
    expect(printed.err).toMatch(/assumes that you have saved.*"account phrase --phrase" checks/);
    expect(printed.err).not.toContain("your copy is right");
    expect(await phraseOn(ann)).toBe("");
  },
);

it("refuses a file that it cannot create before it makes or replaces a phrase", async () => {
  const ann = await RealNode.serving("ann");
  const folder = temporaryDirectory();
  const taken = join(folder, "taken");
  const paper = join(folder, "paper");
  writeFileSync(taken, "");
  const refuseBadFiles = async (command: string): Promise<void> => {
    expect(await ann.refusal(`${command} --save-phrase ${taken}`, NO_PHRASE)).toContain("already exists");
    const lost = join(folder, "absent", "paper");
    expect(await ann.refusal(`${command} --save-phrase ${lost}`, NO_PHRASE)).toContain("does not exist");
  };
  await refuseBadFiles("account save");
  expect((await ann.client.node.getAccount({})).state).toBe("none");

  await ann.answer(`account save --save-phrase ${paper}`, NO_PHRASE);
  // A script may repeat the command, which then has no phrase to write.
  await ann.answer(`account save --save-phrase ${paper}`, NO_PHRASE);
  await refuseBadFiles("account new-phrase");
  await ann.answer(`account phrase --phrase-file ${paper}`);
  expect(readdirSync(folder).sort()).toEqual(["paper", "taken"]);
});
