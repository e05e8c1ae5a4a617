/** What `apply` accepts from any member, and what it stores. */
import { toHex, utf8, ZERO_ID } from "@lattice/model";
import { MemoryReplica } from "@lattice/testkit";
import { describe, expect, test } from "vitest";
import { rows, rowsV1 } from "../src/index.ts";
import {
  ELEMENT_BYTES_MAX,
  FILE_LABEL_BYTES_MAX,
  RECORD_VALUE_BYTES_MAX,
  TIME_MS_MAX,
  VALUE_BYTES_MAX,
} from "../src/limits.ts";
import { refusalOfOp } from "../src/state/check-op.ts";
import { valueOf } from "../src/state/content.ts";
import { decodeRecord } from "../src/state/record.ts";
import { conflictOf, rowMessage } from "../src/state/row-message.ts";
import { StoredRow } from "../src/state/stored-row.ts";
import {
  DELETE,
  fieldsOf,
  fileNamed,
  INSERT,
  pair,
  replica,
  rowOf,
  select,
  write,
  type Replica,
} from "./replicas.ts";
import { decodeUtf8 } from "../src/utf8.ts";

const at = { table: "t", id: "a" };
const cells = (...all: Partial<rowsV1.CellWrite>[]) => [
  { ...at, cells: all.map((cell) => ({ field: "f", ...cell })) },
];
const jsonOf = (bytes: number) => JSON.stringify("x".repeat(bytes - 2));
const file = fileNamed("a", 1);
const longest = "x".repeat(FILE_LABEL_BYTES_MAX);

test.each<[string, object[], boolean]>([
  ["a row twice", [at, at], false],
  ["an invalid table", [{ ...at, table: "" }], false],
  ["an invalid id", [{ ...at, id: "\0" }], false],
  ["an invalid field of a text", [{ ...at, texts: [{ field: "$" }] }], false],
  ["a field twice", cells({ value: "1" }, { value: "2" }), false],
  ["a text twice", [{ ...at, texts: [{ field: "f" }, { field: "f" }] }], false],
  ["the earliest time of creation", [{ ...at, birth: { createdMs: -TIME_MS_MAX } }], true],
  ["an earlier one", [{ ...at, birth: { createdMs: -TIME_MS_MAX - 1 } }], false],
  ["a fraction of a millisecond", [{ ...at, birth: { createdMs: 0.5 } }], false],
  ["a row that replaces an invalid id", [{ ...at, supersedes: [utf8("x")] }], false],
  ["a birth that does", [{ ...at, birth: { supersedes: [utf8("x")] } }], false],
  ["a cell that does", cells({ supersedes: [utf8("x")] }), false],
  ["the largest element", cells({ element: jsonOf(ELEMENT_BYTES_MAX), value: "true" }), true],
  ["an element with a file", cells({ element: "1", file }), false],
  ["an element that is an object", cells({ element: "{}" }), false],
  ["the largest value", cells({ value: jsonOf(VALUE_BYTES_MAX) }), true],
  ["a file with a value", cells({ file, value: "1" }), false],
  ["the longest name and type of a file", cells({ file: { ...file, name: longest, type: longest } }), true],
  ["a longer type", cells({ file: { ...file, type: `${longest}x` } }), false],
])("an op with %s is judged", (_, written, isAccepted) => {
  const ann = replica("ann");
  ann.submit({ rows: written });
  expect(ann.refused.size).toBe(Number(!isAccepted));
});

const one = { field: "f", value: "1" };
const element = { field: "s", element: "1", value: "true" };

test.each<[string, object]>([
  ["the name of a table is invalid", { table: "" }],
  ["the id of a row is invalid", { id: "\0" }],
  ["the name of a field is invalid", { cells: [{ ...one, field: "$" }, element, element] }],
  ["the name of a field is invalid", { texts: [{ field: "$" }] }],
  ["a time of creation is invalid", { birth: { createdMs: 0.5 } }],
  ["it writes a field twice", { cells: [one, element, element] }],
  [
    "a value is not canonical JSON",
    { cells: [{ ...one, value: "01" }, element, { ...element, element: "2" }] },
  ],
  ["it supersedes an id of 1 bytes; an id has 40", { supersedes: [utf8("x")] }],
])("a row that is almost like the valid one before it is refused: %s", (reason, difference) => {
  const valid = { ...at, cells: [one, element, { ...element, element: "2" }] };
  const op = rowsV1.RowsOp.create({ rows: [valid, { ...valid, id: "b", ...difference }] });
  expect(refusalOfOp(ZERO_ID, op)).toBe(reason);
});

test("an op without rows is only accepted as the fence after an upgrade", () => {
  const members = [1, 2].map((schema) => new MemoryReplica(rows, { author: "ann", schema }));
  for (const member of members) member.submit({});
  expect(members.map(({ refused }) => refused.size)).toEqual([1, 0]);
});

test.each([
  [1, ["t a a", "t a b", "t a flarge", "t a fn", "t a ss 2"]],
  [2, ["t a ", "t a flarge", "t a ss 2"]],
])("the keys of schema %i stay as snapshots have them", async (schema, expected) => {
  const ann = new MemoryReplica(rows, { author: "ann", schema });
  const fields = { n: 1, large: "x".repeat(RECORD_VALUE_BYTES_MAX) };
  await write(ann, { kind: INSERT, fields, sets: [{ field: "s", add: ["2"] }] });
  const keys = Array.from(ann.state.reader.table("cells").range(), ([key]) =>
    Buffer.from(key).toString().replaceAll("\0", " "),
  );
  expect(keys).toEqual(expected);
});

test("a record names each write once, and a damaged one is reported", async () => {
  const ann = replica("ann");
  await write(ann, { kind: INSERT, fields: { n: 1, o: 2 } });
  const [[, record]] = [...ann.state.reader.table("cells").range()] as [[Uint8Array, Uint8Array]];
  const cell = (name: string, value: string) =>
    `${toHex(Uint8Array.of(name.length, ...utf8(name)))}01000001${toHex(utf8(value))}`;
  expect(toHex(record)).toBe(
    `000104${toHex(ann.log[0]!.op.id)}${toHex(ann.author)}${cell("a", "1")}${cell("b", "0")}${cell("fn", "1")}${cell("fo", "2")}`,
  );
  for (const damaged of [record.subarray(0, -1), record.with(2, 3), record.with(1, 2)])
    expect(() => decodeRecord(damaged)).toThrow(expect.objectContaining({ code: "corrupt" }));
});

test("a row has the times of its writes, or the time of creation that an import has given it", async () => {
  const clock = (ms: number) => ({ clock: BigInt(ms) << 16n });
  const ann = new MemoryReplica(rows, { author: "ann", ...clock(2 ** 40 + 1) });
  const ben = new MemoryReplica(rows, { author: "ben", ...clock(2 ** 40 + 258) });
  ann.submit({
    rows: [
      { ...at, birth: {} },
      { ...at, id: "b", birth: { createdMs: -7 } },
    ],
  });
  ben.pull(ann);
  await write(ben, { fields: { n: 1 } });
  expect(await rowOf(ben)).toMatchObject({
    createdMs: 2 ** 40 + 1,
    updatedMs: 2 ** 40 + 258,
    writes: [{ timeMs: 2 ** 40 + 258 }],
  });
  const idsWhere = async (where: object) =>
    (await select(ben, { where: JSON.stringify(where) })).map(({ id }) => id);
  expect([await idsWhere({ $created: -7 }), await idsWhere({ $updated: 2 ** 40 + 258 })]).toEqual([
    ["b"],
    ["a"],
  ]);
});

test("a cut write has no effect, and an edit of its row by another member stays", async () => {
  const [ann, ben] = await pair({ title: "cut" });
  await write(ben, { fields: { n: 1 } });
  ben.reapply([{ id: ann.log[0]!.op.id, role: "cut" }]);
  expect(await rowOf(ben)).toMatchObject({ fields: '{"n":1}', author: ben.author });
});

test("a corrected time renames every id that an op replaces, and an op tells whether it names a file", () => {
  const opOf = (id: Uint8Array) =>
    rowsV1.RowsOp.create({
      rows: [{ ...at, supersedes: [id], birth: { supersedes: [id] }, cells: [{ supersedes: [id] }] }, at],
    });
  expect(rows.replaceIds!(opOf(ZERO_ID), () => utf8("new"))).toEqual(opOf(utf8("new")));
  const ops = [cells({ value: "1" }), [...cells({ value: "1" }), ...cells({ value: "1" }, { file })]].map(
    (each) => rowsV1.RowsOp.create({ rows: each }),
  );
  expect(ops.map((op) => rows.files!.inOp(op))).toEqual([false, true]);
});

describe("the indexes", () => {
  const tablesOf = async (on: Replica, prefix = "") =>
    (await on.methods.tables({ prefix })).tables.map(({ name, count, fields }) =>
      [name, count, ...fields.map((field) => `${field.name}:${field.kind}:${field.count}`)].join(" "),
    );

  test("count the kinds of each field in the rows that exist", async () => {
    const ann = replica("ann");
    const values = [null, true, 1, 2, "x", [1], {}];
    await write(
      ann,
      ...values.map((f, id) => ({ kind: INSERT, id: String(id), fields: { f } })),
      { kind: INSERT, table: "tb" },
      { kind: INSERT, table: "u" },
    );
    await write(ann, { kind: INSERT, files: [file], sets: [{ field: "s", add: ["1", "2"] }] });
    expect(await tablesOf(ann, "t")).toEqual([
      "t 8 f:array:1 f:boolean:1 f:null:1 f:number:2 f:object:1 f:string:1 image:file:1 s:set:1",
      "tb 1",
    ]);
    await write(
      ann,
      ...["0", "1", "2", "a"].map((id) => ({ kind: DELETE, id })),
      { id: "4", unset: ["f"] },
      { kind: DELETE, table: "tb" },
    );
    expect([await tablesOf(ann), await tablesOf(ann, "u")]).toEqual([
      ["t 4 f:array:1 f:number:1 f:object:1", "u 1"],
      ["u 1"],
    ]);
  });

  test("have ids of any letters, and a file is a missing value", async () => {
    const [ann] = await pair({ image: 1 });
    await write(ann, { kind: INSERT, id: "é😀", files: [file], sets: [{ field: "s", add: ["10", "9"] }] });
    expect(await select(ann, { where: '{"image":null}' })).toMatchObject([
      { id: "é😀", fields: '{"s":[9,10]}' },
    ]);
    expect(Array.from(rows.files!.inState(ann.state.reader), ({ hash }) => hash)).toEqual([file.hash]);
  });

  test("come out the same when they are filled again, in steps", async () => {
    const [ann, ben] = await pair({ s: "hidden by the set", large: "x".repeat(VALUE_BYTES_MAX - 2) });
    await write(ben, { files: [fileNamed("b", 2)], fields: { s: 1 } });
    await write(
      ann,
      { files: [file], sets: [{ field: "s", add: ["1", "2"] }] },
      { kind: INSERT, id: "b" },
      { kind: INSERT, id: "c", fields: { large: "x".repeat(VALUE_BYTES_MAX - 2) } },
      { kind: INSERT, id: "d", fields: { large: "x".repeat(VALUE_BYTES_MAX - 2) } },
    );
    await write(ann, { sets: [{ field: "s", remove: ["1"] }] }, { kind: DELETE, id: "c" });
    ann.pull(ben);
    const { state } = ann;
    const indexes = rows.indexes!;
    const { tables } = indexes;
    const contentOf = () =>
      tables.map((name) => Array.from(state.table(name).range(), (row) => row.map(toHex).join()));
    const before = contentOf();
    for (const name of tables)
      for (const [key] of [...state.table(name).range()]) state.table(name).delete(key);
    const steps: number[] = [];
    for (let after = indexes.fill(state, undefined); after !== undefined; after = indexes.fill(state, after))
      steps.push(after[0]!);
    expect([contentOf(), await fieldsOf(ann), await tablesOf(ann)]).toMatchObject([
      before,
      { s: [2] },
      ["t 3 image:file:1 large:string:2 s:set:1"],
    ]);
    expect(steps.filter((stage) => stage === 2)).toHaveLength(2);
  });
});

test("a reply has an upper bound for its size, and only the versions that fit", () => {
  const ann = replica("ann");
  const field = "é".repeat(32);
  for (const value of ["", jsonOf(1_000), jsonOf(1_001)])
    ann.submit({ rows: cells({ field, value }, { field: "g", value }) });
  const { reader } = ann.state;
  const row = new StoredRow(reader, at);
  const { message, bytes } = rowMessage(reader, row);
  expect([row.bytes, row.entryCount, message.writes.map(({ fields }) => fields)]).toEqual([
    65 + 2 * 1_001,
    2,
    [["g", field]],
  ]);
  expect(bytes).toBeGreaterThanOrEqual(rowsV1.Row.toBinary(message).length);
  const whole = conflictOf(reader, at, { field, bytesMax: Infinity });
  expect(whole.bytes).toBeGreaterThanOrEqual(rowsV1.Conflict.toBinary(whole.message).length);
  const counts = [whole.bytes, whole.bytes - 1, 1_000].map(
    (bytesMax) => conflictOf(reader, at, { field, bytesMax }).message.versions.length,
  );
  expect(counts).toEqual([3, 2, 0]);
});

test("a reply counts the bytes of a set's name and elements", () => {
  const ann = replica("ann");
  ann.submit({ rows: cells({ field: "set", element: "12", value: "true" }) });
  expect(new StoredRow(ann.state.reader, at).bytes).toBe(5);
});

test("stored texts keep every letter, and damage is reported as such", () => {
  const texts = ["", "short", "é", "\x80", "\uFEFFmark", "longer than twelve bytes"];
  expect(texts.flatMap((text) => [decodeUtf8(utf8(text)), decodeUtf8(utf8(`ab${text}`), 2)])).toEqual(
    texts.flatMap((text) => [text, text]),
  );
  expect(() => valueOf("{")).toThrow(expect.objectContaining({ code: "corrupt" }));
});
