/** What the programs around an app do with its circles: previews, exports, the command and backups. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { keeperToken, openKeeper } from "../../packages/runtime/src/keeper/index.ts";
import {
  app,
  appIn,
  closedAfterTest,
  filesWith,
  PUBLIC,
  SEALED,
  textsIn,
  unzipped,
  type Club,
} from "../../packages/sdk/app/test/circles/in-folders.ts";
import { IN_PROCESS, startNode, temporaryDirectory, type Daemon } from "../harness/daemons/index.ts";
import { until } from "../harness/until.ts";

/** Ann owns the team, and is in no circle. Ben and Cara are the board, and have a chat. */
async function plantedClub() {
  const [keeperFolder, annFolder, benFolder, caraFolder] = Array.from({ length: 4 }, () =>
    temporaryDirectory(),
  ) as [string, string, string, string];
  const keeper = await openKeeper({
    dataDirectory: keeperFolder,
    listen: [{ host: "127.0.0.1", port: 0 }],
    browsers: false,
  });
  onTestFinished(() => keeper.close());
  const folders = { keeper: keeperFolder, ann: annFolder, ben: benFolder, cara: caraFolder };
  const apps = { ann: appIn(annFolder), ben: appIn(benFolder), cara: appIn(caraFolder) };

  const token = keeperToken({ dataDirectory: keeperFolder, account: "app" });
  const ann = await closedAfterTest(apps.ann.create({ name: "club", token }));
  const ben = await closedAfterTest(apps.ben.join(await ann.invite()));
  const cara = await closedAfterTest(apps.cara.join(await ann.invite()));
  await Promise.all([ann.rename("Ann"), ben.rename("Ben"), cara.rename("Cara")]);
  for (const name of ["Ben", "Cara"])
    await until(() =>
      ann
        .circle("board")
        .add(name)
        .then(() => true),
    );
  await until(() => ben.circle("board").tables.notes.insert({ id: "fee", text: `${SEALED} of the board` }));
  await ben.circleWith(["Cara"]).tables.messages.insert({ text: `${SEALED} of the chat` });
  await ben.tables.events.insert({ title: PUBLIC });
  for (const team of [ann, cara]) await until(async () => (await team.tables.events.count()) === 1);
  return { keeper, folders, apps, ann, ben, cara };
}

it("shows a planted text only in the exports of a circle's people", async () => {
  const { keeper, folders, apps, ann, ben, cara } = await plantedClub();
  const heard = { ann: [] as string[], cara: [] as string[] };
  ann.onNotice(({ title }) => heard.ann.push(title));
  cara.onNotice(({ title }) => heard.cara.push(title));
  await ben.circle("board").notify({ title: SEALED });
  await ben.notify(["Ann"], { title: PUBLIC });
  await until(() => expect(heard).toEqual({ ann: [PUBLIC], cara: [SEALED] }));

  const outside = unzipped(await (await apps.ann.account.export()).arrayBuffer());
  expect(Object.keys(outside).sort()).toEqual(["account.json", "club/events.jsonl"]);
  expect(Object.values(outside).join()).not.toMatch(/sealed|circle/);
  const inside = unzipped(await (await apps.cara.account.export()).arrayBuffer());
  expect(JSON.parse(inside["club/circles/board/notes.jsonl"]!)).toMatchObject({
    id: "fee",
    text: `${SEALED} of the board`,
  });
  expect(JSON.parse(inside["club/circles/Ben/messages@author.jsonl"]!)).toMatchObject({
    text: `${SEALED} of the chat`,
  });
  expect(JSON.parse(inside["account.json"]!)).toMatchObject({
    teams: [{ circles: [{ name: "board", people: ["Ben", "Cara"], access: "open" }, { name: "Ben" }] }],
    leftOut: [],
  });

  await Promise.all([ann, ben, cara].map((team) => team.confirmed().then(() => team.close())));
  await keeper.close();
  for (const folder of [folders.ann, folders.cara]) {
    // Only an app that is given a folder saves a preview.
    const team = (await app.resume({ folder }))!;
    await Promise.all([
      team.tables.events.query().ready(),
      team.circle("board").tables.notes.query().ready(),
    ]);
    await team.close();
    expect(filesWith(PUBLIC, folder).join()).toMatch(/preview/);
    expect(filesWith(PUBLIC, folder).join()).toMatch(/state/);
  }
  for (const folder of Object.values(folders)) expect(filesWith(SEALED, folder)).toEqual([]);
});

async function nodeOf(team: Club, directory: string): Promise<Daemon> {
  await team.confirmed();
  await team.close();
  return await startNode({ ...IN_PROCESS, directory });
}

it("keeps sealed values out of the command's output, and lets a circle's people export and restore it", async () => {
  const { folders, ann, ben, cara } = await plantedClub();
  const then = (await ben.tables.events.list())[0]!.$updated;
  await until(() => Date.now() > then + 1);
  await ben.circle("board").tables.notes.update("fee", { text: "edited" });
  await ben.tables.events.insert({ title: "later" });
  for (const team of [ann, cara]) await until(async () => (await team.tables.events.count()) === 2);
  const admin = await nodeOf(ann, folders.ann);
  const insider = await nodeOf(cara, folders.cara);
  const files = temporaryDirectory();
  const fails = async (node: Daemon, ...words: string[]): Promise<string> => {
    const { code, err } = await node.run(words);
    expect(code).not.toBe(0);
    return err;
  };

  for (const line of ["tables", "conflicts", "store activity", "store status", "doctor"]) {
    const { out, err } = await admin.run(line.split(" "));
    expect(out + err, line).not.toMatch(/\$sealed|\$[\w-]{22}:/);
  }
  expect(await admin.answer("store", "activity")).toMatch(/Ben.* changed notes\/fee in a circle/);

  const messages = join(files, "messages.jsonl");
  expect(await fails(admin, "store", "export", messages, "--circle", "board")).toContain(
    "you are in no circle",
  );
  expect(await fails(insider, "store", "export", messages, "--circle", "bord")).toContain(
    'yours are "board", "Ben"',
  );
  expect(await fails(insider, "store", "export", messages, "--circle", "board")).toContain("one of: notes");
  await insider.answer("store", "export", messages, "--circle", "Ben");
  expect(JSON.parse(readFileSync(messages, "utf8"))).toMatchObject({ text: `${SEALED} of the chat` });

  const { tables } = await insider.json<{ tables: { name: string }[] }>("tables", "$");
  const stored = tables.find(({ name }) => name.endsWith(":notes"))!.name;
  expect(await fails(admin, "list", stored)).toContain("you are not in the circle");
  writeFileSync(messages, '{"id":"new","text":"plain"}\n');
  for (const node of [admin, insider])
    expect(await fails(node, "store", "import", messages, "--table", stored, "--new")).toContain("circle");
  expect(await insider.json("dump", stored)).toMatchObject({ rows: [{ id: "fee", text: "edited" }] });

  const storeIds = async () =>
    (await admin.json<{ stores: { id: string }[] }>("store", "list")).stores.map(({ id }) => id);
  const idsBefore = await storeIds();
  for (const line of ["store copy next", "team copy club next"])
    expect(await fails(admin, ...line.split(" "))).toMatch(
      /would lack 2 rows in circles .*--accept-incomplete/,
    );
  expect(await storeIds()).toEqual(idsBefore);

  const restore = ["store", "restore", new Date(then).toISOString(), "--yes"];
  expect((await admin.run(restore)).err).toContain("1 row of a circle is left out");
  await insider.answer(...restore, "--circle", "board");
  await until(async () =>
    expect(await textsIn(ben.circle("board").tables.notes)).toEqual([`${SEALED} of the board`]),
  );

  const copied = await admin.run(["team", "copy", "club", "next", "--accept-incomplete"]);
  expect([copied.code, copied.err]).toEqual([0, expect.stringContaining("the copy lacks 2 rows in circles")]);
  expect(await admin.answer("count", "events", "--store", "next")).toBe("1");
  expect(await admin.answer("tables", "$", "--store", "next")).not.toContain(":");
});

it("brings circles back from an account's backup, and from an outsider's signed export, while nobody is online", async () => {
  const { keeper, folders, apps, ann, ben, cara } = await plantedClub();
  const files = temporaryDirectory();
  const phraseFile = join(files, "phrase");
  const phrase = (await apps.cara.account.showPhrase())!;
  await apps.cara.account.confirmPhrase(phrase);
  writeFileSync(phraseFile, phrase);
  const admin = await nodeOf(ann, folders.ann);
  const insider = await nodeOf(cara, folders.cara);
  await insider.answer("account", "backup", join(files, "backup"));
  await admin.answer("store", "export", join(files, "club.lattice"));
  await Promise.all([ben.close(), admin.stop(), insider.stop(), keeper.close()]);
  expect(filesWith(SEALED, files)).toEqual([]);

  for (const words of [
    ["account", "restore", join(files, "backup")],
    ["store", "import", join(files, "club.lattice")],
  ]) {
    const node = await startNode(IN_PROCESS);
    await node.answer(...words, "--phrase-file", phraseFile);
    await node.stop();
    const team = await closedAfterTest(appIn(node.dataDirectory).resume());
    expect(await textsIn(team.circle("board").tables.notes)).toEqual([`${SEALED} of the board`]);
    expect(await textsIn(team.circleWith(["Ben"]).tables.messages)).toEqual([`${SEALED} of the chat`]);
  }
});
