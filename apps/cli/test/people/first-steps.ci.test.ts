/** What a newcomer reads at a terminal, and what a script gets instead. */
import { join } from "node:path";
import { expect, it } from "vitest";
import { until } from "../../../../test/harness/until.ts";
import { systemNodeAccess } from "../../src/node-access.ts";
import { start, temporaryDirectory } from "../harness.ts";
import { RealNode } from "../real-node.ts";

const TERMINAL = { terminal: "full", merge: true, env: { NO_COLOR: "1", LATTICE_PHRASE: "" } } as const;
const ID = /^[0-9a-f-]{36}$/m;

/** Runs a command at a terminal, types the name when it is asked for, and returns the screen. */
async function screenWithName(node: RealNode, words: readonly string[], name: string): Promise<string> {
  const { input, output, exit } = node.start(words, TERMINAL);
  await output.until((text) => text.includes("Your name"));
  input.write(`${name}\r`);
  expect(await exit).toBe(0);
  return output.text;
}

it("says what the first team is, asks for a name once, and names one next step", async () => {
  const laptop = await RealNode.serving("laptop");
  const desk = await RealNode.serving("desk");
  const created = await screenWithName(laptop, ["team", "create", "notes"], "Ann");
  expect(created).toMatch(/created the team "notes"[^]*next, invite somebody with "peer invite"\n$/);
  expect(created).not.toMatch(/warning|keeper|phrase/);
  expect(created).not.toMatch(ID);

  const invited = await laptop.answer("peer invite", TERMINAL);
  expect(invited).toContain('before you rely on the team, run "account phrase"');
  expect(invited).toContain('anyone who sees the invite can read that it is for "notes", from "Ann"');
  const joined = await screenWithName(desk, ["team", "join", /lattice2\w+/.exec(invited)![0]], "Ben");
  expect(joined).toMatch(
    /says that it is for "notes", from "Ann"[^]*joined "notes"[^]*next, run "account phrase"/,
  );
  expect(joined).not.toMatch(/warning|keeper|note: (connecting|admitted|syncing)/);
  expect(joined).not.toMatch(ID);
  await until(async () => expect(await laptop.answer("peer list")).toMatch(/Ann[^]*Ben|Ben[^]*Ann/));

  for (const words of ["shop", "stock --type rows"]) {
    const screen = await laptop.answer(`team create ${words}`, TERMINAL);
    await laptop.answer(/next, invite somebody with "(.*)"/.exec(screen)![1]!);
  }
});

it.each([
  { what: "Ctrl-D", keys: "\u0004" },
  { what: "a name that is too long", keys: `${"n".repeat(300)}\r` },
])("has still created the team after $what", async ({ keys }) => {
  const laptop = await RealNode.serving("laptop");
  const { input, output, exit } = laptop.start(["team", "create", "notes"], TERMINAL);
  await output.until((text) => text.includes("Your name"));
  input.write(keys);
  expect(await exit).toBe(0);
  expect(output.text).toMatch(/"account rename NAME"[^]*next, invite somebody/);
});

it("gives a script the id and the warnings, and asks it nothing", async () => {
  const laptop = await RealNode.serving("laptop");
  // The input is a terminal here, but the output is not, as in `id=$(lattice team create notes)`.
  const { out, err } = await laptop.run("team create notes", { terminal: "dumb" });
  expect(out.trimEnd()).toMatch(ID);
  expect(err).toMatch(/only on this device[^]*it has no keeper/);
  const desk = await RealNode.serving("desk");
  const json = await desk.answer("team create shop --json", { terminal: "full" });
  expect(JSON.parse(json)).toMatchObject({ name: "shop" });
});

it("gives one verdict on an account that is on two devices", async () => {
  const laptop = await RealNode.serving("laptop");
  const desktop = await RealNode.serving("desktop");
  await laptop.answer("team create notes");
  expect(await laptop.answer("account status", TERMINAL)).toMatch(/saved +no: if you lose this device/);
  const link = await laptop.answer(
    `account link --no-wait --save-phrase ${join(temporaryDirectory(), "paper")}`,
  );
  await desktop.answer(`account join ${link} --yes`);
  await until(async () =>
    expect(await laptop.answer("account status")).toMatch(/saved +on your devices: everything/),
  );
  const screen = await laptop.answer("account status", TERMINAL);
  expect(screen).toMatch(/saved +on your devices: everything is also on desktop\n.*"account backup DIR"/);
  expect(screen).not.toContain("copies");

  await laptop.client.store.create({ name: "scratch" });
  const withUnlisted = await laptop.answer("account status", TERMINAL);
  expect(withUnlisted).toMatch(/saved +no: if you lose this device[^]*scratch: it is not in the account/);
  expect(withUnlisted).not.toMatch(/everything|account backup/);
});

it.each([
  { flags: [], isLogged: false },
  { flags: ["--log-level", "info"], isLogged: true },
])("logs to a terminal only on request: $flags", async ({ flags, isLogged }) => {
  const words = ["--daemon", "--no-web", "--listen", "127.0.0.1", ...flags];
  const daemon = start(words, { ...TERMINAL, access: systemNodeAccess });
  await daemon.output.until((text) => text.includes("ready"));
  daemon.signal("SIGTERM");
  await daemon.exit;
  expect(daemon.output.text.includes("node started")).toBe(isLogged);
});
