/** What the team's tables get, and those of circles must get too. */
import { expect, it, onTestFinished, vi } from "vitest";
import { z } from "zod";
import { until } from "../../../../../test/harness/until.ts";
import { defineApp, ref, table, type AppSchema } from "../../src/index.ts";
import { inMemory } from "../../src/memory.ts";
import { keepUnsavedTyping } from "../../src/writing/unsaved-typing.ts";
import { watched } from "../tracker.ts";
import { clubInMemory, texts } from "./club.ts";

const text = z.string();
const OPEN = { write: "writers" } as const;

/** Ann and Ben run different versions of an app, and have a chat. */
async function twoVersions(ofAnn: AppSchema["tables"], ofBen: AppSchema["tables"]) {
  const appOf = (circleTables: AppSchema["tables"]) => defineApp({ tables: {}, circleTables });
  const team = await inMemory(appOf(ofAnn), "ann", { name: "ben", app: appOf(ofBen) });
  onTestFinished(team.close);
  const [ann, ben] = team.members;
  return { ...team, ann, anns: ann.circleWith(["ben"]).tables, bens: ben.circleWith(["ann"]).tables };
}

function warningsInDevelopment(): () => string[] {
  vi.stubEnv("NODE_ENV", "development");
  const warn = vi.spyOn(console, "warn").mockReturnValue();
  onTestFinished(() => {
    vi.unstubAllEnvs();
    warn.mockRestore();
  });
  return () => warn.mock.calls.map(String);
}

it("leaves the unwritten edits of a page that closes, and the next page writes them sealed", async () => {
  const page = new EventTarget();
  const storage: Record<string, string> = Object.create({
    getItem: (key: string) => storage[key],
    setItem: (key: string, entry: string) => (storage[key] = entry),
    removeItem: (key: string) => delete storage[key],
  });
  vi.stubGlobal("document", {});
  vi.stubGlobal("location", { protocol: "file:" });
  vi.stubGlobal("addEventListener", page.addEventListener.bind(page));
  vi.stubGlobal("removeEventListener", page.removeEventListener.bind(page));
  vi.stubGlobal("localStorage", storage);
  onTestFinished(() => void vi.unstubAllGlobals());
  const { ann } = await clubInMemory();
  const { notes } = ann.circle("board").tables;
  const row = await watched(notes.row(await notes.insert({ text: "" })));
  const { client } = ann.tablesStore;

  // These writes never reach the node, as when the page ends.
  const ended = Promise.withResolvers<{ undo: [] }>();
  const write = vi.spyOn(client, "write").mockReturnValue(ended.promise);
  void notes.insert({ text: "sent" });
  for (const each of ["t", "typed"]) void row.now()!.$set({ text: each });
  page.dispatchEvent(new Event("pagehide"));
  write.mockRestore();
  expect(Object.keys(storage)).toHaveLength(1);

  await keepUnsavedTyping({
    owner: `${ann.tablesStore.id}:${(await ann.me.ready()).key}`,
    client,
    unsaved: () => ({ changes: [], texts: [] }),
    flush: () => Promise.resolve(),
    closed: new AbortController().signal,
  });
  expect(Object.keys(storage)).toEqual([]);
  ended.resolve({ undo: [] });
  await ann.flush();
  expect(texts(await notes.list()).sort()).toEqual(["sent", "typed"]);
  const { tables } = await client.tables({ prefix: "$" });
  expect(tables.flatMap(({ fields }) => fields)).toContainEqual({ name: "text", kind: "object", count: 2 });
});

it("warns a developer of a renamed field, an unknown table and another write rule", async () => {
  const warnings = warningsInDevelopment();
  const { bens, settled } = await twoVersions(
    { notes: table({ title: text.optional() }, OPEN), posts: table({ text }, { write: "author" }) },
    { notes: table({ text }, OPEN), posts: table({ text }, OPEN), polls: table({ text }, OPEN) },
  );
  for (const each of Object.values(bens)) await each.insert({ text: "secret" });
  await settled();

  await until(() =>
    expect(warnings().toSorted()).toEqual([
      expect.stringContaining("in circles, notes.text has 1 value, but is not in the schema"),
      expect.stringContaining("in circles, the table polls has 1 row, but is not in the schema"),
      expect.stringContaining("in circles, the table posts has 1 row, under another write rule"),
    ]),
  );
});

it("warns of values that were sealed before their field became a ref, and an equal write repairs them", async () => {
  const warnings = warningsInDevelopment();
  const notes = table({ text }, OPEN);
  const { anns, bens, settled } = await twoVersions(
    { notes, replies: table({ note: ref("notes", { onDelete: "cascade" }) }, OPEN) },
    { notes, replies: table({ note: text }, OPEN) },
  );
  const note = await bens["notes"]!.insert({ text: "Agenda" });
  const id = await bens["replies"]!.insert({ note });
  await settled();
  const replies = anns["replies"]!;
  // The types of these tables know no fields.
  const found = () => replies.count({ note } as object);
  await until(() =>
    expect(warnings()).toEqual([expect.stringMatching(/replies.note has 1 sealed value.*update/)]),
  );
  expect(await found()).toBe(0);

  await replies.update(id, { note });
  await settled();
  expect(await found()).toBe(1);
  await until(() => expect(warnings()[1]).toContain("replies.note has 1 unsealed value"));

  await bens["replies"]!.update(id, { note });
  await settled();
  expect(await found()).toBe(0);
});

it("reports the orphans of a circle in the team's status", async () => {
  const { ann, ben, part, join, settled } = await clubInMemory();
  const status = await watched(ann.status);
  const orphans = () => status.now().problems.filter(({ code }) => code === "orphans");
  const board = ann.circle("board");
  const note = await board.tables.notes.insert({ text: "Agenda" });
  await settled();
  part(ben);
  await ben.circle("board").tables.replies.insert({ note, text: "Late" });
  await board.tables.notes.delete(note);
  await join();
  await until(() => expect(orphans()).toMatchObject([{ data: { circleId: board.id } }]));

  await board.tables.notes.restore(note);
  await until(() => expect(orphans()).toEqual([]));
});

it("reports the invalid rows of a circle, and names it", async () => {
  const { ann, anns, bens, settled } = await twoVersions(
    { notes: table({ text }, OPEN) },
    { notes: table({ text: z.number() }, OPEN) },
  );
  const status = await watched(ann.status);
  const ids = await bens["notes"]!.insert({ text: 1 });
  await settled();
  expect(await anns["notes"]!.list()).toEqual([]);

  const data = { table: "notes", ids, circleId: ann.circleWith(["ben"]).id };
  await until(() =>
    expect(status.now().problems.find(({ code }) => code === "invalid-rows")).toMatchObject({ data }),
  );
});

it("says outside on a device that knows of its removal from the team", async () => {
  const { ann, ben } = await clubInMemory();
  const access = await watched(ben.circle("board").access);
  expect(access.now().state).toBe("open");

  await ann.remove("ben");

  await until(() =>
    expect(access.now()).toMatchObject({ state: "outside", text: "You are no longer in this team." }),
  );
});
