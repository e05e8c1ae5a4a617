/** All tabs of a device write as one author, so here a further write of Ann's stands for another tab. */
import { describe, expect, it } from "vitest";
import * as Y from "yjs";
import type { rowsV1 } from "../../src/index.ts";
import {
  changeOf,
  DELETE,
  fieldsOf,
  fileNamed,
  firstStep,
  INSERT,
  replica,
  RESTORE,
  write,
  type Draft,
  type Replica,
} from "../replicas.ts";

const relations = [{ table: "t", field: "in", parent: "t" }];
const child = (id: string, parent: string): Draft => ({ kind: INSERT, id, fields: { in: parent } });
const NEW_ROW: Draft = { kind: INSERT, fields: { n: 1 }, sets: [{ field: "s", add: ["1"] }] };

const EDITS: [string, Draft][] = [
  ["changed a field", { fields: { n: 2 } }],
  ["added a field", { fields: { m: 1 } }],
  ["removed a field", { unset: ["n"] }],
  ["added an element", { sets: [{ field: "s", add: ["2"] }] }],
  ["removed an element", { sets: [{ field: "s", remove: ["1"] }] }],
  ["added a file", { files: [fileNamed("a", 1)] }],
  ["added a row below it", child("new", "a")],
  ["moved a row below it", { id: "other", fields: { in: "a" } }],
];

async function related(on: Replica, ...drafts: Draft[]): Promise<rowsV1.Change[]> {
  return (await on.methods.writeRelated({ changes: drafts.map(changeOf), relations })).undo;
}

async function visible(on: Replica): Promise<string> {
  const [event] = await firstStep(on, { queries: [{ table: "t" }], relations });
  return event!.results[0]!.rows.map(({ id }) => id).join(" ");
}

async function withOtherRow(): Promise<Replica> {
  const ann = replica("ann");
  await write(ann, { kind: INSERT, id: "other" });
  return ann;
}

describe.each<[string, (on: Replica) => Promise<rowsV1.Change[]>]>([
  ["the undo of an insertion", (on) => write(on, NEW_ROW)],
  [
    "the undo of an insertion over a deleted row",
    async (on) => {
      await write(on, { kind: INSERT, fields: { n: 0, old: true } }, child("hidden", "a"));
      await related(on, { kind: DELETE });
      return await write(on, { ...NEW_ROW, sets: [] }, { id: "other", fields: { n: 1 } });
    },
  ],
  [
    "the redo of a deletion",
    async (on) => {
      await write(on, NEW_ROW, child("hidden", "a"));
      return await related(on, ...(await related(on, { kind: DELETE })));
    },
  ],
])("%s", (name, step) => {
  // The row that replaces a deleted one has no set here.
  const edits = EDITS.filter(([edit]) => !name.includes("over") || edit !== "removed an element");

  it.each(edits)("leaves the row as it is if another tab has %s", async (_, edit) => {
    const ann = await withOtherRow();
    const inverse = await step(ann);
    await write(ann, edit);
    const before = [await visible(ann), await fieldsOf(ann)];
    await related(ann, ...inverse);
    expect([await visible(ann), await fieldsOf(ann)]).toEqual(before);
  });

  it.each(edits)("deletes the row if a step that has %s is undone", async (_, edit) => {
    const ann = await withOtherRow();
    const inverse = await step(ann);
    await related(ann, ...(await write(ann, edit)));
    await related(ann, ...inverse);
    expect(await visible(ann)).toBe("other");
  });

  it("keeps the row if another member has added one below it", async () => {
    const ann = await withOtherRow();
    const ben = replica("ben");
    const inverse = await step(ann);
    ben.pull(ann);
    await write(ben, child("new", "a"));
    ann.pull(ben);
    await related(ann, ...inverse);
    expect(await visible(ann)).toMatch(/^a .*new other$/);
  });
});

describe("the undo of a transaction", () => {
  it("keeps the rows above one that stays, and deletes the others", async () => {
    const ann = replica("ann");
    const undo = await write(ann, child("c", "b"), { kind: INSERT }, child("b", "a"), child("d", "a"));
    await write(ann, { id: "c", fields: { n: 1 } });
    await related(ann, ...undo);
    expect(await visible(ann)).toBe("a b c");
  });

  it("deletes a row out of which it moves the others", async () => {
    const ann = await withOtherRow();
    await related(ann, ...(await write(ann, { id: "other", fields: { in: "a" } }, { kind: INSERT })));
    expect(await visible(ann)).toBe("other");
  });
});

describe("the redo of a deletion", () => {
  it("hides a row below it whose edit was undone and redone", async () => {
    const ann = replica("ann");
    await write(ann, { kind: INSERT }, child("b", "a"));
    const undoEdit = await write(ann, { id: "b", fields: { n: 1 } });
    const redo = await related(ann, ...(await related(ann, { kind: DELETE })));
    await write(ann, ...(await write(ann, ...undoEdit)));
    await related(ann, ...redo);
    expect(await visible(ann)).toBe("");
  });

  it.each<[string, (on: Replica) => Promise<unknown>]>([
    ["a field", (on) => write(on, { id: "c", fields: { n: 1 } })],
    [
      "a rich text",
      (on) => {
        const doc = new Y.Doc();
        doc.getText("text").insert(0, "x");
        return on.methods.pushText({
          table: "t",
          id: "c",
          field: "body",
          update: Y.encodeStateAsUpdate(doc),
        });
      },
    ],
  ])("keeps all if another tab has edited %s two levels below", async (_, edit) => {
    const ann = replica("ann");
    await write(ann, { kind: INSERT }, child("b", "a"), child("c", "b"));
    await related(ann, { kind: DELETE });
    const redo = await related(ann, { kind: RESTORE });
    await edit(ann);
    expect(await related(ann, ...redo)).toEqual([]);
    expect(await visible(ann)).toBe("a b c");
  });
});
