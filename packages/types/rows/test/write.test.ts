import type { FileRef } from "@lattice/store";
import { describe, expect, test } from "vitest";
import { rows, VALUE_BYTES_MAX } from "../src/index.ts";
import { ROW_ENTRY_COUNT_MAX } from "../src/limits.ts";
import {
  changeOf,
  DELETE,
  fieldsOf,
  fileNamed,
  INSERT,
  pair,
  replica,
  RESTORE,
  rowOf,
  sync,
  UPSERT,
  write,
  type Draft,
  type Replica,
} from "./replicas.ts";

const label = (kind: "add" | "remove", ...names: string[]): Draft => ({
  sets: [{ field: "labels", [kind]: names.map((name) => JSON.stringify(name)) }],
});

async function versionsOf(on: Replica): Promise<string[][]> {
  return (await rowOf(on))!.conflicts.map(({ versions }) => versions.map(({ value }) => value).sort());
}

describe("concurrent writes", () => {
  test("merge by field, and each field tells its write", async () => {
    const [ann, ben] = await pair({ title: "a", status: "todo", rank: 1 });
    await write(ann, { fields: { title: "b" } });
    await write(ben, { fields: { status: "done" } });
    sync(ann, ben);
    const row = (await rowOf(ben))!;
    expect(JSON.parse(row.fields)).toEqual({ title: "b", status: "done", rank: 1 });
    expect(row).toMatchObject({ author: ann.author, conflicts: [] });
    expect(row.writes.map(({ author, fields }) => [fields, author])).toEqual([
      [["rank"], ann.author],
      [["status"], ben.author],
      [["title"], ann.author],
    ]);
    expect(row.tips).toHaveLength(2);
    expect(row.tips).toEqual(
      expect.arrayContaining([
        { author: ann.author, seq: 2 },
        { author: ben.author, seq: 1 },
      ]),
    );
  });

  test("conflict only if their values differ, and choosing the shown value ends that", async () => {
    const [ann, ben] = await pair();
    await write(ann, { fields: { title: "ann", status: "done" } });
    await write(ben, { fields: { title: "ben", status: "done" } });
    sync(ann, ben);
    expect(await versionsOf(ann)).toEqual([['"ann"', '"ben"']]);
    const { fields, conflicts } = (await rowOf(ann))!;
    expect(JSON.parse(fields).title).toBe(JSON.parse(conflicts[0]!.versions[0]!.value));
    await write(ann, { fields });
    expect(await rowOf(ann)).toMatchObject({ fields, conflicts: [] });
  });

  test("keep the whole row if one edits and one deletes", async () => {
    const [ann, ben] = await pair({ title: "a", rank: 1 });
    await write(ann, { fields: { title: "b" } });
    await write(ben, { fields: { rank: 1 } }, { kind: DELETE });
    expect(await fieldsOf(ben)).toBeUndefined();
    sync(ann, ben);
    expect(await fieldsOf(ben)).toEqual({ title: "b", rank: 1 });
  });

  test("keep an element if one adds it and one removes it", async () => {
    const [ann, ben] = await pair();
    await write(ann, label("add", "bug", "old"));
    await write(ben, label("add", "bug"));
    await write(ann, label("remove", "bug", "old"));
    sync(ann, ben);
    expect(await fieldsOf(ann)).toEqual({ labels: ["bug"] });
  });

  test("stay if a change has not seen them", async () => {
    const [ann, ben] = await pair({ title: "a" });
    const seen = { ids: (await rowOf(ann))!.writes.map(({ id }) => id) };
    await write(ann, { fields: { title: "an" }, seen });
    await write(ben, { fields: { title: "ben" } });
    ann.pull(ben);
    await write(ann, { fields: { title: "ann" }, seen });
    expect(await fieldsOf(ann)).toEqual({ title: "ann" });
    expect(await versionsOf(ann)).toEqual([['"ann"', '"ben"']]);
  });
});

describe("a write", () => {
  test("is one op for several tables, in which each change sees those before it", async () => {
    const ann = replica("ann");
    await write(
      ann,
      { kind: INSERT, table: "comments", references: [{ table: "t", id: "a" }] },
      { kind: UPSERT, fields: { title: "a", rank: 1 } },
      { kind: UPSERT, fields: { title: "b" }, unset: ["rank"] },
    );
    expect(ann.log).toHaveLength(1);
    expect(await fieldsOf(ann)).toEqual({ title: "b" });
  });

  test("that changes nothing writes nothing", async () => {
    const [ann] = await pair({ title: "a" });
    const same = { fields: '{ "title" : "\\u0061" }', unset: ["none"], ...label("remove", "bug") };
    expect(await write(ann, same, { kind: RESTORE }, { kind: DELETE, id: "b" })).toEqual([]);
    expect(ann.log).toHaveLength(1);
  });

  test("restores a deleted row whole, but an insertion inherits nothing", async () => {
    const [ann, ben] = await pair({ title: "a" });
    await write(ann, label("add", "bug"), { kind: DELETE });
    ben.pull(ann);
    await write(ann, { kind: RESTORE });
    expect(await fieldsOf(ann)).toEqual({ title: "a", labels: ["bug"] });
    await write(ben, { kind: INSERT, fields: { title: "a" } });
    const { author } = ben;
    expect(await rowOf(ben)).toMatchObject({ fields: '{"title":"a"}', author, writes: [{ author }] });
  });

  test("turns an array into a set without losing its elements", async () => {
    const [ann] = await pair({ labels: ["old", "ui"] });
    const undo = await write(ann, label("add", "bug"));
    expect(await fieldsOf(ann)).toEqual({ labels: ["bug", "old", "ui"] });
    await write(ann, ...undo);
    expect(await fieldsOf(ann)).toEqual({ labels: ["old", "ui"] });
    await write(ann, label("remove", "old"));
    expect(await fieldsOf(ann)).toEqual({ labels: ["ui"] });
  });

  const large = "x".repeat(VALUE_BYTES_MAX - 2);
  const many = Array.from({ length: ROW_ENTRY_COUNT_MAX + 1 }, (_, at) => String(at));
  test.each<[Draft[], string, string]>([
    [[{ id: "b" }], "not-found", '"t" has no row "b"'],
    [[{ kind: DELETE }, {}], "not-found", "is deleted: restore it first"],
    [[{ kind: INSERT }], "already-exists", 'the row "a" of "t" already exists'],
    [[{ references: [{ table: "u", id: "x" }] }], "not-found", '"u" has no row "x", to which'],
    [[{ table: "" }], "invalid-argument", "the name of a table"],
    [[{ id: "\ud800" }], "invalid-argument", "valid Unicode"],
    [[{ fields: '{"__proto__":1}' }], "invalid-argument", "cannot be called"],
    [[{ fields: { $created: 1 } }], "invalid-argument", 'starts with "$"'],
    [[{ fields: "[]" }], "invalid-argument", "must be a JSON object"],
    [[{ fields: '{"n":[1e999]}' }], "invalid-argument", "too large"],
    [[{ fields: `{"n":${"[".repeat(33)}${"]".repeat(33)}}` }], "too-large", "32 levels"],
    [[{ fields: { n: 1 }, unset: ["n"] }], "invalid-argument", "twice"],
    [[{ sets: [{ field: "s", add: ["null"] }] }], "invalid-argument", "only texts, numbers and booleans"],
    [[{ files: [{ ...fileNamed("a", 1), hash: new Uint8Array(3) }] }], "invalid-argument", "32 bytes"],
    [
      [{ fields: { body: `${large}x` } }],
      "too-large",
      '"body" has 262145 bytes; at most 262144 (256.0 KiB) are allowed: store it as a file',
    ],
    [[{ fields: { a: large, b: large } }], "too-large", "store large values as files"],
    [[{ sets: [{ field: "s", add: many }] }], "too-large", "4096 fields and elements"],
    [["b", "c", "d", "e"].map((id) => ({ kind: INSERT, id, fields: { large } })), "too-large", "split it"],
  ])("is refused whole, case %#", async (drafts, code, text) => {
    const [ann] = await pair();
    await expect(write(ann, { fields: { fine: 1 } }, ...drafts)).rejects.toMatchObject({
      code,
      message: expect.stringContaining(text),
    });
    expect(ann.log).toHaveLength(1);
  });
});

test("an insertion with `expected` can be repeated, also after the row was deleted", async () => {
  const [ann] = await pair();
  const insertion: Draft = {
    kind: INSERT,
    id: "b",
    fields: { title: "b" },
    expected: { fields: "", files: [] },
  };
  await write(ann, insertion);
  await write(ann, insertion);
  expect(await fieldsOf(ann, "b")).toEqual({ title: "b" });
  await write(ann, { kind: DELETE, id: "b" });
  await write(ann, insertion);
  expect(await fieldsOf(ann, "b")).toBeUndefined();
});

describe("undo", () => {
  test("takes back values, sets, insertions and deletions, and can be undone", async () => {
    const [ann] = await pair({ title: "a", rank: 1, labels: "none" });
    await write(ann, { kind: INSERT, id: "c", fields: { title: "c" } });
    const all = () => Promise.all(["a", "b", "c"].map((id) => fieldsOf(ann, id)));
    const before = await all();
    const undo = await write(
      ann,
      { fields: { title: "b", more: true }, unset: ["rank"], ...label("add", "bug") },
      { kind: INSERT, id: "b", fields: { title: "new" } },
      { id: "c", fields: { title: "last" } },
      { kind: DELETE, id: "c" },
    );
    const after = await all();
    expect(after).toEqual([{ title: "b", more: true, labels: ["bug"] }, { title: "new" }, undefined]);
    const redo = await write(ann, ...undo);
    expect(await all()).toEqual(before);
    await write(ann, ...redo);
    expect(await all()).toEqual(after);
  });

  test("leaves alone what others have changed meanwhile", async () => {
    const [ann, ben] = await pair({ title: "a", rank: 1 });
    const undo = await write(ann, { fields: { title: "b", rank: 2 } }, { kind: INSERT, id: "b" });
    ben.pull(ann);
    await write(ben, { fields: { title: "ben" } }, { id: "b", fields: { title: "mine" } });
    ann.pull(ben);
    await write(ann, ...undo);
    expect(await fieldsOf(ann)).toEqual({ title: "ben", rank: 1 });
    expect(await fieldsOf(ann, "b")).toEqual({ title: "mine" });
  });
});

describe("files", () => {
  const kept = (on: Replica) =>
    Array.from(rows.files!.inState(on.state.reader), ({ hash, name }) => [
      hash[0],
      new TextDecoder().decode(name),
    ]);

  test("are kept for all versions of the rows that exist", async () => {
    const [ann, ben] = await pair();
    await write(ann, { files: [fileNamed("ann.png", 1)] });
    expect(await rowOf(ann)).toMatchObject({ fields: "{}", files: [fileNamed("ann.png", 1)] });
    await write(ben, { files: [fileNamed("ben.png", 2)] });
    ann.pull(ben);
    expect(kept(ann)).toEqual([
      [1, "t/a/image"],
      [2, "t/a/image"],
    ]);
    await write(ann, { kind: DELETE });
    expect(kept(ann)).toEqual([]);
  });

  test("must be held before a write names or restores them", async () => {
    const [ann] = await pair();
    const held = new Set([1]);
    const method = rows.methods.get("write")!;
    const context = { ...ann.commandContext(), holdFile: async ({ hash }: FileRef) => held.has(hash[0]!) };
    const send = async (draft: Draft) =>
      method.kind === "command" && (await method.run(context, { changes: [changeOf(draft)], relations: [] }));
    await expect(send({ files: [fileNamed("b.png", 2)] })).rejects.toMatchObject({ code: "unavailable" });
    await send({ files: [fileNamed("a.png", 1)] });
    await send({ kind: DELETE });
    held.clear();
    await expect(send({ kind: RESTORE })).rejects.toThrow(
      'the file "image" of the row "a" of "t" is neither',
    );
    await send({ kind: RESTORE, unset: ["image"] });
    expect(await rowOf(ann)).toMatchObject({ files: [] });
  });
});
