/** Checks that the suite finds store types that mishandle roles, cuts or `undo`. */
import { toHex, utf8 } from "@lattice/model";
import { Refusal, type Op, type StateTx, type StoreType } from "@lattice/store";
import { checkRoles, checkUndo } from "../src/store/role-checks.ts";
import { MemoryReplica } from "@lattice/testkit";
import { storeChecks } from "../src/store/describe-store.ts";
import { expect, it } from "vitest";
import { anyNote, applyNote, notes, type Note } from "./notes.ts";

const LAST = utf8("last");

/** Keeps every note under its id. An index lists those of admins, and only admins may write the note "b". */
const journal: StoreType = {
  ...notes,
  indexes: { tables: ["official"], fill: () => undefined },
  apply(tx, { id, role, payload }: Op<Note>) {
    if (payload.name === "b" && role === "writer") throw new Refusal("only admins may write b");
    tx.table("notes").put(id, payload.text);
    if (role !== "writer") tx.table("official").put(id, new Uint8Array());
    return [];
  },
  applyCut(tx, { id }) {
    tx.table("notes").put(id, utf8("cut"));
    return [];
  },
  undo(tx, { id }) {
    for (const name of ["notes", "official"]) tx.table(name).delete(id);
  },
};

function under(changes: Partial<StoreType>) {
  return { type: { ...journal, ...changes }, ops: anyNote, seed: 1, runs: 30 };
}

function noteArrival(tx: StateTx, { id }: Op<Note>): [] {
  tx.table("notes").put(LAST, id);
  return [];
}

it("accepts a type that uses roles, applyCut and undo correctly", async () => {
  await checkRoles(under({}));
  await checkUndo(under({}));
});

it("checks undo only if the type has it", () => {
  const hasCheck = (type: StoreType): boolean => Object.values(storeChecks(under(type))).includes(checkUndo);
  expect([journal, notes].map(hasCheck)).toEqual([true, false]);
});

it("finds an order that matters only for admins", async () => {
  const apply: StoreType["apply"] = (tx, op) => (op.role === "admin" ? noteArrival(tx, op) : []);
  await expect(checkRoles(under({ apply }))).rejects.toThrow(/different states.*#\d as admin/s);
});

it("finds an order that matters only for cut operations", async () => {
  await expect(checkRoles(under({ applyCut: noteArrival }))).rejects.toThrow(/different states.*#\d cut/s);
});

it("finds an applyCut that reads the clock", async () => {
  const applyCut = (): number[] => [Date.now()];
  await expect(checkRoles(under({ applyCut }))).rejects.toThrow("applyCut used Date");
});

it("finds an undo that forgets an index", async () => {
  const undo: StoreType["undo"] = (tx, { id }) => void tx.table("notes").delete(id);
  await expect(checkUndo(under({ undo }))).rejects.toThrow(/after undoing #\d.*:\n +row official/);
});

it("finds an undo that forgets cut operations", async () => {
  const undo: StoreType["undo"] = (tx, op, applied) =>
    op.isCut ? undefined : journal.undo!(tx, op, applied);
  await expect(checkUndo({ ...under({ undo }), runs: 200 })).rejects.toThrow(
    /after undoing.*row notes .* = "cut"/s,
  );
});

it("finds an undo that does not bring back the replaced value", async () => {
  const undo: StoreType["undo"] = (tx, { payload }) => void tx.table("notes").delete(utf8(payload.name));
  const check = checkUndo(under({ apply: applyNote, applyCut: undefined, undo }));
  await expect(check).rejects.toThrow(/different states.*from the start:\n +row notes/s);
});

it("a replica writes with its role, and other replicas apply the operation with it", () => {
  const admin = new MemoryReplica(journal, { author: "alice", role: "admin" });
  const writer = new MemoryReplica(journal, { author: "bob" });
  const [allowed, refused] = [admin, writer].map((each) => each.submit({ name: "b" }).op.id);
  writer.pull(admin);
  expect([...writer.refused.keys()]).toEqual([toHex(refused!)]);
  expect(admin.commandContext().role).toBe("admin");
  writer.reapply([{ id: allowed!, role: "writer" }]);
  expect(writer.refused.size).toBe(2);
  expect(writer.state.rows()).toEqual([]);
});

it("a replica rebuilds its state after a cut if the type has no undo", async () => {
  const alice = new MemoryReplica(notes, { author: "alice" });
  alice.submit({ name: "a", text: utf8("x") });
  const { id } = alice.submit({ name: "a", text: utf8("y") }).op;
  alice.reapply([{ id, role: "cut" }]);
  expect(await alice.methods.read({ name: "a" })).toMatchObject({ text: utf8("x") });
  expect(alice.op(id)).toBeUndefined();
});
