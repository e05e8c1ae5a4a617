/** The names and hints that a user with an account reads. */
import { join } from "node:path";
import { expect, it } from "vitest";
import { IN_PROCESS, newNode, temporaryDirectory } from "../../../../test/harness/daemons/index.ts";
import { until } from "../../../../test/harness/until.ts";
import { RealNode } from "../real-node.ts";

async function started(name: string) {
  const node = newNode(IN_PROCESS);
  await node.start();
  await node.answer("node", "set-name", name);
  return node;
}

it("speaks of teams and of the account to a user who has them", async () => {
  const laptop = await started("laptop");
  const desktop = await started("desktop");
  const spare = await started("spare");
  const other = await started("other");
  const paper = join(temporaryDirectory(), "paper");
  const backup = join(temporaryDirectory(), "flat.lattice");
  await laptop.answer("team", "create", "flat", "--type", "rows");
  expect(await laptop.answer("store", "activity")).toMatch(/^\S+ +laptop created the team$/);
  const link = await laptop.run(["account", "link", "--save-phrase", paper, "--no-wait"]);
  expect(link.err).toContain('"account rename NAME"');
  await laptop.answer("account", "rename", "ann");
  await desktop.answer("account", "join", link.out.trim(), "--yes");
  expect((await desktop.run(["account", "link", "--no-wait"])).err).not.toContain("account rename");
  await until(async () =>
    expect((await laptop.run(["peer", "role", "ann (desktop)", "reader"])).err).toContain(
      'run "account remove-device desktop"',
    ),
  );
  expect((await laptop.run(["peer", "revoke", "desktop", "--dry-run"])).err).toContain(
    '"account remove-device',
  );

  expect(await laptop.answer("store", "export", backup)).toMatch(/^exported \d+ writes/);
  expect((await spare.run(["store", "import", backup])).err).toContain('"store import" again with --phrase');
  await spare.answer("store", "import", backup, "--phrase-file", paper);
  await other.answer("team", "join", await laptop.answer("peer", "link"), "--phrase-file", paper);
  for (const node of [spare, other]) expect(await node.answer("peer", "list")).toMatch(/owner .*this device/);
});

it.each([
  ["Cara\r", { USER: "login" }],
  ["\r", { USER: "Cara" }],
])("asks at a terminal for the person's name before it links a second device: %j, %j", async (typed, env) => {
  const laptop = await RealNode.serving("laptop");
  const desktop = await RealNode.serving("desktop");
  await laptop.answer("team create flat");
  await laptop.answer("account phrase --save-phrase -", { env: { LATTICE_PHRASE: "" } });
  const { input, output, exit } = laptop.start(["account", "link"], { terminal: "full", merge: true, env });
  await output.until((text) => text.includes("Your name"));
  input.write(typed);
  await output.until((text) => text.includes("within ten minutes"));
  expect(output.text).toContain("Cara");
  await desktop.answer(`account join ${/latticeaccount2[\w-]+/.exec(output.text)![0]} --yes`);
  expect(await exit).toBe(0);
  expect(await desktop.answer("store activity")).toContain('Cara (desktop) took the device name "desktop"');
});

it("asks no name of a script that runs at a terminal", async () => {
  const laptop = await RealNode.serving("laptop");
  const desktop = await RealNode.serving("desktop");
  const words = ["account", "link", "--save-phrase", join(temporaryDirectory(), "paper")];
  const { output, exit } = laptop.start(words, {
    terminal: "full",
    merge: true,
    env: { LATTICE_PHRASE: "" },
  });
  await output.until((text) => /within ten minutes|Your name/.test(text));
  expect(output.text).toContain('"account rename NAME"');
  await desktop.answer(`account join ${/latticeaccount2[\w-]+/.exec(output.text)![0]} --yes`);
  expect(await exit).toBe(0);
});

it("tells devices of one name apart, and lets the last one delete", async () => {
  const first = await started("host");
  const second = await started("host");
  const paper = join(temporaryDirectory(), "paper");
  const link = (): Promise<string> => first.answer("account", "link", "--save-phrase", paper, "--no-wait");
  await first.answer("team", "create", "flat");
  const key = /(\w+) +host \(this one/.exec(await first.answer("account", "status"))![1]!;
  const joined = await second.run(["account", "join", await link(), "--yes"]);
  await until(async () => expect(await second.answer("team", "list")).toContain(`also on host (${key})`));
  expect(joined.err).toContain('also named "host"; "node set-name NAME"');
  expect((await first.run(["account", "remove-device", "host"])).err).toMatch(
    new RegExp(`${key}\\w+ \\(this device\\)`),
  );
  await second.answer("node", "set-name", "desktop");
  await until(() => first.answer("account", "remove-device", "desktop", "--dry-run"));

  await first.answer("team", "destroy", "flat", "--yes");
  await until(async () => expect(await second.answer("store", "list")).toContain("destroyed"));
  await until(() => first.answer("store", "delete", "flat", "--yes"));
  await until(async () => expect((await second.run(["store", "sync", "--team", "flat"])).code).toBe(1));
  expect((await second.run(["store", "delete", "flat", "--yes"])).err).toContain(
    "add --force if the others have deleted their copies",
  );
  await second.answer("store", "delete", "flat", "--yes", "--force");
});
