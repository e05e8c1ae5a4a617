/** Invites, links, tokens and addresses as people paste them, on real nodes. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { keeperToken, openKeeper } from "@lattice/runtime/keeper";
import { expect, test } from "vitest";
import { temporaryDirectory } from "../harness.ts";
import { PHRASE, RealNode } from "../real-node.ts";

const wrap = (token: string, gap = " > "): string => token.match(/.{1,72}/g)!.join(gap);

async function invited() {
  const ann = await RealNode.serving("ann");
  const ben = await RealNode.serving("ben");
  const id = await ann.answer("team create home");
  return { ann, ben, id, invite: await ann.answer("peer invite") };
}

test("a wrapped invite in a long sentence joins, but not beside a phrase", async () => {
  const { ben, id, invite } = await invited();
  expect((await ben.run(`team join ${invite} ${PHRASE}`)).err).toContain("phrase cannot be an argument");
  const mail = `Hello Ben, here is the invite to our new team: ${wrap(invite)} see you there on Monday, and have fun`;
  expect(await ben.answer(`team join ${mail}`)).toBe(id);
});

test("the prompt joins the lines of a reply, and keeps them out of its history", async () => {
  const { ben, invite } = await invited();
  // Otherwise the join would ask for a name.
  await ben.answer("account rename Ben");
  const started = ben.start([], { terminal: "full", merge: true });
  await started.output.until((text) => text.includes("lattice>"));
  started.input.write(`team join\u00a0> Here's one:\u00a0“${wrap(invite, "\r>\u00a0")}”.`);
  await started.output.until((text) => text.includes("… "));
  started.input.write("\r");
  await started.output.until((text) => /lattice:\w+>|error:/.test(text));
  started.input.write("quit\r");
  await started.exit;
  expect(started.output.text).not.toContain("error:");
  expect(await ben.answer("team list")).toContain("home");
  expect(readFileSync(join(ben.runtime.dataDirectory, "history"), "utf8")).toBe("quit\n");
});

test("the API finds the link of an account in a sentence, and never takes it for an invite", async () => {
  const { ann, ben } = await invited();
  const made = await ann.answer(
    `account link --no-wait --save-phrase ${join(temporaryDirectory(), "phrase")}`,
  );
  const link = `Use <${wrap(made)}> on the desktop`;
  expect(await ben.refusal(`team join ${link}`)).toContain('use "account join"');
  expect((await ben.client.node.joinAccount({ link })).account!.teams).toMatchObject([{ name: "home" }]);
});

test("a flag takes a wrapped token up to its end, and an address may have quotes", async () => {
  const dataDirectory = temporaryDirectory();
  await using keeper = await openKeeper({
    dataDirectory,
    listen: [{ host: "127.0.0.1", port: 0 }],
    browsers: false,
  });
  const ann = await RealNode.serving("ann");
  const token = keeperToken({ dataDirectory, account: "acme" });
  const name = `keeper ${keeper.identity.slice(0, 8)}`;
  const address = `“${keeper.addresses[0]}”.`;
  expect((await ann.run(`team create home --keeper ${wrap(token.slice(0, -3))}`)).err).toContain(
    "incomplete",
  );
  await ann.answer(`team create --keeper > ${wrap(token)} home`);
  expect(await ann.answer(`keeper add --team home --token=${wrap(token)} ${address}`)).toBe(`added ${name}`);
  expect(await ann.answer(`peer connect ${address}`)).toBe(`connected to ${name}`);
});

test("an invite withdraws itself, and stays unchanged as a value", async () => {
  const { ann, ben, invite } = await invited();
  await ann.answer(`put note <${invite}>.`);
  expect(await ann.answer("get note")).toBe(`<${invite}>.`);
  expect(await ann.refusal(`peer uninvite ${invite} ${await ann.answer("peer invite")}`)).toContain(
    "only one",
  );
  await ann.answer(`peer uninvite ${invite}.`);
  expect(await ben.refusal(`team join ${invite}`)).toContain("withdrawn");
});

test("no error repeats a token in the wrong place", async () => {
  const { ann, invite } = await invited();
  expect((await ann.run(invite)).err).toBe(
    'error: this is an invite, not a command; put "team join" before it\n',
  );
  const lines = [
    "$",
    "team $",
    "help $",
    "team list $",
    "team list --$",
    "team create $",
    "get a --store $",
    "get a b $",
    "get a --at $",
    "keeper add $",
    "peer revoke $ --yes",
    "peer invite --role $",
    "store import $",
    "--color $",
    "team leave $ --yes --json",
    invite.slice(72, 144),
  ];
  for (const line of lines)
    for (const pasted of [invite, wrap(invite, " "), wrap(invite, "\n>")]) {
      const { code, out, err } = await ann.run(line.replace("$", pasted));
      expect.soft(code, line).not.toBe(0);
      expect.soft(out + err, line).not.toMatch(new RegExp(invite.slice(8, 216).match(/.{16}/g)!.join("|")));
    }
});
