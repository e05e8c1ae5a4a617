/** No opened value of a circle is saved: not in a folder, and not in a preview. */
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { temporaryDirectory } from "../../../../../test/harness/temporary-directory.ts";
import { titles } from "../tracker.ts";
import { club, texts } from "./club.ts";

const SECRET = "zz planted text";
const OPEN = "zz open text";
const has = (content: string, text: string): boolean =>
  content.includes(text) || content.includes(Buffer.from(text).toString("hex"));

it("leaves a preview of the team's tables in the folder, and nothing of a circle", async () => {
  const folder = temporaryDirectory();
  const first = await club.create("club", { folder });
  await first.circle("board").add(await first.me.ready());
  const { notes } = first.circle("board").tables;
  await Promise.all([first.tables.events.insert({ title: OPEN }), notes.insert({ text: SECRET })]);
  await Promise.all([first.tables.events.query().ready(), notes.query().ready(), notes.list({ limit: 1 })]);
  await first.close();

  const paths = readdirSync(folder, { recursive: true, encoding: "utf8" }).map((name) => join(folder, name));
  const files = paths.filter((path) => statSync(path).isFile());
  expect(files.filter((file) => has(readFileSync(file, "latin1"), SECRET))).toEqual([]);

  const second = (await club.resume({ folder }))!;
  onTestFinished(second.close);
  const inBoard = second.circle("board").tables.notes.query();
  const events = second.tables.events.query().getSnapshot();
  expect([events.isPreview, titles(events.value)]).toEqual([true, [OPEN]]);
  expect(inBoard.getSnapshot()).toMatchObject({ isReady: false, value: [] });
  expect(texts(await inBoard.ready())).toEqual([SECRET]);
});
