/** The indexes that `apply` keeps, although it decodes a row only if its shape has changed. */
import { allTables } from "@lattice/store";
import { MemoryState } from "@lattice/testkit";
import fc from "fast-check";
import { expect, onTestFinished, test, vi } from "vitest";
import { effort } from "../../../../../test/harness/effort.ts";
import { rows, rowsV1 } from "../../src/index.ts";
import { RECORD_VALUE_BYTES_MAX } from "../../src/limits.ts";
import { RECORD_LAYOUT } from "../../src/state/cells.ts";
import { IndexWriter } from "../../src/state/indexes.ts";
import { fileNamed, pair, write } from "../replicas.ts";

/** A Yjs update that inserts "a" into the text "t". */
const UPDATE = Uint8Array.of(1, 1, 1, 0, 4, 1, 1, 116, 1, 97, 0);
const LARGE = JSON.stringify("x".repeat(RECORD_VALUE_BYTES_MAX));

const mostly = <Value>(usual: Value, ...rare: Value[]) =>
  fc.oneof({ weight: 5, arbitrary: fc.constant(usual) }, fc.constantFrom(...rare));
const idAt = (time: number) => new Uint8Array(40).fill(time);

const content = fc.oneof(
  fc.constantFrom<object>({ value: "1" }, { value: "2" }, { value: '"a"' }),
  fc.constantFrom<object>({ file: fileNamed("a", 1) }, { file: fileNamed("a", 2) }),
  mostly<object>({ value: "" }, { value: LARGE }, { element: "1", value: "true" }),
);
const step = fc.record({
  content,
  field: mostly("f", "g"),
  isConcurrent: mostly(false, true),
  isCut: mostly(false, true),
  isDeleted: mostly(false, true),
  generation: mostly(undefined, 0, 1),
  texts: mostly([], [{ field: "body", update: UPDATE }]),
});

/** Computes the indexes from the other tables alone. */
function rebuilt(state: MemoryState): MemoryState {
  const copy = new MemoryState(
    allTables(rows),
    state.rows().filter(([table]) => rows.tables.includes(table)),
  );
  let cursor: Uint8Array | undefined;
  do cursor = rows.indexes!.fill(copy, cursor);
  while (cursor !== undefined);
  return copy;
}

test("after each write to a row, the indexes are those of a rebuild", async () => {
  const usual = { ...(await pair())[0].log[0]!.op, layout: RECORD_LAYOUT, hasSeen: () => false };
  fc.assert(
    fc.property(fc.array(step, { minLength: 5, maxLength: 5 }), (steps) => {
      const state = new MemoryState(allTables(rows));
      for (const [at, { content, field, isConcurrent, isCut, generation, ...others }] of steps.entries()) {
        const supersedes = isConcurrent ? [] : Array.from({ length: at }, (_, time) => idAt(time));
        const birth = generation === undefined ? undefined : { generation, supersedes };
        const cells = [{ field, supersedes, ...content }];
        const row = { table: "t", id: "a", supersedes, cells, ...(birth && { birth }), ...others };
        const op = {
          ...usual,
          id: idAt(at) as typeof usual.id,
          payload: rowsV1.RowsOp.create({ rows: [row] }),
        };
        rows[isCut ? "applyCut" : "apply"]!(state, op);
        expect(state.dump()).toBe(rebuilt(state).dump());
      }
    }),
    { numRuns: effort(300, 10_000) },
  );
});

test("a write that keeps the kinds of a row's values leaves the indexes alone", async () => {
  const [ann] = await pair({ title: "a", rank: 1 });
  const replace = vi.spyOn(IndexWriter.prototype, "replace");
  onTestFinished(() => replace.mockRestore());
  await write(ann, { fields: { title: "longer", rank: -2.5 } });
  expect(replace).not.toHaveBeenCalled();
  await write(ann, { fields: { rank: "first" } });
  expect(replace).toHaveBeenCalledOnce();
});
