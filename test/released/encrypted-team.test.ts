/** What only releases from 0.3 on can share with today's code: people, encryption, windows and keepers, all in one team. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import {
  expectRefusal,
  IN_PROCESS,
  newKeeper,
  SharedStore,
  startNode,
  temporaryDirectory,
  type Daemon,
} from "../harness/daemons/index.ts";
import { until } from "../harness/until.ts";

/** Too large for a value, so it becomes a file. */
const PHOTO = "pixel ".repeat(100_000);
const NODES = {
  "0.3": { release: "0.3", hasTodaysCommands: true },
  "0.4": { release: "0.4", hasTodaysCommands: true },
  today: IN_PROCESS,
} as const;
const KEEPERS = { "0.3": { release: "0.3" }, "0.4": { release: "0.4" }, today: {} } as const;

type Build = keyof typeof NODES;

/** Nodes of both releases write to and read from a keeper of each. */
const MEETINGS = [
  { founder: "0.3", others: "today", keeper: "today" },
  { founder: "today", others: "0.3", keeper: "0.3" },
  { founder: "0.4", others: "today", keeper: "today" },
  { founder: "today", others: "0.4", keeper: "0.4" },
] as const;

describe("an encrypted team", () => {
  it.each(MEETINGS)("of $founder meets $others through a keeper of $keeper", async (releases) => {
    const keeper = newKeeper(KEEPERS[releases.keeper]);
    const [ben] = await Promise.all([startNode(NODES[releases.others]), keeper.start()]);
    const ann = await founder(releases.founder, await keeper.token(), releases);
    const invite = await teamAt(ann).answer("peer invite");
    await teamAt(ann).answer("store wait keeper");
    await ann.stop();

    await ben.answer("join", invite);
    await expectWhole(ben);
    await tablesAt(ben).answer("update issues a1 rank=5 --wait keeper");
    await putPhoto(ben, "reply");
    await ben.stop();
    await ann.start();
    await tablesAt(ann).shows("count issues title=first rank=5", /^1$/);
    await expectPhoto(ann, "reply");
  });

  it.each([
    { admin: "0.3", others: "today" },
    { admin: "today", others: "0.3" },
    { admin: "0.4", others: "today" },
    { admin: "today", others: "0.4" },
  ] as const)("of $admin adds a device of $others, and locks out a member of $others", async (releases) => {
    const [keeper, others] = [newKeeper(), NODES[releases.others]];
    const [phone, ben] = await Promise.all([startNode(others), startNode(others), keeper.start()]);
    const ann = await founder(releases.admin, await keeper.token(), releases);
    await ben.answer("node", "set-name", "ben");
    await phone.answer("join", await teamAt(ann).answer("device add"));
    await teamAt(ann).admit(teamAt(ben));
    await until(() => teamAt(ben).answer("put kept 1 --wait ann"));

    await teamAt(ann).answer("peer revoke ben --yes");
    await teamAt(ann).answer("put later 2");
    await tablesAt(ann).answer("insert issues id=a3 title=later");
    await teamAt(phone).shows("get later", /^2$/);
    await tablesAt(phone).shows("count issues title=later", /^1$/);
    expect(await teamAt(phone).answer("get kept")).toBe("1");
    expect(await teamAt(phone).answer("peer list")).toMatch(
      /ann, 2 devices[^]*former members:[^]*ben +removed/,
    );
    await until(async () => expectRefusal(await teamAt(ben).run("store sync"), "has removed this node"));
    expect(await teamAt(ben).run("get later")).toMatchObject({ code: 1, out: "" });
    for (const storeAt of [teamAt, tablesAt])
      await until(async () => expect(await storeAt(phone).digest()).toBe(await storeAt(ann).digest()));
    await teamAt(phone).answer("store verify");
  });

  it("keeps missed writes, which pauses a member of 0.3 until their update", async () => {
    const keeper = newKeeper({ release: "0.3" });
    const [ben, cara] = await Promise.all([startNode(IN_PROCESS), startNode(NODES["0.3"]), keeper.start()]);
    const ann = await founder("today", await keeper.token());
    await ben.answer("node", "set-name", "ben");
    for (const guest of [ben, cara]) await teamAt(ann).admit(teamAt(guest));
    await Promise.all([ben, cara].map(expectWhole));
    await Promise.all([ann.stop(), cara.stop()]);
    await teamAt(ben).answer("put before 1 --wait keeper");
    await tablesAt(ben).answer("insert issues id=a3 title=before --wait keeper");
    await Promise.all([ben.stop(), keeper.stop()]);
    await ann.start();
    expect((await teamAt(ann).run("peer revoke ben --yes --force")).err).toContain("not connected: keeper");
    await Promise.all([keeper.start(), cara.start()]);
    await teamAt(ann).answer("store sync");
    await until(async () =>
      expect((await ann.run(["node", "doctor"])).out.match(/run "peer keep \w+"/g)).toHaveLength(2),
    );

    expectRefusal(await teamAt(ann).run("peer keep ben"), "will need a newer Lattice than 0.3");
    expect(await teamAt(ann).answer("peer keep ben --yes")).toBe(
      "team: 1 write of ben kept\ntables: 1 write of ben kept",
    );
    await teamAt(ann).answer("put later 2 --wait keeper");
    await until(async () => expect((await teamAt(cara).run("store status")).out).toMatch(/newer|update/));
    await Promise.all([ann.stop(), cara.stop()]);
    const updated = await startNode({ ...IN_PROCESS, directory: cara.dataDirectory });
    await teamAt(updated).shows("list", /before +1\n.*later +2/);
    await tablesAt(updated).shows("count issues title=before", /^1$/);
    await teamAt(updated).answer("store verify");
  });

  it("at level 4 names the keeper and the newcomer of 0.3 that must update", async () => {
    const keeper = newKeeper({ release: "0.3" });
    const [ben, old] = await Promise.all([startNode(IN_PROCESS), startNode(NODES["0.3"]), keeper.start()]);
    const ann = await founder("today", await keeper.token());
    await teamAt(ann).answer("store sync");
    expect(await teamAt(ann).answer("store upgrade --dry-run")).toMatch(/keeper \w+ +must update first/);
    await teamAt(ann).answer("store upgrade --yes");
    expect((await ann.run(["node", "doctor"])).out).toMatch(
      /keeper \w+ runs an older Lattice.*must update it/,
    );
    const invite = await teamAt(ann).answer("peer invite --uses 2");
    expect(await old.run(["join", invite])).toMatchObject({
      code: 1,
      err: expect.stringContaining("needs a newer Lattice"),
    });
    await ann.stop();
    await until(async () => expect((await ben.run(["join", invite])).err).toMatch(/error: .*update/));

    await keeper.stop();
    await Promise.all([
      newKeeper({ directory: keeper.dataDirectory, port: keeper.port }).start(),
      ann.start(),
    ]);
    await teamAt(ann).answer("store wait keeper");
    await ann.stop();
    await ben.answer("join", invite);
    await expectWhole(ben);
  });

  it("at level 4 tells newcomers that a member and a keeper of 0.3 must update, and not that they are removed", async () => {
    const keeper = newKeeper({ release: "0.3" });
    const [admin, writer, old] = await Promise.all([
      startNode(IN_PROCESS),
      startNode(IN_PROCESS),
      startNode(NODES["0.3"]),
      keeper.start(),
    ]);
    const ann = await founder("today", await keeper.token());
    await teamAt(ann).admit(teamAt(old));
    await teamAt(ann).answer("store upgrade --yes");
    // Release 0.3 takes the first for removed, and the second for a stranger.
    await teamAt(ann).admit(teamAt(admin), "admin");
    await teamAt(ann).admit(teamAt(writer));
    await teamAt(ann).answer("store sync");

    for (const newcomer of [admin, writer]) {
      await teamAt(newcomer).shows("store sync", /(runs an older Lattice[^]*){2}/);
      expect(await teamAt(newcomer).run("put from newcomer")).toMatchObject({ code: 0, err: "" });
      const { out } = await newcomer.run(["node", "doctor"]);
      expect(out).toMatch(/keeper \w+ runs an older Lattice.*must update it/);
      expect(out).not.toMatch(/do not count|does not know this node/);
    }
    expectRefusal(await teamAt(admin).run(`keeper add ${await keeper.token()}`), "operator must update it");

    await keeper.stop();
    await newKeeper({ directory: keeper.dataDirectory, port: keeper.port }).start();
    await teamAt(admin).answer("put later 1 --wait keeper");
    expect((await admin.run(["node", "doctor"])).out).not.toMatch(/keeper \w+ runs an older/);
  });

  it("at level 4 lets a keeper of 0.3 tell an earlier member of its removal", async () => {
    const keeper = newKeeper({ release: "0.3" });
    const [ben] = await Promise.all([startNode(IN_PROCESS), keeper.start()]);
    const ann = await founder("today", await keeper.token());
    await ben.answer("node", "set-name", "ben");
    await teamAt(ann).admit(teamAt(ben));
    await teamAt(ann).answer("store upgrade --yes");
    await teamAt(ben).shows("store status", /level +4/);
    await ben.stop();
    await teamAt(ann).answer("peer revoke ben --yes --force");
    await teamAt(ann).answer("store wait keeper");
    await ann.stop();
    await ben.start();
    await until(async () =>
      expect((await ben.run(["node", "doctor"])).out).toContain("has removed this node"),
    );
  });

  it("undoes a thief's erasure, and a member and a keeper of 0.3 follow", async () => {
    const keeper = newKeeper({ release: "0.3" });
    const [ben, cara] = await Promise.all([startNode(IN_PROCESS), startNode(NODES["0.3"]), keeper.start()]);
    const ann = await founder("today", await keeper.token());
    await ben.answer("node", "set-name", "ben");
    await teamAt(ann).admit(teamAt(ben), "admin");
    await teamAt(ann).admit(teamAt(cara));
    await Promise.all([ben, cara].map(expectWhole));
    const since = new Date().toISOString();
    await tablesAt(ben).answer("delete issues a2");
    await tablesAt(ben).answer("store erase --yes");
    await tablesAt(ben).answer("insert issues id=a3 title=loot --wait all");
    await teamAt(ann).answer(`peer revoke ben --since ${since} --yes`);
    await tablesAt(ann).answer("insert issues id=a4 title=after --wait all");
    for (const node of [ann, cara]) await tablesAt(node).shows("list issues", /a1 .*\na2 .*\na4 .*$/);
  });

  it("of 0.3 goes into an account, which is saved once its keeper is updated, beside a member of 0.3", async () => {
    const oldKeeper = newKeeper({ release: "0.3" });
    const [old, ben] = await Promise.all([
      startNode(NODES["0.3"]),
      startNode(NODES["0.3"]),
      oldKeeper.start(),
    ]);
    const phrase = ["--phrase-file", await found(old, await oldKeeper.token())];
    await old.stop();
    const ann = await startNode({ ...IN_PROCESS, directory: old.dataDirectory });
    await teamAt(ann).admit(teamAt(ben));
    await teamAt(ann).answer("store wait keeper");
    const { out, err } = await ann.run(["account", "save", ...phrase]);
    expect(out).toMatch(/saved +no/);
    expect(err).toMatch(/no keeper has the account, because .* older Lattice: its operator must update it/);

    await oldKeeper.stop();
    const keeper = newKeeper({ directory: oldKeeper.dataDirectory, port: oldKeeper.port });
    const [recovered] = await Promise.all([startNode(IN_PROCESS), keeper.start()]);
    await until(async () => expect(await ann.answer("account", "status")).toMatch(/saved +yes/));
    await ann.stop();
    await recovered.answer("account", "recover", `127.0.0.1:${keeper.port}`, ...phrase);
    await expectWhole(recovered);
    await teamAt(recovered).answer("put back 1 --wait keeper");
    await teamAt(ben).shows("get back", /^1$/);
  });
});

const teamAt = (node: Daemon): SharedStore => new SharedStore(node, "team");
const tablesAt = (node: Daemon): SharedStore => new SharedStore(node, "tables");

/** The older release creates the team, so that it has a level which both know. Its founder may then be updated. */
async function founder(
  release: Build,
  keeperToken: string,
  { others = "0.3" }: { others?: Build } = {},
): Promise<Daemon> {
  const old = await startNode(NODES[release === "today" ? others : release]);
  await found(old, keeperToken);
  if (release !== "today") return old;
  await old.stop();
  return await startNode({ ...IN_PROCESS, directory: old.dataDirectory });
}

/** One row is only in a checkpoint, and the other in the log after it. Returns the file with the recovery phrase. */
async function found(node: Daemon, keeperToken: string): Promise<string> {
  const phrase = join(temporaryDirectory(), "words.txt");
  await node.answer("person", "create", "ann", "--save-phrase", phrase);
  await node.answer("store", "create", "team", "--root", "--encrypt");
  await teamAt(node).answer(`keeper add ${keeperToken}`);
  await teamAt(node).answer("store create tables --type rows --window 1h");
  await tablesAt(node).answer("insert issues --new id=a1 title=first rank=4");
  await tablesAt(node).answer("store erase --yes");
  await tablesAt(node).answer("insert issues id=a2 title=second rank=7");
  await putPhoto(node, "photo");
  return phrase;
}

async function expectWhole(node: Daemon): Promise<void> {
  await tablesAt(node).shows("list issues", /a1 +4 +first [^]*a2 +7 +second /);
  await tablesAt(node).shows("store status", /checkpoint\s+\w{8}, .*covers [1-9]/);
  await expectPhoto(node, "photo");
}

async function putPhoto(node: Daemon, key: string): Promise<void> {
  const path = join(temporaryDirectory(), key);
  writeFileSync(path, key + PHOTO);
  await teamAt(node).answer(`put ${key} @${path} --wait keeper`);
}

async function expectPhoto(node: Daemon, key: string): Promise<void> {
  const path = join(temporaryDirectory(), key);
  await until(() => teamAt(node).answer(`get ${key} --output ${path}`));
  expect(readFileSync(path, "utf8") === key + PHOTO).toBe(true);
}
