/** The commands for teams and the account, beyond the stories in docs/use. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { keeperToken, openKeeper } from "@lattice/runtime/keeper";
import { IN_PROCESS, newNode, temporaryDirectory } from "../../../../test/harness/daemons/index.ts";
import { until } from "../../../../test/harness/until.ts";

const PHRASE = `${"abandon ".repeat(11)}about`;

async function started(name: string) {
  const node = newNode(IN_PROCESS);
  await node.start();
  await node.answer("node", "set-name", name);
  return node;
}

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

it("knows a team and its data by one name and one id", async () => {
  const ann = await started("ann");
  const { out: id, err } = await ann.run(["team", "create", "shop", "--type", "rows"]);
  expect(err).toMatch(/only on this device: run "account phrase"[^]*shop: it has no keeper/);
  await ann.answer("insert", "orders", "--new", "id=1", "item=tea");
  await ann.answer("team", "create", "flat");
  expect((await ann.run(["list"])).err).toContain("there are several teams; choose one with --team");
  await ann.answer("put", "rent", "900", "--team", "flat");
  for (const words of [["--team", "shop"], ["--store", "shop"], ["--team=shop"]])
    expect(await ann.answer(...words, "list", "orders")).toContain("tea");
  expect(await ann.answer("--store", id.trim(), "tables")).toContain("orders");
  expect(await ann.answer("store", "activity", "--team", "flat")).toContain("rent");
  expect(await ann.answer("store", "export", "-", "--format", "jsonl", "--team", "flat")).toContain("900");
  expect(await ann.answer("peer", "invite", "--team", "flat")).toMatch(/^lattice2/);
  await ann.answer("--team", "flat", "store", "erase", "rent", "--yes");
  expect(await ann.answer("team", "list")).toMatch(
    /flat .* owner +not all on a keeper or another device\nshop /,
  );
  expect((await ann.run(["--team", "flat", "team", "destroy", "--yes"])).err).toContain("TEAM");
  await ann.answer("--team", "flat", "team", "destroy", "shop", "--yes");
  expect(await ann.answer("team", "list")).toMatch(/COPY\nflat [^\n]*$/);
});

it("shows the keeper's address beside the phrase and in the status, and recovers with it", async () => {
  const ann = await started("ann");
  const next = await started("next");
  const paper = join(temporaryDirectory(), "paper");
  await ann.answer("team", "create", "flat", "--keeper", await newToken());
  const { err } = await ann.run(["account", "phrase", "--save-phrase", paper]);
  const address = /keep it with the phrase: (127\.0\.0\.1:\d+)$/m.exec(err)![1]!;
  expect(await ann.answer("account", "status")).toContain(`keepers  ${address}\n`);
  expect(await next.answer("account", "recover", address, "--phrase-file", paper)).toContain("flat");
});

it("advises a team when a command finds no store", async () => {
  const ann = await started("ann");
  expect((await ann.run(["put", "rent", "900"])).err).toContain('"team create NAME');
});

it("makes no link on a node that ends with the command", async () => {
  const ann = await started("ann");
  await ann.answer("team", "create", "flat");
  await ann.stop();
  const { code, out, err } = await ann.run([
    "--embedded",
    "--listen",
    "127.0.0.1",
    "account",
    "link",
    "--no-wait",
  ]);
  expect([code, out, err]).toEqual([2, "", expect.stringContaining("leave out --no-wait")]);
});

it("takes the commands in another order, and confirms what cannot be undone", async () => {
  const laptop = await started("laptop");
  const phone = await started("phone");
  const token = await newToken();
  const file = join(temporaryDirectory(), "phrase");
  expect((await laptop.run(["account", "link"])).err).toContain("use --save-phrase FILE");
  const link = await laptop.answer("account", "link", "--save-phrase", file, "--no-wait");
  expect((await phone.run(["account", "join", link])).err).toContain(
    "gets all present and future teams of this device: add --yes",
  );
  expect((await phone.run(["team", "join", link])).err).toContain('use "account join"');
  await phone.answer("account", "join", link, "--yes");
  await phone.answer("team", "create", "flat");
  await phone.answer("keeper", "add", token);
  // The laptop enters the team meanwhile, and its writes may still be on their way.
  await until(async () => expect(await phone.answer("account", "status")).toMatch(/saved +yes/));
  expect((await laptop.run(["account", "phrase"])).err).toContain("no longer on this device");
  expect(
    (await laptop.run(["account", "delete", "--yes", ...readFileSync(file, "utf8").trim().split(" ")])).err,
  ).toContain("cannot be an argument");
  expect((await phone.run(["account", "delete"])).err).toContain("add --yes");
  expect((await phone.run(["account", "delete", "--yes"])).err).toContain(
    "use --phrase-file or LATTICE_PHRASE",
  );
  await phone.answer("account", "delete", "--yes", "--phrase-file", file);
  expect(await phone.answer("store", "list")).toBe("");
});

it("says that the recovery of a store outside the account needs a link, until the account is saved", async () => {
  const ann = await started("ann");
  const token = await newToken();
  const file = join(temporaryDirectory(), "phrase");
  writeFileSync(file, PHRASE);
  const client = await ann.connect();
  await client.node.createPerson({ phrase: PHRASE, name: "", force: false });
  await client.store.create({ name: "notes", encrypt: true });
  await client.close();
  const reminder =
    /a recovery needs a link besides the phrase: run "peer link" and keep it, or run "account save"/;
  expect((await ann.run(["keeper", "add", token])).err).toMatch(reminder);
  expect((await ann.run(["node", "doctor"])).out).toMatch(reminder);
  expect(await ann.answer("account", "save", "--phrase-file", file)).toMatch(/saved +yes/);
  expect((await ann.run(["node", "doctor"])).out).not.toContain("link");
  await ann.answer("put", "still", "the default");
});

it("recovers the account of the fixture from its export", async () => {
  const ann = await started("new");
  const file = join(import.meta.dirname, "../exports/account.phrase");
  expect(readFileSync(file, "utf8").trim()).toBe(PHRASE);
  for (const name of ["account", "account-team"])
    await ann.answer("store", "import", join(import.meta.dirname, `../exports/${name}.lattice`));
  expect(await ann.answer("account", "recover", "--phrase-file", file)).toMatch(/flat .* owner/);
  expect(await ann.answer("get", "rent")).toBe("900");
});

it("leads a device back that a removal has taken along", async () => {
  const old = await started("old");
  const desk = await started("desk");
  const phone = await started("phone");
  const paper = join(temporaryDirectory(), "paper");
  await old.answer("team", "create", "flat", "--keeper", await newToken());
  const link = await old.answer("account", "link", "--no-wait", "--save-phrase", paper);
  await desk.answer("account", "join", link, "--yes");
  const said = async (line: string) => (await phone.run(line.split(" "))).err;
  expect(await said(`account join ${link} --yes`)).toMatch(/already used: .*"account link"/);
  await phone.answer("account", "join", await old.answer("account", "link", "--no-wait"), "--yes");
  await old.stop();
  const theft = ["--since", new Date().toISOString(), "--yes", "--phrase-file", paper];
  const removal = await desk.run(["account", "remove-device", "old", ...theft]);
  expect(removal.err).toContain('to bring back phone, run "account recover" there');
  const late = await desk.run(["account", "remove-device", "old", "--keep", "phone", "--yes"]);
  expect([late.code, late.err]).toEqual([
    1,
    expect.stringMatching(/too late to keep phone.*"account recover"/),
  ]);
  await until(async () => expect(await said("account status")).toMatch(/mistake.*"account recover"/));
  expect(await said("account delete")).toContain("other devices keep theirs");
  await until(async () =>
    expect(await said("put a 1 --wait keeper --wait-timeout 1s")).toMatch(/removed.*no new writes/),
  );
  const next = await desk.answer("account", "link", "--no-wait");
  expect(await said(`account join ${next} --yes`)).toContain('run "account recover"');
  await phone.answer("account", "recover", "--phrase-file", paper);
  await phone.answer("put", "b", "2", "--wait", "keeper");
});
