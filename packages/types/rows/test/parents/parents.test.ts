import { describe, expect, it } from "vitest";
import { rows, type rowsV1 } from "../../src/index.ts";
import { hasSeen, type Mark } from "../../src/parents/seen.ts";
import {
  changeOf,
  DELETE,
  fieldsOf,
  firstStep,
  INSERT,
  replica,
  RESTORE,
  sync,
  write,
  type Draft,
  type Replica,
} from "../replicas.ts";

const relations = [{ table: "t", field: "in", parent: "t" }];
const child = (id: string, parent: string): Draft => ({ kind: INSERT, id, fields: { in: parent } });

async function related(on: Replica, ...drafts: Draft[]): Promise<rowsV1.Change[]> {
  return (await on.methods.writeRelated({ changes: drafts.map(changeOf), relations })).undo;
}

/** An undo from release 0.5 has no hashes, so it deletes a row despite new rows below it. */
function withoutHashes(undo: readonly rowsV1.Change[]): rowsV1.Change[] {
  return undo.map((change) =>
    change.kind === DELETE ? { ...change, expected: { fields: "", files: [] } } : change,
  );
}

/** "c" is in "b", which is in "a". */
async function tree(): Promise<[Replica, Replica]> {
  const ann = replica("ann");
  const ben = replica("ben");
  await write(ben, { kind: INSERT, fields: { n: 0 } }, child("b", "a"), child("c", "b"));
  ann.pull(ben);
  return [ann, ben];
}

/** An orphan comes with its deleted parent, as in `b<a`. */
async function shown(on: Replica): Promise<string> {
  const parents = new Map<string, string>();
  for await (const { orphans } of on.methods.followOrphans({ relations })) {
    for (const { row, parentId } of orphans) parents.set(row!.id, `<${parentId}`);
    break;
  }
  const [event] = await firstStep(on, { queries: [{ table: "t" }], relations });
  return event!.results[0]!.rows.map(({ id }) => id + (parents.get(id) ?? "")).join(" ");
}

describe("deleting a parent", () => {
  it.each<[string, Draft, string]>([
    ["a new child", child("d", "a"), "d<a"],
    ["a new row below a hidden one", child("d", "c"), "d<a"],
    ["an edited child, with the rows below it", { id: "b", fields: { n: 1 } }, "b<a c"],
    ["a child that has moved out", { id: "b", unset: ["in"] }, "b c"],
    ["everything if the parent was edited", { fields: { n: 1 } }, "a b c"],
  ])("keeps %s", async (_, change, wanted) => {
    const [ann, ben] = await tree();
    await related(ann, { kind: DELETE });
    expect(await shown(ann)).toBe("");
    await write(ben, change);
    sync(ann, ben);
    expect([await shown(ann), await shown(ben)]).toEqual([wanted, wanted]);
    expect(JSON.stringify([await fieldsOf(ann), await ann.methods.tables({})])).not.toContain("~seen");
  });

  it("hides a cycle, and the edits of its own transaction", async () => {
    const [ann] = await tree();
    await write(ann, { fields: { in: "c" } });
    await related(ann, { id: "b", fields: { n: 1 } }, child("d", "a"), { kind: DELETE });
    expect(await shown(ann)).toBe("");
  });

  it("hides nothing without relations, until a second delete, which can be undone", async () => {
    const [ann] = await tree();
    await related(ann, { kind: DELETE });
    await write(ann, { kind: RESTORE });
    await write(ann, { kind: DELETE });
    expect(await shown(ann)).toBe("b<a c");
    const undo = await related(ann, { kind: DELETE });
    expect([await shown(ann), await related(ann, { kind: DELETE })]).toEqual(["", []]);
    await related(ann, ...undo);
    expect(await shown(ann)).toBe("b<a c");
  });

  it.each<[string, (on: Replica) => Promise<unknown>]>([
    ["emptying the trash", (on) => on.methods.deleteHidden({ relations })],
    ["a delete without relations", (on) => write(on, { kind: DELETE, id: "b" })],
    ["the command", (on) => on.methods.delete({ table: "t", id: "b" })],
  ])("hides nothing after it has lost to an edit, even after %s", async (_, deleteAgain) => {
    const [ann, ben] = await tree();
    await write(ann, { id: "c", fields: { n: 1 } });
    await related(ann, { kind: DELETE, id: "b" });
    await write(ben, { id: "b", fields: { n: 1 } });
    await related(ben, { kind: DELETE });
    ann.pull(ben);
    expect(await shown(ann)).toBe("c<a");
    await deleteAgain(ann);
    expect(await shown(ann)).toBe("c<b");
  });

  it("hides no new work of others when it is redone", async () => {
    const [ann, ben] = await tree();
    const redo = await related(ann, ...(await related(ann, { kind: DELETE })));
    await write(ann, child("own", "a"));
    await write(ben, child("d", "a"));
    ann.pull(ben);
    await related(ann, ...withoutHashes(redo));
    expect(await shown(ann)).toBe("d<a");
  });

  it("by an undo hides no row of others that this device has written last", async () => {
    const ann = replica("ann");
    const ben = replica("ben");
    const undo = await related(ann, { kind: INSERT });
    await write(ann, child("early", "a"));
    await write(ben, child("b", "a"));
    ann.pull(ben);
    await related(ann, ...(await related(ann, { id: "b", fields: { n: 1 } })));
    await write(ann, child("late", "a"));
    await related(ann, ...withoutHashes(undo));
    expect(await shown(ann)).toBe("b<a late<a");
  });

  it.each<[string, Draft[], string, number | undefined]>([
    ["reports a row that it would change, and that another has moved in", [], "a b<new c", 1],
    ["changes the rows that it moves out", [{ id: "b", fields: { in: "new" } }], "a b c", undefined],
  ])("by an undo %s", async (_, moves, wanted, n) => {
    const [ann, ben] = await tree();
    const edits = ["b", "c"].map((id) => ({ id, fields: { n: 1 } }));
    const undo = await related(ann, { kind: INSERT, id: "new" }, ...edits, ...moves);
    ben.pull(ann);
    await write(ben, { id: "b", fields: { in: "new" } });
    ann.pull(ben);
    await related(ann, ...withoutHashes(undo));
    expect([await shown(ann), await fieldsOf(ann, "c")]).toEqual([wanted, { in: "b", n }]);
  });

  it("has not seen a write that reuses a number after a backup, or a time after a wrong clock", () => {
    const none = { tips: [], deleteIds: [], marks: [] };
    const mark = { device: "aa", seq: 5, timeMs: 50 };
    const covers = (tip: Partial<Mark>) =>
      hasSeen({ ...none, marks: [mark] }, { ...none, tips: [{ ...mark, ...tip, id: "" }] });
    expect([{}, { seq: 4, timeMs: 60 }, { seq: 6, timeMs: 40 }].map(covers)).toEqual([true, false, false]);
  });

  it("reaches a stream that continues, and is a gap under other relations", async () => {
    const [ann] = await tree();
    const next = async (last: rowsV1.FollowEvent | undefined, own = relations) =>
      (await firstStep(ann, { tables: ["t"], relations: own, ...(last && { since: last.position }) }))[0]!;
    const start = await next(undefined);
    const plain = await next(undefined, []);
    await related(ann, { kind: DELETE });
    const deleted = await next(start);
    expect(deleted.changes).toMatchObject([{ rows: [], deleted: ["a", "b", "c"] }]);
    const others = [next(plain), next(deleted, []), next(deleted, [{ ...relations[0]!, field: "n" }])];
    for (const event of others) expect((await event).isGap).toBe(true);
    await write(ann, { id: "b", unset: ["in"] });
    expect((await next(deleted)).changes).toMatchObject([{ rows: [{ id: "b" }, { id: "c" }] }]);
  });

  it("leaves hidden rows out of a copy that knows the relations, and any other reports them", async () => {
    const [ann] = await tree();
    await related(ann, { kind: DELETE });
    await write(ann, child("d", "c"));
    for (const [json, wanted] of [
      [JSON.stringify(relations), "d<c"],
      [undefined, "b<a c d"],
    ]) {
      const copy = replica("cara");
      for (const op of rows.recreate!(ann.state.reader, undefined, undefined, json)) copy.submit(op);
      expect(await shown(copy)).toBe(wanted);
    }
  });

  it("hides more rows than one turn reads", async () => {
    const [ann, ben] = await tree();
    await write(
      ann,
      ...Array.from({ length: 1500 }, (_, at) => child(`r${at}`, at === 0 ? "c" : `r${at - 1}`)),
    );
    await related(ann, { kind: DELETE });
    ben.pull(ann);
    expect(await shown(ben)).toBe("");
  });
});
