/** The calls that read or move a whole team: an account's export, a copy, a restore, and a move that makes two persons one. */
import { LocalDevice } from "@lattice/handle/host";
import { kvstore } from "@lattice/kvstore";
import { rows } from "@lattice/rows";
import { expect, it, onTestFinished } from "vitest";
import { Mesh } from "../../../../../test/harness/nodes/mesh.ts";
import { until } from "../../../../../test/harness/until.ts";
import { defineApp, ref, table } from "../../src/index.ts";
import { codesOf, refusalOf } from "../members/account-scene.ts";
import { clubInMemory, clubTables, texts } from "./club.ts";
import { textsIn, unzipped } from "./in-folders.ts";

/** Longer than any delay before a device passes keys on. */
const SETTLE_MS = 20_000;

/** Ann owns a team with a keeper, in simulated time. */
async function scene() {
  const mesh = new Mesh({ types: [rows, kvstore] });
  onTestFinished(() => mesh[Symbol.asyncDispose]());
  const keeper = mesh.keeper();
  keeper.start();
  const defined = defineApp({ ...clubTables, account: { keeper: keeper.address() } });
  async function start(name: string, version = defined) {
    const node = await mesh.node(name);
    await node.setName(name);
    const running = { node, isPage: false, close: async () => undefined };
    return version.on({ device: new LocalDevice({ start: async () => running, erase: () => undefined }) });
  }
  const annApp = await start("ann");
  const ann = await annApp.create({ name: "club", token: keeper.token() });
  const settle = () => mesh.pass(SETTLE_MS);

  async function admit(name: string, version = defined) {
    const app = await start(name, version);
    const team = await app.join(await ann.invite());
    await settle();
    const exported = async (options = {}) =>
      unzipped(await (await app.account.export(options)).arrayBuffer());
    return { app, team, exported };
  }
  return { mesh, defined, annApp, ann, admit, settle };
}

it("exports name each own circle that is not open, and no circle of others", async () => {
  const { mesh, ann, admit, settle } = await scene();
  const ben = await admit("ben");
  const cara = await admit("cara");
  for (const [name, people] of Object.entries({ board: ["ben"], former: ["ben", "cara"], others: ["ben"] })) {
    for (const person of people) await ann.circle(name).add(person);
    await settle();
    await ben.team.circle(name).tables.notes.insert({ text: `in ${name}` });
  }
  await settle();
  await mesh.device("ben").stop();
  await ann.circle("former").remove("cara");
  await ann.circle("board").add("cara");
  await settle();
  await cara.team.circle("board").tables.notes.insert({ text: "her own" });

  await expect(cara.exported()).rejects.toThrow('would lack some rows of the circle "board" in club');
  const files = await cara.exported({ force: true });
  expect(Object.keys(files).sort()).toEqual(["account.json", "club/circles/board/notes.jsonl"]);
  expect(JSON.parse(files["club/circles/board/notes.jsonl"]!)).toMatchObject({ text: "her own" });
  expect(JSON.parse(files["account.json"]!)).toMatchObject({
    teams: [{ circles: [{ name: "board", access: "waiting", folder: "club/circles/board" }] }],
    leftOut: ['some rows of the circle "board" in club', 'the rows of the circle "former" in club'],
  });
});

it("exports no row that a cascade hides, although no admin has opened that version of the app", async () => {
  const { defined, admit } = await scene();
  const open = { write: "writers" } as const;
  const newTables = {
    posts: table({}, open),
    likes: table({ post: ref("posts", { onDelete: "cascade" }) }, open),
  };
  const account = { ...defined.schema.account, tables: newTables };
  const newer = defineApp({ tables: newTables, circleTables: newTables, account });
  const { app, team, exported } = await admit("ben", newer as unknown as typeof defined);
  const own = (await (app as unknown as typeof newer).account.open())!;
  for (const place of [team, team.circleWith(["ann"]), own]) {
    const { posts, likes } = (place as typeof own).tables;
    for (const id of ["a", "b"]) await Promise.all([posts.insert({ id }), likes.insert({ id, post: id })]);
    await posts.delete("a");
  }

  const files = await exported();
  const paths = ["club/likes.jsonl", "club/circles/ann/likes.jsonl", "private/likes.jsonl"];
  for (const path of paths) expect(files[path]!.match(/"id":"\w+"/g)).toEqual(['"id":"b"']);
  await own.close();
});

it("copies a team with rows in circles only with acceptIncomplete, and without them", async () => {
  const { annApp, ann, admit } = await scene();
  await admit("ben");
  await ann.tables.events.insert({ title: "Fair" });
  await ann.circleWith(["ben"]).tables.messages.insert({ text: "Hello" });
  expect(await refusalOf(ann.copy({ name: "next" }))).toBe("copy-incomplete: accept-incomplete");
  await expect(ann.copy({ name: "next" })).rejects.toThrow(/can read that data export it, and then /);
  expect((await annApp.teams.ready()).map(({ name }) => name)).toEqual(["club"]);

  const copy = await ann.copy({ name: "next", acceptIncomplete: true });
  expect(await copy.tables.events.count()).toBe(1);
  const { tables } = await copy.tablesStore.client.tables({ prefix: "$" });
  expect(tables.map(({ name }) => name)).toEqual(["$relations@admins"]);
  expect(await textsIn(ann.circleWith(["ben"]).tables.messages)).toEqual(["Hello"]);
});

async function twoPersons() {
  const { mesh, ann, admit, settle } = await scene();
  const laptop = await admit("laptop");
  const phone = await admit("phone");
  const phrase = (await laptop.app.account.showPhrase())!;
  await laptop.app.account.confirmPhrase(phrase);
  const move = (options = {}) => phone.app.recover({ phrase, bringTeams: true, ...options });
  return { mesh, ann, admit, laptop, phone, move, settle };
}

it("needs force to end a person who is in circles, and says what they lose", async () => {
  const { ann, phone, move, settle } = await twoPersons();
  await ann.circle("board").add("phone");
  await ann.circleWith(["phone"]).tables.messages.insert({ text: "Hello" });
  await settle();
  await phone.team.circle("board").tables.notes.insert({ text: "Agenda" });

  expect(await refusalOf(move())).toBe("circles-not-moved: force");
  await expect(move()).rejects.toThrow(
    'you lose 1 circle with fixed people for good, and an admin must add you to "board" again',
  );
  expect(await textsIn(phone.team.circleWith(["ann"]).tables.messages)).toEqual(["Hello"]);

  expect(codesOf(await move({ force: true }))).toEqual(["members-merged", "circles-not-moved"]);
  await settle();
  expect(await textsIn(phone.team.circle("board").tables.notes)).toEqual([]);
  await ann.circle("board").add((await phone.team.me.ready()).id);
  await settle();
  expect(await textsIn(phone.team.circle("board").tables.notes)).toEqual(["Agenda"]);
});

it("unlocks a circle with the phrase of a person who was merged into this one", async () => {
  const { mesh, ann, admit, laptop, phone, move, settle } = await twoPersons();
  const oldPhrase = (await phone.app.account.showPhrase())!;
  await phone.app.account.confirmPhrase(oldPhrase);
  const cara = await admit("cara");
  for (const name of ["phone", "cara"]) await ann.circle("board").add(name);
  await settle();
  // Cara's key arrives only after the phone has gone, so that cannot pass it on.
  const others = ["ann", "keeper", "phone", "laptop"].map((name) => ({ self: mesh.signer(name).publicKey }));
  mesh.cut(mesh.device("cara"), ...others);
  await cara.team.circle("board").tables.notes.insert({ text: "Agenda" });
  await move({ oldPhrase, force: true });
  await settle();
  await mesh.device("phone").stop();
  mesh.heal(mesh.device("cara"), ...others);
  await cara.team.synced();
  await cara.team.confirmed();
  await mesh.device("cara").stop();
  await ann.circle("board").add((await laptop.team.me.ready()).id);
  await settle();
  const { notes } = laptop.team.circle("board").tables;
  expect(await textsIn(notes)).toEqual([]);

  expect(await laptop.team.unlockCircles({ phrase: oldPhrase })).toEqual([]);
  expect(await textsIn(notes)).toEqual(["Agenda"]);
});

it("needs no force if the person who stays is in all of those circles", async () => {
  const { ann, phone, move, settle } = await twoPersons();
  for (const name of ["phone", "laptop"]) await ann.circle("board").add(name);
  await ann.circleWith(["laptop"]).tables.messages.insert({ text: "Hello" });
  await settle();
  await phone.team.circle("board").tables.notes.insert({ text: "Agenda" });

  expect(codesOf(await move())).toEqual(["members-merged"]);
  await settle();
  expect(await textsIn(phone.team.circle("board").tables.notes)).toEqual(["Agenda"]);
  expect(await textsIn(phone.team.circleWith(["ann"]).tables.messages)).toEqual(["Hello"]);
});

it("leaves circles out of a restore of the team's tables, and says so", async () => {
  const { ben, cara, settled } = await clubInMemory();
  const { notes } = ben.circle("board").tables;
  await notes.insert({ id: "a", text: "Agenda" });
  const thenMs = Date.now() + 1;
  await until(() => Date.now() > thenMs);
  await notes.update("a", { text: "Budget" });
  await settled();

  for (const { tablesStore } of [cara, ben])
    expect((await tablesStore.restore(thenMs)).warnings).toEqual([
      "1 row of a circle is left out: to restore a circle, name it on a device that can open its values",
    ]);
  expect(texts(await notes.list())).toEqual(["Budget"]);

  const prefix = (await ben.tablesStore.client.tables({ prefix: "$" })).tables[0]!.name;
  expect(await ben.tablesStore.restore(thenMs, { prefix })).toMatchObject({ changedCount: 1, warnings: [] });
  expect(texts(await notes.list())).toEqual(["Agenda"]);
});
