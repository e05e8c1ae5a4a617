/** An admin, a keeper and a participant's second device of release 0.5 carry circles, and can open none. */
import { join } from "node:path";
import { expect, it } from "vitest";
import {
  appIn,
  closedAfterTest,
  filesWith,
  PUBLIC,
  SEALED,
  textsIn,
  unzipped,
} from "../../../packages/sdk/app/test/circles/in-folders.ts";
import { IN_PROCESS, newKeeper, startNode, temporaryDirectory } from "../../harness/daemons/index.ts";
import { until } from "../../harness/until.ts";
import { OldApp } from "./old-app.ts";

const EXPORT = "return [...new Uint8Array(await (await app.account.export()).arrayBuffer())]";
const EVENT_COUNT = "return team.tables.events.count()";

it("neither lose nor leak a row, and today's release repairs what their restore has hidden", async () => {
  const folders = { ann: temporaryDirectory(), ben: temporaryDirectory(), phone: temporaryDirectory() };
  const keeper = newKeeper({ release: "0.5" });
  const ann = new OldApp(folders.ann);
  const phone = new OldApp(folders.phone);
  await keeper.start();
  await ann.run(
    `team = await app.create({ name: "club", token: "${await keeper.token()}" }); await team.confirmed()`,
  );

  // Ben is an admin of today, who puts himself and Cara on the board. His phone runs 0.5.
  const benApp = appIn(folders.ben);
  const ben = await closedAfterTest(benApp.join(await ann.run(`return team.invite({ role: "admin" })`)));
  const cara = await closedAfterTest(appIn(temporaryDirectory()).join(await ann.run("return team.invite()")));
  await Promise.all([ben.rename("Ben"), cara.rename("Cara")]);
  await benApp.account.confirmPhrase((await benApp.account.showPhrase())!);
  await phone.run(`await app.joinAccount("${await benApp.account.link()}"); team = await app.resume()`);
  for (const name of ["Ben", "Cara"])
    await until(() =>
      ben
        .circle("board")
        .add(name)
        .then(() => true),
    );
  const { notes } = ben.circle("board").tables;
  await until(() => cara.circle("board").tables.notes.insert({ id: "cara", text: `${SEALED} of Cara` }));
  await cara.circleWith(["Ben"]).tables.messages.insert({ text: `${SEALED} of the chat` });
  await cara.tables.events.insert({ title: PUBLIC });
  await notes.insert({ id: "edited", text: `${SEALED} draft` });
  await notes.update("edited", { text: `${SEALED} final` });
  await notes.insert({ id: "deleted", text: `${SEALED} deleted` });
  await notes.delete("deleted");
  await ben.tables.events.insert({ title: PUBLIC });
  await until(async () => (await ann.run(EVENT_COUNT)) === 2 && (await ben.tables.events.count()) === 2);

  await ann.run(`await team.remove("Cara"); await team.emptyTrash({ force: true }); await team.confirmed()`);
  await until(async () =>
    expect((await ben.formerMembers.ready()).map(({ name }) => name)).toEqual(["Cara"]),
  );
  await until(async () => expect(await notes.trash().ready()).toEqual([]));
  await notes.insert({ id: "later", text: `${SEALED} after the removal` });
  await ben.tables.events.insert({ title: PUBLIC });
  const onBoard = [`${SEALED} after the removal`, `${SEALED} final`, `${SEALED} of Cara`];
  expect(await textsIn(notes)).toEqual(onBoard);
  expect(await textsIn(cara.circle("board").tables.notes)).not.toContain(onBoard[0]);

  for (const old of [ann, phone]) {
    await until(async () => (await old.run(EVENT_COUNT)) === 3);
    const exported = Object.values(unzipped(await old.run<number[]>(EXPORT))).join();
    expect([PUBLIC, "$sealed", SEALED].map((text) => exported.includes(text))).toEqual([true, true, false]);
    await old.close();
  }

  // The command of 0.5 writes a checkpoint, and then takes an edit back by writing the old stored value as its own.
  const oldAdmin = await startNode({ release: "0.5", directory: folders.ann });
  await oldAdmin.answer("store", "erase", "--yes", "--force", "--store", "club/app-tables");
  const eventId = await ben.tables.events.insert({ title: PUBLIC });
  const then = (await ben.tables.events.get(eventId))!.$updated;
  await until(() => Date.now() > then + 1);
  await notes.update("edited", { text: `${SEALED} mistake` });
  await ben.tables.events.delete(eventId);
  await until(async () =>
    expect(await oldAdmin.answer("store", "restore", new Date(then).toISOString(), "--dry-run")).toMatch(
      /events\//,
    ),
  );
  await oldAdmin.answer("store", "restore", new Date(then).toISOString(), "--yes");
  await until(async () => expect(await notes.get("edited")).toBeUndefined());
  await oldAdmin.stop();

  await ben.close();
  const insider = await startNode({ ...IN_PROCESS, directory: folders.ben });
  await insider.answer(
    "store",
    "restore",
    new Date(then).toISOString(),
    "notes/edited",
    "--circle",
    "board",
    "--yes",
  );
  await insider.answer("store", "wait", "keeper");
  expect(await insider.answer("store", "status", "--store", "club/app-tables")).toMatch(
    /checkpoint .*covers [1-9]/,
  );
  await insider.stop();

  for (const folder of [folders.ann, folders.phone])
    expect(filesWith(PUBLIC, join(folder, "stores"))).not.toEqual([]);
  for (const folder of [folders.ann, folders.phone, keeper.dataDirectory])
    expect(filesWith(SEALED, folder)).toEqual([]);

  // After its update, the phone reads all rows with only the keeper online.
  const updated = await closedAfterTest(appIn(folders.phone).resume());
  await until(async () => expect(await textsIn(updated.circle("board").tables.notes)).toEqual(onBoard));
  const chat = updated.circleWith(await updated.formerMembers.ready());
  expect(await textsIn(chat.tables.messages)).toEqual([`${SEALED} of the chat`]);
});
