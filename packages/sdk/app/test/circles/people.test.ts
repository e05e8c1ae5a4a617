/** Who is in a circle, who can read it, and whom its notices reach. */
import { expect, it, onTestFinished } from "vitest";
import { temporaryDirectory } from "../../../../../test/harness/temporary-directory.ts";
import type { Circle } from "../../src/index.ts";
import { inMemory } from "../../src/memory.ts";
import { titles, valueWhen, watched } from "../tracker.ts";
import { club, clubInMemory, texts } from "./club.ts";

const namesIn = async ({ people }: Pick<Circle, "people">): Promise<string[]> =>
  (await people.ready()).map(({ name, isPresent }) => (isPresent ? name : `(${name})`)).sort();

it("gives two people a chat that only they can list and read", async () => {
  const { ann, ben, cara, settled } = await clubInMemory();
  const chat = ben.circleWith([await cara.me.ready()]);
  const listed = await watched(cara.circles);
  expect(await namesIn(chat)).toEqual(["ben", "cara"]);
  expect(await chat.access.ready()).toEqual({ state: "open", waitsFor: [], text: "" });

  await chat.tables.messages.insert({ text: "Hello" });
  await settled();

  const same = cara.circleWith(["ben"]);
  expect(listed.now().map(({ name }) => name)).toEqual(["board", undefined]);
  expect(listed.now()[1]).toBe(same);
  expect(same.id).toBe(chat.id);
  const [message] = await same.tables.messages.list();
  expect([message!.text, message!.$author.name]).toEqual(["Hello", "ben"]);
  expect(() => message!.$set({ text: "Bye" })).toThrow(/of "messages" is not yours/);
  expect(await ann.circles.ready()).toEqual([ann.circle("board")]);
  expect(await ann.circleWith(["ben", "cara"]).tables.messages.list()).toEqual([]);
});

it("lets an admin delete a message of a chat, but not put words into it", async () => {
  const { ann, ben, settled } = await clubInMemory();
  const id = await ben.circleWith(["ann"]).tables.messages.insert({ text: "I owe you 10" });
  await settled();
  const { messages } = ann.circleWith(["ben"]).tables;

  const refusal = /of "messages" is not yours, and in a circle only its author/;
  expect(() => messages.update(id, { text: "I owe you 1000" })).toThrow(refusal);
  expect(() => messages.insert({ id: `${id}2`, text: "I owe you more" })).toThrow(refusal);
  expect(await messages.list()).toMatchObject([{ text: "I owe you 10", $author: { name: "ben" } }]);
  await messages.delete(id);
  expect(await messages.list()).toEqual([]);
});

it("returns the same objects for the same people", async () => {
  const { ann, ben } = await clubInMemory();
  const person = await ben.me.ready();
  const chat = ann.circleWith(["cara", person]);
  const listed = await watched(ann.circles);

  await ann.circle("board").add("cara");

  expect(ann.circleWith([person.id, "ann", "cara", "ben"])).toBe(chat);
  expect(chat.tables.notes.query()).toBe(chat.tables.notes.query());
  expect(listed.seen).toEqual([]);
});

it("refuses people and names that make no circle", async () => {
  const { ann, ben } = await clubInMemory();
  expect(() => ann.circleWith([])).toThrow(/at least two people/);
  expect(() => ann.circleWith(["ann"])).toThrow(/at least two people/);
  expect(() => ann.circleWith(["benn"])).toThrow(/no person "benn"; did you mean "ben"/);
  expect(() => ann.circleWith(["ab".repeat(32)])).toThrow(/the team has no person/);
  expect(() => ann.circleWith("ben" as never)).toThrow(/must be an array/);
  expect(() => ann.circleWith([undefined as never])).toThrow(/needs a person/);
  expect(() => ann.circle("")).toThrow(/1 to 64 bytes/);
  await expect(ann.circleWith(["ben"]).add("cara")).rejects.toThrow(/never change/);
  await expect(ben.circle("board").add("cara")).rejects.toThrow(/only admins/);
  await expect(ben.circle("board").clear()).rejects.toThrow(/only admins/);
});

it("takes 32 people in a chat, and refuses more", async () => {
  const folder = temporaryDirectory();
  const first = await club.create("club", { folder });
  await first.tables.events.query().ready();
  await first.close();
  // A team that shows its preview takes unknown ids, which spares starting a node for each person.
  const ann = (await club.resume({ folder }))!;
  onTestFinished(ann.close);
  const ids = Array.from({ length: 32 }, (_, at) => String(at + 10).repeat(32));

  expect(() => ann.circleWith(ids)).toThrow(/at most 32 people, and this one has 33: use a named circle/);
  const chat = ann.circleWith(ids.slice(1));
  const { notes, replies } = chat.tables;
  await replies.insert({ note: await notes.insert({ text: "Hello" }), text: "All" });
  await ann.flush();

  expect(texts(await replies.list())).toEqual(["All"]);
  expect(await ann.circles.ready()).toEqual([chat]);
  expect(await chat.people.ready()).toHaveLength(32);
});

it("keeps circles with unusual names apart", async () => {
  const { ann } = await clubInMemory();
  const names = ["a@author", 'a"]', "$a:b", "ä 🙂", "Board"];
  for (const name of names) {
    await ann.circle(name).add("ann");
    await ann.circle(name).tables.notes.insert({ text: name });
    await ann.circle(name).notify({ title: "to nobody" });
  }
  for (const name of names) expect(texts(await ann.circle(name).tables.notes.list())).toEqual([name]);
});

it("shows the past to an added person, and takes it from a removed one", async () => {
  const { ann, cara, settled } = await clubInMemory();
  const board = ann.circle("board");
  const forCara = cara.circle("board");
  await board.tables.notes.insert({ text: "Agenda" });
  await settled();
  const notes = await watched(forCara.tables.notes.query());
  const total = await watched(forCara.tables.notes.totals());
  const access = await watched(forCara.access);
  const seen = () => [texts(notes.now()), total.now().count, access.now().state];
  expect(seen()).toEqual([[], 0, "outside"]);

  await board.add("cara");
  await valueWhen(forCara.tables.notes.query(), (rows) => rows.length > 0);
  await settled();
  expect(seen()).toEqual([["Agenda"], 1, "open"]);

  await board.remove("cara");
  await valueWhen(forCara.tables.notes.query(), (rows) => rows.length === 0);
  await settled();
  expect(seen()).toEqual([[], 0, "outside"]);
  expect(await namesIn(forCara)).toEqual(["(cara)", "ann", "ben"]);
  expect(() => forCara.tables.notes.insert({ text: "Late" })).toThrow(/not in the circle "board"/);
  expect(notes.now()).toEqual([]);
});

it("keeps the chat with a former member readable", async () => {
  const { ann, ben, cara, settled } = await clubInMemory();
  await cara.circleWith(["ben"]).tables.messages.insert({ text: "Bye" });
  await settled();
  await ann.remove("cara");
  await valueWhen(ben.formerMembers, (people) => people.length > 0);
  await ben.flush();

  const chat = ben.circleWith(["cara"]);
  expect(await namesIn(chat)).toEqual(["(cara)", "ben"]);
  expect(texts(await chat.tables.messages.list())).toEqual(["Bye"]);
});

it("sends a notice only within the circle, after its rows", async () => {
  await using team = await inMemory(club, "ann", "ben", "cara", "dan");
  const [ann, ben, , dan] = team.members;
  const board = ann.circle("board");
  for (const name of ["ann", "ben", "cara"]) await board.add(name);
  await team.settled();
  const heard = team.members.map((member) => {
    const notices: { title: string }[] = [];
    member.onNotice((notice) => notices.push(notice));
    return notices;
  });
  const notes = await watched(ben.circle("board").tables.notes.query());
  const shownThen = new Promise((resolve) => ben.onNotice(() => resolve(texts(notes.now()))));

  void board.tables.notes.insert({ text: "Agenda" });
  await board.notify({ title: "all" });
  await board.notify({ title: "one" }, { to: ["cara"] });
  await expect(board.notify({ title: "out" }, { to: ["ben", "dan"] })).rejects.toThrow(
    /dan is not in this circle/,
  );
  await expect(dan.circle("board").notify({ title: "in" })).rejects.toThrow(/you are not in the circle/);
  await team.settled();

  expect(heard.map(titles)).toEqual([[], ["all"], ["all", "one"], []]);
  expect(await shownThen).toEqual(["Agenda"]);
});
