import { rowsV1 } from "@lattice/rows/client";
import { expect, it, onTestFinished, vi } from "vitest";
import { revertedRows } from "../../src/writing/reverted-rows.ts";
import { UndoHistory, type Subject } from "../../src/writing/undo-history.ts";

const changesOf = (id: string): rowsV1.Change[] => [rowsV1.Change.create({ id })];

const ALL = new Set(["t"]);

function subjectOf(write: Subject<rowsV1.Change>["write"]): Subject<rowsV1.Change> {
  return { tables: ["t"], description: { action: "update", table: "t", id: "", fields: [] }, write };
}

/** The node writes the inverse of the step "a" as "-a", and the inverse of that as "--a". */
function scene() {
  const written: string[] = [];
  const node = { beforeWrite: (): unknown => undefined };
  const history = new UndoHistory({ onChange: () => undefined });
  const subject = subjectOf(async ([change]) => {
    await node.beforeWrite();
    written.push(change!.id);
    return { undo: changesOf(`-${change!.id}`), isComplete: false };
  });
  const record = (id: string) => history.record(Promise.resolve(changesOf(`-${id}`)), subject);
  return { history, written, node, record, subject };
}

it("undoes a write that was made during a redo before the redone step", async () => {
  const { history, written, node, record } = scene();
  record("a");
  await history.move("undo", ALL);
  node.beforeWrite = () => record("b");
  await history.move("redo", ALL);
  node.beforeWrite = () => undefined;
  await history.move("undo", ALL);
  await history.move("undo", ALL);
  expect(written).toEqual(["-a", "--a", "-b", "---a"]);
});

it("redoes a step although a write follows the call at once", async () => {
  const { history, record } = scene();
  record("a");
  await history.move("undo", ALL);
  const redone = history.move("redo", ALL);
  record("b");
  expect(await redone).toBe(true);
});

it("puts a step back in its place after a temporary error, and no step without an effect", async () => {
  const { history, written, node, record, subject } = scene();
  const refused = Promise.withResolvers<rowsV1.Change[]>();
  history.record(refused.promise, subject);
  record("a");
  const withoutEffect = Promise.withResolvers<rowsV1.Change[]>();
  history.record(withoutEffect.promise, subject);
  node.beforeWrite = async () => {
    record("b");
    refused.reject(new Error("refused"));
    await refused.promise.catch(() => undefined);
    throw Object.assign(new Error("the disk is full"), { retry: true });
  };
  const failed = history.move("undo", ALL);
  await Promise.resolve();
  withoutEffect.resolve([]);
  await expect(failed).rejects.toThrow("the disk is full");

  node.beforeWrite = () => undefined;
  await history.move("undo", ALL);
  await history.move("undo", ALL);
  expect([written, history.stateOf(ALL).canUndo]).toEqual([["-b", "-a"], false]);
});

it.each([
  ["typing that others have replaced", ["a", "ab", "abc"], {}, true],
  ["a letter and a backspace", ["a", "ab", "a"], {}, undefined],
  ["an undo that is too large to redo", ["a", "ab"], { isUndoTooLarge: true }, undefined],
])("sets hadNoEffect only if a change was left: %s", async (_, titles, reply, hadNoEffect) => {
  const history = new UndoHistory({ onChange: () => undefined });
  const subject = subjectOf(async (changes) => revertedRows({ undo: [], ...reply }, changes));
  // The keystrokes are one step only if no time passes between them.
  const now = vi.spyOn(Date, "now").mockReturnValue(0);
  onTestFinished(() => now.mockRestore());
  const fields = titles.map((title) => JSON.stringify({ title }));
  for (const [at, typed] of fields.slice(1).entries()) {
    const inverse = rowsV1.Change.create({ fields: fields[at]!, expected: { fields: typed } });
    history.record(Promise.resolve([inverse]), subject, "title");
  }
  expect([await history.move("undo", ALL), history.stateOf(ALL).hadNoEffect]).toEqual([true, hadNoEffect]);
});
