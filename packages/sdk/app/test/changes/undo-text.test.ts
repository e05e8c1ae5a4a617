import { expect, it, onTestFinished, vi } from "vitest";
import { XmlElement, XmlText, type Doc } from "yjs";
import type { OpenText } from "../../src/index.ts";
import { UNDO_PAUSE_MS } from "../../src/limits.ts";
import { annAndBen, titles } from "../tracker.ts";

const plain = (doc: Doc) => doc.getText("text");

/** Ann has inserted the issue "a". */
async function scene() {
  const team = await annAndBen();
  const { ann, settled } = team;
  await ann.tables.issues.insert({ id: "a", title: "a" });
  await settled();
  const open = async (member: typeof ann): Promise<OpenText> =>
    await (await member.tables.issues.get("a"))!.description.open();
  const shown = async (read = (doc: Doc): string => plain(doc).toJSON()): Promise<string> => {
    await settled();
    const { doc, close } = await open(team.ben);
    const text = read(doc);
    await close();
    return text;
  };
  return { ...team, open, shown, state: () => ann.history.getSnapshot().value };
}

/** Runs each function as typing without a pause, with a pause before it. */
function inSteps(...steps: (() => void)[]): void {
  const clock = vi.spyOn(Date, "now");
  onTestFinished(() => clock.mockRestore());
  const startMs = Date.now();
  for (const [at, step] of steps.entries()) {
    clock.mockReturnValue(startMs + at * UNDO_PAUSE_MS);
    step();
  }
  clock.mockRestore();
}

it("takes back typing before an earlier change, also after the editor has closed", async () => {
  const { ann, open, shown, state } = await scene();
  await ann.tables.issues.update("a", { title: "b" });
  const { doc, close } = await open(ann);
  inSteps(
    () => ["Hello", " world"].forEach((word) => plain(doc).insert(plain(doc).length, word)),
    () => plain(doc).delete(0, 6),
  );
  expect(state().nextUndo).toEqual({ action: "update", table: "issues", id: "a", fields: ["description"] });
  await ann.undo();
  expect(await shown()).toBe("Hello world");
  expect(plain(doc).toJSON()).toBe("Hello world");
  await close();
  await ann.undo();
  expect([await shown(), titles(await ann.tables.issues.list())]).toEqual(["", ["b"]]);
  await ann.redo();
  expect(await shown()).toBe("Hello world");
  await ann.redo();
  expect([await shown(), state().hadNoEffect]).toEqual(["world", undefined]);
});

it("deletes a new row whose typing was undone, and redoes both", async () => {
  const { ann, open, shown, state } = await scene();
  plain((await open(ann)).doc).insert(0, "Mine");
  await Promise.all([ann.undo(), ann.undo()]);
  expect([await ann.tables.issues.list(), state().hadNoEffect]).toEqual([[], undefined]);
  await Promise.all([ann.redo(), ann.redo()]);
  expect(await shown()).toBe("Mine");
});

it("spares what another member has typed, with its paragraph and its row", async () => {
  const { ann, ben, open, shown, settled, state } = await scene();
  const body = (doc: Doc) => doc.getXmlFragment("default");
  const ofAnn = await open(ann);
  const paragraphs = ["one", "two"].map((text) => {
    const paragraph = new XmlElement("p");
    paragraph.insert(0, [new XmlText(text)]);
    return paragraph;
  });
  body(ofAnn.doc).insert(0, paragraphs);
  await ofAnn.close();
  await settled();
  const ofBen = await open(ben);
  ((body(ofBen.doc).get(0) as XmlElement).get(0) as XmlText).insert(1, "Ben");
  await settled();

  await ann.undo();
  await ann.undo();
  expect([await shown((doc) => body(doc).toJSON()), state().hadNoEffect]).toEqual(["<p>Ben</p>", true]);
});

it("makes no step of what an editor changes in reply to another member", async () => {
  const { ann, ben, open, shown } = await scene();
  const { doc } = await open(ben);
  plain(doc).observe((_, { local }) => void (local || plain(doc).insert(0, ">")));
  plain((await open(ann)).doc).insert(0, "Hello");
  await shown();
  expect([plain(doc).toJSON(), await ben.undo()]).toEqual([">Hello", false]);
});

it("writes nothing into a new row that has taken the id", async () => {
  const { ann, ben, open, shown, settled, state } = await scene();
  const { doc, close } = await open(ann);
  inSteps(
    () => plain(doc).insert(0, "Old"),
    () => plain(doc).delete(0, 3),
  );
  await close();
  await settled();
  await ben.tables.issues.delete("a");
  await ben.tables.issues.insert({ id: "a", title: "New" });
  await settled();
  await ann.undo();
  expect([await shown(), state().hadNoEffect]).toEqual(["", true]);
});
