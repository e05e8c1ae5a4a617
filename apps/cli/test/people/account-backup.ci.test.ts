/** One person's machines without a keeper: their copies on each other, and in a backup. */
import { readdirSync, readFileSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { InProcessCommand } from "../../../../test/harness/daemons/in-process-command.ts";
import { IN_PROCESS, newNode, temporaryDirectory } from "../../../../test/harness/daemons/index.ts";
import { until } from "../../../../test/harness/until.ts";

const PHOTO = "pixel".repeat(120_000);

async function started(name: string) {
  const node = newNode(IN_PROCESS);
  await node.start();
  await node.answer("node", "set-name", name);
  return node;
}

type Machine = Awaited<ReturnType<typeof started>>;

async function household(privateStore = "diary") {
  const laptop = await started("laptop");
  const folder = temporaryDirectory();
  const photo = join(folder, "photo");
  const paper = join(folder, "paper");
  const backup = join(folder, "backup");
  writeFileSync(photo, PHOTO);
  await laptop.answer("team", "create", "shop", "--type", "rows");
  await laptop.answer("insert", "orders", "--new", "id=1", "item=tea");
  await laptop.answer("team", "create", "flat");
  // An erasure puts a snapshot into the backup.
  await laptop.answer("put", "pin", "1234", "--team", "flat");
  await laptop.answer("--team", "flat", "store", "erase", "pin", "--yes");
  await laptop.answer("put", "photo", `@${photo}`, "--team", "flat");
  await laptop.answer(
    "--store",
    "my-account",
    "store",
    "create",
    privateStore,
    "--type",
    "rows",
    "--window",
    "30d",
  );
  await laptop.answer(
    "--store",
    `my-account/${privateStore}`,
    "insert",
    "days",
    "--new",
    "id=1",
    "mood=fine",
  );
  await laptop.answer("account", "phrase", "--save-phrase", paper);
  await laptop.answer("account", "backup", backup);
  const files = readdirSync(backup)
    .sort()
    .map((name) => join(backup, name));
  return { laptop, backup, files, phrase: ["--phrase-file", paper] };
}

async function expectAll(machine: Machine, privateStore = "diary"): Promise<void> {
  expect(await machine.answer("team", "list")).toMatch(/flat .* owner .*\nshop .* owner /);
  expect(await machine.answer("--team", "shop", "list", "orders")).toContain("tea");
  expect((await machine.answer("--team", "flat", "get", "photo")) === PHOTO).toBe(true);
  expect(await machine.answer("--store", `my-account/${privateStore}`, "list", "days")).toContain("fine");
}

async function addressOf(machine: Machine): Promise<string> {
  return /\/ip4\/\S+/.exec(await machine.answer("node", "status"))![0];
}

it("gets everything back, and goes on from there", async () => {
  const { laptop, backup, phrase } = await household();
  await laptop.stop();
  const next = await started("next");
  const phone = await started("phone");
  const words = ["account", "restore", backup, ...phrase];
  await next.answer(...words);
  await next.answer(...words);
  await expectAll(next);
  await next.answer("account", "remove-device", "laptop", ...phrase);
  await phone.answer("account", "join", await next.answer("account", "link", "--no-wait"), "--yes");
  await until(() => expectAll(phone));
});

it("says what is wrong with a backup, and restores its intact part", async () => {
  const { laptop, backup, files, phrase } = await household();
  expect((await laptop.run(["account", "backup", backup])).err).toContain("add --force");
  await laptop.answer("account", "backup", backup, "--force");
  await laptop.stop();
  const next = await started("next");
  expect((await next.run(["account", "backup", backup])).err).toContain("has no account");
  expect((await next.run(["account", "restore", files[0]!, ...phrase])).err).toContain("has no backup");
  truncateSync(files[1]!, 200);
  const wrong = await next.run(
    ["account", "restore", backup, "--phrase-file", "-"],
    `${"abandon ".repeat(11)}about`,
  );
  expect(wrong.err).toContain("no account with this phrase");
  const { code, out, err } = await next.run(["account", "restore", backup, ...phrase]);
  expect([code, out.match(/ owner /g)?.length]).toEqual([1, 1]);
  expect(err).toContain(files[1]);
});

it("fails for an encrypted store that the phrase cannot open, until the account is saved", async () => {
  const laptop = await started("laptop");
  const paper = join(temporaryDirectory(), "paper");
  const backUp = ["account", "backup", temporaryDirectory(), "--force"];
  // A program's root comes without an account, and so before the phrase.
  const client = await laptop.connect();
  await client.store.create({ name: "diary", encrypt: true });
  await client.close();
  await laptop.answer("put", "mood", "fine", "--store", "diary");
  await laptop.answer("store", "create", "scratch");
  await laptop.answer("account", "phrase", "--save-phrase", paper);
  const { code, err } = await laptop.run(backUp);
  expect([code, err]).toEqual([1, expect.stringMatching(/diary: .* does not cover .*"account save"/)]);
  expect(err).not.toContain("scratch: ");
  await laptop.answer(...backUp, "--accept-incomplete");

  await laptop.answer("account", "save");
  await laptop.answer(...backUp);
  await laptop.stop();
  const next = await started("next");
  await next.answer("account", "restore", backUp[2]!, "--phrase-file", paper);
  expect(await next.answer("get", "mood", "--store", "diary")).toBe("fine");
});

it("backs up a plain store that was joined before the phrase, and restores it", async () => {
  const ben = await started("ben");
  const laptop = await started("laptop");
  const paper = join(temporaryDirectory(), "paper");
  const backup = temporaryDirectory();
  await ben.answer("store", "create", "board");
  await ben.answer("put", "topic", "roof");
  await laptop.joinWithoutAccount(await ben.answer("peer", "invite"));
  await laptop.answer("account", "phrase", "--save-phrase", paper);
  await laptop.answer("account", "save");
  await laptop.answer("account", "backup", backup);
  await Promise.all([laptop.stop(), ben.stop()]);
  const next = await started("next");
  const { err } = await next.run(["account", "restore", backup, "--phrase-file", paper]);
  expect(err).not.toContain("it can only read the store");
  expect(await next.answer("get", "topic", "--store", "board")).toBe("roof");
});

it("recovers from another device, names it as a copy, and does not warn the pair", async () => {
  const { laptop, phrase } = await household();
  const desktop = await started("desktop");
  expect((await desktop.run(["account", "recover", ...phrase])).err).toContain('its "node status"');
  const recovery = await desktop.run(["account", "recover", await addressOf(laptop), ...phrase]);
  expect([recovery.code, recovery.err], recovery.err).toEqual([0, expect.not.stringContaining("warning")]);
  await until(async () =>
    expect(await laptop.answer("account", "status")).toMatch(
      /everything is also on desktop[^]*flat: also on desktop/,
    ),
  );
  for (const line of [
    "account status",
    "team list",
    "account save",
    `account phrase ${phrase.join(" ")}`,
    "team create yard",
  ])
    expect((await laptop.run(line.split(" "))).err, line).not.toContain("warning");
  await laptop.stop();
  await expectAll(desktop);
});

it("restores after a new phrase, and says what remains of the older device", async () => {
  const { laptop, backup, files } = await household("app-tables");
  const paper = join(temporaryDirectory(), "paper");
  const renewal = await laptop.run(["account", "new-phrase", "--save-phrase", paper]);
  expect([renewal.code, renewal.err]).toEqual([0, expect.stringContaining("only with its old phrase")]);
  expect((await laptop.run(["account", "backup", backup, "--force"])).err).not.toContain("warning");
  expect(readdirSync(backup)).toHaveLength(files.length + 1);
  await laptop.stop();
  const next = await started("next");
  const { code, err } = await next.run(["account", "restore", backup, "--phrase-file", paper]);
  expect([code, err]).toEqual([0, expect.not.stringContaining("warning")]);
  const former = /account-(\w{8})/.exec(files[0]!)![1]!;
  expect((await next.run(["store", "status", "--store", former])).err).toContain("there is no store");
  await expectAll(next, "app-tables");
  const removal = await next.run(["account", "remove-device", "laptop", "--phrase-file", paper]);
  expect(removal.err).toContain("out of the account, but stays listed in 2 teams");
  expect(removal.err).not.toContain("repeat");
});

it("imports the files that a phrase opens, and names the others", async () => {
  const { laptop, files, phrase } = await household();
  const ben = await started("ben");
  const foreign = join(temporaryDirectory(), "yard.lattice");
  await ben.answer("team", "create", "yard");
  await ben.answer("store", "export", foreign);
  await Promise.all([laptop.stop(), ben.stop()]);
  const next = await started("next");
  const { code, err } = await next.run(["store", "import", foreign, ...files, ...phrase]);
  expect([code, err]).toEqual([1, expect.stringContaining(`imported except ${foreign}`)]);
  await expectAll(next);
});

it("fails a backup after the phrase was given up as lost, until a copy of it is confirmed", async () => {
  const ann = await started("ann");
  const ben = await started("ben");
  const folder = temporaryDirectory();
  const paper = join(folder, "phrase");
  const backup = ["account", "backup", join(folder, "backup"), "--force"];
  await ann.answer("team", "create", "flat");
  await ben.answer("team", "join", await ann.answer("peer", "invite"));
  await ben.answer("account", "phrase", "--save-phrase", paper);
  await ben.answer("team", "leave", "flat", "--without-phrase", "--yes");
  expect(await ben.answer("account", "status")).toMatch(/^phrase +lost$/m);
  const { code, err } = await ben.run(backup);
  expect([code, err]).toEqual([1, expect.stringContaining('run "account phrase --phrase"')]);

  await ben.answer("account", "phrase", "--phrase-file", paper);
  expect(await ben.answer("account", "status")).toMatch(/^phrase +written down$/m);
  await ben.answer(...backup);
});

/** The phone has made a new phrase, and the laptop has heard of it. */
async function afterNewPhrase() {
  const laptop = await started("laptop");
  const phone = await started("phone");
  const folder = temporaryDirectory();
  const paper = join(folder, "new");
  const oldPaper = join(folder, "old");
  await laptop.answer("team", "create", "flat");
  const link = await laptop.answer("account", "link", "--no-wait", "--save-phrase", oldPaper);
  await phone.answer("account", "join", link, "--yes");
  await phone.answer("account", "new-phrase", "--save-phrase", paper);
  const warnings = async () => (await laptop.run(["account", "status"])).err;
  await until(async () => expect(await warnings()).toContain('run "account recover --bring-teams"'));
  return { laptop, paper, oldPaper, warnings };
}

it("removes a newer phrase with the account's own from the environment", async () => {
  const { laptop, oldPaper, warnings } = await afterNewPhrase();
  const env = { ...laptop.env, LATTICE_PHRASE: readFileSync(oldPaper, "utf8") };
  const remove = (flag: string) =>
    new InProcessCommand(["account", "remove-device", "phone", flag, "--phrase"], { env }).answer;

  const unchosen = new InProcessCommand(["account", "remove-device", "phone", "--yes"], { env });
  expect(await unchosen.answer).toMatchObject({ code: 1, err: expect.stringContaining("--phrase") });
  expect(await remove("--dry-run")).toMatchObject({ code: 0 });
  expect(await warnings()).toContain("newer phrase");
  expect(await remove("--yes")).toMatchObject({ code: 0 });
  expect(await warnings()).not.toContain("newer phrase");
});

it("asks for a phrase before it removes the device that has made a newer one", async () => {
  const { laptop, paper, warnings } = await afterNewPhrase();
  const refusal = await laptop.run(["account", "remove-device", "phone", "--force", "--yes"]);
  expect([refusal.code, refusal.err]).toEqual([1, expect.stringContaining('add "--without-phrase"')]);
  await laptop.answer("account", "recover", "--bring-teams", "--yes", "--phrase-file", paper);
  expect(await warnings()).not.toContain("newer phrase");
});
