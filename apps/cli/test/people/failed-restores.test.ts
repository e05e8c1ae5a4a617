/** A backup or an export that does not bring a store back: the command says why, and leaves nothing behind. */
import { readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { IN_PROCESS, newNode, temporaryDirectory } from "../../../../test/harness/daemons/index.ts";
import { until } from "../../../../test/harness/until.ts";

async function started(name: string) {
  const node = newNode(IN_PROCESS);
  await node.start();
  await node.answer("node", "set-name", name);
  return node;
}

type Machine = Awaited<ReturnType<typeof started>>;

/** Returns the flags that give the phrase which the command has saved. */
async function savePhrase(machine: Machine, command = "phrase"): Promise<string[]> {
  const paper = join(temporaryDirectory(), "paper");
  await machine.answer("account", command, "--save-phrase", paper);
  return ["--phrase-file", paper];
}

async function backUp(machine: Machine, ...flags: string[]) {
  const backup = temporaryDirectory();
  await machine.answer("account", "backup", backup, ...flags);
  const [accountFile, teamFile] = readdirSync(backup)
    .sort()
    .map((name) => join(backup, name));
  return { backup, accountFile: accountFile!, teamFile: teamFile! };
}

async function owner(name: string, team: string) {
  const machine = await started(name);
  await machine.answer("team", "create", team);
  await machine.answer("put", "owner", name);
  const phrase = await savePhrase(machine);
  return { machine, phrase, ...(await backUp(machine)) };
}

async function refusal(machine: Machine, ...words: string[]): Promise<string> {
  const before = await machine.answer("store", "list");
  const { code, err } = await machine.run(words);
  expect(code, err).toBe(1);
  expect(err).not.toContain("its port");
  expect(await machine.answer("store", "list")).toBe(before);
  return err;
}

it("takes the files of an account one by one, and marks a team as locked until the phrase opens it", async () => {
  const ann = await owner("ann", "flat");
  await ann.machine.stop();
  const next = await started("next");
  const lockedCount = async (): Promise<number> =>
    (await next.answer("store", "list", "--json")).split('"locked"').length - 1;
  await next.answer("store", "import", ann.accountFile, ...ann.phrase);
  expect(await next.answer("account", "status")).toContain("flat");
  await next.answer("store", "import", ann.teamFile);
  expect(await lockedCount()).toBeGreaterThan(0);
  await next.answer("store", "import", ann.teamFile, ...ann.phrase);
  expect(await lockedCount()).toBe(0);
  expect(await next.answer("get", "owner", "--store", "flat")).toBe("ann");
});

it("refuses the backup of another account, and leaves the device as it was", async () => {
  const ann = await owner("ann", "flat");
  await ann.machine.stop();
  const ben = await owner("ben", "home");
  const restore = ["account", "restore", ann.backup];
  for (const machine of [ben.machine, await started("empty")]) {
    expect(await refusal(machine, ...restore, ...ben.phrase)).toContain("no account with this phrase");
    expect(await refusal(machine, "store", "import", ann.teamFile, ...ben.phrase)).toContain(
      "phrase in this node's copy of the store",
    );
  }
  expect(await refusal(ben.machine, ...restore, ...ann.phrase)).toContain("--bring-teams");
  expect(await refusal(ben.machine, ...restore, ...ann.phrase, "--bring-teams")).toContain("--yes");
  expect(await ben.machine.answer("get", "owner")).toBe("ben");
  await backUp(ben.machine);
});

it("does not move to an account that the backup lacks, although another device has it", async () => {
  const ann = await owner("ann", "flat");
  await ann.machine.stop();
  const { machine: laptop, phrase: oldPhrase } = await owner("laptop", "home");
  const phone = await started("phone");
  await phone.answer("account", "join", await laptop.answer("account", "link", "--no-wait"), "--yes");
  const newer = await savePhrase(phone, "new-phrase");
  await until(async () => expect((await laptop.run(["account", "status"])).err).toContain("newer phrase"));
  const move = ["--bring-teams", "--yes", "--old-phrase-file", oldPhrase[1]!];
  expect(await refusal(laptop, "account", "restore", ann.backup, ...newer, ...move)).toContain(
    "no account with this phrase",
  );
});

it("moves to the older of two accounts in a backup while nobody answers", async () => {
  const ann = await owner("ann", "flat");
  await savePhrase(ann.machine, "new-phrase");
  await ann.machine.answer("account", "backup", ann.backup, "--force");
  const { machine: laptop, phrase: oldPhrase } = await owner("laptop", "home");
  const phone = await started("phone");
  await phone.answer("account", "join", await laptop.answer("account", "link", "--no-wait"), "--yes");
  await Promise.all([ann.machine.stop(), phone.stop()]);
  const move = ["--bring-teams", "--yes", "--force", "--old-phrase-file", oldPhrase[1]!];
  await laptop.answer("account", "restore", ann.backup, ...ann.phrase, ...move);
  expect(await laptop.answer("get", "owner", "--team", "flat")).toBe("ann");
});

it("keeps a copy that was here before a refusal, leaves it out of a backup, and can delete it", async () => {
  const ann = await owner("ann", "flat");
  await ann.machine.stop();
  const { machine, phrase } = await owner("ben", "home");
  const id = /team-(\w{8})/.exec(ann.teamFile)![1]!;
  await machine.answer("store", "import", ann.teamFile);
  await refusal(machine, "account", "restore", ann.backup, ...phrase);
  const { code, err } = await machine.run(["account", "backup", temporaryDirectory()]);
  expect([code, err]).toEqual([0, expect.stringContaining(`${id} is left out`)]);
  await machine.answer("--store", id, "store", "delete", "--yes", "--force");
  expect(await machine.answer("get", "owner")).toBe("ben");
});

it("still fetches a team by itself after a refused import of it", async () => {
  const ann = await owner("ann", "flat");
  const ben = await owner("ben", "home");
  const phone = await started("phone");
  await refusal(phone, "store", "import", ann.teamFile, ...ben.phrase);
  await phone.answer("account", "join", await ann.machine.answer("account", "link", "--no-wait"), "--yes");
  await until(async () => expect(await phone.answer("get", "owner")).toBe("ann"));
});

it("restores the teams of its own account from a backup without that account", async () => {
  const { machine, phrase, backup, accountFile } = await owner("ann", "flat");
  const newer = await savePhrase(machine, "new-phrase");
  expect(await machine.answer("account", "restore", backup, ...newer)).toContain("flat");
  const former = /account-(\w{8})/.exec(accountFile)![1]!;
  expect((await machine.run(["store", "status", "--store", former])).err).toContain("there is no store");
  expect(await refusal(machine, "account", "restore", backup, ...phrase)).toContain("give that one");
  rmSync(accountFile);
  await machine.answer("account", "restore", backup, ...newer);
  await refusal(await started("next"), "account", "restore", backup, ...phrase);
});

/** Ben has made a backup, and then Ann has removed him. */
async function removedMember() {
  const ann = await owner("ann", "flat");
  const ben = await started("ben");
  await ben.answer("team", "join", await ann.machine.answer("peer", "invite"));
  const phrase = await savePhrase(ben);
  await until(async () => expect(await ben.answer("get", "owner")).toBe("ann"));
  const { backup } = await backUp(ben);
  await ann.machine.answer("peer", "revoke", "ben", "--yes");
  await until(async () => expect((await ben.run(["store", "sync"])).err).toContain("removed"));
  return { ann: ann.machine, ben, phrase, backup };
}

it("fails a backup of a former team that the phrase does not open, and its advice keeps the data", async () => {
  const { ann, ben } = await removedMember();
  const phrase = await savePhrase(ben, "new-phrase");
  expect(await refusal(ben, "account", "backup", temporaryDirectory())).toMatch(
    /flat: you are out of it.*"team copy TEAM NAME".*"store delete"/,
  );

  await ben.answer("team", "copy", "flat", "mine", "--accept-incomplete");
  await ben.answer("store", "delete", "flat", "--yes", "--force");
  const { backup } = await backUp(ben);
  await Promise.all([ann.stop(), ben.stop()]);
  const next = await started("next");
  await next.answer("account", "restore", backup, ...phrase);
  expect(await next.answer("get", "owner", "--team", "mine")).toBe("ann");
});

it("backs up a team that only this device has left", async () => {
  const ann = await owner("ann", "flat");
  const ben = await started("ben");
  await ben.answer("team", "join", await ann.machine.answer("peer", "invite"));
  const phrase = await savePhrase(ben);
  await until(async () => expect(await ben.answer("get", "owner")).toBe("ann"));
  await ben.answer("team", "leave", "flat", "--this-device", "--yes");
  await until(async () => expect(await ben.answer("store", "list")).toContain("(left)"));
  const { backup } = await backUp(ben);
  await Promise.all([ann.machine.stop(), ben.stop()]);
  const next = await started("next");
  await next.answer("account", "restore", backup, ...phrase);
  expect(await next.answer("get", "owner")).toBe("ann");
});

it("fails a restore that leaves a store locked, and leads to the phrase that opens it", async () => {
  const { ann, ben, phrase } = await removedMember();
  const newer = await savePhrase(ben, "new-phrase");
  const { backup, teamFile } = await backUp(ben, "--accept-incomplete");
  await Promise.all([ann.stop(), ben.stop()]);
  const next = await started("next");
  const { code, err } = await next.run(["account", "restore", backup, ...newer]);
  expect([code, err]).toEqual([1, expect.stringMatching(/team-.* this phrase is not in .* earlier phrase/)]);
  expect(err).not.toContain("its port");
  expect(await next.answer("store", "list")).toBe("");
  await next.answer("store", "status", "--store", "my-account");

  await next.answer("store", "import", teamFile, ...phrase);
  expect(await next.answer("get", "owner")).toBe("ann");
});

it("tells a device which an older backup has let in that its person was removed", async () => {
  const { ben, phrase, backup } = await removedMember();
  await ben.stop();
  const next = await started("next");
  // Ann's answer may arrive before or after the end of the restore.
  const { err: warnings } = await next.run(["account", "restore", backup, ...phrase]);
  expect(warnings).toMatch(/your role is unconfirmed|no longer a member|no present member/);
  const removal = "ann says that this node was admitted by ben (recovery phrase), who is no longer a member";
  await until(async () => expect((await next.run(["store", "sync"])).err).toContain(`error: ${removal}`));
  const { err } = await next.run(["put", "rent", "900", "--wait", "ann", "--wait-timeout", "1s"]);
  expect(err).toContain(`error: ${removal}: it keeps its copy, but takes no new writes`);
  expect(err).not.toMatch(/offline|syncs later/);
});
