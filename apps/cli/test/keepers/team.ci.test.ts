/** What the commands of a member say about an encrypted store and its keeper. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { keeperToken, openKeeper } from "@lattice/runtime/keeper";
import { expect, onTestFinished, test } from "vitest";
import { temporaryDirectory } from "../harness.ts";
import { RealNode } from "../real-node.ts";

async function keptTeam() {
  const dataDirectory = temporaryDirectory();
  const keeper = await openKeeper({
    dataDirectory,
    listen: [{ host: "127.0.0.1", port: 0 }],
    browsers: false,
  });
  onTestFinished(() => keeper.close());
  const ann = await RealNode.serving("ann");
  const key = keeper.identity.slice(0, 8);
  await ann.answer("store create team --root --encrypt");
  const token = keeperToken({ dataDirectory, account: "acme" });
  expect(await ann.answer("keeper add --token -", { input: `${token}\n` })).toBe(`added keeper ${key}`);
  return { ann, keeper, key, token, dataDirectory };
}

test("a keeper counts as a copy, has a name everywhere, and is no member", async () => {
  const { ann, keeper, key, token } = await keptTeam();
  const file = join(temporaryDirectory(), "photo");
  writeFileSync(file, Buffer.alloc(600_000, "pixel"));
  await ann.answer(`put photo @${file} --wait keeper`);
  for (const who of ["2", "all", key]) await ann.answer(`store wait ${who}`);
  const shown = {
    "store wait 3": "the store has 1 member and 1 keeper",
    "store list": /team +core:kvstore +encrypted$/m,
    "store status":
      /core:kvstore, encrypted[^]*member count +1\n[^]*keeper count +1\n[^]*everybody has your latest write/,
    "store sync": `keeper ${key}`,
    "store verify": new RegExp(`keeper ${key} +same`),
    "store files": `keeper ${key}`,
    "store receipts": `keeper ${key} has everything`,
    "store why": new RegExp(`^ok +keeper ${key} +in sync`, "m"),
    "peer why keeper": /^ok +projection/m,
    "peer list": new RegExp(`\nkeepers:\n.*\n${key} +keeper ${key} .*has everything`),
    [`peer connect ${keeper.addresses[0]}`]: new RegExp(`^connected to keeper ${key}\n$`),
    [`peer revoke ${key} --yes`]: "no such member",
    "keeper list": new RegExp(`${key} +online +has everything +.* of 1.0 GiB`),
    [`keeper add ${token}`]: `added keeper ${key}`,
    "store activity": new RegExp(`ann +.*added keeper ${key}`),
    "debug log": new RegExp(`add keeper ${key}\n`),
    "__complete zsh keeper remove ": key,
  };
  for (const [line, expected] of Object.entries(shown)) {
    const { out, err } = await ann.run(line);
    expect.soft(out + err, line).toMatch(expected);
  }
  expect(await ann.client.node.attention({})).toMatchObject({ inSync: true });
  expect((await ann.run("peer invite")).err).toContain("the keeper lets the newcomer in");

  expect(await ann.run(`keeper remove ${key}`)).toMatchObject({
    code: 0,
    err: "note: it deletes its copy in 30 days\n",
  });
  expect((await ann.client.store.activity({})).changes.map(({ text }) => text)).toEqual([
    `removed keeper ${key}`,
    "invited a new writer",
    "added photo",
    `added keeper ${key}`,
    "created the store",
  ]);
  expect((await ann.run(`keeper remove ${token}`)).err).toMatch(
    /^error: the store has no such keeper: give 4 /,
  );
});

test("an offline keeper needs attention, and its removal warns", async () => {
  const { ann, keeper, key } = await keptTeam();
  await ann.answer("store wait keeper");
  await keeper.close();
  await ann.answer("put color red");
  const { inSync, concerns } = await ann.client.node.attention({});
  expect(inSync).toBe(false);
  expect(concerns.map(({ text }) => text).join("\n")).toContain(`keeper ${key} lacks 1 write`);
  expect((await ann.run(`keeper remove ${key} --force`)).err).toContain("warning: the keeper was not told");
});

test("a plain store gets a keeper only by way of an encrypted copy", async () => {
  const ann = await RealNode.serving("ann");
  await ann.answer("store create plain --root");
  await ann.answer("put color red");
  expect((await ann.run(`keeper add ${ann.runtime.node.addresses()[0]}`)).err).toContain(
    'run "store copy NAME --encrypt"',
  );
  expect((await ann.run("keeper add")).code).toBe(2);
  expect((await ann.run("keeper list")).err).toBe("note: the store has no keepers\n");
  expect((await ann.run("store create child --encrypt")).err).toContain("only if its root is");
  expect(JSON.parse(await ann.answer("store copy safe --encrypt --json"))).toMatchObject({ encrypted: true });
  expect(await ann.answer("get color --store safe")).toBe("red");
  expect((await ann.run("keeper add --token nonsense --store safe")).err).toContain(
    'starts with "latticekeeper1"',
  );
});

test("the doctor does not call a store ok whose writes a full keeper has refused", async () => {
  const { ann, dataDirectory } = await keptTeam();
  await ann.answer("store create notes --window 1h");
  await ann.answer("store wait keeper --store team");
  await ann.answer(`keeper add ${keeperToken({ dataDirectory, account: "acme", quotaBytes: 1 })}`);
  for (let count = 0; count < 12; count++)
    await ann.answer(`put k${count} ${"v".repeat(50_000)} --store notes`);
  const { out } = await ann.run("node doctor");
  expect(out).toMatch(/^warning +store team .*12 writes may exist only on this node/m);
  expect(out).toMatch(/^warning +store notes .*its quota is full/m);
  expect(out).not.toMatch(/^ok +store/m);
  expect((await ann.run("store why --store team")).out).toMatch(/^warning +keeper \w+ .*full quota/m);
});

test("a sync fails and a single command warns, until a full keeper has room for the writes", async () => {
  const { ann, dataDirectory } = await keptTeam();
  const renew = (quotaBytes: number): string =>
    `keeper add ${keeperToken({ dataDirectory, account: "acme", quotaBytes })}`;
  await ann.answer("store create notes --window 1h");
  await ann.answer("store sync --store team");
  await ann.answer(renew(1));
  await ann.answer("put k v --store notes");
  const { code, out, err } = await ann.run("store sync --store team");
  expect([code, out]).toEqual([1, expect.stringContaining("it has not taken all writes")]);
  expect(err).toMatch(/^error: not in sync: keeper \w+ takes no more writes, because its quota is full/m);

  await ann.runtime.close();
  const embedded = "--embedded --listen 127.0.0.1";
  const put = await ann.run(`${embedded} put k w --store notes`);
  expect([put.code, put.err.match(/^warning: .*keeper .* its quota is full/gm)?.length]).toEqual([0, 1]);
  await ann.answer(`${embedded} ${renew(1 << 30)}`);
  expect(await ann.run(`${embedded} store sync --store team`)).toMatchObject({ code: 0, err: "" });
});
