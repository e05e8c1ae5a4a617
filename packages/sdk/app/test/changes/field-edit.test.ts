import { expect, it, onTestFinished, vi } from "vitest";
import { z } from "zod";
import { defineApp, storedAs, table } from "../../src/index.ts";
import { UNDO_PAUSE_MS } from "../../src/limits.ts";
import { inMemory } from "../../src/memory.ts";
import { sourceOfTable } from "../../src/tables/table-source.ts";
import { watched } from "../tracker.ts";

const app = defineApp({
  tables: {
    tasks: table({
      title: storedAs("name", z.string().min(1).max(8)),
      percent: z.number().max(100).optional(),
    }),
  },
});

/** Ann types into a task of Ben. Her time passes only in `pause`. */
async function scene() {
  const team = await inMemory(app, "ann", "ben");
  onTestFinished(team.close);
  const [ann, ben] = team.members;
  await ben.tables.tasks.insert({ id: "a", title: "Roof" });
  await team.settled();
  const { now } = await watched(ann.tables.tasks.row("a"));
  const write = vi.spyOn(ann.store.client, "write");
  let nowMs = Date.now();
  const clock = vi.spyOn(Date, "now").mockImplementation(() => nowMs);
  onTestFinished(() => clock.mockRestore());
  const ofBen = async () => {
    clock.mockRestore();
    await team.settled();
    return (await ben.tables.tasks.get("a"))!;
  };
  return {
    ...{ ann, ben, write, ofBen, row: () => now()! },
    type: (...titles: string[]) => titles.map((title) => now()!.$type({ title })).at(-1),
    pause: () => void (nowMs += UNDO_PAUSE_MS),
  };
}

it("writes nothing while a required text is erased, also through one state of the row", async () => {
  const { row, write, ofBen } = await scene();
  const seen = row();
  const problems = ["Roo", "Ro", "R", ""].map((title) => seen.$type({ title }));
  expect([problems.map(Boolean), row().title]).toEqual([[false, false, false, true], "Roof"]);
  expect([(await ofBen()).$authors.title?.by.name, write.mock.calls]).toEqual(["ben", []]);
});

it.each([
  ["a pause while erasing", ["Ro", "pause", "R", ""], "Roof"],
  ["a text that is added and erased", ["Roofs", "Ro", ""], "Roof"],
  ["a text that was finished before", ["Roofs", "pause", "Ro", ""], "Roofs"],
  ["a text that grows too long", ["Roofs", "pause", "Roofs 12", "Roofs 123"], "Roofs"],
  ["a corrected text", ["R", "", "W", "Wall"], "Wall"],
  ["a shorter text", ["Roo", "Ro"], "Ro"],
])("keeps the value that was meant: %s", async (_, steps, title) => {
  const { type, pause, ofBen } = await scene();
  for (const step of steps) void (step === "pause" ? pause() : type(step));
  const task = await ofBen();
  expect([task.title, task.$conflicts]).toEqual([title, {}]);
});

it("removes a field again that was absent before the edit", async () => {
  const { row, ofBen } = await scene();
  for (const percent of [1, 15, 150]) row().$type({ percent });
  expect(await ofBen()).toEqual({ id: "a", title: "Roof" });
});

it("returns to the value that somebody else has written during the edit", async () => {
  const { ben, type, ofBen } = await scene();
  type("Ro");
  await ofBen();
  await ben.tables.tasks.update("a", { title: "Wall" });
  await ofBen();
  type("W", "");
  expect((await ofBen()).title).toBe("Wall");
});

it("does not take back what `$set` has written", async () => {
  const { row, type, ofBen } = await scene();
  type("Ro");
  void row().$set({ title: "R" });
  type("");
  expect((await ofBen()).title).toBe("R");
});

it("leaves a page that closes the deletions, unless they were taken back", async () => {
  const { ann, type } = await scene();
  const { writer } = sourceOfTable(ann.tables.tasks)!;
  const unsaved = () => writer.unsavedTyping.map(({ fields, expected }) => [expected?.fields, fields]);
  type("Roo", "Ro");
  expect(unsaved()).toEqual([['{"name":"Roof"}', '{"name":"Ro"}']]);
  type("");
  expect(unsaved()).toEqual([]);
  type("W");
  expect(unsaved()).toEqual([['{"name":"Roof"}', '{"name":"W"}']]);
});
