/** `InsertMany` and `Load` plan new rows without drafts. That must change nothing but the speed. */
import { LatticeError } from "@lattice/model";
import { MemoryReplica } from "@lattice/testkit";
import fc from "fast-check";
import { expect, onTestFinished, test, vi } from "vitest";
import { effort } from "../../../../../test/harness/effort.ts";
import { rows, type rowsV1 } from "../../src/index.ts";
import { INSERTED_ROW_COUNT_MAX, VALUE_BYTES_MAX } from "../../src/limits.ts";
import { TableEditor } from "../../src/methods/table-editor.ts";
import { storedName } from "../../src/rules.ts";
import { RowDraft } from "../../src/write/row-draft.ts";
import { changeOf, DELETE, fieldsOf, INSERT, replica, sync, write, type Replica } from "../replicas.ts";

const mostly = <Value>(usual: Value[], ...rare: Value[]) =>
  fc.oneof({ weight: 8, arbitrary: fc.constantFrom(...usual) }, fc.constantFrom(...rare));
/** Two of these fill a row. */
const LARGEST = "x".repeat(VALUE_BYTES_MAX - 2);
const value = mostly<unknown>(
  [undefined, 1, -1.5, "", "é\n😀", null, [1], { a: true }],
  LARGEST,
  `${LARGEST}x`,
);
const table = mostly(["t"], storedName("t", "admins"), storedName("t", "author"), "", "a\0b");
const schema = fc.constantFrom(1, 2);
const row = fc.record({
  id: mostly([..."abcdefgh"], "taken", "deleted", "a\0"),
  f: value,
  g: value,
  parent: mostly<unknown>([undefined, "taken"], "a", "deleted", "missing", 7),
});
const someRows = fc.array(row, { minLength: 1, maxLength: 3 });
const RUNS = { numRuns: effort(150, 3000) };

/** Returns the error of a call, and the ops that the store has afterwards. */
async function outcomeOf(schema: number, call: (ann: Replica) => Promise<unknown>): Promise<unknown> {
  const ann: Replica = new MemoryReplica(rows, { author: "ann", schema });
  await write(ann, ...["taken", "deleted"].map((id) => ({ kind: INSERT, id, fields: { f: 0, old: 0 } })));
  await write(ann, { kind: DELETE, id: "deleted" }, { id: "taken", sets: [{ field: "tags", add: ["1"] }] });
  const result = await call(ann).catch((error: unknown) => LatticeError.from(error).message);
  return [result, ann.log.map(({ op }) => op.hash)];
}

test("InsertMany writes the op of Write, or fails like it", async () => {
  await fc.assert(
    fc.asyncProperty(schema, table, someRows, async (schema, table, given) => {
      const columns = (["f", "g", "parent"] as const).map((field) => ({
        field,
        values: given.map((each) => JSON.stringify(each[field])).join("\n"),
        refersTo: field === "parent" ? "t" : "",
      }));
      const ids = given.map(({ id }) => id);
      const changes = given.map(({ id, ...fields }) => ({
        ...changeOf({ kind: INSERT, table, id, fields }),
        references: fields.parent === undefined ? [] : [{ table: "t", id: fields.parent as string }],
      }));
      expect(await outcomeOf(schema, (ann) => ann.methods.insertMany({ table, ids, columns }))).toEqual(
        await outcomeOf(schema, (ann) => ann.methods.write({ changes }).then(() => ({}))),
      );
    }),
    RUNS,
  );
});

test("Load gives the same ops and replies with and without drafts", async () => {
  const extra = mostly<object>(
    [{}, { $created: 5 }, { $version: "none" }],
    { $version: "other" },
    { $unset: ["f"] },
    { tags: [2] },
    { tags: "x" },
    { g: [1], $kinds: { g: "set" } },
  );
  onTestFinished(() => void vi.restoreAllMocks());
  await fc.assert(
    fc.asyncProperty(table, someRows, extra, mostly([true], false), async (table, given, extra, isNew) => {
      const request = {
        table,
        new: isNew,
        show: 2,
        rows: given.map((each) => JSON.stringify({ ...each, ...extra })),
      };
      const fast = await outcomeOf(2, (ann) => ann.methods.load(request));
      const spy = vi.spyOn(TableEditor.prototype, "firstCells").mockReturnValue(undefined);
      const slow = await outcomeOf(2, (ann) => ann.methods.load(request));
      spy.mockRestore();
      expect(fast).toEqual(slow);
    }),
    RUNS,
  );
});

test("new rows with plain values need no draft", async () => {
  const insert = vi.spyOn(RowDraft.prototype, "insert");
  onTestFinished(() => insert.mockRestore());
  const ann = replica("ann");
  await ann.methods.load({ table: "t", new: true, rows: ['{"id":"a","n":1}'] });
  const columns = [{ field: "parent", values: '"a"\n"b"', refersTo: "t" }];
  await ann.methods.insertMany({ table: "t", ids: ["b", "c"], columns });
  expect([await fieldsOf(ann, "c"), insert.mock.calls.length]).toEqual([{ parent: "b" }, 0]);
});

test("rows with the same id merge by field", async () => {
  const ann = replica("ann");
  const ben = replica("ben");
  await ann.methods.insertMany({ table: "t", ids: ["a"], columns: [{ field: "f", values: "1" }] });
  await ben.methods.insertMany({ table: "t", ids: ["a"], columns: [{ field: "g", values: ' "x" ' }] });
  sync(ann, ben);
  expect([await fieldsOf(ann), await fieldsOf(ben)]).toEqual([
    { f: 1, g: "x" },
    { f: 1, g: "x" },
  ]);
});

const MANY_IDS = Array.from({ length: INSERTED_ROW_COUNT_MAX }, (_, at) => `${at}`);
const column = (field: string, values: string): rowsV1.Column => ({ field, values, refersTo: "" });

test.each<[string, string[], rowsV1.Column[]]>([
  ["must have 2 lines", ["a", "b"], [column("f", "1")]],
  ["must have 1 line", ["a"], [column("f", "1\n2")]],
  ["is given twice", ["a"], [column("f", "1"), column("f", "2")]],
  ['cannot be called "id"', ["a"], [column("id", "1")]],
  ['the column "f" must be valid JSON', ["a"], [column("f", '1,"g":2')]],
  ["at most 500 rows", [...MANY_IDS, "a"], []],
  ["and 500000 lines", MANY_IDS, Array.from({ length: 1001 }, (_, at) => column(`f${at}`, ""))],
  ["the write has about", MANY_IDS, [column("f", MANY_IDS.map(() => `"${"x".repeat(2100)}"`).join("\n"))]],
])("InsertMany refuses a request, and writes nothing: %s", async (text, ids, columns) => {
  const ann = replica("ann");
  await expect(ann.methods.insertMany({ table: "t", ids, columns })).rejects.toThrow(text);
  expect(ann.log).toEqual([]);
});
