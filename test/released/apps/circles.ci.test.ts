/** Apps of the previous release and of today are in one team, and meet only through its keeper. */
import { expect, it } from "vitest";
import {
  appIn,
  closedAfterTest,
  filesWith,
  SEALED,
  textsIn,
} from "../../../packages/sdk/app/test/circles/in-folders.ts";
import { newKeeper, temporaryDirectory } from "../../harness/daemons/index.ts";
import { until } from "../../harness/until.ts";
import { PreviousApp } from "./previous-app.ts";

const OLD_NOTES = 'team.circle("board").tables.notes';

it("apps of both releases share rows, a circle and notices, and one that updates keeps them", async () => {
  const keeper = newKeeper();
  const folder = temporaryDirectory();
  const ann = new PreviousApp(folder);
  await keeper.start();
  await ann.run(`team = await app.create({ name: "club", token: "${await keeper.token()}" });
    await team.rename("Ann"); await team.confirmed();
    heard = []; team.onNotice(({ title }) => heard.push(title))`);
  const invite = await ann.run<string>('return team.invite({ role: "admin" })');
  const ben = await closedAfterTest(appIn(temporaryDirectory()).join(invite));
  await ben.rename("Ben");
  const heard: string[] = [];
  ben.onNotice(({ title }) => void heard.push(title));

  await ann.run(`await team.circle("board").add("Ann"); await ${OLD_NOTES}.insert({ text: "${SEALED} 1" })`);
  await until(() => ann.run(`await team.circle("board").add("Ben"); return true`));
  const { notes } = ben.circle("board").tables;
  await until(async () => expect(await textsIn(notes)).toEqual([`${SEALED} 1`]));
  await notes.insert({ text: `${SEALED} 2` });
  await ben.tables.events.insert({ title: "meeting" });
  await until(async () => expect(await ann.run(`return ${OLD_NOTES}.count()`)).toBe(2));
  await until(async () => expect(await ann.run("return team.tables.events.count()")).toBe(1));

  await ben.notify(["Ann"], { title: "hello" });
  await ann.run(`await team.notify(["Ben"], { title: "welcome" })`);
  await until(async () => expect([await ann.run("return heard"), heard]).toEqual([["hello"], ["welcome"]]));

  await ann.close();
  await notes.insert({ text: `${SEALED} 3` });
  const updated = await closedAfterTest(appIn(folder).resume());
  const all = [1, 2, 3].map((number) => `${SEALED} ${number}`);
  await until(async () => expect(await textsIn(updated.circle("board").tables.notes)).toEqual(all));
  expect(filesWith(SEALED, keeper.dataDirectory)).toEqual([]);
});
