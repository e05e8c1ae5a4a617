import fc from "fast-check";
import { describe, expect, it, onTestFinished } from "vitest";
import { Cycles } from "../../src/parents/cycles.ts";
import {
  changeOf,
  DELETE,
  INSERT,
  replica,
  RESTORE,
  sync,
  write,
  type Draft,
  type Replica,
} from "../replicas.ts";

const relations = [
  { table: "t", field: "in", parent: "t" },
  { table: "t", field: "owner", parent: "u" },
  { table: "u", field: "in", parent: "t" },
];
const move = (id: string, parent: string): Draft => ({ id, fields: { in: parent } });

/** Ann and Ben both have the rows "a" to "d" of "t", and "x" of "u". None has a parent. */
async function apart(): Promise<[Replica, Replica]> {
  const ann = replica("ann");
  const ben = replica("ben");
  await write(ann, ...[..."abcd"].map((id) => ({ kind: INSERT, id })), { kind: INSERT, table: "u", id: "x" });
  ben.pull(ann);
  return [ann, ben];
}

/** Each call gives the stream's next list. `a@b` is in a cycle with its parent "b", and `a<b` has lost that parent. */
function orphansOn(on: Replica): () => Promise<string> {
  const stop = new AbortController();
  onTestFinished(() => stop.abort());
  const lists = on.methods.followOrphans({ relations }, { signal: stop.signal })[Symbol.asyncIterator]();
  return async () => {
    const next = await lists.next();
    const orphans = next.done ? [] : next.value.orphans;
    return orphans
      .map(({ row, parentId, isInCycle }) => row!.id + (isInCycle ? "@" : "<") + parentId)
      .join(" ");
  };
}

describe("the list of orphans", () => {
  it.each<[string, Draft[], Draft[], string]>([
    ["two rows", [move("a", "b")], [move("b", "a")], "a@b b@a"],
    ["three rows", [move("a", "b"), move("b", "c")], [move("c", "a")], "a@b b@c c@a"],
    ["a row that is its own parent", [], [move("a", "a")], "a@a"],
    ["two tables", [{ fields: { owner: "x" } }], [{ ...move("x", "a"), table: "u" }], "a@x x@a"],
    ["rows with children", [move("a", "b"), move("c", "a"), move("d", "c")], [move("b", "a")], "a@b b@a"],
    ["rows with a further parent", [{ fields: { in: "b", owner: "x" } }], [move("b", "a")], "a@b b@a"],
  ])("has a cycle of %s on each node, until a row moves out", async (_, ofAnn, ofBen, wanted) => {
    const [ann, ben] = await apart();
    await write(ann, ...ofAnn);
    const next = orphansOn(ann);
    expect(await next()).toBe("");
    await write(ben, ...ofBen);
    sync(ann, ben);
    expect([await next(), await orphansOn(ben)()]).toEqual([wanted, wanted]);
    await write(ann, { unset: ["in", "owner"] });
    expect(await next()).toBe("");
  });

  it("has the row below a deleted one of a cycle, and the cycle after a restore", async () => {
    const [ann, ben] = await apart();
    await write(ann, move("a", "b"), move("b", "c"));
    await ann.methods.writeRelated({ changes: [changeOf({ kind: DELETE, id: "b" })], relations });
    await write(ben, move("c", "a"));
    ann.pull(ben);
    const next = orphansOn(ann);
    expect(await next()).toBe("c<b");
    await write(ann, { kind: RESTORE, id: "b" });
    expect(await next()).toBe("a@b b@c c@a");
  });

  it("leaves out a cycle that another parent hides", async () => {
    const [ann] = await apart();
    await write(ann, { fields: { in: "b", owner: "x" } }, move("b", "a"));
    await ann.methods.writeRelated({ changes: [changeOf({ kind: DELETE, table: "u", id: "x" })], relations });
    expect(await orphansOn(ann)()).toBe("");
  });

  it("has only the row below the hidden part of a cycle", async () => {
    const [ann, ben] = await apart();
    await write(ann, { fields: { in: "b", owner: "x" } }, move("b", "c"));
    await ann.methods.writeRelated({ changes: [changeOf({ kind: DELETE, table: "u", id: "x" })], relations });
    await write(ben, move("c", "a"));
    ann.pull(ben);
    expect(await orphansOn(ann)()).toBe("c<x");
  });

  it("is sent again when a row of a cycle is edited", async () => {
    const [ann] = await apart();
    await write(ann, move("a", "a"));
    const next = orphansOn(ann);
    await next();
    await write(ann, { fields: { n: 1 } });
    expect(await next()).toBe("a@a");
  });
});

describe("Cycles", () => {
  interface Row {
    parents: Row[];
    children: Set<Row>;
  }
  const newRows = (length: number): Row[] =>
    Array.from({ length }, () => ({ parents: [], children: new Set() }));

  function link(cycles: Cycles<Row>, row: Row, parents: Row[]): void {
    for (const parent of row.parents) parent.children.delete(row);
    for (const parent of parents) parent.children.add(row);
    row.parents = parents;
    cycles.noteMove(row);
  }

  function isAtOrAbove(wanted: Row, start: Row): boolean {
    const reached = new Set([start]);
    for (const { parents } of reached) for (const parent of parents) reached.add(parent);
    return reached.has(wanted);
  }

  it("has exactly the rows that are their own ancestors, after any moves", () => {
    const moves = fc.array(fc.tuple(fc.nat(6), fc.array(fc.nat(6), { maxLength: 2 })), { maxLength: 3 });
    const property = fc.property(fc.array(moves, { minLength: 8 }), (rounds) => {
      const rows = newRows(7);
      const cycles = new Cycles<Row>();
      for (const round of rounds) {
        for (const [at, parents] of round)
          link(
            cycles,
            rows[at]!,
            parents.map((each) => rows[each]!),
          );
        cycles.update();
        const found = cycles.without(new Set());
        const placeOf = (row: Row | undefined): number => rows.indexOf(row!);
        const wanted = rows.map((row) => row.parents.find((parent) => isAtOrAbove(row, parent)));
        expect(rows.map((row) => placeOf(found.get(row)))).toEqual(wanted.map(placeOf));
      }
    });
    fc.assert(property);
  });

  it("finds a long cycle, and does not look at it for a move elsewhere or a new row below it", () => {
    const ring = newRows(20_000);
    const cycles = new Cycles<Row>();
    for (const [at, row] of ring.entries()) link(cycles, row, [ring.at(at - 1)!]);
    expect([cycles.update(), cycles.without(new Set()).size]).toEqual([true, ring.length]);

    Object.defineProperty(ring[0], "parents", { get: () => expect.unreachable() });
    const [top, folder, file, leaf] = newRows(4);
    link(cycles, file!, [folder!]);
    link(cycles, folder!, [top!]);
    link(cycles, leaf!, [ring[0]!]);
    expect(cycles.update()).toBe(false);
  });
});
