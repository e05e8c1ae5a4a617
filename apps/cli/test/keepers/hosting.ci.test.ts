/** The commands of a keeper's operator. */
import { globSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { reachKeeper } from "@lattice/runtime/keeper";
import { expect, test } from "vitest";
import { until } from "../../../../test/harness/until.ts";
import { hostingCommands } from "../../src/commands/keepers/hosting.ts";
import { readInvocation } from "../../src/line/invocation.ts";
import { run, start, temporaryDirectory } from "../harness.ts";
import { RealNode } from "../real-node.ts";

const LOCAL = ["--listen", "127.0.0.1:0", "--no-browsers"];

test.each([
  ["keeper", "keeper start"],
  ["keeper --metrics 9100", "keeper start --metrics 9100"],
  ["--data x keeper --json", "keeper start --json --data=x"],
  ["--data x keeper token acme --quota 1G", "keeper token --data=x acme --quota 1G"],
  ["keeper --store team list", "keeper list"],
  ["keeper --help", "keeper --help"],
  ["put keeper token", "put keeper token"],
])('"lattice %s" runs "%s"', (line, words) => {
  expect(readInvocation(line.split(" "), { env: {}, isTerminal: false }).words.join(" ")).toBe(words);
});

test.each(hostingCommands.map(({ path }) => path.join(" ")))('"%s" gets --data itself', (name) => {
  expect(readInvocation(`${name} --data x`.split(" "), { env: {}, isTerminal: false }).words).toContain(
    "--data=x",
  );
});

test("a keeper runs in its own directory until a signal, and its tokens have their limits", async () => {
  const env = { LATTICE_KEEPER_DATA: temporaryDirectory() };
  const operator = (line: string) => run(line.split(" "), { env });
  expect((await operator("keeper token acme")).err).toContain("no keeper has run in");
  const keeper = start(["keeper", ...LOCAL], { env });
  try {
    await Promise.race([keeper.exit, keeper.output.until((text) => text.includes("make a token"))]);
    expect(keeper.output.text, keeper.errors.text).toContain(
      `ready, data ${env.LATTICE_KEEPER_DATA}\nlattice: address /ip4/`,
    );
    expect((await run(["keeper", ...LOCAL], { env })).err).toContain("close that first");
    const token = (await operator("keeper token acme --quota 1.5MiB --teams 1 --expires 1h")).out.trim();
    const ann = await RealNode.serving("ann");
    for (const name of ["one", "two"]) await ann.answer(`store create ${name} --root --encrypt`);
    await ann.answer(`keeper add ${token} --store one`);
    expect(await ann.answer("keeper list --store one")).toContain("of 1.5 MiB");
    expect((await ann.run(`keeper add ${token} --store two`)).err).toContain("may have 1 team");
    const larger = (await operator("keeper token acme --quota 2G")).out.trim();
    await ann.answer(`keeper add ${larger} --store one`);
    await until(async () => expect(await ann.answer("keeper list --store one")).toContain("of 2.0 GiB"));
    await ann.answer("store wait keeper --store one");
    expect((await run(["keeper", "--data", ann.runtime.dataDirectory, ...LOCAL])).err).toMatch(
      /its own: choose another directory with --data\n$/,
    );
    // The guest is the account that has come with the root.
    const teams = (await operator("keeper teams")).out.replace(/^.*\(guest\)\n/m, "");
    expect(teams).toMatch(/^TEAM .*\n[0-9a-f]{8} +acme +1 .* now\n$/);
    expect(JSON.parse((await operator("keeper teams --json")).out)).toMatchObject({
      teams: [
        { account: "acme", open: true },
        { account: "acme", open: true },
      ],
    });
  } finally {
    keeper.signal("SIGTERM");
  }
  expect(await keeper.exit).toBe(0);
});

test("a keeper says at its start that push is on", async () => {
  const env = { LATTICE_KEEPER_DATA: temporaryDirectory() };
  const keeper = start(["keeper", ...LOCAL, "--push-contact", "mailto:ops@example.com"], { env });
  await Promise.race([keeper.exit, keeper.output.until((text) => text.includes("make a token"))]);
  keeper.signal("SIGTERM");
  expect(await keeper.exit, keeper.errors.text).toBe(0);
  expect(keeper.output.text).toContain("lattice: push is on, contact mailto:ops@example.com\n");
});

test("the default directory is not that of a node", async () => {
  const env = { XDG_DATA_HOME: temporaryDirectory(), LATTICE_DATA: temporaryDirectory() };
  expect((await run(["keeper", "teams"], { env })).err).toContain("/lattice-keeper: start one");
});

test.each([
  ["--push-host 127.0.0.1:8443", {}, "needs --push-contact"],
  ["--push-host 127.0.0.1:8443", { LATTICE_KEEPER_PUSH_CONTACT: "" }, "needs --push-contact"],
  ["--push-contact ops@example.com", {}, "such as mailto:you@example.com"],
  ["--push-host 127.0.0.1:8443", { LATTICE_KEEPER_PUSH_CONTACT: "ops" }, 'invalid push contact "ops"'],
  ["--push-contact mailto:ops@example.com --push-host https://127.0.0.1/push", {}, "invalid push host"],
])(
  "a keeper with %s and %o says what is wrong in one line, and creates nothing",
  async (flags, given, text) => {
    const parent = temporaryDirectory();
    const env = { ...given, LATTICE_KEEPER_DATA: join(parent, "keeper") };
    const { code, err } = await run(["keeper", ...LOCAL, ...flags.split(" ")], { env });
    expect([code === 0, readdirSync(parent)]).toEqual([false, []]);
    expect(err.trimEnd().split("\n")).toEqual([expect.stringContaining(text)]);
  },
);

test.each([
  ["--quota 1G", "need --allow"],
  ["--allow 1234", "is not a public key"],
  ["--quota 100", "is not a size"],
  ["--teams 0", "is not a whole number"],
  ["--check-every 12h", "give at least 1d"],
  ["--check-every monthly", "is not a duration"],
  ["--metrics localhost", "lacks a port"],
  ["--browser-port 4002", "either --browser-port or --no-browsers"],
  ["--log-format xml", "is not a log format"],
  ["--store team", "unknown flag --store"],
])("a keeper does not start with %s", async (flags, text) => {
  const env = { LATTICE_KEEPER_DATA: temporaryDirectory() };
  expect(await run(["keeper", ...LOCAL, ...flags.split(" ")], { env })).toMatchObject({
    code: 2,
    err: expect.stringContaining(text),
  });
});

test("an operator changes, checks and backs up a keeper while it runs", async () => {
  const env = { LATTICE_KEEPER_DATA: temporaryDirectory() };
  const backup = temporaryDirectory();
  const operator = (line: string) => run(["keeper", ...line.split(" ")], { env });
  expect((await operator("accounts")).err).toMatch(/^error: no keeper runs in .*: start it first\n$/);
  const keeper = start(["keeper", ...LOCAL, "--backup", backup], { env });
  try {
    await Promise.race([keeper.exit, keeper.output.until((text) => text.includes("make a token"))]);
    const token = (await operator("token acme")).out.trim();
    const ann = await RealNode.serving("ann");
    await ann.answer("store create team --root --encrypt");
    await ann.answer(`keeper add ${token}`);
    expect((await operator("accounts")).out).toMatch(
      /^ACCOUNT +TEAMS +SIZE +STATE\nacme +1 of 10 +.* of 1.0 GiB +ok\n$/,
    );
    expect(await reachKeeper(env.LATTICE_KEEPER_DATA).accounts("other")).toEqual([]);
    expect((await operator("limit acme --quota 2G")).out).toContain("of 2.0 GiB");
    expect((await operator("limit acne --teams 2")).err).toContain('no team belongs to the customer "acne"');
    expect(JSON.parse((await operator("suspend acme --json")).out)).toMatchObject({
      accounts: [{ suspended: true }],
    });
    const file = join(temporaryDirectory(), "photo");
    writeFileSync(file, Buffer.alloc(2 << 20));
    await operator("resume acme");
    await ann.answer(`put photo @${file}`);
    await until(() => ann.answer("store wait keeper"));
    expect((await operator("verify")).out).toBe("ok\n");
    const { generation } = JSON.parse((await operator("backup --json")).out) as { generation: string };
    expect((await operator(`verify --data ${generation}`)).out).toBe("ok\n");
    writeFileSync(globSync(`${generation}/teams/*/stores/*/files/*`)[0]!, "rot");
    expect(await operator(`verify --data ${generation}`)).toMatchObject({
      code: 1,
      out: expect.stringMatching(/^team \w{8}: .* is damaged\n$/),
    });
    expect((await operator(`revoke ${token}`)).out).toBe("revoked a token of acme; its teams stay\n");
    expect((await operator("delete acme")).err).toContain("--yes continues");
    expect((await operator("delete acme --yes")).out).toMatch(/^(deleted team \w{8}\n){2}$/);
    expect((await ann.run(`keeper add ${token}`)).err).toContain("its operator has deleted this team");
    expect(globSync([`${backup}/**/team.json`, `${env.LATTICE_KEEPER_DATA}/**/team.json`])).toEqual([]);
  } finally {
    keeper.signal("SIGTERM");
  }
  expect(await keeper.exit).toBe(0);
});
