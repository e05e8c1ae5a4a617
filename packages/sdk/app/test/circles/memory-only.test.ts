/** No opened value of a circle is saved: not in a folder, a preview or a page's storage. */
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { temporaryDirectory } from "../../../../../test/harness/temporary-directory.ts";
import { titles, watched } from "../tracker.ts";
import { club, clubInMemory, texts } from "./club.ts";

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

it("leaves no typing of a circle in the storage of a page that closes", async () => {
  const page = new EventTarget();
  const left: string[] = [];
  vi.stubGlobal("document", {});
  vi.stubGlobal("location", { protocol: "file:" });
  vi.stubGlobal("addEventListener", page.addEventListener.bind(page));
  vi.stubGlobal("removeEventListener", page.removeEventListener.bind(page));
  vi.stubGlobal("localStorage", {
    setItem: (_key: string, entry: string) => left.push(entry),
    removeItem() {},
  });
  onTestFinished(() => void vi.unstubAllGlobals());
  const { ann } = await clubInMemory();
  const { notes } = ann.circle("board").tables;
  const row = await watched(notes.row(await notes.insert({ text: "" })));

  void ann.tables.events.insert({ title: OPEN });
  void notes.insert({ text: SECRET });
  for (const text of ["z", SECRET]) void row.now()!.$set({ text });
  page.dispatchEvent(new Event("pagehide"));

  expect([has(left.join(), OPEN), has(left.join(), SECRET)]).toEqual([true, false]);
  expect(texts(await notes.list())).toEqual([SECRET, SECRET]);
});
