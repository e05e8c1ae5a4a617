/** Checks that the suite finds wrong hooks for stores with a window, and names them. */
import { concatBytes, ID_BYTES, utf8 } from "@lattice/model";
import type { Op, StateReader, StoreType } from "@lattice/store";
import { checkCheckpoints, checkObsoleteRows } from "../src/store/pruning-checks.ts";
import { MemoryReplica } from "@lattice/testkit";
import { storeChecks } from "../src/store/describe-store.ts";
import fc from "fast-check";
import { expect, it } from "vitest";
import { notes, type Note } from "./notes.ts";

const ops = fc.record({ name: fc.constant("a"), text: fc.constantFrom("", "x", "y").map(utf8) });

/** Keeps each note under its id. An empty one removes those that it has seen. */
const board: StoreType = {
  ...notes,
  tracksSeen: true,
  asksSeen: ({ text }: Note) => text.length === 0,
  idsInState: idsOf,
  apply(tx, { id, payload, hasSeen }: Op<Note>) {
    if (payload.text.length > 0) tx.table("notes").put(id, concatBytes(id, payload.text));
    else for (const seen of idsOf(tx).filter(hasSeen!)) tx.table("notes").delete(seen);
    return [];
  },
};

function idsOf(read: StateReader): Uint8Array[] {
  return Array.from(read.table("notes").range(), ([id]) => id);
}

function under(type: StoreType) {
  return { type, ops, seed: 1 };
}

it("accepts correct hooks", async () => {
  await checkCheckpoints(under(board));
  await checkObsoleteRows({ ...under({ ...board, isObsolete: () => false }), runs: 10 });
});

it("finds an idsInState that leaves out an id", async () => {
  const check = checkCheckpoints(under({ ...board, idsInState: (read) => idsOf(read).slice(1) }));
  await expect(check).rejects.toThrow(/idsInState must yield every id.*after pruning.*row notes/s);
});

it("finds an asksSeen that denies a question", async () => {
  const check = checkCheckpoints(under({ ...board, asksSeen: () => false }));
  await expect(check).rejects.toThrow("asksSeen returns false");
});

it("finds an isObsolete that drops a tombstone which a late write must lose against", async () => {
  const type: StoreType = { ...notes, isObsolete: ({ value }) => value.length === ID_BYTES };
  const requests = { read: fc.constant({ name: "a" }) };
  await expect(checkObsoleteRows({ ...under(type), requests })).rejects.toThrow(
    /isObsolete drops a row that is still needed, because read \{name: "a"/,
  );
  const contentOf = ({ state }: MemoryReplica): unknown =>
    state.table("notes").get(utf8("a"))?.slice(ID_BYTES).join() ?? "";
  await expect(checkObsoleteRows({ ...under(type), pruning: { contentOf } })).rejects.toThrow(
    /isObsolete.*contentOf differs/,
  );
});

it("finds an isObsolete that drops a row which undo needs", async () => {
  const flag = utf8("is used");
  const empty = new Uint8Array();
  const type: StoreType = {
    ...notes,
    tables: ["notes", "flags"],
    apply(tx, { id }) {
      tx.table("notes").put(id, empty);
      tx.table("flags").put(flag, empty);
      return [];
    },
    undo(tx, { id }) {
      tx.table("notes").delete(id);
      if (tx.table("notes").count() === 0) tx.table("flags").delete(flag);
    },
    isObsolete: ({ table }) => table === "notes",
  };
  await expect(checkObsoleteRows({ ...under(type), runs: 200 })).rejects.toThrow(
    /isObsolete.*replicas differ.*at first/s,
  );
});

it("has no checkpoints for a type that cannot have a window", () => {
  const type = { ...board, idsInState: undefined };
  const hasCheck = (each: StoreType): boolean =>
    Object.values(storeChecks(under(each))).includes(checkCheckpoints);
  expect([notes, board, type].map(hasCheck)).toEqual([true, true, false]);
  expect(() => new MemoryReplica(type, { author: "ann", hasWindow: true }).prune()).toThrow("idsInState");
  expect(() => new MemoryReplica(notes, { author: "ann" }).prune()).toThrow("hasWindow: true");
});

it("a pruned replica has neither the covered operations nor their positions", () => {
  const ann = new MemoryReplica(notes, { author: "ann", hasWindow: true });
  const before = ann.position();
  const { id } = ann.submit({ name: "a", text: utf8("x") }).op;
  ann.prune();
  const after = ann.position();
  ann.submit({ name: "b" });
  expect([ann.op(id), ann.reopen().op(id), ann.opsSince(before)]).toEqual([undefined, undefined, undefined]);
  expect([...ann.opsSince(after)!]).toHaveLength(1);
});
