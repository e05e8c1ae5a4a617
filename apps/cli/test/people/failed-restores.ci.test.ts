/** A backup or an export that does not bring a store back: the command says why, and leaves nothing behind. */
import { readdirSync } from "node:fs";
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
  const [, teamFile] = readdirSync(backup)
    .sort()
    .map((name) => join(backup, name));
  return { backup, teamFile: teamFile! };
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

/** Ben has saved his phrase, and then Ann has removed him. */
async function removedMember() {
  const ann = await owner("ann", "flat");
  const ben = await started("ben");
  await ben.answer("team", "join", await ann.machine.answer("peer", "invite"));
  const phrase = await savePhrase(ben);
  await until(async () => expect(await ben.answer("get", "owner")).toBe("ann"));
  await ann.machine.answer("peer", "revoke", "ben", "--yes");
  await until(async () => expect((await ben.run(["store", "sync"])).err).toContain("removed"));
  return { ann: ann.machine, ben, phrase };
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
