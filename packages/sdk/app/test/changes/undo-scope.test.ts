import { expect, it } from "vitest";
import type { UndoScope } from "../../src/index.ts";
import { clubInMemory, texts } from "../circles/club.ts";
import { alone, titles } from "../tracker.ts";

const stateOf = ({ history }: UndoScope) => history.getSnapshot().value;

it("leaves a direct message alone, which only the chat's own undo takes back", async () => {
  const { ann, ben } = await clubInMemory();
  const { tables } = ann.circleWith(["ben"]);
  await ann.tables.events.insert({ title: "Fair" });
  await tables.messages.insert({ text: "Come" });
  expect([await ann.undo(), await ann.undo(), stateOf(ann).canUndo]).toEqual([true, false, false]);
  expect([await ann.tables.events.list(), texts(await tables.messages.list())]).toEqual([[], ["Come"]]);

  expect(await ann.undoScope(ann.circle("board").tables).undo()).toBe(false);
  const chat = ann.undoScope(tables);
  expect(stateOf(chat).nextUndo).toMatchObject({ action: "insert", table: "messages" });
  await chat.undo();
  await ann.redo();
  expect([titles(await ann.tables.events.list()), await tables.messages.list()]).toEqual([["Fair"], []]);
  expect(() => ben.undoScope(tables)).toThrow("only tables of this team");
});

it("covers the chosen tables, and names each step", async () => {
  const { ann, issues, comments } = await alone();
  const scope = ann.undoScope([issues]);
  expect(ann.undoScope({ issues })).toBe(scope);
  const id = await issues.insert({ title: "a" });
  await ann.transaction(() => issues.update(id, { status: "done", labels: { add: ["x"] } }), {
    name: "Close",
  });
  const comment = await comments.insert({ issue: id, text: "b" });
  const close = { name: "Close", action: "update", table: "issues", id, fields: ["status", "labels"] };
  expect([stateOf(scope).nextUndo, stateOf(ann).nextUndo?.id]).toEqual([close, comment]);

  await scope.undo();
  expect([(await issues.get(id))?.status, await comments.count()]).toEqual(["todo", 1]);
  expect(stateOf(scope)).toMatchObject({ nextUndo: { action: "insert", id }, nextRedo: close });
  expect(stateOf(ann.undoScope([comments])).canRedo).toBe(false);
});
